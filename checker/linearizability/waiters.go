package linearizability

import "slices"

// longWait is the number of other calls during an acquire from which its wait is left out.
const longWait = 32

// WithoutLongWaits returns the history with each long acquire called at its return, or left out if it has none, where
// that changes no result.
//
// An acquire that takes effect early only keeps others out. That explains nothing, unless somebody is refused during
// the call, or its client's hold can end during it. A queue of 1,000 waiters thus has one pending acquire at a time.
func (h *History) WithoutLongWaits() *History { return h.withoutWaitsBeyond(longWait) }

func (h *History) withoutWaitsBeyond(otherCalls int) *History {
	// Steps are counted by the client whose hold they concern. The last place is for those that concern everybody.
	everybody := h.clients()
	open, begun := make([]int, everybody+1), make([]int, everybody+1)
	type atCall struct {
		calls, concerning int
		isAlone           bool
	}
	called, calls := make([]atCall, len(h.Steps)), 0
	shortened := &History{Lock: h.Lock, Steps: slices.Clone(h.Steps)}
	isIdleWait := func(step int) bool {
		x, before := &h.Steps[step], called[step]
		return x.Action == Acquire && x.Hold == 0 && before.isAlone && calls-before.calls > otherCalls &&
			before.concerning == begun[x.Client]+begun[everybody]
	}
	for _, key := range h.moments() {
		now := unpacked(key)
		x := &h.Steps[now.step]
		concerned := int(x.Client)
		mayBeKeptOut := x.Action == Acquire && x.Lenient && !x.optional()
		if x.Action == Refuse || x.Action == Expire || mayBeKeptOut {
			concerned = everybody
		}
		switch {
		case x.lapse():
			for _, owner := range x.Owners {
				begun[min(int(owner), everybody)]++
			}
		case !now.returns:
			called[now.step] = atCall{calls, begun[concerned] + begun[everybody] + 1, open[concerned]+open[everybody] == 0}
			calls++
			open[concerned]++
			begun[concerned]++
		default:
			open[concerned]--
			if !x.Lenient && isIdleWait(int(now.step)) {
				shortened.Steps[now.step].Call = x.Return
			}
		}
	}
	kept := shortened.Steps[:0]
	for i, x := range shortened.Steps {
		if !x.optional() || !isIdleWait(i) {
			kept = append(kept, x)
		}
	}
	shortened.Steps = kept
	return shortened
}

// Original finds a step that has returned among those of the history before WithoutLongWaits.
func (h *History) Original(x *Step) *Step {
	return &h.Steps[slices.IndexFunc(h.Steps, func(y Step) bool { return y.ID == x.ID && y.Return == x.Return })]
}
