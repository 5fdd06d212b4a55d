package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// This file ends the excuse no-loss-signal. A holder that cannot reach its server still has its own clock.
//
// Say the lease is 30 s, and c1 receives a renewal at 10 s and begins a step of its work at 12 s. A partition follows.
// Whatever c1 does, a rival can enter a little before 40 s, if that reply was late. But c1 must have stopped by 40 s.

// Overdue says that an overlap would be excused, had a holder stopped when its own clock showed its lease to be over.
type Overdue struct {
	// Acquire is the index of the event with which the hold, or the step of the work, began.
	Acquire int64 `json:"acquire"`
	// Received is when the holder had got the grant or renewal on which that began, at the latest.
	Received time.Duration `json:"received"`
	// Lost is the earliest time at which its lease can have ended, and Due the time by which it had to stop.
	Lost time.Duration `json:"lost"`
	Due  time.Duration `json:"due"`
}

// limitOf is when the excuse for a lease that ran out ends. It is nil if the excuse lasts: a fenced job needs no
// deadline, and a holder that was frozen can have checked its deadline just before.
func (tl *Timeline) limitOf(r *reliance, l lease, during []obstacle) *Overdue {
	frozeInLease := func(o obstacle) bool { return o.frozen && o.from <= l.Lapse }
	if job := tl.Header.Job; job != nil && job.Fenced || slices.ContainsFunc(during, frozeInLease) {
		return nil
	}
	received, length := tl.leaseAtStart(r, l)
	return &Overdue{
		Acquire: tl.Events[tl.operations[r.acquire].ret].Index, Received: received, Lost: max(l.Lapse, during[0].from),
		Due: tl.afterRunning(r.client, received, length+tolerance.Clock(length)),
	}
}

// outlivedSession reports whether an acquire was served again after its session had expired, and then succeeded. Its
// client has been told of the expiry by then, so that is no excuse.
func (tl *Timeline) outlivedSession(r *reliance, l lease) bool {
	if tl.Header.Function() != "" || !l.EndsSession() {
		return false
	}
	o := &tl.operations[r.acquire]
	return slices.ContainsFunc(tl.owners.RequestsBetween(tl.clients[r.client].node, l.Lapse+1, r.start.time),
		func(i int) bool {
			e := &tl.Events[i]
			return i < o.ret && e.Owner == tl.Events[o.call].Owner && e.Command != "event" && e.Command != "expire"
		})
}

// leaseAtStart finds the lease on which a hold or a step began: when it was received, and its length. In doubt it is
// taken to have come as late as it can have.
func (tl *Timeline) leaseAtStart(r *reliance, lapsed lease) (received, length time.Duration) {
	step := &tl.operations[r.acquire]
	first, attempts := step, []history.Attempt(nil)
	if tl.worksAgain(step) {
		for _, part := range tl.earlierParts(step) {
			first = part
			if traffic := tl.Events[part.ret].Traffic; traffic != nil {
				attempts = slices.Concat(attempts, traffic.Attempts, traffic.Earlier)
			}
		}
	}
	received, length = grantReceived(&tl.Events[first.ret]), r.lease
	for _, w := range tl.owners.Writes(tl.clients[r.client].node, first.call, step.ret) {
		if w.Expires != 0 {
			length = max(length, w.Expires-w.Time)
		}
		if w.Position > first.ret && !w.Gone {
			received = max(received, replyTo(w, attempts, r.start.time))
		}
	}
	switch {
	case !tl.owners.Complete() || !tl.Header.Checks.Traffic:
		received = r.start.time
	case tl.Header.Checks.Nodes:
		received = max(received, tl.lastHeardInSession(r, lapsed, attempts))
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
func (tl *Timeline) lastHeardInSession(r *reliance, expired lease, attempts []history.Attempt) time.Duration {
	heard := expired.Sent
	for _, i := range tl.impactsOn(r.client).Until(expired.Lapse) {
		if !i.ChangesClock() && i.InForceSince(expired.Sent) {
			heard = max(heard, expired.Sent+i.Cleared-i.To)
		}
	}
	for _, a := range attempts {
		if !a.Dial && !a.Failed && a.Sent < expired.Lapse && a.Ended <= r.start.time {
			heard = max(heard, a.Ended)
		}
	}
	return min(heard, r.start.time)
}

// withoutOverdue removes the windows whose limit a hold has passed beside a rival, and returns the first such limit.
// The whole overlap is then a violation, so that its counterexample begins where the rival enters.
func withoutOverdue(windows []window, contestedUntil time.Duration) (kept []window, overdue *Overdue) {
	for _, w := range windows {
		if w.limit == nil && w.to == never {
			contestedUntil = min(contestedUntil, w.from.time)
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
func overdueAmong(from time.Duration, holders ...*claim) *Overdue {
	for _, c := range holders {
		if c.overdue != nil && c.overdue.Lost <= from {
			return c.overdue
		}
	}
	return nil
}
