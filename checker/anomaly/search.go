package anomaly

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/bounded"
)

// stretch is a part of a history that is linearizable or not, whatever came before it.
type stretch struct {
	// first is the position of its first hold among all, and free the time from which the lock was free for it.
	first int
	free  time.Duration
	holds []*hold
}

// stretchesOf divides holds after each one that ends every legal order of those so far, and then frees the lock.
//
// Say the lease is 1 s, and the lock is free from 5 s on. c1 is granted it at 5.1 s and releases it at 5.2 s. No waiter
// can have come before c1, since that hold would have lasted until 6 s. Nor can c1's hold have expired. So every order
// leaves the lock free from 5.2 s on, however many clients wait.
func (r *Report) stretchesOf(holds []*hold) (all []stretch) {
	type waiter struct {
		*hold
		earliestExpiry time.Duration
	}
	byRequest := slices.Clone(holds)
	slices.SortStableFunc(byRequest, func(a, b *hold) int { return cmp.Compare(a.request.Index, b.request.Index) })
	var waiters []waiter
	var current stretch
	var free time.Duration // no further grant can have taken effect before this
	earliestExpiry := func(h *hold) time.Duration { return r.expiryOf(h, max(free, h.request.Time)).Time }
	for i, h := range holds {
		for len(byRequest) > 0 && byRequest[0].request.Index <= h.grant.Index {
			waiters, byRequest = append(waiters, waiter{hold: byRequest[0]}), byRequest[1:]
		}
		waiters = slices.DeleteFunc(waiters, func(w waiter) bool { return w.hold == h })
		canBeOvertaken := false
		for k := 0; k < len(waiters) && !canBeOvertaken; k++ {
			w := &waiters[k]
			if w.earliestExpiry <= h.grant.Time {
				w.earliestExpiry = earliestExpiry(w.hold)
			}
			canBeOvertaken = w.earliestExpiry <= h.grant.Time
		}
		if canBeOvertaken {
			continue
		}
		expiry, freed := earliestExpiry(h), r.freedAt(h)
		free = max(free, min(expiry, freed))
		if freed < expiry && i+1 < len(holds) && h.end.order < at(holds[i+1].grant).order {
			current.holds = holds[current.first : i+1]
			all, current = append(all, current), stretch{first: i + 1, free: freed}
		}
	}
	current.holds = holds[current.first:]
	return append(all, current)
}

// searchGrants returns the holds up to the first grant that a lock with expiring holds cannot have given, or nil if
// there is none. The holds are in the order of their grants.
func (r *Report) searchGrants(holds []*hold) (illegal []*hold, checked bool) {
	for _, s := range r.stretchesOf(holds) {
		length, checked := r.illegalLength(s)
		if !checked {
			return nil, false
		}
		if length > 0 {
			return holds[:s.first+length], true
		}
	}
	return nil, true
}

// illegalLength is the length of the shortest prefix of a stretch that is not linearizable, or 0. Such a prefix ends
// with an overlap, and not before the first grant that fails in the order of the replies.
func (r *Report) illegalLength(s stretch) (length int, checked bool) {
	if len(s.holds) < 2 {
		return 0, true
	}
	model := r.expiringLock(s.free)
	suspect := firstIllegalInOrder(model, s.holds)
	if suspect < 0 {
		return 0, true
	}
	lengths := []int{suspect + 1}
	for i, overlaps := range overlapsEarlier(s.holds) {
		if overlaps && i > suspect {
			lengths = append(lengths, i+1)
		}
	}
	checked = true
	isIllegal := func(i int) bool {
		result := porcupine.Unknown
		if checked {
			result, _ = decide(model, s.holds[:lengths[i]])
		}
		checked = result != porcupine.Unknown
		return result == porcupine.Illegal
	}
	last := len(lengths) - 1
	switch {
	case isIllegal(0):
		length = lengths[0]
	case last > 0 && isIllegal(last):
		length = lengths[sort.Search(last, isIllegal)]
	}
	return length, checked
}

// decide checks holds against a lock whose holds can expire, and returns the operations that gave the result.
//
// If there are too many orders to try, a smaller search can still prove one answer. An order that moves only some of
// the grants is also an order of the history. And if some holds have no legal order, more holds do not give them one.
func decide(model porcupine.Model, holds []*hold) (porcupine.CheckResult, []porcupine.Operation) {
	operations := operationsOf(holds, always)
	if result := bounded.Check(model, operations); result != porcupine.Unknown {
		return result, operations
	}
	overlaps := overlapping(holds)
	for _, movable := range []func(*hold) bool{nobody, overlaps} {
		operations = operationsOf(holds, movable)
		if bounded.Check(model, operations) == porcupine.Ok {
			return porcupine.Ok, operations
		}
	}
	operations = operationsOf(slices.DeleteFunc(slices.Clone(holds), func(h *hold) bool { return !overlaps(h) }), always)
	if bounded.Check(model, operations) == porcupine.Illegal {
		return porcupine.Illegal, operations
	}
	return porcupine.Unknown, nil
}

// overlapsEarlier says for each hold whether it was granted while another was open.
func overlapsEarlier(holds []*hold) []bool {
	overlaps, openUntil := make([]bool, len(holds)), int64(-1)
	for i, h := range holds {
		overlaps[i], openUntil = openUntil > at(h.grant).order, max(openUntil, h.end.order)
	}
	return overlaps
}

// overlapping tells which of some holds overlap another.
func overlapping(holds []*hold) func(*hold) bool {
	all := map[*hold]bool{}
	for i, overlaps := range overlapsEarlier(holds) {
		all[holds[i]] = overlaps || i+1 < len(holds) && holds[i].end.order > at(holds[i+1].grant).order
	}
	return func(h *hold) bool { return all[h] }
}

// stretchSince returns the last holds, from the beginning of the stretch that has a certain grant.
func (r *Report) stretchSince(holds []*hold, grant int64) (since stretch) {
	for _, s := range r.stretchesOf(holds) {
		if s.first == 0 || s.holds[0].grant.Index <= grant {
			since = stretch{s.first, s.free, holds[s.first:]}
		}
	}
	return since
}
