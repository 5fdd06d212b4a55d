package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/repair"
	"github.com/picklock-dev/picklock/internal/explain/severity"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// assess records how bad a seed is, and the clues to its repair. v is the violation that gave it its name.
func (d *Defect) assess(outcome *runner.Outcome, v checker.Violation) {
	tl, facts := outcome.Timeline, []cause.Clause(nil)
	if outcome.Evidence != nil {
		data := cause.Join(tl, tl.Header.Lock, outcome.Evidence)
		explained := data.Explain(v)
		facts = explained.Clauses
		d.Clues = repair.CluesOf(data, v, facts)
		d.Fix = repair.Observed(data.Facts(cause.Violated{Property: d.Property, Violation: v}, explained)).Fix(d.Name)
	}
	counts := func(p checker.Property) bool { return slices.Contains(d.Properties, p) }
	d.Severity = severity.Of(tl.History, v, facts, cause.Candidates(outcome.Verdicts, counts, cause.MostCandidates))
	d.setNeeds(failedRun{tl.History, outcome.Plan, outcome.Evidence}, v)
}

// Waives reports whether a variant of a defect is below the level from which the row fails.
func (row *Row) Waives(d Defect) bool { return d.Severity.Below(row.FailOn) }
