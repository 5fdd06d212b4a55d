package linearizability

import (
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/bounded"
)

// Window is the last piece of a history, from a point on at which the lock can have been in one state only. It is
// short, so that Porcupine, which knows nothing of the search, can be asked about it.
type Window struct {
	Lock  Lock
	Start State
	Steps []Step
	last  int // position
}

// anchor is the point at which a window begins: the state of the lock there, and the steps that were under way and had
// not taken effect.
type anchor struct {
	position int
	state    State
	pending  []int32
}

// apart is how many returns lie between two anchors at least.
const apart = 16

// anchored takes note of an anchor, if there is one after the return at a position.
func (s *search) anchored(position int) {
	if s.returns++; s.returns < apart || len(s.current) != 1 {
		return
	}
	s.returns, s.anchor = 0, anchor{position: position, state: s.current[0].state}
	for slot := range s.open.less(&s.current[0].done).all {
		s.anchor.pending = append(s.anchor.pending, s.stepIn[slot])
	}
}

// UpTo is the window from the beginning to a position.
func (h *History) UpTo(last int) *Window { return h.window(anchor{None, Free, nil}, last) }

// window is the piece from an anchor to a position. What had not returned by then may take effect or not.
func (h *History) window(from anchor, last int) *Window {
	w := &Window{Lock: h.Lock, Start: from.state, last: last}
	holds := map[int32]bool{from.state.Hold: true}
	for i := range h.Steps {
		x := h.Steps[i]
		switch {
		case x.Call > last, x.mayLapse() && !holds[x.Hold]:
			continue
		case !x.mayLapse() && x.Call <= from.position && !slices.Contains(from.pending, int32(i)):
			continue
		}
		if x.Return > last {
			x.Return, x.Lenient = None, true
		}
		x.Call = max(x.Call, from.position)
		holds[x.Hold] = holds[x.Hold] || x.Hold != 0
		w.Steps = append(w.Steps, x)
	}
	return w
}

// Model is the lock object in Porcupine's terms: the input of an operation is its step.
func (w *Window) Model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return w.Start },
		Step: func(state, input, _ any) (bool, any) {
			next, legal := w.Lock.Take(state.(State), &input.(*Step).Operation)
			return legal, next
		},
	}
}

// Operations are the steps in Porcupine's terms. A position is three moments long: a hold that the server ended was
// over before what else happened there. Row 0 has the ends of holds, the others have one client each.
func (w *Window) Operations() []porcupine.Operation {
	operations := make([]porcupine.Operation, len(w.Steps))
	for i := range w.Steps {
		x := &w.Steps[i]
		o := porcupine.Operation{ClientId: int(x.Client) + 1, Input: x, Call: 3*int64(x.Call) + 5}
		o.Return = 3*int64(x.Return) + 5
		if x.Action == Expire {
			o.ClientId, o.Call, o.Return = 0, o.Call-2, o.Return-1
		}
		if x.Return == None {
			o.Return = 3*int64(w.last) + 6 + int64(i)
		}
		operations[i] = o
	}
	return operations
}

// Porcupine is its answer about the whole history, Unknown beyond the limits.
func (h *History) Porcupine() Result {
	if len(h.Steps) > bounded.MaxOperations {
		return Unknown
	}
	return h.WithoutLongWaits().UpTo(math.MaxInt32).Porcupine()
}

// Porcupine is its answer about the window, Unknown beyond the limits.
//
// A step that need not happen is taken only where it has an effect, or after a closing operation. Otherwise Porcupine
// would try every subset of these steps before it rejects a history.
func (w *Window) Porcupine() Result {
	closed := State{Owner: Nobody, Count: -1}
	model := porcupine.Model{
		Init: func() any { return w.Start },
		Step: func(state, input, _ any) (bool, any) {
			x, isStep := input.(*Step)
			if !isStep || state == closed {
				return true, closed
			}
			next, legal := w.Lock.Take(state.(State), &x.Operation)
			if next == state {
				return legal && !x.optional(), state
			}
			return legal, next
		},
	}
	end := 3*int64(w.last) + 6
	return ResultOf(bounded.Check(model, append(w.Operations(), porcupine.Operation{Call: end, Return: end})))
}

// ResultOf translates Porcupine's result.
func ResultOf(result porcupine.CheckResult) Result {
	switch result {
	case porcupine.Ok:
		return Legal
	case porcupine.Illegal:
		return Illegal
	}
	return Unknown
}

// Disputed reports whether the search found no order and Porcupine did, which is a bug in one of them.
func (a *Answer) Disputed() bool { return a.Limit == disagree }
