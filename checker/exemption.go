package checker

import (
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// This file has the one rule by which an overlap is excused. All of this must be recorded:
//
//  1. The holder had a grant (granted).
//  2. A fault, while it lasted, cost it the lease (losses).
//  3. The holder could not have known yet (unaware).
//  4. Once it can know, it stops (revivals, limitOf, and the conflict rule for the rest of the hold).

// Limitation is an instance of the rule by which an overlap is excused: a fault has cost a holder its lease, and the
// lock has not promised to survive that. Such an overlap is counted and is no violation.
type Limitation struct {
	Name        string
	Holders     string // whose holds it applies to
	From, Until string // when it starts and ends
	Text        string // as printed
}

// Warning names the warning that such an overlap raises, because a better lock avoids it. It is "" if the overlap is
// inherent or declared.
func (l Limitation) Warning() string {
	for i := range exemptions {
		if exemptions[i].Name == l.Name {
			return exemptions[i].warning
		}
	}
	return ""
}

// Limitations lists all exemptions from mutual exclusion.
func Limitations() (all []Limitation) {
	for i := range exemptions {
		all = append(all, exemptions[i].Limitation)
	}
	return all
}

// manner is how a fault costs a holder its lease.
type manner int

const (
	cutsShort    manner = iota // the server ends it before its time, as a LeaseClock event records
	freezes                    // it runs out while the lock's code stands still
	obstructs                  // it runs out while the lock cannot reach its server
	neverGranted               // the lock is declared to go on without one
)

// exemption names the faults of one instance of the rule.
type exemption struct {
	Limitation
	manner  manner
	faults  []history.FaultKind  // nil = any other
	applies func(*Timeline) bool // nil = to every lock
	warning string
}

const (
	untilAware      = "the holder can know"
	withoutDeadline = "user-supplied locks that state no deadline, and leaders, on that machine"
	leaseEnd        = "the end of the lease"
	noLockDelay     = "no-lock-delay"
)

// exemptions is the only place in which a fault excuses a holder. For each row with a warning, the corpus has a
// lock that passes the same case without an overlap.
var exemptions = []exemption{
	{
		Limitation: Limitation{
			"server-clock", "all", "the early end of the lease", untilAware,
			"a forward step of the server's clock ends a lease early, and its holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultClockStep}, warning: noLockDelay,
	},
	{
		Limitation: Limitation{
			"session-expiry", "those of the session", "the expiry", untilAware,
			"a server can expire a session before its timeout, and the holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultExpireSession}, warning: noLockDelay,
	},
	{
		Limitation: Limitation{
			"removal", "all", "the removal", untilAware,
			"when the server or a third party ends a hold early, its holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultRemove}, warning: noLockDelay,
	},
	{
		Limitation: Limitation{
			"eviction", "all", "the eviction", untilAware,
			"a server that evicts the lock key ends the hold early; use maxmemory-policy noeviction",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultEvict}, warning: noLockDelay,
	},
	{
		Limitation: Limitation{
			"failover", "user-supplied locks that are not `Replicated`", "the promotion", untilAware,
			"a promoted replica may not have replicated a hold, and its holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultFailOver}, warning: "unreplicated-hold",
		applies: func(tl *Timeline) bool { return !tl.Header.Replicated },
	},
	{
		Limitation: Limitation{
			"empty-restart", "all, under the condition of that name", "the restart", untilAware,
			"a server that restarts without its data can cost a holder its majority",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultRestart}, warning: "empty-restart",
	},
	{
		Limitation: Limitation{
			"stale-session", "those of the session, if the lock states no deadline", "the expiry", untilAware,
			"a ZooKeeper server can still answer a client whose session is about to expire, or has expired",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultStaleSession}, warning: "stale-session",
		applies: func(tl *Timeline) bool { return !tl.ownDeadlines },
	},
	{
		Limitation: Limitation{
			"pause", withoutDeadline, leaseEnd, untilAware,
			"a lock cannot signal a loss while its machine is paused or its timers do not fire",
		},
		manner: freezes,
		faults: []history.FaultKind{history.FaultPause, history.FaultStarveTimers, history.FaultReorderTimers},
	},
	{
		Limitation: Limitation{
			"stall", withoutDeadline, leaseEnd, untilAware,
			"a lock cannot signal a loss while the goroutine that does so is stalled",
		},
		manner: freezes, faults: []history.FaultKind{history.FaultStall},
	},
	{
		Limitation: Limitation{
			"no-loss-signal", "user-supplied locks with neither a deadline nor `Lost`", leaseEnd,
			"one lease after the holder received the grant or renewal on which it began",
			"a holder with neither Until nor Lost cannot know that a fault has cost it a part of its lease",
		},
		manner: obstructs, warning: "unsignalled-loss",
	},
	{
		Limitation: Limitation{
			"fails-open", "jobs that are declared to fail open", "the start of the work", "its end",
			"work that is declared to go on when the server does not answer can run beside other work",
		},
		manner:  neverGranted,
		applies: func(tl *Timeline) bool { return tl.Header.Checks != nil && tl.Header.Checks.FailsOpen },
	},
}

// rowFor finds the instance for a fault; nil if the lock has to survive it.
func (tl *Timeline) rowFor(m manner, kind history.FaultKind) *exemption {
	for i := range exemptions {
		row := &exemptions[i]
		if row.manner == m && (row.faults == nil || slices.Contains(row.faults, kind)) &&
			(row.applies == nil || row.applies(tl)) {
			return row
		}
	}
	return nil
}

// awareness is how a holder learns that its hold is over.
type awareness int

const (
	byDeadline awareness = iota
	bySignal
	neverTold
)

// reliance is a client relying on a hold: as its holder, or as a leader, who ignores the deadline.
type reliance struct {
	*claim
	learns   awareness
	lease    time.Duration
	promises []promise       // empty if no server ended a lease early
	contests []time.Duration // when its overlaps began, in order
}

// promise is a deadline that the client was given; 0 = none.
type promise struct {
	at       instant
	began    time.Duration // the earliest time at which its lease can have begun
	deadline time.Duration
	// uninformed says that it does not show that the hold survived: the client inferred it.
	uninformed bool
}

// window is a time in which a client is exempt.
type window struct {
	from, to instant
	row      *exemption
	limit    *Overdue // see withoutOverdue
}

var never = instant{math.MaxInt64, forever}

// through is the instant after all events at a time.
func (tl *Timeline) through(at time.Duration) instant {
	return instant{at, tl.firstAt(instant{at + 1, none}) - 1}
}

// exempt applies the rule to one hold. The windows come sorted by their start. lost is the earliest time at which a
// fault can have cost it the lease.
func (tl *Timeline) exempt(r *reliance) (windows []window, lost time.Duration) {
	lost = never.time
	o := &tl.operations[r.acquire]
	if row := tl.failedOpen(o); row != nil && tl.Header.Excuses() { // also with a grant, of which it has not heard
		return []window{{from: instant{r.start.time, none}, to: never, row: row}}, r.start.time
	} else if !tl.granted(o) {
		return nil, lost
	}
	for _, l := range tl.losses(r) {
		if lost = min(lost, l.at); !l.minor && tl.Header.Excuses() {
			windows = append(windows, tl.unaware(r, l)...)
		}
	}
	windows = slices.DeleteFunc(windows, func(w window) bool {
		return !w.from.before(w.to) || !w.from.before(r.end) || w.to.before(r.start)
	})
	slices.SortStableFunc(windows, func(x, y window) int { return x.from.compare(y.from) })
	return windows, lost
}

// unaware is the time after a loss in which the holder cannot know of it.
func (tl *Timeline) unaware(r *reliance, l loss) (windows []window) {
	w := window{instant{l.at, none}, never, l.row, l.limit}
	switch {
	case r.learns == byDeadline:
		// Every deadline that the lock states later says that the hold has survived.
		if next := slices.IndexFunc(l.later, func(p promise) bool { return !p.uninformed }); next >= 0 {
			w.to = l.later[next].at
		}
	case r.learns == neverTold || l.row.manner == cutsShort && l.end.Untyped: // older histories have no freezes
	case l.row.manner == cutsShort:
		// No renewal succeeds any more, so the lease that the lock counts on is its last.
		w.to = tl.through(tl.afterRunning(r.client, l.end.Time, r.lease+tolerance.Clock(r.lease)))
	default:
		// The signal was due before the rival came. A freeze postpones it, and the timers that were about to be set.
		for _, rival := range r.contests {
			if rival >= l.at {
				w.to = tl.through(tl.afterRunning(r.client, rival-r.lease, r.lease))
				windows = append(windows, w)
				w.from.time = rival
			}
		}
		return windows
	}
	return []window{w}
}
