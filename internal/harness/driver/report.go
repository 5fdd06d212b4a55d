package driver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/launch"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// report logs the result, and fails the test unless it is a pass. It returns the text of the verdict.
func (tr *trial) report(r *gate.Result) string {
	if failure := tr.logReplays(r.Replays); failure != "" {
		tr.fail(failure)
		return failure
	}
	if len(r.Mistakes) > 0 {
		text := r.Mistakes[0].Problems[0].Text // a test has one lock
		tr.fail("picklock: " + text)
		return text
	}
	for _, failure := range r.Gone {
		tr.Retried(failure)
	}
	tr.tell(summary.Vague(r.Defects)...)
	for _, a := range summary.Applications(r.Rows) {
		tr.tell(summary.Doubts(&a)...)
		tr.log(strings.Join(summary.Calls(&a, r.Rows, tr.Verbose), "\n"))
	}
	if lines := summary.LockErrors(r.Rows); len(lines) > 0 {
		tr.log(strings.Join(lines, "\n"))
	}
	if r.Recorded != "" {
		tr.tell(r.Recorded)
	} else if r.Conclusion == campaign.AsExpected && !tr.Short {
		tr.tell(summary.RecordNotes(r.Result, recordOption)...)
	}
	if r.Conclusion == campaign.AsExpected {
		text := tr.pass(r)
		tr.log(text)
		conditions := r.ConditionLines()
		tr.tell(conditions...)
		return strings.Join(append([]string{text}, conditions...), "\n")
	}
	failures := tr.failures(r)
	for _, failure := range failures {
		tr.fail(failure)
	}
	tr.send(launch.Message{Kind: launch.Fail})
	return strings.Join(failures, "\n")
}

func seedsRun(rows []*campaign.Row) (seeds int) {
	for _, row := range rows {
		seeds += row.Ran
	}
	return seeds
}

// pass says what a pass covered and what it did not.
func (tr *trial) pass(result *gate.Result) string {
	rows := result.Rows
	all := summary.Scenarios(rows, func(*campaign.Row) bool { return true })
	verdict := "no guarantee broken"
	if slices.ContainsFunc(result.Defects, func(d decide.Defect) bool { return d.Seeds > 0 }) {
		verdict = "only accepted defects"
	}
	waived := summary.Defects(result.Defects, rows, tr.Verbose)
	if waived != "" {
		verdict = fmt.Sprintf("no new defect of the level %s or above", rows[0].FailOn)
	}
	lines := append([]string{fmt.Sprintf("%s of %s: %s (hash %016x)", quantity.Plural(seedsRun(rows), "seed"),
		quantity.Plural(len(all), "scenario"), verdict, campaign.Hash(rows))}, summary.Accepted(result.Defects)...)
	lines = append(lines, summary.EntryNotes(result.Defects, tr.lock)...)
	gaps := slices.Concat(result.GapsOf(""), result.GapsOf(tr.lock.Name))
	lines = slices.Concat(lines, nonEmpty([]string{tr.warnings(result)}), summary.Steps(rows, gaps),
		summary.Coverage(rows), summary.Excused(rows))
	if len(result.Replays) > 0 {
		lines = append(lines, quantity.Plural(len(result.Replays), "regression case")+" replayed")
	}
	if tr.lock.RacesUnchecked {
		lines = append(lines, summary.RacesUnchecked+"; run go test -race for that")
	}
	if tr.plain {
		lines = append(lines, plainNote)
	}
	if names := summary.Scenarios(rows, func(row *campaign.Row) bool { return row.Unstable.Seeds > 0 }); len(names) > 0 {
		lines = append(lines, "a seed ran differently the second time in "+testbuild.Some(names)+"; "+tr.nondeterminism())
	}
	return strings.Join(slices.Concat(lines, tr.Build.Notes(), tr.output(rows), nonEmpty([]string{waived})), "\n")
}

// output is what the lock logged and printed, if a single run was asked for.
func (tr *trial) output(rows []*campaign.Row) (lines []string) {
	if seedsRun(rows) != 1 || !tr.Verbose {
		return nil
	}
	setup := rows[0].Setup(rows[0].Seeds.At(0))
	setup.Trace = sim.Full
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return []string{"the output could not be collected: " + artifact.Lines(err.Error())}
	}
	for _, o := range outcome.Output {
		lines = append(lines, fmt.Sprintf("%s  %s  %s", quantity.Seconds(max(o.At, 0)), o.Machine, artifact.Lines(o.Text)))
	}
	return lines
}
