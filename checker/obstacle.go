package checker

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// obstacle is a time in which a fault kept a lock from running, or from reaching its server.
type obstacle struct {
	kind     history.FaultKind
	frozen   bool
	from, to time.Duration
}

// freezesOf yields the times in which the code of a client, or a part of it, did not run.
func (tl *Timeline) freezesOf(c int) iter.Seq[obstacle] {
	return func(yield func(obstacle) bool) {
		for _, i := range tl.impactsOn(c) {
			if i.Effect == impact.Freezes && !yield(obstacle{i.Kind, true, i.From, i.To}) {
				return
			}
		}
	}
}

// afterRunning is when the lock of a client has had a span of running time since from.
func (tl *Timeline) afterRunning(c int, from, span time.Duration) time.Duration {
	end := from + span
	for f := range tl.freezesOf(c) {
		if f.from <= end && f.to > from {
			end, from = end+f.to-max(f.from, from), f.to
		}
	}
	return end
}

// obstacles lists what was in a holder's way while a lease ran, by its start.
func (tl *Timeline) obstacles(r *reliance, l lease) []obstacle {
	all := slices.Collect(tl.freezesOf(r.client))
	if r.learns == neverTold {
		all = append(all, tl.outages(r, l)...)
	}
	all = slices.DeleteFunc(all, func(o obstacle) bool { return o.to < l.Sent || o.from > l.End })
	slices.SortStableFunc(all, func(x, y obstacle) int { return cmp.Compare(x.from, y.from) })
	return all
}

// outages are the times in which faults kept a holder from its server: while they lasted, and while a request or a
// reconnection that they had hit was under way.
func (tl *Timeline) outages(r *reliance, l lease) (all []obstacle) {
	first := never.time
	for _, i := range tl.impactsOn(r.client).Until(r.end.time) {
		if o, is := tl.outage(i, r); is {
			all = append(all, o)
		}
		if !i.ChangesClock() {
			first = min(first, i.From)
		}
	}
	for _, a := range tl.earlierFailures(r, l) {
		if to := cmp.Or(a.Ended, never.time); first != never.time && to >= first && !overtook(l, a) {
			all = append(all, obstacle{from: max(a.Sent, first), to: to})
		}
	}
	attempts := tl.attempts(r)
	for k, a := range attempts {
		o := obstacle{from: max(a.Sent, first), to: cmp.Or(a.Ended, never.time)}
		if !a.Failed || o.to < first || first == never.time || overtook(l, a) {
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
func overtook(l lease, a history.Attempt) bool {
	return a.Ended == 0 && !a.Dial && l.Write != none && l.Slot.Server == "" && a.Sent < l.Sent
}

// outage is the time for which a fault kept a holder from its server, if it did.
func (tl *Timeline) outage(i impact.Impact, r *reliance) (o obstacle, is bool) {
	o = obstacle{from: i.From, to: never.time}
	switch i.Effect {
	case impact.Unknown:
		return o, true
	case impact.SetsClock, impact.Freezes:
		return o, false
	case impact.Cancels: // renewals may be tied to the context of the acquire
		return o, tl.operations[r.acquire].call < i.Position && i.From <= r.start.time
	}
	if o.to = i.Cleared; tl.Header.Checks != nil && tl.Header.Checks.Traffic {
		return o, o.to > o.from
	}
	// Without the holder's attempts, only a loss that it heard of at once is known to have been over.
	if !i.Noticed && !tl.wroteAgain(tl.clients[r.client].node, o.to, r.end.time) {
		o.to = never.time
	}
	return o, true
}

// wroteAgain reports whether a machine sent a write to its only server between two times.
func (tl *Timeline) wroteAgain(node string, since, until time.Duration) bool {
	return slices.ContainsFunc(tl.owners.RequestsBetween(node, since, until-1), func(i int) bool {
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
	if traffic := tl.Events[o.ret].Traffic; traffic != nil && l.Set < tl.Events[o.call].Time {
		return traffic.Earlier
	}
	return nil
}
