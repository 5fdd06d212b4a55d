package linearizability

import "slices"

// longWait is the number of other calls during an acquire from which its wait is left out.
const longWait = 32

// WithoutLongWaits returns the history with each long acquire called at its return, or left out if it has none, where
// that changes no result. If there is none, it returns h itself.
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
	var waited, unfinished []int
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
				waited = append(waited, int(now.step))
			}
		}
	}
	for i := range h.Steps {
		if h.Steps[i].optional() && isIdleWait(i) {
			unfinished = append(unfinished, i)
		}
	}
	return h.withoutWaits(waited, unfinished)
}

// withoutWaits calls some steps at their return, and leaves out others, whose numbers ascend.
func (h *History) withoutWaits(waited, unfinished []int) *History {
	if len(waited)+len(unfinished) == 0 {
		return h // most histories have none, and a copy of the steps is large
	}
	steps := slices.Clone(h.Steps)
	for _, i := range waited {
		steps[i].Call = steps[i].Return
	}
	kept := steps[:0]
	for i, x := range steps {
		if _, isLeftOut := slices.BinarySearch(unfinished, i); !isLeftOut {
			kept = append(kept, x)
		}
	}
	return &History{Lock: h.Lock, Steps: kept}
}

// Original finds a step that has returned among those of the history before WithoutLongWaits.
func (h *History) Original(x *Step) *Step {
	return &h.Steps[slices.IndexFunc(h.Steps, func(y Step) bool { return y.ID == x.ID && y.Return == x.Return })]
}
