package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// assess records how bad a seed is, and the clues to its repair. v is the violation that gave it its name.
// It returns the race between threads that explains the violation, if one does.
func (d *Defect) assess(outcome *runner.Outcome, v checker.Violation) (race *cause.Clause) {
	tl, facts := outcome.Timeline, []cause.Clause(nil)
	if outcome.Evidence != nil {
		data := cause.Join(tl, tl.Header.Lock, outcome.Evidence)
		explained := data.Explain(v)
		facts = explained.Clauses
		d.Clues = repair.CluesOf(data, v, facts)
		program := cause.Observed(data.Facts(cause.Violated{Property: d.Property, Violation: v}, explained))
		d.Fix, d.FixID = program.Fix(d.Name), program.Selector(d.Name)
	}
	counts := func(p checker.Property) bool { return slices.Contains(d.Properties, p) }
	d.Severity = severity.Of(tl.History, v, facts, cause.Candidates(outcome.Verdicts, counts, cause.MostCandidates))
	d.setNeeds(failedRun{tl.History, outcome.Plan, outcome.Evidence}, v)
	return cause.ThreadRace(tl.History, facts)
}

// ShownBy returns the defect with the level of a smaller, fully traced run of it, if that needs less. If that run shows
// a race between threads, the defect also gets its line and its fix. What an entry lists stays the same.
func (d Defect) ShownBy(smaller *runner.Outcome, choice runner.Choice) Defect {
	own := d
	race := own.assess(smaller, choice.Violation)
	d.Severity = d.Severity.Eased(own.Severity)
	if race != nil {
		d.Fix, d.FixID = own.Fix, own.FixID
		if d.Property != checker.LockCode {
			d.Source = race.Stall.Line
		}
	}
	return d
}

// DescribedBy returns the defect with the line, the condition and the fix of one fully traced run of it. keepsLevel is
// false if that run is milder; the severity then stays as it was. What an entry lists always does.
func (d Defect) DescribedBy(run *runner.Outcome, choice runner.Choice) (_ Defect, keepsLevel bool) {
	own := d
	race := own.assess(run, choice.Violation)
	if choice.Defect.Name == d.Name {
		d.About, d.Source, d.Fix, d.FixID = choice.Defect.About, choice.Defect.Site(), own.Fix, own.FixID
	}
	if race != nil && d.Property != checker.LockCode {
		d.Source, d.Fix, d.FixID = race.Stall.Line, own.Fix, own.FixID
	}
	d.Severity, keepsLevel = d.Severity.Restated(own.Severity)
	return d, keepsLevel
}

// Waives reports whether a variant of a defect is below the level from which the row fails.
func (row *Row) Waives(d Defect) bool { return d.Severity.Below(row.FailOn) }
