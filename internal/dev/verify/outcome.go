package verify

import (
	"errors"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Outcome checks a fully traced run: the steps of its counterexample, and the cause and the fix of each violation by
// which it may be named.
func Outcome(o *runner.Outcome) error {
	choice, violated := o.Defect(nil)
	if !violated {
		return nil
	}
	all := []error{Steps(o, story.Explain(o.Timeline, choice.Property, choice.Violation, choice.Finding, o.Evidence))}
	if o.Evidence == nil {
		return all[0]
	}
	data := cause.Join(o.Timeline, o.Timeline.Header.Lock, o.Evidence)
	for _, v := range cause.Candidates(o.Verdicts, nil, cause.MostCandidates) {
		c := data.Explain(v.Violation)
		err := Cause(o.Timeline, o.Evidence, slices.Concat(c.Clauses, c.FlawClauses))
		if err == nil {
			err = Headline(o.Timeline, o.Evidence, v.Violation, c)
		}
		if err == nil {
			name := c.Defect(v.Property, v.Violation).Name
			err = Fix(o.Timeline, o.Evidence, c.Clauses, cause.Observed(data.Facts(v, c)).Fix(name))
		}
		if err != nil {
			all = append(all, fmt.Errorf("the cause of %q: %w", v.Violation.Text, err))
		}
	}
	return errors.Join(all...)
}
