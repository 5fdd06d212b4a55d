package anomaly

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
)

// operation is the input of the model: a hold begins or ends.
type operation struct {
	hold    *hold
	release bool
}

// lockModel is the sequential specification of a lock with so many permits. Its state is the set of open holds.
func lockModel(permits int) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return []*hold(nil) },
		Step: func(state, input, _ any) (bool, any) {
			open, op := state.([]*hold), input.(operation)
			if op.release {
				i := slices.Index(open, op.hold)
				return i >= 0, slices.DeleteFunc(slices.Clone(open), func(h *hold) bool { return h == op.hold })
			}
			taken := op.hold.permits()
			for _, h := range open {
				if h.competesWith(op.hold) {
					taken += h.permits()
				}
			}
			return taken <= permits, append(slices.Clip(open), op.hold)
		},
		Equal: func(a, b any) bool {
			x, y := a.([]*hold), b.([]*hold)
			return len(x) == len(y) && !slices.ContainsFunc(x, func(h *hold) bool { return !slices.Contains(y, h) })
		},
	}
}

func (h *hold) permits() int { return max(h.call.Permits, 1) }

// competesWith reports whether two holds want the same thing. Readers share, and a writer may also read.
func (h *hold) competesWith(other *hold) bool {
	a, b := h.call, other.call
	if a.Read && b.Read || a.Read != b.Read && a.Process == b.Process {
		return false
	}
	keys := strings.Fields(a.Keys)
	return a.Keys == "" || b.Keys == "" ||
		slices.ContainsFunc(strings.Fields(b.Keys), func(key string) bool { return slices.Contains(keys, key) })
}

// operationsOf has two operations for each hold. It was granted at some time during its acquire, and kept at least
// until it ended. A grant that is not movable takes effect at its reply.
func operationsOf(holds []*hold, movable func(*hold) bool) []porcupine.Operation {
	all := make([]porcupine.Operation, 0, 2*len(holds))
	for _, h := range holds {
		call := h.grant
		if movable(h) {
			call = h.request
		}
		all = append(all,
			porcupine.Operation{Input: operation{hold: h}, Call: at(call).order, Return: at(h.grant).order},
			porcupine.Operation{Input: operation{hold: h, release: true}, Call: h.end.order, Return: h.end.order})
	}
	return all
}

func always(*hold) bool { return true }

func nobody(*hold) bool { return false }

// inOrder has the operations of some holds one after another, with each grant at its reply.
func inOrder(holds []*hold) []porcupine.Operation {
	all := operationsOf(holds, nobody)
	slices.SortStableFunc(all, func(a, b porcupine.Operation) int { return cmp.Compare(a.Return, b.Return) })
	return all
}

// firstIllegalInOrder is the position of the first hold that Porcupine rejects in the order of the replies, or -1.
func firstIllegalInOrder(model porcupine.Model, holds []*hold) int {
	illegal := bounded.FirstIllegal(model, inOrder(holds))
	if illegal == nil {
		return -1
	}
	return slices.Index(holds, illegal.Input.(operation).hold)
}

// untilFirstOverlap returns the holds up to the first one that no order of the operations can admit, or nil. Only one
// order needs a check: a grant that takes effect before its reply makes its hold longer, which admits nothing more.
func untilFirstOverlap(holds []*hold, permits int) []*hold {
	last := firstIllegalInOrder(lockModel(permits), holds)
	if last < 0 {
		return nil
	}
	return holds[:last+1]
}

func findOverlap(holds []*hold, permits int) *Anomaly {
	holds = untilFirstOverlap(holds, permits)
	if holds == nil {
		return nil
	}
	return overlapOfLast(holds)
}

// overlapOfLast describes the last hold and its rivals.
func overlapOfLast(holds []*hold) *Anomaly {
	last := holds[len(holds)-1]
	a := &Anomaly{Kind: Overlap, From: last.grant.Time, To: last.end.time}
	for _, h := range holds {
		if h == last || h.competesWith(last) && h.end.order > at(last.grant).order {
			a.To, a.Events = min(a.To, h.end.time), append(a.Events, *h.grant)
		}
	}
	return a
}

// Overlaps measures the holds that were one too many.
type Overlaps struct {
	// Lengths has the time from the grant of each until it fitted beside the earlier holds that were still open.
	Lengths []time.Duration
	// MostHolders is the largest number of competing holds at such a grant, or 0.
	MostHolders int
}

// OverlapsIn measures the overlaps of a history.
func OverlapsIn(h *history.History) Overlaps {
	return overlapsOf(readCalls(h).holds, max(h.Header.Permits, 1))
}

func overlapsOf(holds []*hold, permits int) (all Overlaps) {
	var open []*hold // the last to end comes first
	for _, h := range holds {
		open = slices.DeleteFunc(open, func(other *hold) bool { return other.end.order < at(h.grant).order })
		taken, holders := h.permits(), 1
		for _, other := range open {
			if !other.competesWith(h) {
				continue
			}
			fitted := taken <= permits
			taken, holders = taken+other.permits(), holders+1
			if fitted && taken > permits {
				all.Lengths = append(all.Lengths, min(h.end.time, other.end.time)-h.grant.Time)
			}
		}
		if taken > permits {
			all.MostHolders = max(all.MostHolders, holders)
		}
		open = append(open, h)
		slices.SortFunc(open, func(a, b *hold) int { return cmp.Compare(b.end.order, a.end.order) })
	}
	return all
}
