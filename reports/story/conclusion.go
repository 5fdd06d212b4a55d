package story

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// Fact is one recorded fact of a cause.
type Fact struct {
	Text string
	// Step is the number of the step that says the same; 0 if none does.
	Step int
	// Deciding says that a short cause has it. No step says what such a fact does.
	Deciding bool
}

const (
	mostDecidingFacts = 3
	// factsOnly is the headline of a cause without a flaw.
	factsOnly = "what the run shows"
)

// partsOf returns the headline of a cause and the clauses to word. The violation says all about an abort.
func partsOf(c cause.Cause) (headline string, clauses []cause.Clause) {
	aborted := slices.ContainsFunc(c.Clauses, func(x cause.Clause) bool { return x.Fact == cause.Aborted })
	var preemptions []cause.Clause
	for _, clause := range c.Clauses {
		if clause.Fact == cause.Preempted {
			preemptions = append(preemptions, clause)
		} else if !aborted {
			clauses = append(clauses, clause)
		}
	}
	if !aborted {
		headline = c.Headline()
	}
	return headline, slices.Concat(clauses, c.FlawClauses, preemptions)
}

// waitOf is the headline of a wait whose cause has no name. It is "" for any other violation.
func (t *teller) waitOf(steps []ranked) string {
	if !t.waiting || len(t.violation.Processes) == 0 {
		return ""
	}
	waiter, at := t.violation.Processes[0], cause.StateTime(t.violation)
	call := t.data.LastEvent(at, func(e *history.Event) bool { return e.Process == waiter && e.ByClient() })
	if call == nil || call.Type != history.Invoke || !chronicle.Acquires(call) {
		return ""
	}
	waiting := "waiting for " + t.data.short(t.c.Key)
	if t.c.Header.Function() != "" {
		waiting = "in its call without getting to work"
	}
	for i := range steps {
		if s := &steps[i]; s.Who == t.c.Name(waiter) && s.Time >= call.Time && s.Time <= at {
			return fmt.Sprintf("%s has been %s since step %d", s.Who, waiting, s.Number)
		}
	}
	return ""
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
	if s.Flaw == "" {
		return strings.Join(texts, "; ")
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
	slices.Sort(steps)
	var numbers []string
	for _, n := range slices.Compact(steps) {
		numbers = append(numbers, strconv.Itoa(n))
	}
	headline = cmp.Or(s.Flaw, factsOnly)
	switch len(numbers) {
	case 0:
		return headline, deciding
	case 1:
		return headline + " (step " + numbers[0] + ")", deciding
	}
	return headline + " (steps " + quantity.List(numbers) + ")", deciding
}
