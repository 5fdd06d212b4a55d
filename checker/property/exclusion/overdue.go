package exclusion

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// This file ends the excuse no-loss-signal. A holder that cannot reach its server still has its own clock.
//
// Say the lease is 30 s, and c1 receives a renewal at 10 s and begins a step of its work at 12 s. A partition follows.
// Whatever c1 does, a rival can enter a little before 40 s, if that reply was late. But c1 must have stopped by 40 s.

// limitOf is when the excuse for a lease that ran out ends. It is nil if the excuse lasts: a fenced job needs no
// deadline, and a holder that was frozen can have checked its deadline just before.
func limitOf(tl *timeline.Timeline, r *reliance, l lease, during []obstacle) *timeline.Overdue {
	frozeInLease := func(o obstacle) bool { return o.frozen && o.from <= l.Lapse }
	if job := tl.Header.Job; job != nil && job.Fenced || slices.ContainsFunc(during, frozeInLease) {
		return nil
	}
	received, length := leaseAtStart(tl, r, l)
	return &timeline.Overdue{
		Acquire: tl.Events[tl.Operations[r.Acquire].Ret].Index, Received: received, Lost: max(l.Lapse, during[0].from),
		Due: AfterRunning(tl, r.Client, received, length+tolerance.Clock(length)),
	}
}

// outlivedSession reports whether an acquire was served again after its session had expired, and then succeeded. Its
// client has been told of the expiry by then, so that is no excuse.
func outlivedSession(tl *timeline.Timeline, r *reliance, l lease) bool {
	if tl.Header.Function() != "" || !l.EndsSession() {
		return false
	}
	o := &tl.Operations[r.Acquire]
	return slices.ContainsFunc(tl.Owners.RequestsBetween(tl.Clients[r.Client].Node, l.Lapse+1, r.Start.Time),
		func(i int) bool {
			e := &tl.Events[i]
			return i < o.Ret && e.Owner == tl.Events[o.Call].Owner && e.Command != "event" && e.Command != "expire"
		})
}

// leaseAtStart finds the lease on which a hold or a step began: when it was received, and its length. In doubt it is
// taken to have come as late as it can have.
func leaseAtStart(tl *timeline.Timeline, r *reliance, lapsed lease) (received, length time.Duration) {
	step := &tl.Operations[r.Acquire]
	first, attempts := step, []history.Attempt(nil)
	if tl.WorksAgain(step) {
		for _, part := range tl.EarlierParts(step) {
			first = part
			if traffic := tl.Events[part.Ret].Traffic; traffic != nil {
				attempts = slices.Concat(attempts, traffic.Attempts, traffic.Earlier)
			}
		}
	}
	received, length = grantReceived(&tl.Events[first.Ret]), r.lease
	for _, w := range tl.Owners.Writes(tl.Clients[r.Client].Node, first.Call, step.Ret) {
		if w.Expires != 0 {
			length = max(length, w.Expires-w.Time)
		}
		if w.Position > first.Ret && !w.Gone {
			received = max(received, replyTo(w, attempts, r.Start.Time))
		}
	}
	switch {
	case !tl.Owners.Complete() || !tl.Header.Checks.Traffic:
		received = r.Start.Time
	case tl.Header.Checks.Nodes:
		received = max(received, lastHeardInSession(tl, r, lapsed, attempts))
	}
	return received, length
}

// grantReceived is when the holder that began with an event had got its grant. Where that reply is not on record, as
// for a lock and on ZooKeeper, it is when the hold began.
func grantReceived(began *history.Event) time.Duration {
	if began.Traffic == nil || began.Traffic.Granted == 0 {
		return began.Time
	}
	return began.Traffic.Granted
}

// replyTo is when the reply to a write came, if it had by a time, and otherwise 0. Where that is not on record, the
// reply may have come just then.
func replyTo(w *ownership.Write, attempts []history.Attempt, by time.Duration) time.Duration {
	for _, a := range attempts {
		if a.Dial || a.Sent != w.Sent || a.Ended == 0 {
			continue
		}
		if a.Failed || a.Ended > by {
			return 0
		}
		return a.Ended
	}
	return by
}

// lastHeardInSession is the latest time before a step at which a reply can have renewed a session that then expired.
// Pings are not on record. The server got the last one a timeout before the expiry, and a fault can delay its reply.
func lastHeardInSession(tl *timeline.Timeline, r *reliance, expired lease, attempts []history.Attempt) time.Duration {
	heard := expired.Sent
	for _, i := range tl.ImpactsOn(r.Client).Until(expired.Lapse) {
		if !i.ChangesClock() && i.InForceSince(expired.Sent) {
			heard = max(heard, expired.Sent+i.Cleared-i.To)
		}
	}
	for _, a := range attempts {
		if !a.Dial && !a.Failed && a.Sent < expired.Lapse && a.Ended <= r.Start.Time {
			heard = max(heard, a.Ended)
		}
	}
	return min(heard, r.Start.Time)
}

// withoutOverdue removes the windows whose limit a hold has passed beside a rival, and returns the first such limit.
// The whole overlap is then a violation, so that its counterexample begins where the rival enters.
func withoutOverdue(windows []window, contestedUntil time.Duration) (kept []window, overdue *timeline.Overdue) {
	for _, w := range windows {
		if w.limit == nil && w.to == timeline.Never {
			contestedUntil = min(contestedUntil, w.from.Time)
		}
	}
	for _, w := range windows {
		if w.limit == nil || contestedUntil <= w.limit.Due {
			kept = append(kept, w)
		} else if overdue == nil {
			overdue = w.limit
		}
	}
	return kept, overdue
}

// overdueAmong finds the holder that alone makes an overlap from a time on a violation; nil if there is none.
func overdueAmong(from time.Duration, holders ...*timeline.Claim) *timeline.Overdue {
	for _, c := range holders {
		if c.Overdue != nil && c.Overdue.Lost <= from {
			return c.Overdue
		}
	}
	return nil
}
