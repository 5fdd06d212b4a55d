package model

import (
	"cmp"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// History is the steps of one lock, with the model to check them against.
type History struct {
	Model  Model
	Steps  []linearizability.Step
	Detail func(id int) Detail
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
	maxConfigurations = 50_000 // at one return
	baseBudget        = 20_000_000
	budgetPerStep     = 1000
	maxPorcupineSteps = 200_000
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
}

// Check searches for a linearization. The history must have no Expire steps.
func (h *History) Check() Answer {
	if m := h.Model; m == (Model{}) || m == (Model{Levels: 1}) { // the specialized search copes with far more
		a := (&linearizability.History{Lock: linearizability.Lock{Exclusive: m.Levels == 1}, Steps: h.Steps}).Check()
		return Answer{a.Result, a.Step, State{State: append(a.States, linearizability.Free)[0]}}
	}
	var returns []*linearizability.Step
	for i := range h.Steps {
		if h.Steps[i].Return != linearizability.None {
			returns = append(returns, &h.Steps[i])
		}
	}
	slices.SortFunc(returns, func(a, b *linearizability.Step) int { return cmp.Compare(a.Return, b.Return) })
	s := search{History: h, current: []configuration{{state: free}}, budget: baseBudget + budgetPerStep*len(h.Steps)}
	called := 0
	for _, x := range returns {
		for ; called < len(h.Steps) && h.Steps[called].Call < x.Return; called++ {
			s.pending = append(s.pending, &h.Steps[called])
			for i := range s.current {
				s.current[i].done += "0"
			}
		}
		before := s.current[0].state
		if !s.force(slices.Index(s.pending, x)) {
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
	seen := map[configuration]bool{}
	push := func(c configuration) {
		if c = s.observe(c); !seen[c] {
			queue, seen[c] = append(queue, c), true
		}
	}
	for _, c := range s.current {
		push(c)
	}
	s.current = nil
	for head := 0; head < len(queue); head++ {
		c := queue[head]
		if s.budget -= len(s.pending); s.budget < 0 || len(queue) > maxConfigurations {
			return false
		}
		if c.done[target] == '1' {
			s.current = append(s.current, configuration{c.state, c.done[:target] + c.done[target+1:]})
			continue
		}
		for slot, x := range s.pending {
			if c.done[slot] == '1' || slot != target && !s.helps(c, slot) {
				continue
			}
			for _, next := range s.Model.next(c.state, x, s.Detail(x.ID)) {
				if next != c.state || x.Return != linearizability.None {
					push(configuration{next, c.with(slot)})
				}
			}
		}
	}
	s.pending = slices.Delete(s.pending, target, target+1)
	return true
}

// observe takes the pending refusals that are legal now. They change nothing, so delaying them gains nothing.
func (s *search) observe(c configuration) configuration {
	for slot, x := range s.pending {
		if c.done[slot] == '0' && (x.Action == linearizability.Refuse || x.Action == linearizability.Deny) &&
			slices.Contains(s.Model.next(c.state, x, s.Detail(x.ID)), c.state) {
			c.done = c.with(slot)
		}
	}
	return c
}

// helps reports whether taking a step before it is forced can make another one legal.
func (s *search) helps(c configuration, slot int) bool {
	m, x := s.Model, s.pending[slot]
	helps := x.Action != linearizability.Acquire || m.Timed || m.Takeover
	for i, y := range s.pending {
		same := m.Anonymous || x.Client == y.Client
		switch {
		case c.done[i] == '1':
		case m.Anonymous && i < slot && x.Action == y.Action && max(x.Return, y.Return) == linearizability.None:
			return false // an earlier call of unknown outcome does the same
		case y.Action == linearizability.Refuse, y.Action == linearizability.Release && same:
			helps = true
		}
	}
	return helps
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
		if tried++; tried > maxPorcupineSteps && !lifted {
			return nil
		}
		x := input.(*linearizability.Step)
		for _, next := range h.Model.next(state.(State), x, h.Detail(x.ID)) {
			states = append(states, next)
		}
		return states
	}
	window := (&linearizability.History{Steps: h.Steps}).UpTo(last)
	return m, window.Operations(), func() bool {
		lifted = true
		return tried > maxPorcupineSteps
	}
}
