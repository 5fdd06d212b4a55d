package exclusion

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// obstacle is a time in which a fault kept a lock from running, or from reaching its server.
type obstacle struct {
	kind     history.FaultKind
	frozen   bool
	from, to time.Duration
}

// freezesOf yields the times in which the code of a client, or a part of it, did not run.
func freezesOf(tl *timeline.Timeline, c int) iter.Seq[obstacle] {
	return func(yield func(obstacle) bool) {
		for _, i := range tl.ImpactsOn(c) {
			if i.Effect == impact.Freezes && !yield(obstacle{i.Kind, true, i.From, i.To}) {
				return
			}
		}
	}
}

// AfterRunning is when the lock of a client has had a span of running time since from.
func AfterRunning(tl *timeline.Timeline, c int, from, span time.Duration) time.Duration {
	end := from + span
	for f := range freezesOf(tl, c) {
		if f.from <= end && f.to > from {
			end, from = end+f.to-max(f.from, from), f.to
		}
	}
	return end
}

// obstacles lists what was in a holder's way while a lease ran, by its start.
func obstacles(tl *timeline.Timeline, r *reliance, l lease) []obstacle {
	all := slices.Collect(freezesOf(tl, r.Client))
	if r.learns == neverTold {
		all = append(all, outages(tl, r, l)...)
	}
	all = slices.DeleteFunc(all, func(o obstacle) bool { return o.to < l.Sent || o.from > l.End })
	slices.SortStableFunc(all, func(x, y obstacle) int { return cmp.Compare(x.from, y.from) })
	return all
}

// outages are the times in which faults kept a holder from its server: while they lasted, and while a request or a
// reconnection that they had hit was under way.
func outages(tl *timeline.Timeline, r *reliance, l lease) (all []obstacle) {
	first := timeline.Never.Time
	for _, i := range tl.ImpactsOn(r.Client).Until(r.End.Time) {
		if o, is := outage(tl, i, r); is {
			all = append(all, o)
		}
		if !i.ChangesClock() {
			first = min(first, i.From)
		}
	}
	for _, a := range earlierFailures(tl, r, l) {
		if to := cmp.Or(a.Ended, timeline.Never.Time); first != timeline.Never.Time && to >= first && !overtook(l, a) {
			all = append(all, obstacle{from: max(a.Sent, first), to: to})
		}
	}
	attempts := attempts(tl, r)
	for k, a := range attempts {
		o := obstacle{from: max(a.Sent, first), to: cmp.Or(a.Ended, timeline.Never.Time)}
		if !a.Failed || o.to < first || first == timeline.Never.Time || overtook(l, a) {
			continue
		}
		// A client library waits before it connects again. One that connects as soon as the release is called did not.
		if last := k+1 == len(attempts); a.Dial && last {
			o.to = timeline.Never.Time
		} else if a.Dial && attempts[k+1].Sent != r.End.Time {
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
func outage(tl *timeline.Timeline, i impact.Impact, r *reliance) (o obstacle, is bool) {
	o = obstacle{from: i.From, to: timeline.Never.Time}
	switch i.Effect {
	case impact.Unknown:
		return o, true
	case impact.SetsClock, impact.Freezes:
		return o, false
	case impact.Cancels: // renewals may be tied to the context of the acquire
		return o, tl.Operations[r.Acquire].Call < i.Position && i.From <= r.Start.Time
	}
	if o.to = i.Cleared; tl.Header.Checks != nil && tl.Header.Checks.Traffic {
		return o, o.to > o.from
	}
	// Without the holder's attempts, only a loss that it heard of at once is known to have been over.
	if !i.Noticed && !wroteAgain(tl, tl.Clients[r.Client].Node, o.to, r.End.Time) {
		o.to = timeline.Never.Time
	}
	return o, true
}

// wroteAgain reports whether a machine sent a write to its only server between two times.
func wroteAgain(tl *timeline.Timeline, node string, since, until time.Duration) bool {
	return slices.ContainsFunc(tl.Owners.RequestsBetween(node, since, until-1), func(i int) bool {
		e := &tl.Events[i]
		return !e.Aside && e.Server == "" && e.Time-e.Wait > since
	})
}

// attempts are the requests of a holder's machine, if they were recorded.
func attempts(tl *timeline.Timeline, r *reliance) []history.Attempt {
	if traffic := tl.Events[tl.Operations[r.Acquire].Ret].Traffic; traffic != nil {
		return traffic.Attempts
	}
	return nil
}

// earlierFailures are the failed requests from before a hold's acquire. They can have been renewals only of a lease
// that is older still, such as that of a session.
func earlierFailures(tl *timeline.Timeline, r *reliance, l lease) []history.Attempt {
	o := &tl.Operations[r.Acquire]
	if traffic := tl.Events[o.Ret].Traffic; traffic != nil && l.Set < tl.Events[o.Call].Time {
		return traffic.Earlier
	}
	return nil
}
