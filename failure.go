package picklock

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/harness/covered"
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

// failures are the reasons for which the test fails; none for a pass.
func (tr *trial) failures(rows []*campaign.Row) []string {
	if crash := kept.FirstCrash(rows); crash != nil {
		return []string{crash.String() + "\n" + tr.footer(crash.Scenario, crash.Seed)}
	}
	if row := campaign.FirstCatch(rows); row != nil {
		return []string{tr.counterexample(row, seedsRun(rows)) + "\n" + tr.footer(row.Scenario, row.Catch.Seed)}
	}
	if problems := tr.incomplete(rows); len(problems) > 0 {
		return problems
	}
	if err := covered.CheckRenewal(tr.t, nil, tr.lock); err != nil {
		return []string{kept.Lines(err.Error())}
	}
	return nil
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
	folder := filepath.Join(cmp.Or(*outFlag, "picklock-out"), scenario, lock, fmt.Sprintf("seed-%d", seed))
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
func (tr *trial) incomplete(rows []*campaign.Row) (problems []string) {
	wanted := 0
	for _, row := range rows {
		if wanted += row.Seeds.Len(); row.Failures.Seeds > 0 {
			first := row.Failures.First[0]
			return []string{fmt.Sprintf("incomplete: seed %d of %s could not be finished: %s\n%s", first.Seed,
				row.Scenario.Name, kept.Lines(first.Text), tr.footer(row.Scenario, first.Seed))}
		}
	}
	if slices.ContainsFunc(rows, func(row *campaign.Row) bool { return row.Interrupted }) {
		return []string{fmt.Sprintf("incomplete: -timeout ended the suite after %d of %d seeds: raise -timeout, or ask "+
			"for fewer seeds with -short or -picklock.seeds", seedsRun(rows), wanted)}
	}
	where := map[string][]string{}
	for _, row := range rows {
		for _, reason := range row.Judgement.Reasons {
			// The summary reports these two: neither run of such a seed broke a guarantee, and goroutines die with a process.
			noted := reason.Kind == campaign.KindUnstable || reason.Kind == campaign.KindLeak
			if reason.Conclusion == campaign.AsExpected || noted {
				continue
			}
			if where[reason.Text] == nil {
				problems = append(problems, reason.Text)
			}
			where[reason.Text] = append(where[reason.Text], row.Scenario.Name)
		}
	}
	for i, text := range problems {
		names := strings.Join(where[text], ", ")
		if len(where[text]) == len(rows) && len(rows) > 1 {
			names = "every scenario"
		}
		problems[i] = "incomplete: " + names + ": " + text
	}
	return problems
}
