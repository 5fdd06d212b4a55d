package anomaly

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
)

// Linearizability is the second verdict on a history with an overlap. Mutual exclusion asks whether two clients relied
// on the lock at once. This asks whether one sequential lock, whose holds can expire, can have given their grants.
type Linearizability struct {
	// Checked is false without an overlap, and if there is an Obstacle.
	Checked  bool
	Obstacle Obstacle
	// Violation is the overlap of the first grant that such a lock cannot have given. It is nil if there is none.
	Violation *Anomaly
}

// Obstacle says why an overlap has no second verdict.
type Obstacle string

// The obstacles.
const (
	NoMutex    Obstacle = "this check needs one exclusive lock with a lease"
	NoReadings Obstacle = "a fault has changed a server's clock, and the history lacks its readings"
	TooLarge   Obstacle = "too many clients waited at once for this check"
)

// Linearizability has Porcupine check the grants against the model of a lock whose holds can expire.
func (r *Report) Linearizability() Linearizability {
	holds, checked := r.illegalGrants()
	switch {
	case holds != nil:
		return Linearizability{Checked: true, Violation: r.illegalOverlap(holds)}
	case checked || !r.has(Overlap):
		return Linearizability{Checked: checked}
	}
	return Linearizability{Obstacle: cmp.Or(r.obstacle(), TooLarge)}
}

// obstacle is one that is known before the search, or "".
func (r *Report) obstacle() Obstacle {
	isShared := func(h *hold) bool { return h.call.Read || h.call.Keys != "" }
	if r.history.Header.Lease <= 0 || r.permits > 1 || slices.ContainsFunc(r.calls.holds, isShared) {
		return NoMutex
	} else if r.lacksReadings() {
		return NoReadings
	}
	return ""
}

// illegalGrants returns the holds up to the first grant that is not linearizable, or nil if there is none.
func (r *Report) illegalGrants() (holds []*hold, checked bool) {
	if !r.has(Overlap) || r.obstacle() != "" {
		return nil, false
	}
	return r.searchGrants(withoutRevived(r.calls.holds))
}

// withoutRevived leaves out the expired holds that a renewal or a re-acquire has revived, since those are no grants.
func withoutRevived(holds []*hold) []*hold {
	return slices.DeleteFunc(slices.Clone(holds), func(h *hold) bool {
		return h.grant.F == history.Renew || h.grant.F == history.Extend || h.grant.Count > 1
	})
}

// expiringState is the holder of a lock with its expiry. Without a holder, the time is that of the release.
type expiringState struct {
	holder *hold
	expiry Expiry
}

// expiringLock is the sequential specification of a lock whose holds can expire. Say c1 is granted the lock at 1 s, and
// its hold can expire at 11 s. A grant to c2 at 12 s is legal although c1 still works, and a grant at 2 s is not.
func (r *Report) expiringLock(free time.Duration) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return expiringState{expiry: Expiry{Time: free}} },
		Step: func(state, input, _ any) (bool, any) {
			s, op := state.(expiringState), input.(operation)
			switch {
			case !op.release:
				granted := max(s.expiry.Time, op.hold.request.Time)
				if granted > op.hold.grant.Time {
					return false, s
				}
				return true, expiringState{op.hold, r.expiryOf(op.hold, granted)}
			case s.holder == op.hold:
				return true, expiringState{expiry: Expiry{Time: min(s.expiry.Time, r.freedAt(op.hold))}}
			}
			return true, s // it had expired, and the lock has passed on
		},
	}
}

// ExpiryIn returns the expiry that decides the second verdict on an overlap. If the overlap is linearizable, that is
// the expiry by which the lock has passed on. Otherwise it is the one that the last grant should have waited for.
func (r *Report) ExpiryIn(overlap Anomaly) (expiry Expiry, found bool) {
	illegal, checked := r.illegalGrants()
	if !checked {
		return expiry, false
	}
	holds, last := withoutRevived(r.holdsUntil(overlap)), overlap.LastGrant().Index
	isWrong := illegal != nil && r.illegalOverlap(illegal).LastGrant().Index == last
	if isWrong {
		holds = slices.DeleteFunc(slices.Clone(illegal), func(h *hold) bool { return h.grant.Index == last })
	}
	since := overlap.Events[0].Index
	if illegal != nil && !isWrong { // no order goes beyond the violation
		since = min(since, illegal[len(illegal)-1].grant.Index)
	}
	s := r.stretchSince(holds, since)
	model := r.expiringLock(s.free)
	_, operations := decide(model, s.holds)
	result, info := bounded.Explain(model, operations)
	var expiries []Expiry // of the holds that overlap, in the order in which the lock has granted them
	state := model.Init()
	for _, step := range longestLinearization(info) {
		_, state = model.Step(state, step.Input, nil)
		op := step.Input.(operation)
		isGrant := func(e history.Event) bool { return e.Index == op.hold.grant.Index }
		if !op.release && slices.ContainsFunc(overlap.Events, isGrant) {
			expiries = append(expiries, state.(expiringState).expiry)
		}
	}
	deciding := len(expiries) - 1
	if result == porcupine.Ok && !isWrong {
		deciding--
	}
	if deciding < 0 {
		return expiry, false
	}
	return expiries[deciding], true
}

// holdsUntil returns the holds up to the last grant of an overlap.
func (r *Report) holdsUntil(overlap Anomaly) []*hold {
	last := overlap.LastGrant().Index
	return slices.DeleteFunc(slices.Clone(r.calls.holds), func(h *hold) bool { return h.grant.Index > last })
}

// longestLinearization prefers the order of the grants among equally long ones, which Porcupine takes from a map.
func longestLinearization(info porcupine.LinearizationInfo) []porcupine.Operation {
	all := slices.Concat(info.PartialLinearizationsOperations()...)
	if len(all) == 0 {
		return nil
	}
	return slices.MinFunc(all, func(a, b []porcupine.Operation) int {
		byReturn := func(x, y porcupine.Operation) int { return cmp.Compare(x.Return, y.Return) }
		return cmp.Or(len(b)-len(a), slices.CompareFunc(a, b, byReturn))
	})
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
	holds := r.calls.holds
	next := sort.Search(len(holds), func(i int) bool { return at(holds[i].grant).order > h.end.order })
	if next == len(holds) {
		return h.end.time
	}
	granted := holds[next].grant.Time
	return min(granted, cmp.Or(h.deadline, granted))
}
