package checker

import (
	"math/bits"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/linearizability"
)

// grant is a claim as the server had it. It took effect between from and the claim's start, and ended between the
// claim's end and until.
type grant struct {
	*claim
	from, until time.Duration
}

// grantStep is an operation of the answer model: a grant begins or ends, or an answer is given.
type grantStep struct {
	claim  *claim
	ends   bool
	answer *answer
}

// answerModel is the sequential specification of a lock with refusals, queries and extensions. Its state is the grants
// in force, by their start.
func (tl *Timeline) answerModel() porcupine.Model {
	model := tl.holdModel()
	change := model.Step
	model.Step = func(state, input, _ any) (bool, any) {
		step := input.(grantStep)
		if step.answer == nil {
			return change(state, holdStep{step.claim, step.ends}, nil)
		}
		return tl.answerIn(state.([]*claim), step.answer) == step.answer.yes, state
	}
	return model
}

// answerIn is the right answer while some grants are in force.
func (tl *Timeline) answerIn(granted []*claim, a *answer) bool {
	if !a.mine {
		wanted := a.access
		if !a.acquires() {
			wanted.process = 0 // the caller's own holds count
		}
		return !tl.admits(wanted, granted)
	}
	return slices.ContainsFunc(granted, func(c *claim) bool {
		// The claim that a late extension begins is no reason for its success.
		return c.keys&a.keys != 0 && c.start.position != a.ret &&
			(c.client == a.client || a.yes && tl.sameOwner(c.client, a.client))
	})
}

// sameOwner reports whether a lock cannot tell two clients apart, as after a restart or behind one handle.
func (tl *Timeline) sameOwner(x, y int) bool {
	return x == y || tl.clients[x].owner != "" && tl.clients[x].owner == tl.clients[y].owner
}

// firstIllegal finds the first of the answers that does not fit the grants and the answers before it. Keys that no call
// joins are independent locks, and are checked apart.
func (tl *Timeline) firstIllegal(grants []grant, answers []answer) (first *answer, _ linearizability.Result) {
	parts := []uint64{allKeys}
	if len(tl.keys) > 0 && !slices.ContainsFunc(grants, func(g grant) bool { return bits.OnesCount64(g.keys) > 1 }) &&
		!slices.ContainsFunc(answers, func(a answer) bool { return bits.OnesCount64(a.keys) > 1 }) {
		parts = nil
		for k := range tl.keys {
			parts = append(parts, 1<<k)
		}
	}
	result := linearizability.Legal
	for _, keys := range parts {
		g := slices.DeleteFunc(slices.Clone(grants), func(g grant) bool { return g.keys&keys == 0 })
		a := slices.DeleteFunc(slices.Clone(answers), func(a answer) bool { return a.keys&keys == 0 })
		switch tl.porcupineOnAnswers(g, a) {
		case linearizability.Unknown:
			result = linearizability.Unknown
		case linearizability.Illegal:
			n := sort.Search(len(a)-1, func(n int) bool { return tl.porcupineOnAnswers(g, a[:n+1]) == linearizability.Illegal })
			if first == nil || a[n].ret < first.ret {
				first = &a[n]
			}
		}
	}
	if first != nil {
		return first, linearizability.Illegal
	}
	return nil, result
}

func (tl *Timeline) porcupineOnAnswers(grants []grant, answers []answer) linearizability.Result {
	if len(answers) == 0 {
		return linearizability.Legal
	}
	var operations []porcupine.Operation
	add := func(step grantStep, from, to time.Duration) {
		operations = append(operations, porcupine.Operation{Input: step, Call: int64(from), Return: int64(to)})
	}
	for i := range answers {
		add(grantStep{answer: &answers[i]}, answers[i].from, answers[i].to)
	}
	for _, g := range grants {
		if g.from <= answers[len(answers)-1].to {
			add(grantStep{claim: g.claim}, g.from, g.start.time)
			if g.doubted != 0 && g.doubted < g.end.time {
				add(grantStep{claim: g.claim, ends: true}, max(g.doubted, g.start.time), g.until)
			} else if g.ending != EndsNot {
				add(grantStep{claim: g.claim, ends: true}, g.end.time, g.until)
			}
		}
	}
	return linearizability.ResultOf(bounded.Check(tl.answerModel(), operations))
}
