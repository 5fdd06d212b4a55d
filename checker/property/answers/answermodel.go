package answers

import (
	"math/bits"
	"slices"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// grant is a claim as the server had it. It took effect between from and the claim's start, and ended between the
// claim's end and until.
type grant struct {
	*timeline.Claim
	from, until time.Duration
}

// grantStep is an operation of the answer model: a grant begins or ends, or an answer is given.
type grantStep struct {
	claim  *timeline.Claim
	ends   bool
	answer *answer
}

// answerModel is the sequential specification of a lock with refusals, queries and extensions. Its state is the grants
// in force, by their start.
func answerModel(tl *timeline.Timeline) porcupine.Model {
	model := exclusion.HoldModel(tl)
	change := model.Step
	model.Step = func(state, input, _ any) (bool, any) {
		step := input.(grantStep)
		if step.answer == nil {
			return change(state, exclusion.HoldStep{Claim: step.claim, Ends: step.ends}, nil)
		}
		return answerIn(tl, state.([]*timeline.Claim), step.answer) == step.answer.yes, state
	}
	return model
}

// answerIn is the right answer while some grants are in force.
func answerIn(tl *timeline.Timeline, granted []*timeline.Claim, a *answer) bool {
	if !a.mine {
		wanted := a.Access
		if !a.Acquires() {
			wanted.Process = 0 // the caller's own holds count
		}
		return !exclusion.Admits(tl, wanted, granted)
	}
	return slices.ContainsFunc(granted, func(c *timeline.Claim) bool {
		// The claim that a late extension begins is no reason for its success.
		return c.Keys&a.Keys != 0 && c.Start.Position != a.Ret &&
			(c.Client == a.Client || a.yes && sameOwner(tl, c.Client, a.Client))
	})
}

// sameOwner reports whether a lock cannot tell two clients apart, as after a restart or behind one handle.
func sameOwner(tl *timeline.Timeline, x, y int) bool {
	return x == y || tl.Clients[x].Owner != "" && tl.Clients[x].Owner == tl.Clients[y].Owner
}

// firstIllegal finds the first of the answers that does not fit the grants and the answers before it. Keys that no call
// joins are independent locks, and are checked apart.
func firstIllegal(tl *timeline.Timeline, grants []grant, answers []answer) (first *answer, _ linearizability.Result) {
	parts := []uint64{timeline.AllKeys}
	if len(tl.Keys) > 0 && !slices.ContainsFunc(grants, func(g grant) bool { return bits.OnesCount64(g.Keys) > 1 }) &&
		!slices.ContainsFunc(answers, func(a answer) bool { return bits.OnesCount64(a.Keys) > 1 }) {
		parts = nil
		for k := range tl.Keys {
			parts = append(parts, 1<<k)
		}
	}
	result := linearizability.Legal
	for _, keys := range parts {
		g := slices.DeleteFunc(slices.Clone(grants), func(g grant) bool { return g.Keys&keys == 0 })
		a := slices.DeleteFunc(slices.Clone(answers), func(a answer) bool { return a.Keys&keys == 0 })
		switch porcupineOnAnswers(tl, g, a) {
		case linearizability.Unknown:
			result = linearizability.Unknown
		case linearizability.Illegal:
			n := sort.Search(len(a)-1, func(n int) bool { return porcupineOnAnswers(tl, g, a[:n+1]) == linearizability.Illegal })
			if first == nil || a[n].Ret < first.Ret {
				first = &a[n]
			}
		}
	}
	if first != nil {
		return first, linearizability.Illegal
	}
	return nil, result
}

func porcupineOnAnswers(tl *timeline.Timeline, grants []grant, answers []answer) linearizability.Result {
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
			add(grantStep{claim: g.Claim}, g.from, g.Start.Time)
			if g.Doubted != 0 && g.Doubted < g.End.Time {
				add(grantStep{claim: g.Claim, ends: true}, max(g.Doubted, g.Start.Time), g.until)
			} else if g.Ending != timeline.EndsNot {
				add(grantStep{claim: g.Claim, ends: true}, g.End.Time, g.until)
			}
		}
	}
	return linearizability.ResultOf(bounded.Check(answerModel(tl), operations))
}
