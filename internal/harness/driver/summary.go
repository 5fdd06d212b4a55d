package driver

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/account"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/covered"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/defects"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

func seedsRun(rows []*campaign.Row) (seeds int) {
	for _, row := range rows {
		seeds += row.Ran
	}
	return seeds
}

// logAccount says what a job or a leader loop declared and did.
func (tr *trial) logAccount(rows []*campaign.Row) {
	tr.t.Helper()
	for _, a := range account.Of(rows) {
		for _, warning := range account.Warnings(&a) {
			fmt.Fprintln(os.Stderr, "picklock:", warning) // seen without -v too
		}
		tr.t.Log(strings.Join(account.Lines(&a, rows, testing.Verbose()), "\n"))
	}
}

// summary says what a pass covered and what it did not.
func (tr *trial) summary(rows []*campaign.Row, result decide.Result) string {
	all := covered.Scenarios(rows, func(*campaign.Row) bool { return true })
	verdict := "no guarantee broken"
	if slices.ContainsFunc(result.Defects, func(d decide.Defect) bool { return d.Seeds > 0 }) {
		verdict = "only accepted defects"
	}
	waived := defects.List(result.Defects, rows, testing.Verbose())
	if waived != "" {
		verdict = fmt.Sprintf("no new defect of the level %s or above", rows[0].FailOn)
	}
	lines := append([]string{fmt.Sprintf("%s of %s: %s (hash %016x)", quantity.Plural(seedsRun(rows), "seed"),
		quantity.Plural(len(all), "scenario"), verdict, campaign.Hash(rows))}, defects.Accepted(result.Defects)...)
	lines = append(lines, defects.Notes(result.Defects, tr.lock)...)
	for _, w := range campaign.Warnings(rows) {
		if !w.Row.Accepts(string(w.Name)) && !decide.AlwaysShown(string(w.Name)) {
			lines = append(lines, fmt.Sprintf("%s (-picklock.strict=%s makes this a failure)", w, w.Name))
		}
	}
	gaps := slices.Concat(result.GapsOf(""), result.GapsOf(tr.lock.Name))
	lines = slices.Concat(lines, tr.incidents(result), covered.Account(rows, gaps), covered.Lines(rows),
		covered.Excused(rows), covered.Table(rows))
	if tr.replayed > 0 {
		lines = append(lines, quantity.Plural(tr.replayed, "regression case")+" replayed")
	}
	if tr.whyPlain != "" {
		lines = append(lines, tr.plainNote())
	}
	if names := covered.Scenarios(rows, func(row *campaign.Row) bool { return row.Unstable.Seeds > 0 }); len(names) > 0 {
		lines = append(lines, "a seed ran differently the second time in "+locktest.Some(names)+"; "+tr.nondeterminism())
	}
	return strings.Join(slices.Concat(lines, tr.build.Notes(), tr.output(rows), nonEmpty([]string{waived})), "\n")
}

// output is what the lock logged and printed, if a single run was asked for.
func (tr *trial) output(rows []*campaign.Row) (lines []string) {
	if seedsRun(rows) != 1 || !testing.Verbose() {
		return nil
	}
	setup := rows[0].Setup(rows[0].Seeds.At(0))
	setup.Trace = sim.Full
	outcome, err := runner.Finish(tr.t, setup)
	if err != nil {
		return []string{"the output could not be collected: " + artifact.Lines(err.Error())}
	}
	for _, o := range outcome.Output {
		lines = append(lines, fmt.Sprintf("%s  %s  %s", quantity.Seconds(max(o.At, 0)), o.Machine, artifact.Lines(o.Text)))
	}
	return lines
}
