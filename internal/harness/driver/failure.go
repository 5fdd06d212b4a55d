package driver

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/internal/visible"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// failures say why the test fails, apart from strict warnings.
func (tr *trial) failures(rows []*campaign.Row, result decide.Result) []string {
	if crash := result.Crash; crash != nil {
		return []string{crash.String() + "\n" + tr.footer(crash.Scenario, crash.Seed)}
	}
	if row := result.Catch; row != nil {
		return []string{tr.counterexample(row, seedsRun(rows)) + "\n" + tr.footer(row.Scenario, row.Catch.Seed)}
	}
	return tr.incomplete(rows, result)
}

// strictFailures report the warnings that fail the test, each once.
func (tr *trial) strictFailures(result decide.Result) (failures []string) {
	var rows []*campaign.Row
	for _, p := range result.Problems {
		if p.Kind == campaign.KindWarning {
			rows = append(rows, p.Row)
		}
	}
	for _, w := range campaign.Warnings(rows) {
		if w.Row.Fails(w.Name) {
			failures = append(failures, fmt.Sprintf("%s\n%s -picklock.strict=%s", w, tr.footer(w.Row.Scenario, w.Seed), w.Name))
		}
	}
	return failures
}

// nondeterminism says why runs of one seed differ, and what to do.
func (tr *trial) nondeterminism() string {
	if tr.whyPlain != "" {
		return "the plain build leaves select, map order and math/rand/v2 nondeterministic: use the instrumented build"
	}
	return "the lock is nondeterministic: look for state that outlives a run, and for addresses in what it sends"
}

// counterexample shrinks the violation that was found after so many seeds, saves it and describes it.
func (tr *trial) counterexample(row *campaign.Row, after int) string {
	seed := row.Catch.Seed
	found, err := kept.Reproduce(row, runner.Wanted{})
	note := ""
	if found.Nondeterministic {
		note = "\nthe seed does not always run like this; " + tr.nondeterminism()
	}
	if err != nil {
		return fmt.Sprintf("seed %d of %s broke a guarantee, but %v%s", seed, row.Scenario.Name, err, note)
	}
	limit, cancel := context.WithTimeout(tr.beforeTimeout(1), tr.shrinking)
	defer cancel()
	shrink := found.Shrink()
	shrink.Enough = limit.Done()
	var run reports.Run
	var size string
	if shrunk, err := shrink.Run(tr.t); err != nil {
		run, size = found.Run(), fmt.Sprintf("not shrunk: %v", err)
	} else if run, size = kept.Shrunk(shrunk), "shrunk to "+shrunk.After.String(); !shrunk.Complete {
		note += "\n" + shrunk.Caveat()
	}
	return fmt.Sprintf("%s\n(found in seed %d of %s, after %s, %s)%s\n%s", run.Story, seed, row.Scenario.Name,
		quantity.Plural(after, "seed"), size, note, tr.save(run, row.Scenario.Name, seed))
}

// save writes a failure's directory and says where it is.
func (tr *trial) save(run reports.Run, scenario string, seed uint64) string {
	lock := strings.ReplaceAll(tr.lock.Name, "/", "-")
	folder := filepath.Join(cmp.Or(outFlag.String(), "picklock-out"), scenario, lock, fmt.Sprintf("seed-%d", seed))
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
	if tr.whyPlain != "" {
		words = append(words, "-picklock.build="+locktest.Plain)
	}
	return strings.Join(append(tr.build.Notes(), "run it again: "+visible.Shell(words...)), "\n")
}

// incomplete lists what kept scenarios from a result, each reason once.
func (tr *trial) incomplete(rows []*campaign.Row, result decide.Result) (problems []string) {
	wanted := 0
	for _, row := range rows {
		if wanted += row.Seeds.Len(); row.Failures.Seeds > 0 {
			first := row.Failures.First[0]
			return []string{fmt.Sprintf("incomplete: seed %d of %s could not be finished: %s\n%s", first.Seed,
				row.Scenario.Name, kept.Lines(first.Text), tr.footer(row.Scenario, first.Seed))}
		}
	}
	if !result.Complete {
		return []string{fmt.Sprintf("incomplete: -timeout ended the suite after %d of %d seeds: raise -timeout, or ask "+
			"for fewer seeds with -short or -picklock.seeds", seedsRun(rows), wanted)}
	}
	where := map[string][]string{}
	for _, p := range result.Problems {
		if p.Kind == campaign.KindWarning {
			continue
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
		problems[i] = "incomplete: " + names + ": " + kept.Lines(text)
	}
	return problems
}
