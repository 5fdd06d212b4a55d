package checker

import (
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Limitation describes a time in which no lock with the declared guarantees can know that its hold is gone. An overlap
// in that time is counted and is no violation.
type Limitation struct {
	Name        string
	Holders     string // whose holds it applies to
	From, Until string // when it starts and ends
	Text        string // as printed
}

// Limitations lists all exemptions from mutual exclusion.
func Limitations() []Limitation {
	all := make([]Limitation, len(exemptions))
	for i := range exemptions {
		all[i] = exemptions[i].Limitation
	}
	return all
}

// exemption is one row of the table.
type exemption struct {
	Limitation
	causes   []history.FaultKind
	applies  func(*history.Header) bool // nil = to every lock
	windows  func(*Timeline, *exemption, *reliance) []window
	byServer bool // its causes are those of LeaseClock events
}

const (
	untilLeaseEnds  = "the next stated deadline; with only a loss signal, one lease later; with neither, the release"
	withoutDeadline = "user-supplied locks that state no deadline, and leaders, on that machine"
)

// exemptions is the only place in which a fault excuses a holder.
var exemptions = []exemption{
	{
		Limitation: Limitation{
			"server-clock", "all", "the deadline less the step; without a deadline, the step", untilLeaseEnds,
			"a forward step of the server's clock ends a lease early, and its holder cannot know",
		},
		causes: []history.FaultKind{history.FaultClockStep}, windows: (*Timeline).endedEarly, byServer: true,
	},
	{
		Limitation: Limitation{
			"session-expiry", "those of the session", "the expiry", untilLeaseEnds,
			"a server can expire a session before its timeout, and the holder cannot know",
		},
		causes: []history.FaultKind{history.FaultExpireSession}, windows: (*Timeline).endedEarly, byServer: true,
	},
	{
		Limitation: Limitation{
			"removal", "all", "the removal", untilLeaseEnds,
			"when the server or a third party ends a hold early, its holder cannot know",
		},
		causes: []history.FaultKind{history.FaultRemove}, windows: (*Timeline).endedEarly, byServer: true,
	},
	{
		Limitation: Limitation{
			"eviction", "all", "the eviction", untilLeaseEnds,
			"a server that evicts the lock key ends the hold early; use maxmemory-policy noeviction",
		},
		causes: []history.FaultKind{history.FaultEvict}, windows: (*Timeline).endedEarly, byServer: true,
	},
	{
		Limitation: Limitation{
			"failover", "user-supplied locks that are not `Replicated`", "the promotion", untilLeaseEnds,
			"a promoted replica may not have replicated a hold, and its holder cannot know",
		},
		causes: []history.FaultKind{history.FaultFailOver}, windows: (*Timeline).endedEarly, byServer: true,
		applies: func(h *history.Header) bool { return !h.Replicated },
	},
	{
		Limitation: Limitation{
			"empty-restart", "all, under the condition of that name", "the restart", untilLeaseEnds,
			"a server that restarts without its data can cost a holder its majority",
		},
		causes: []history.FaultKind{history.FaultRestart}, windows: (*Timeline).endedEarly, byServer: true,
	},
	{
		Limitation: Limitation{
			"pause", withoutDeadline, "the pause", "its end; the loss signal may be late by its length",
			"a lock cannot signal a loss while its machine is paused or its timers do not fire",
		},
		causes:  []history.FaultKind{history.FaultPause, history.FaultStarveTimers, history.FaultReorderTimers},
		windows: (*Timeline).paused,
	},
	{
		Limitation: Limitation{
			"stall", withoutDeadline, "the stall, but no sooner than half a lease after the acquire was called",
			"its end; the loss signal may be late by its length",
			"a lock cannot signal a loss while the goroutine that does so is stalled",
		},
		causes: []history.FaultKind{history.FaultStall}, windows: (*Timeline).stalled,
	},
	{
		Limitation: Limitation{
			"no-loss-signal", "renewing user-supplied locks with neither `Until` nor `Lost`",
			"the end of a lease that a fault kept from being renewed", "the release",
			"a renewing lock with neither Until nor Lost cannot tell its holder that a fault cost it the lease",
		},
		applies: func(h *history.Header) bool { return h.Opaque && h.Renews }, windows: (*Timeline).unrenewable,
	},
}

// reliance is a client relying on a hold: as its holder, or as a leader, who ignores the deadline.
type reliance struct {
	*claim
	promises []promise // empty if no server ended a lease early
	lease    time.Duration
	leads    bool
	notifies bool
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
}

var never = instant{math.MaxInt64, forever}

// through is the window that includes all events at both times.
func (tl *Timeline) through(row *exemption, from, to time.Duration) window {
	return window{instant{from, none}, instant{to, tl.firstAt(instant{to + 1, none}) - 1}, row}
}

// exempt applies the table to one hold. The windows come sorted by their start.
func (tl *Timeline) exempt(r *reliance) []window {
	var all []window
	for i := range exemptions {
		if row := &exemptions[i]; row.applies == nil || row.applies(&tl.Header) {
			all = append(all, row.windows(tl, row, r)...)
		}
	}
	all = slices.DeleteFunc(all, func(w window) bool {
		return !w.from.before(w.to) || !w.from.before(r.end) || w.to.before(r.start)
	})
	slices.SortStableFunc(all, func(x, y window) int { return x.from.compare(y.from) })
	return all
}

// earlyEndCause is why a server ended leases early. Histories without typed faults only tell a failover apart.
func earlyEndCause(e *history.Event) history.FaultKind {
	switch {
	case e.Fault != nil:
		return e.Fault.Kind
	case e.Command == history.CommandRestart:
		return history.FaultFailOver
	}
	return history.FaultRemove
}

// rowOf finds the row that excuses a LeaseClock event; nil if the lock has to survive it.
func (tl *Timeline) rowOf(e *history.Event) *exemption {
	for i := range exemptions {
		row := &exemptions[i]
		if row.byServer && slices.Contains(row.causes, earlyEndCause(e)) && (row.applies == nil || row.applies(&tl.Header)) {
			return row
		}
	}
	return nil
}

// concerns reports whether a LeaseClock event shortens the leases of a client.
func (tl *Timeline) concerns(jump *history.Event, c int) bool {
	return tl.byNode[jump.Node] == nil || c != none && tl.clients[c].node == jump.Node
}

// jumped is by how much servers shortened the leases of a client between two times.
func (tl *Timeline) jumped(c int, from, to time.Duration) (by time.Duration) {
	for _, e := range tl.jumps {
		if from <= e.Time && e.Time <= to && tl.concerns(e, c) {
			by += e.Wait
		}
	}
	return by
}

// endedEarly covers what was left of a lease when the server ended it.
func (tl *Timeline) endedEarly(row *exemption, r *reliance) (windows []window) {
	for _, e := range tl.jumps {
		if e.Time > r.end.time || !slices.Contains(row.causes, earlyEndCause(e)) || !tl.concerns(e, r.client) {
			continue
		}
		for k, p := range r.promises {
			if checks := tl.Header.Checks; p.deadline == 0 && checks != nil && checks.SessionLease {
				p.began -= r.lease // no deadline tells how much older than the hold its lease is
			}
			if e.Time < p.began {
				continue
			}
			w := window{instant{max(e.Time, p.at.time), none}, never, row}
			if p.deadline == 0 || r.leads {
				if r.notifies && e.Fault != nil {
					w.to = tl.through(row, 0, tl.afterRunning(r.client, e.Time, r.lease+clockMargin(r.lease))).to
				}
				windows = append(windows, w)
				break
			}
			w.from.time = max(w.from.time, p.deadline-tl.jumped(r.client, p.began, e.Time))
			rest := r.promises[k+1:]
			if len(rest) > 0 && !w.from.before(rest[0].at) {
				continue // renewed in time
			}
			if next := slices.IndexFunc(rest, func(p promise) bool { return !p.uninformed }); next >= 0 {
				w.to = rest[next].at
			}
			windows = append(windows, w)
		}
	}
	return windows
}

// clockMargin is by how much client and server may disagree about a lease: drift, and the server's milliseconds.
func clockMargin(lease time.Duration) time.Duration { return lease/100 + 2*time.Millisecond }

// freeze is a time in which the lock's code on a machine, or a part of it, did not run.
type freeze struct {
	kind     history.FaultKind
	from, to time.Duration
}

func freezes(k history.FaultKind) bool {
	return k == history.FaultPause || k == history.FaultStarveTimers || k == history.FaultReorderTimers ||
		k == history.FaultStall
}

// findFreezes gives each client machine its freezes, in order.
func (tl *Timeline) findFreezes() {
	for _, i := range tl.faults {
		e := &tl.Events[i]
		if m := tl.byNode[e.Node]; m != nil && e.Fault != nil && freezes(e.Fault.Kind) {
			m.freezes = append(m.freezes, freeze{e.Fault.Kind, e.Time, tl.faultEnd(i)})
		}
	}
}

// faultEnd is when the typed fault at a position ended. The heal ends all but a stall.
func (tl *Timeline) faultEnd(i int) time.Duration {
	e := &tl.Events[i]
	end := e.Time + e.Fault.For
	if e.Fault.Kind == history.FaultClockDrift {
		end = tl.Events[len(tl.Events)-1].Time
	}
	if tl.healed > i && e.Fault.Kind != history.FaultStall {
		return min(end, tl.Events[tl.healed].Time)
	}
	return end
}

// afterRunning is when the lock of a client has had a span of running time since from.
func (tl *Timeline) afterRunning(c int, from, span time.Duration) time.Duration {
	end := from + span
	for _, f := range tl.clients[c].machine.freezes {
		if f.from <= end && f.to > from {
			end, from = end+f.to-max(f.from, from), f.to
		}
	}
	return end
}

// paused covers the freezes of a holder that has no deadline to look at. A freeze also postpones the timers and
// timeouts that the lock was about to set, so a loss signal within the next lease may be late by as much.
func (tl *Timeline) paused(row *exemption, r *reliance) (windows []window) {
	if !r.leads && (r.deadline != 0 || !tl.Header.Opaque) {
		return nil
	}
	called, late := tl.Events[tl.operations[r.acquire].call].Time, time.Duration(0)
	for _, f := range tl.clients[r.client].machine.freezes {
		if f.to < called || f.from > r.end.time {
			continue
		}
		if r.notifies && tl.afterRunning(r.client, f.from, r.lease) >= r.end.time {
			late += min(f.to, r.end.time) - max(f.from, called)
		}
		if slices.Contains(row.causes, f.kind) {
			windows = append(windows, tl.through(row, f.from, f.to))
		}
	}
	if late > 0 && len(windows) > 0 {
		windows = append(windows, tl.through(row, max(r.end.time-late, windows[0].from.time), r.end.time))
	}
	return windows
}

// stalled is paused, but only once the lease can be running out. Stalls are injected to expose races, and an overlap
// in a fresh lease is such a race. Half a lease allows for a session that is older than the hold.
func (tl *Timeline) stalled(row *exemption, r *reliance) []window {
	windows := tl.paused(row, r)
	for i := range windows {
		windows[i].from.time = max(windows[i].from.time, tl.Events[tl.operations[r.acquire].call].Time+r.lease/2)
	}
	return windows
}

// unrenewable covers the rest of a hold whose lease ran out because of a fault, if the lock has no way to say so.
func (tl *Timeline) unrenewable(row *exemption, r *reliance) (windows []window) {
	for _, g := range tl.renewalGaps(r) {
		for _, i := range tl.faults {
			if e := &tl.Events[i]; e.Time <= g.to && tl.hinders(i, r, g) {
				windows = append(windows, window{instant{max(g.lapse, e.Time), none}, never, row})
				break
			}
		}
	}
	return windows
}

// hinders reports whether the fault at a position can have caused a gap.
func (tl *Timeline) hinders(i int, r *reliance, g renewalGap) bool {
	e, node := &tl.Events[i], tl.clients[r.client].node
	other := func(machine string) bool { return machine != node && tl.byNode[machine] != nil }
	switch f := e.Fault; {
	case f == nil:
		return true
	case other(e.Node), other(f.From), other(f.To), f.Kind.SetsClock() && f.Kind != history.FaultClockDrift:
		return false
	case f.Kind == history.FaultCancelCall, f.Kind == history.FaultCancelCaller:
		// Renewals may be tied to the context of the acquire.
		return tl.operations[r.acquire].call < i && e.Time <= r.start.time
	case e.Node == node && freezes(f.Kind):
		// A short freeze only postpones a renewal, for which the lease has room.
		from := max(g.sent, e.Time)
		return g.sent <= tl.faultEnd(i) && tl.afterRunning(r.client, from, r.lease*3/4) > from+r.lease
	case !f.Silent && (f.Kind == history.FaultLoseRequest || f.Kind == history.FaultLoseReply):
		// The error came at once. This early in the lease, the lock's own schedule has room for another attempt.
		return e.Time > g.sent+r.lease*2/5
	default:
		// A later renewal shows that the fault was over, unless the lock also waits for other servers.
		return g.several || g.sent <= tl.faultEnd(i)+f.By
	}
}
