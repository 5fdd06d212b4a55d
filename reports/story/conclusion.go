package story

import (
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Fact is one recorded fact of a cause.
type Fact struct {
	Text string
	// Step is the number of the step that says the same; 0 if none does.
	Step int
	// Deciding says that a short cause has it. No step says what such a fact does.
	Deciding bool
}

const mostDecidingFacts = 3

// partsOf returns the headline of a cause and the clauses to word. The violation says all about an abort.
func partsOf(h *history.History, c cause.Cause) (headline string, clauses []cause.Clause) {
	aborted := slices.ContainsFunc(c.Clauses, func(x cause.Clause) bool { return x.Fact == cause.Aborted })
	var preemptions []cause.Clause
	for _, clause := range c.Clauses {
		if clause.Fact == cause.Preempted {
			preemptions = append(preemptions, clause)
		} else if !aborted {
			clauses = append(clauses, clause)
		}
	}
	if !aborted || preemptions != nil {
		headline = c.Headline()
	}
	if headline == "" && cause.ThreadRace(h, c.Clauses) != nil {
		headline = "two threads of one process race"
	}
	return headline, slices.Concat(clauses, c.FlawClauses, preemptions)
}

// unknownCause names the steps that show the violation or a recorded fact.
func (s Story) unknownCause() string {
	var decisive []int
	for _, step := range s.Steps {
		isFact := slices.ContainsFunc(s.Facts, func(f Fact) bool { return f.Step == step.Number })
		if isFact || slices.Contains(s.Violation.Events, step.Event) || slices.Contains(s.Violation.Events, step.Acquired) {
			decisive = append(decisive, step.Number)
		}
	}
	if decisive == nil {
		return "not known"
	}
	return "not known; start from " + stepNumbers(decisive)
}

// stepNumbers is, for example, "steps 2 and 5".
func stepNumbers(steps []int) string {
	var numbers []string
	for _, n := range slices.Compact(slices.Sorted(slices.Values(steps))) {
		numbers = append(numbers, strconv.Itoa(n))
	}
	if len(numbers) == 1 {
		return "step " + numbers[0]
	}
	return "steps " + quantity.List(numbers)
}

// facts words clauses, and chooses the deciding ones.
func (d *dataLog) facts(clauses []cause.Clause, steps []ranked) (facts []Fact) {
	var candidates []int
	weight := map[int]int{}
	add := func(f Fact, kind cause.Fact) {
		if slices.Contains(facts, f) {
			return
		}
		if f.Step == 0 {
			candidates = append(candidates, len(facts))
			weight[len(facts)] = sentences[kind].weight
		}
		facts = append(facts, f)
	}
	for i, clause := range clauses {
		add(Fact{Text: wording{d, clause}.text(), Step: stepOf(clause, steps)}, clause.Fact)
		if i == len(clauses)-1 && clause.Fact == cause.Preempted {
			add(Fact{Text: "without preemption the run passes"}, cause.Preempted)
		}
	}
	slices.SortStableFunc(candidates, func(a, b int) int { return weight[b] - weight[a] })
	for _, i := range candidates[:min(len(candidates), mostDecidingFacts)] {
		facts[i].Deciding = true
	}
	return facts
}

// stepOf is the number of the step that a clause would repeat; 0 if there is none.
func stepOf(c cause.Clause, steps []ranked) int {
	isAccess := c.Fact == cause.DataRead || c.Fact == cause.DataWrite
	for i := range steps {
		s := &steps[i]
		if (isAccess || sentences[c.Fact].repeats == entryStep) && slices.Contains(s.entries, c.Request) {
			return s.Number
		}
		if (isAccess && c.Request == nil || sentences[c.Fact].repeats == eventStep) &&
			(s.Event == c.Event.Index || s.returned == c.Event.Index) {
			return s.Number
		}
		if c.Fact == cause.Crashed && s.fault && s.Time == c.Event.Time && s.Who == c.Event.Node {
			return s.Number
		}
	}
	return 0
}

// joinedCause is the headline and all facts in one sentence.
func (s Story) joinedCause() string {
	var texts []string
	for _, f := range s.Facts {
		texts = append(texts, f.Text)
	}
	if texts == nil {
		return s.Flaw
	}
	return s.Flaw + ": " + strings.Join(texts, "; ")
}

// shortCause has the deciding facts. Its headline cites the steps that show others.
func (s Story) shortCause() (headline string, deciding []Fact) {
	var steps []int
	for _, f := range s.Facts {
		if f.Deciding {
			deciding = append(deciding, f)
		} else if f.Step > 0 {
			steps = append(steps, f.Step)
		}
	}
	if steps == nil || s.Unexplained {
		return s.Flaw, deciding
	}
	return s.Flaw + " (" + stepNumbers(steps) + ")", deciding
}
