package model

import (
	"math"
	"time"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// Renew is the action of a successful renewal. Only a leased model has it.
const Renew = linearizability.Expire + 1

const never = time.Duration(math.MaxInt64)

// timing is what a leased model remembers about time. A lease begins when its acquire or renewal takes effect, which
// can be at any moment of that call that the order of the steps allows.
//
// For example, a client waits from 0.1 s to 1.9 s for a lease of 2 s, and the holder calls its release at 1.8 s. The
// grant follows the release, so the lease ends between 3.8 s and 3.9 s.
type timing struct {
	now              time.Duration // no further step takes effect before this
	lease            time.Duration // of the current hold, if it expires punctually
	earliest, latest time.Duration // the bounds on the expiry of the current hold
}

// allows reports whether every continuation of other is also one of t.
func (t timing) allows(other timing) bool {
	return t.lease == other.lease && t.now <= other.now && t.earliest <= max(other.earliest, other.now) &&
		t.latest >= other.latest
}

// ExpiredBy reports whether the state has a hold that cannot have lasted until a time.
func (s State) ExpiredBy(at time.Duration) bool { return s.lease > 0 && s.latest < at }

// leaseEnd is when a lease ends that begins at start. A lease of zero does not end.
func leaseEnd(start, lease time.Duration) time.Duration {
	if lease <= 0 || start > never-lease {
		return never
	}
	return start + lease
}

// nextWithLease takes a step both before and after the expiry of the current hold, where time allows.
func (m Model) nextWithLease(s State, o linearizability.Operation, d Detail, lenient bool) (states []State) {
	s.now = max(s.now, d.Called)
	take := func(before State) {
		if before.now > d.Returned {
			return
		}
		if next, legal := m.stepWithLease(before, o, d); legal {
			states = append(states, next)
		} else if lenient {
			states = append(states, before)
		}
	}
	if s.Count == 0 {
		take(s)
		return states
	}
	if s.now <= s.latest {
		s.latest = min(s.latest, leaseEnd(d.Returned, s.lease)) // the lease began before this step
		take(s)
	}
	if s.earliest != never {
		take(State{State: linearizability.Free, timing: timing{now: max(s.now, s.earliest)}})
	}
	return states
}

func (m Model) stepWithLease(s State, o linearizability.Operation, d Detail) (next State, legal bool) {
	next, legal = s, s.Owner == o.Client
	if o.Action != Renew && o.Action != linearizability.Expire {
		next, legal = m.step(s, o, d)
	}
	switch {
	case next.Count == 0:
		next.timing = timing{now: s.now}
	case o.Action == linearizability.Expire: // the lock has reported the loss
		next.earliest = s.now
	case o.Action == linearizability.Acquire, o.Action == Renew:
		next.timing = m.beginLease(s, d)
	}
	return next, legal
}

func (m Model) beginLease(before State, d Detail) timing {
	t := timing{now: before.now, earliest: leaseEnd(before.now, d.Lease), latest: never}
	switch {
	case m.Punctual && before.Count > 0: // it took effect before the previous lease ended
		t.lease, t.latest = d.Lease, leaseEnd(min(d.Returned, before.latest), d.Lease)
	case m.Punctual:
		t.lease, t.latest = d.Lease, leaseEnd(d.Returned, d.Lease)
	case d.Deadline != 0:
		t.earliest = d.Deadline
	}
	return t
}
