package driver

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/defects"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// failures say why the test fails.
func (tr *trial) failures(ctx context.Context, rows []*campaign.Row, result decide.Result) []string {
	objections := append(defects.Objections(result.Defects), defects.RecordNotes(result, recordOption)...)
	notes := defects.Notes(result.Defects, tr.lock)
	list := defects.List(result.Defects, rows, testing.Verbose())
	showing := defects.Showing(result.Defects)
	if len(showing) == 0 {
		return nonEmpty(slices.Concat(objections, tr.incomplete(ctx, rows, result), notes, []string{list}))
	}
	parts := []string{"the counterexamples come first, and the list of defects last"}
	for i, e := range defects.Examples(tr.beforeTimeout(1), tr.t, showing, tr.shrinking, &tr.firstSeen) {
		parts = append(parts, tr.counterexample(i+1, &e))
	}
	tr.firstSeen.Discard()
	if testing.Verbose() {
		notes = append(notes, defects.CountDifferences(result.Defects)...)
	}
	notes = append(notes, covered.Excused(rows)...)
	parts = append(parts, defects.Omitted(result.Defects), strings.Join(tr.incidents(result), "\n"),
		defects.HowToAccept(result.Defects, tr.lock), strings.Join(append(objections, notes...), "\n"))
	if !tr.failFast {
		parts = append(parts, tr.unfinished(ctx, rows, result))
	}
	return []string{strings.Join(nonEmpty(append(parts, list, defects.Next(result.Defects))), "\n\n")}
}

func nonEmpty(parts []string) []string {
	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}

// incidents has the warnings that come with a counterexample, each with the command that shows and saves it.
func (tr *trial) incidents(result decide.Result) (lines []string) {
	for _, w := range result.Warnings {
		lines = append(lines, visible.Line("warning "+w.Name+": "+w.About), "fix: "+defects.Fix(w),
			tr.footer(w.Row.Scenario, w.Seed)+" -picklock.strict="+w.Name)
	}
	return lines
}

// nondeterminism says why runs of one seed differ, and what to do.
func (tr *trial) nondeterminism() string {
	if tr.whyPlain != "" {
		return "the plain build leaves select, map order and math/rand/v2 nondeterministic: use the instrumented build"
	}
	return "the code is nondeterministic: look for state that outlives a run, and for addresses in what it sends"
}

// counterexample saves the example of a defect and describes it.
func (tr *trial) counterexample(number int, e *defects.Example) string {
	run, exists := e.Run()
	lines := []string{e.Text(number, run, 0)}
	if e.Found.Nondeterministic {
		lines = append(lines, "the seed does not always run like this; "+tr.nondeterminism())
	}
	if exists {
		lines = append(lines, tr.save(run, e))
	}
	footer := tr.footer(e.Row.Scenario, e.Seed)
	if accepted.IsWarning(e.Name) {
		footer += " -picklock.strict=" + e.Name
	}
	if e.Status != decide.New || ignoreKnownFlag.String() != "" {
		footer += " -picklock.ignoreknown=true"
		if e.Row.Sparing {
			footer += " -picklock.oversleep=false"
		}
	}
	return strings.Join(append(lines, footer), "\n")
}

// save writes a failure's directory and says where it is.
func (tr *trial) save(run reports.Run, e *defects.Example) string {
	lock := strings.ReplaceAll(tr.lock.Name, "/", "-")
	folder := filepath.Join(outFolder(), e.Row.Scenario.Name, lock, fmt.Sprintf("seed-%d%s", e.Seed, e.FolderSuffix()))
	if err := reports.WriteFolder(folder, run); err != nil {
		return err.Error()
	}
	text := "report: " + visible.Line(filepath.Join(folder, "report.html"))
	if run.Script != "" {
		text += fmt.Sprintf("\nto keep it as a regression case, copy %s from there into %s", search.ScriptFile, savedFolder)
	}
	return text
}

// footer ends a failure with what may have distorted it, and with the command that runs its seed again.
func (tr *trial) footer(s *scenarios.Scenario, seed uint64) string {
	words := slices.Concat([]string{"go", "test"}, locktest.VisibleFlags(), []string{
		"-run", campaign.TestPattern(tr.lock.Test), ".", "-picklock.scenario=" + s.Word(),
		fmt.Sprintf("-picklock.seed=%d", seed),
	})
	if text := oversleepFlag.String(); text != "" {
		words = append(words, "-picklock.oversleep="+text)
	}
	if tr.whyPlain != "" {
		words = append(words, "-picklock.build="+locktest.Plain)
	}
	return strings.Join(append(tr.build.Notes(), "run it again: "+visible.Shell(words...)), "\n")
}

// unfinished says why seeds have no result; "" = all have one.
func (tr *trial) unfinished(ctx context.Context, rows []*campaign.Row, result decide.Result) string {
	wanted := 0
	for _, row := range rows {
		if wanted += row.Seeds.Len(); row.Failures.Seeds > 0 {
			first := row.Failures.First[0]
			return fmt.Sprintf("incomplete: seed %d of %s could not be finished: %s\n%s", first.Seed,
				row.Scenario.Name, artifact.Lines(first.Text), tr.footer(row.Scenario, first.Seed))
		}
	}
	switch {
	case result.Complete:
		return ""
	case ctx.Err() == nil:
		return fmt.Sprintf("incomplete: the code crashed in each of its first %d seeds, so the other %d were not run",
			seedsRun(rows), wanted-seedsRun(rows))
	default:
		return fmt.Sprintf("incomplete: -timeout ended the suite after %d of %d seeds: raise -timeout, or ask "+
			"for fewer seeds with -short or -picklock.seeds", seedsRun(rows), wanted)
	}
}

// incomplete lists what kept scenarios from a result, each reason once.
func (tr *trial) incomplete(ctx context.Context, rows []*campaign.Row, result decide.Result) (problems []string) {
	if why := tr.unfinished(ctx, rows, result); why != "" {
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
		if len(where[text]) == len(rows) && len(rows) > 1 {
			names = "every scenario"
		}
		problems[i] = "incomplete: " + names + ": " + artifact.Lines(text)
	}
	return problems
}
