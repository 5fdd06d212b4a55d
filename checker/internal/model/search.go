package model

import (
	"cmp"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/linearizability"
)

// History is the steps of one lock, with the model to check them against.
type History struct {
	Model  Model
	Steps  []linearizability.Step
	Detail func(*linearizability.Step) Detail
}

// Answer is the result of a search. For an illegal history, Step is the first return that no linearization explains
// and State is one that the lock can have been in before it.
type Answer struct {
	Result linearizability.Result
	Step   *linearizability.Step
	State  State
}

// The limits count work and not time, so that results are deterministic.
const (
	narrowest         = 16
	maxConfigurations = 50_000 // at one return
	baseBudget        = 20_000_000
	budgetPerStep     = 1000
	slotsPerUnit      = 16 // skipping a pending step is that much cheaper than trying it
	queuePerWidth     = 64
)

// configuration is a state, and for each pending step whether it has taken effect ('1') or not ('0').
type configuration struct {
	state State
	done  string
}

func (c configuration) with(slot int) string { return c.done[:slot] + "1" + c.done[slot+1:] }

// search tracks all configurations through the history, and delays each step until a return forces it.
type search struct {
	*History
	pending []*linearizability.Step
	current []configuration
	budget  int
	// width bounds current. Once the search has dropped a configuration it is incomplete, and can prove only legality.
	width      int
	incomplete bool
	stepsLeft  map[int32]int // by client: those that are pending or not yet called
	twins      []int         // by slot, see findTwins
}

// Check searches for a linearization. The steps are in the order of their calls, and only a leased model has Expire.
func (h *History) Check() Answer {
	if m := h.Model; m == (Model{}) || m == (Model{Levels: 1}) { // the specialized search copes with far more
		a := (&linearizability.History{Lock: linearizability.Lock{Exclusive: m.Levels == 1}, Steps: h.Steps}).Check()
		return Answer{a.Result, a.Step, State{State: append(a.States, linearizability.Free)[0]}}
	}
	// A narrow search finds most linearizations quickly. The first one tries only one order of the grants.
	shortened, budget := h.withoutLongWaits(), baseBudget+budgetPerStep*len(h.Steps)
	first := search{History: h, budget: budget, width: narrowest, incomplete: true}
	ordered := first.run(inOrderOfGrants(h.Steps))
	if ordered.Result == linearizability.Legal {
		return ordered
	}
	for _, width := range []int{narrowest, 256, maxConfigurations} {
		s := search{History: shortened, budget: budget, width: width}
		answer := s.run(fromCalls(shortened.Steps))
		if answer.Step != nil {
			answer.Step = (&linearizability.History{Steps: h.Steps}).Original(answer.Step)
		}
		if answer.Result != linearizability.Unknown || s.budget < 0 {
			return answer
		}
	}
	return Answer{}
}

// withoutLongWaits applies to the models in which only its own client can end a hold.
func (h *History) withoutLongWaits() *History {
	if m := h.Model; m.Anonymous || m.Takeover || m.Leased {
		return h
	}
	steps := (&linearizability.History{Steps: h.Steps}).WithoutLongWaits().Steps
	steps = slices.SortedStableFunc(slices.Values(steps), func(x, y linearizability.Step) int { return x.Call - y.Call })
	return &History{h.Model, steps, h.Detail}
}

// run searches for an order of some steps, which are sorted by the starts of their windows.
func (s *search) run(windows []window) Answer {
	s.current, s.stepsLeft = []configuration{{state: free}}, map[int32]int{}
	var returns []*linearizability.Step
	for _, w := range windows {
		s.stepsLeft[w.step.Client]++
		if w.step.Return != linearizability.None {
			returns = append(returns, w.step)
		}
	}
	slices.SortFunc(returns, func(a, b *linearizability.Step) int { return cmp.Compare(a.Return, b.Return) })
	called := 0
	for _, x := range returns {
		for ; called < len(windows) && windows[called].from <= x.Return; called++ {
			s.pending = append(s.pending, windows[called].step)
			for i := range s.current {
				s.current[i].done += "0"
			}
		}
		before := s.current[0].state
		withinLimits := s.force(slices.Index(s.pending, x))
		if !withinLimits || len(s.current) == 0 && s.incomplete {
			return Answer{}
		} else if len(s.current) == 0 {
			return Answer{linearizability.Illegal, x, before}
		}
	}
	return Answer{Result: linearizability.Legal}
}

// force advances to the configurations in which a step has taken effect. It returns false at a limit.
func (s *search) force(target int) bool {
	var queue []configuration
	returned := s.Detail(s.pending[target]).Returned
	seen := map[configuration]bool{}
	alike := map[configuration][]configuration{} // by outline
	push := func(c configuration) {
		c = s.observe(c)
		if seen[c] {
			return
		}
		seen[c] = true
		if key := s.outline(c); !s.anyCovers(alike[key], c) {
			queue, alike[key] = append(queue, c), append(alike[key], c)
		}
	}
	for _, c := range s.current {
		push(c)
	}
	s.current = nil
	s.findTwins()
	for head := 0; head < len(queue); head++ {
		c := queue[head]
		s.budget -= 1 + len(s.pending)/slotsPerUnit
		if s.budget < 0 || len(queue) > maxConfigurations {
			return false
		}
		if c.done[target] == '1' {
			s.current = append(s.current, configuration{c.state, c.done[:target] + c.done[target+1:]})
			continue
		}
		helps := s.helpsIn(c)
		for slot, x := range s.pending {
			if c.done[slot] == '1' || slot != target && !helps(slot) {
				continue
			}
			if slot != target && len(queue) > queuePerWidth*s.width {
				s.incomplete = true
				continue
			}
			s.budget--
			for _, next := range s.Model.next(c.state, x, s.Detail(x)) {
				if next.now <= returned && (next != c.state || x.Return != linearizability.None) {
					push(configuration{next, c.with(slot)})
				}
			}
		}
	}
	s.stepsLeft[s.pending[target].Client]--
	s.pending = slices.Delete(s.pending, target, target+1)
	s.prune()
	return true
}

// observe takes the pending refusals that are legal now. They change nothing, so delaying them gains nothing.
func (s *search) observe(c configuration) configuration {
	for slot, x := range s.pending {
		if c.done[slot] == '0' && (x.Action == linearizability.Refuse || x.Action == linearizability.Deny) &&
			slices.Contains(s.Model.next(c.state, x, s.Detail(x)), c.state) {
			c.done = c.with(slot)
		}
	}
	return c
}

// Porcupine returns the history up to a position in Porcupine's terms. After a limit no step is legal any more, and
// exhausted reports that a negative answer means nothing.
// Calling it lifts the limit, so that the result can be drawn.
func (h *History) Porcupine(
	last int,
) (m porcupine.NondeterministicModel, _ []porcupine.Operation, exhausted func() bool) {
	tried, lifted := 0, false
	m.Init = func() []any { return []any{free} }
	m.Step = func(state, input, _ any) (states []any) {
		if tried++; tried > bounded.MaxSteps && !lifted {
			return nil
		}
		x := input.(*linearizability.Step)
		for _, next := range h.Model.next(state.(State), x, h.Detail(x)) {
			states = append(states, next)
		}
		return states
	}
	window := (&linearizability.History{Steps: h.Steps}).UpTo(last)
	return m, window.Operations(), func() bool {
		lifted = true
		return tried > bounded.MaxSteps
	}
}
