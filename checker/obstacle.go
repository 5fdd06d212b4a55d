package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// obstacle is a time in which a fault kept a lock from running, or from reaching its server.
type obstacle struct {
	kind     history.FaultKind
	from, to time.Duration
}

func isFreeze(k history.FaultKind) bool {
	return k == history.FaultPause || k == history.FaultStarveTimers || k == history.FaultReorderTimers ||
		k == history.FaultStall
}

// findFreezes gives each client machine the times in which the lock's code, or a part of it, did not run.
func (tl *Timeline) findFreezes() {
	for _, i := range tl.faults {
		e := &tl.Events[i]
		if m := tl.byNode[e.Node]; m != nil && e.Fault != nil && isFreeze(e.Fault.Kind) {
			m.freezes = append(m.freezes, obstacle{e.Fault.Kind, e.Time, tl.faultEnd(i)})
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

// reaches reports whether a fault was injected into a client machine, its links or the servers.
func (tl *Timeline) reaches(e *history.Event, node string) bool {
	other := func(machine string) bool { return machine != "" && machine != node && tl.byNode[machine] != nil }
	return e.Fault == nil || !other(e.Node) && !other(e.Fault.From) && !other(e.Fault.To)
}

// obstacles lists what was in a holder's way while a lease ran, by its start.
func (tl *Timeline) obstacles(r *reliance, l lease) []obstacle {
	all := slices.Clone(tl.clients[r.client].machine.freezes)
	if r.learns == neverTold {
		all = append(all, tl.outages(r, l)...)
	}
	all = slices.DeleteFunc(all, func(o obstacle) bool { return o.to < l.sent || o.from > l.end })
	slices.SortStableFunc(all, func(x, y obstacle) int { return cmp.Compare(x.from, y.from) })
	return all
}

// outages are the times in which faults kept a holder from its server: while they lasted, and while a request or a
// reconnection that they had hit was under way.
func (tl *Timeline) outages(r *reliance, l lease) (all []obstacle) {
	node, first := tl.clients[r.client].node, never.time
	for _, i := range tl.faults {
		e := &tl.Events[i]
		if e.Time > r.end.time || !tl.reaches(e, node) {
			continue
		}
		if o, is := tl.outage(i, r); is {
			all = append(all, o)
		}
		if e.Fault == nil || !e.Fault.Kind.SetsClock() {
			first = min(first, e.Time)
		}
	}
	for _, a := range tl.earlierFailures(r, l) {
		if to := cmp.Or(a.Ended, never.time); first != never.time && to >= first && !l.overtook(a) {
			all = append(all, obstacle{from: max(a.Sent, first), to: to})
		}
	}
	attempts := tl.attempts(r)
	for k, a := range attempts {
		o := obstacle{from: max(a.Sent, first), to: cmp.Or(a.Ended, never.time)}
		if !a.Failed || o.to < first || first == never.time || l.overtook(a) {
			continue
		}
		// A client library waits before it connects again. One that connects as soon as the release is called did not.
		if last := k+1 == len(attempts); a.Dial && last {
			o.to = never.time
		} else if a.Dial && attempts[k+1].Sent != r.end.time {
			o.to = max(o.to, attempts[k+1].Sent)
		}
		all = append(all, o)
	}
	return all
}

// overtook reports whether a lease was requested from the only server after a request that never ended. The lock then
// did not wait for that request.
func (l lease) overtook(a history.Attempt) bool {
	return a.Ended == 0 && !a.Dial && l.write != none && l.slot.Server == "" && a.Sent < l.sent
}

// outage is the time for which the fault at a position kept a holder from its server, if it did.
func (tl *Timeline) outage(i int, r *reliance) (o obstacle, is bool) {
	e, recorded := &tl.Events[i], tl.Header.Checks != nil && tl.Header.Checks.Traffic
	o = obstacle{from: e.Time, to: never.time}
	switch f := e.Fault; {
	case f == nil:
		return o, true
	case f.Kind.SetsClock() && f.Kind != history.FaultClockDrift, isFreeze(f.Kind) && tl.byNode[e.Node] != nil:
		return o, false
	case f.Kind == history.FaultCancelCall, f.Kind == history.FaultCancelCaller:
		// Renewals may be tied to the context of the acquire.
		return o, tl.operations[r.acquire].call < i && e.Time <= r.start.time
	}
	o.to = tl.faultEnd(i) + e.Fault.By
	if recorded {
		return o, o.to > o.from
	}
	// Without the holder's attempts, only a loss that it heard of at once is known to have been over.
	lost := e.Fault.Kind == history.FaultLoseRequest || e.Fault.Kind == history.FaultLoseReply
	if (!lost || e.Fault.Silent) && !tl.wroteAgain(tl.clients[r.client].node, o.to, r.end.time) {
		o.to = never.time
	}
	return o, true
}

// wroteAgain reports whether a machine sent a write to its only server between two times.
func (tl *Timeline) wroteAgain(node string, since, until time.Duration) bool {
	return slices.ContainsFunc(tl.sentBetween(node, since, until-1), func(i int) bool {
		e := &tl.Events[i]
		return !e.Aside && e.Server == "" && e.Time-e.Wait > since
	})
}

// attempts are the requests of a holder's machine, if they were recorded.
func (tl *Timeline) attempts(r *reliance) []history.Attempt {
	if traffic := tl.Events[tl.operations[r.acquire].ret].Traffic; traffic != nil {
		return traffic.Attempts
	}
	return nil
}

// earlierFailures are the failed requests from before a hold's acquire. They can have been renewals only of a lease
// that is older still, such as that of a session.
func (tl *Timeline) earlierFailures(r *reliance, l lease) []history.Attempt {
	o := &tl.operations[r.acquire]
	if traffic := tl.Events[o.ret].Traffic; traffic != nil && l.set < tl.Events[o.call].Time {
		return traffic.Earlier
	}
	return nil
}
