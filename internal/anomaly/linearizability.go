package anomaly

import (
	"cmp"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
)

// Linearizability is the second verdict on a history with an overlap. Mutual exclusion asks whether two clients relied
// on the lock at once. This asks whether one sequential lock, whose lease may run out, can have given their grants.
type Linearizability struct {
	// Checked is false without an overlap or a lease, for semaphores, readers and several keys, and if the search was
	// too large.
	Checked bool
	// Violation is the overlap of the first grant that such a lock cannot have given. It is nil if there is none.
	Violation *Anomaly
}

const (
	// A lease may end early by one part in so many, through drift, rounding or a margin.
	leaseMargin = 20
	// mostSteps bounds the search, which grows exponentially with the number of clients that wait for several leases.
	mostSteps = 200_000
)

// Linearizability has Porcupine check the grants against the model of a lock with a lease.
func (r *Report) Linearizability() Linearizability {
	holds, checked := r.illegalGrants()
	if holds == nil {
		return Linearizability{Checked: checked}
	}
	return Linearizability{Checked: true, Violation: overlapOfLast(holds)}
}

// illegalGrants returns the holds up to the first grant that is not linearizable, or nil if there is none.
func (r *Report) illegalGrants() (holds []*hold, checked bool) {
	isShared := func(h *hold) bool { return h.call.Read || h.call.Keys != "" }
	if !r.has(Overlap) || r.lease <= 0 || r.permits > 1 || slices.ContainsFunc(r.calls.holds, isShared) {
		return nil, false
	}
	// A renewal or a re-entry can revive an expired hold, but the calls do not show when its lease began.
	holds = slices.DeleteFunc(slices.Clone(r.calls.holds), func(h *hold) bool {
		return h.grant.F == history.Renew || h.grant.F == history.Extend || h.grant.Count > 1
	})
	model, steps := r.leasedLock(), 0
	step := model.Step
	model.Step = func(state, input, output any) (bool, any) {
		steps++
		if steps > mostSteps {
			return false, state
		}
		return step(state, input, output)
	}
	holds = untilFirstIllegal(model, holds)
	if steps > mostSteps {
		return nil, false
	}
	return holds, true
}

// leaseState is the holder of a lock, and the earliest time of the next grant.
type leaseState struct {
	holder *hold
	free   time.Duration
}

// leasedLock is the sequential specification of a lock that may end a hold after its lease. Say c1 is granted the lock
// at 1 s with a lease of 10 s. A grant to c2 at 12 s is legal although c1 still works, and a grant at 2 s is not.
//
// The model sees no renewal, so it accepts any grant after the first lease of a hold.
func (r *Report) leasedLock() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return leaseState{} },
		Step: func(state, input, _ any) (bool, any) {
			s, op := state.(leaseState), input.(operation)
			switch {
			case !op.release:
				begins, lease := max(s.free, op.hold.request.Time), cmp.Or(op.hold.grant.Lease, r.lease)
				return begins <= op.hold.grant.Time, leaseState{op.hold, begins + lease - lease/leaseMargin}
			case s.holder == op.hold:
				return true, leaseState{free: min(s.free, r.freedAt(op.hold))}
			}
			return true, s // its lease had run out, and the lock has passed on
		},
	}
}

// freedAt is the earliest time at which a hold can have freed the lock within its lease.
//
// A crash is no release, since the server does not hear of it. Say c1 crashes at 1 s, and two waiters both get the lock
// at 10 s. If it had been free from 1 s on, the first grant could be a late reply whose lease has just run out.
// A crashed hold therefore lasts until its deadline, or until the next grant shows that it is over.
func (r *Report) freedAt(h *hold) time.Duration {
	if !h.crashed {
		return h.end.time
	}
	next := slices.IndexFunc(r.calls.holds, func(other *hold) bool { return at(other.grant).order > h.end.order })
	if next < 0 {
		return h.end.time
	}
	granted := r.calls.holds[next].grant.Time
	return min(granted, cmp.Or(h.deadline, granted))
}
