package driver

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// failures say why the test fails.
func (tr *trial) failures(r *gate.Result) []string {
	objections := append(summary.Objections(r.Defects), summary.RecordNotes(r.Result, recordOption)...)
	notes := summary.EntryNotes(r.Defects, tr.lock)
	list := summary.Defects(r.Defects, r.Rows, tr.Verbose)
	if len(decide.Showing(r.Defects)) == 0 {
		incomplete := tr.incomplete(r.Result)
		// A wrong declaration causes warnings of its own, which would bury its message. But an undeclared refusal can be
		// why a scenario had too few holders.
		isUndeclared := func(w decide.Warning) bool { return w.Name == string(scenarios.UndeclaredError) }
		if len(incomplete) == 0 || slices.ContainsFunc(r.Warnings, isUndeclared) {
			notes = append(notes, tr.warnings(r))
		}
		return nonEmpty(slices.Concat(objections, incomplete, notes, []string{list}))
	}
	parts := []string{"the counterexamples come first, and the list of defects last"}
	for _, c := range r.Counterexamples {
		if c.Number > 0 {
			parts = append(parts, tr.counterexample(&c))
		}
	}
	if tr.Verbose {
		notes = append(notes, summary.CountDifferences(r.Defects)...)
	}
	parts = append(parts, summary.Omitted(r.Defects), tr.warnings(r), strings.Join(append(objections, notes...), "\n"))
	if !tr.failFast {
		parts = append(parts, tr.unfinished(r.Result))
	}
	parts = append(parts, list, summary.HowToAccept(r.Defects, tr.lock), summary.NextStep(r.Defects))
	return []string{strings.Join(nonEmpty(parts), "\n\n")}
}

func (tr *trial) warnings(r *gate.Result) string {
	return r.WarningList("-picklock.strict=NAME", tr.Verbose)
}

func nonEmpty(parts []string) []string {
	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}

// nondeterminism says why runs of one seed differ, and what to do.
func (tr *trial) nondeterminism() string {
	if tr.plain {
		return "the plain build leaves select, map order and math/rand/v2 nondeterministic: use the instrumented build"
	}
	return "the code is nondeterministic: look for state that outlives a run, and for addresses in what it sends"
}

// counterexample adds to the text of one where it was saved, and how to run it again.
func (tr *trial) counterexample(c *summary.Counterexample) string {
	lines := []string{c.Text}
	if c.Found.Nondeterministic {
		lines = append(lines, "the seed does not always run like this; "+tr.nondeterminism())
	}
	if c.Saved != nil {
		for _, line := range reports.PageLines(filepath.Join(tr.outFolder(), c.Saved.Place)) {
			lines = append(lines, visible.Line(line))
		}
	}
	if c.Saved != nil && c.Shrunk != nil {
		lines = append(lines,
			fmt.Sprintf("to keep it as a regression case, copy %s from there into %s", search.ScriptFile, savedFolder))
	}
	return strings.Join(append(lines, tr.footer(tr.counterexampleCommand(c))), "\n")
}

func (tr *trial) counterexampleCommand(c *summary.Counterexample) string {
	var warnings []string
	if accepted.IsWarning(c.Name) {
		warnings = []string{c.Name}
	}
	return tr.seedCommand(c.Row, fmt.Sprint(c.Seed), warnings, c.Status != decide.New || tr.Options.IgnoreKnown)
}

// unfinished says why seeds have no result; "" = all have one.
func (tr *trial) unfinished(result decide.Result) string {
	rows, wanted := result.Rows, 0
	for _, row := range rows {
		if wanted += row.Seeds.Len(); row.Failures.Seeds > 0 {
			first := row.Failures.First[0]
			return fmt.Sprintf("incomplete: seed %d of %s could not be finished: %s\n%s", first.Seed,
				row.Scenario.Name, artifact.Lines(first.Text),
				tr.footer(tr.seedCommand(row, fmt.Sprint(first.Seed), nil, false)))
		}
		if row.CutShort.Seeds > 0 {
			first := row.CutShort.First[0]
			return fmt.Sprintf("incomplete: seed %d of %s %s", first.Seed, row.Scenario.Name, first.Text)
		}
	}
	switch {
	case result.Complete:
		return ""
	case tr.SeedsEnd.IsZero() || time.Now().Before(tr.SeedsEnd):
		return fmt.Sprintf("incomplete: the code crashed in each of its first %d seeds, so the other %d were not run",
			seedsRun(rows), wanted-seedsRun(rows))
	default:
		return fmt.Sprintf("incomplete: -timeout ended the suite after %d of %d seeds: raise -timeout, or ask "+
			"for fewer seeds with -short or -picklock.seeds", seedsRun(rows), wanted)
	}
}

// incomplete lists what kept scenarios from a result, each reason once.
func (tr *trial) incomplete(result decide.Result) (problems []string) {
	if why := tr.unfinished(result); why != "" {
		return []string{why}
	}
	where, first := map[string][]string{}, map[string]string{}
	for _, p := range result.Problems {
		if len(p.Defects) > 0 {
			continue
		}
		if p.Cause != "" {
			p.Text = cmp.Or(first[p.Cause], p.Text)
			first[p.Cause] = p.Text
		}
		if where[p.Text] == nil {
			problems = append(problems, p.Text)
		}
		where[p.Text] = append(where[p.Text], p.Row.Scenario.Name)
	}
	for i, text := range problems {
		names := strings.Join(where[text], ", ")
		if len(where[text]) == len(result.Rows) && len(result.Rows) > 1 {
			names = "every scenario"
		}
		problems[i] = "incomplete: " + names + ": " + artifact.Lines(text)
	}
	return problems
}
