package exclusion

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// This file has the one rule by which an overlap is excused. All of this must be recorded:
//
//  1. The holder had a grant (granted).
//  2. A fault, while it lasted, cost it the lease (losses).
//  3. The holder could not have known yet (unaware).
//  4. Once it can know, it stops (limitOf, the revivals of package writes, and the conflict rule for the rest of the
// hold).

// WarningOf names the warning that such an overlap raises, because a better lock avoids it. It is "" if the overlap is
// inherent or declared.
func WarningOf(l findings.Limitation) string {
	for i := range exemptions {
		if exemptions[i].Name == l.Name {
			return exemptions[i].warning
		}
	}
	return ""
}

// Limitations lists all exemptions from mutual exclusion.
func Limitations() (all []findings.Limitation) {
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

// Exemption names the faults of one instance of the rule.
type Exemption struct {
	findings.Limitation
	manner  manner
	faults  []history.FaultKind           // nil = any other
	applies func(*timeline.Timeline) bool // nil = to every lock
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
var exemptions = []Exemption{
	{
		Limitation: findings.Limitation{
			Name: "server-clock", Holders: "all", From: "the early end of the lease", Until: untilAware,
			Text: "a forward step of the server's clock ends a lease early, and its holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultClockStep}, warning: noLockDelay,
	},
	{
		Limitation: findings.Limitation{
			Name: "session-expiry", Holders: "those of the session", From: "the expiry", Until: untilAware,
			Text: "a server can expire a session before its timeout, and the holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultExpireSession}, warning: noLockDelay,
	},
	{
		Limitation: findings.Limitation{
			Name: "removal", Holders: "all", From: "the removal", Until: untilAware,
			Text: "when the server or a third party ends a hold early, its holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultRemove}, warning: noLockDelay,
	},
	{
		Limitation: findings.Limitation{
			Name: "eviction", Holders: "all", From: "the eviction", Until: untilAware,
			Text: "a server that evicts the lock key ends the hold early; use maxmemory-policy noeviction",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultEvict}, warning: noLockDelay,
	},
	{
		Limitation: findings.Limitation{
			Name: "failover", Holders: "user-supplied locks that are not `Replicated`", From: "the promotion", Until: untilAware,
			Text: "a promoted replica may not have replicated a hold, and its holder cannot know",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultFailOver}, warning: "unreplicated-hold",
		applies: func(tl *timeline.Timeline) bool { return !tl.Header.Replicated },
	},
	{
		Limitation: findings.Limitation{
			Name: "empty-restart", Holders: "all, under the condition of that name", From: "the restart", Until: untilAware,
			Text: "a server that restarts without its data can cost a holder its majority",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultRestart}, warning: "empty-restart",
	},
	{
		Limitation: findings.Limitation{
			Name: "stale-session", Holders: "those of the session, if the lock states no deadline", From: "the expiry",
			Until: untilAware,
			Text:  "a ZooKeeper server can still answer a client whose session is about to expire, or has expired",
		},
		manner: cutsShort, faults: []history.FaultKind{history.FaultStaleSession}, warning: "stale-session",
		applies: func(tl *timeline.Timeline) bool { return !tl.OwnDeadlines },
	},
	{
		Limitation: findings.Limitation{
			Name: "pause", Holders: withoutDeadline, From: leaseEnd, Until: untilAware,
			Text: "a lock cannot signal a loss while its machine is paused or its timers do not fire",
		},
		manner: freezes,
		faults: []history.FaultKind{history.FaultPause, history.FaultStarveTimers, history.FaultReorderTimers},
	},
	{
		Limitation: findings.Limitation{
			Name: "stall", Holders: withoutDeadline, From: leaseEnd, Until: untilAware,
			Text: "a lock cannot signal a loss while the goroutine that does so is stalled",
		},
		manner: freezes, faults: []history.FaultKind{history.FaultStall},
	},
	{
		Limitation: findings.Limitation{
			Name: "no-loss-signal", Holders: "user-supplied locks with neither a deadline nor `Lost`", From: leaseEnd,
			Until: "one lease after the holder received the grant or renewal on which it began",
			Text:  "a holder with neither Until nor Lost cannot know that a fault has cost it a part of its lease",
		},
		manner: obstructs, warning: "unsignalled-loss",
	},
	{
		Limitation: findings.Limitation{
			Name: "fails-open", Holders: "jobs that are declared to fail open", From: "the start of the work", Until: "its end",
			Text: "work that is declared to go on when the server does not answer can run beside other work",
		},
		manner:  neverGranted,
		applies: func(tl *timeline.Timeline) bool { return tl.Header.Checks != nil && tl.Header.Checks.FailsOpen },
	},
}

// rowFor finds the instance for a fault; nil if the lock has to survive it.
func rowFor(tl *timeline.Timeline, m manner, kind history.FaultKind) *Exemption {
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
	*timeline.Claim
	learns   awareness
	lease    time.Duration
	promises []timeline.Promise // empty if no server ended a lease early
	contests []time.Duration    // when its overlaps began, in order
}

// window is a time in which a client is exempt.
type window struct {
	from, to timeline.Instant
	row      *Exemption
	limit    *timeline.Overdue // see withoutOverdue
}

// exempt applies the rule to one hold. The windows come sorted by their start. lost is the earliest time at which a
// fault can have cost it the lease.
func (rule *Rule) exempt(tl *timeline.Timeline, r *reliance) (windows []window, lost time.Duration) {
	lost = timeline.Never.Time
	o := &tl.Operations[r.Acquire]
	if row := FailedOpen(tl, o); row != nil && tl.Header.Excuses() { // also with a grant, of which it has not heard
		return []window{{from: timeline.Instant{Time: r.Start.Time, Position: none}, to: timeline.Never, row: row}},
			r.Start.Time
	} else if !granted(tl, o) {
		return nil, lost
	}
	for _, l := range rule.losses(tl, r) {
		if lost = min(lost, l.at); !l.minor && tl.Header.Excuses() {
			windows = append(windows, unaware(tl, r, l)...)
		}
	}
	windows = slices.DeleteFunc(windows, func(w window) bool {
		return !w.from.Before(w.to) || !w.from.Before(r.End) || w.to.Before(r.Start)
	})
	slices.SortStableFunc(windows, func(x, y window) int { return x.from.Compare(y.from) })
	return windows, lost
}

// unaware is the time after a loss in which the holder cannot know of it.
func unaware(tl *timeline.Timeline, r *reliance, l loss) (windows []window) {
	w := window{timeline.Instant{Time: l.at, Position: none}, timeline.Never, l.row, l.limit}
	switch {
	case r.learns == byDeadline:
		// Every deadline that the lock states later says that the hold has survived.
		if next := slices.IndexFunc(l.later, func(p timeline.Promise) bool { return !p.Uninformed }); next >= 0 {
			w.to = l.later[next].At
		}
	case r.learns == neverTold || l.row.manner == cutsShort && l.end.Untyped: // older histories have no freezes
	case l.row.manner == cutsShort:
		// No renewal succeeds any more, so the lease that the lock counts on is its last.
		w.to = tl.After(AfterRunning(tl, r.Client, l.end.Time, r.lease+tolerance.Clock(r.lease)))
	default:
		// The signal was due before the rival came. A freeze postpones it, and the timers that were about to be set.
		for _, rival := range r.contests {
			if rival >= l.at {
				w.to = tl.After(AfterRunning(tl, r.Client, rival-r.lease, r.lease))
				windows = append(windows, w)
				w.from.Time = rival
			}
		}
		return windows
	}
	return []window{w}
}
