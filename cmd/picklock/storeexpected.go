package main

import (
	"context"
	"path/filepath"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// seedsPerExpectedBug is about ten times the cost of saving a run without its plots, in seeds.
const seedsPerExpectedBug = 500

// saveExpectedBugs saves the first seed of the bugs that passing rows have found, so that the index can link to them.
// Beyond the first mostKept, it saves only as many as add about a tenth to the campaign. For any other, and for one
// that cannot be saved, the index has the command that makes its counterexample.
func (s *store) saveExpectedBugs(ctx context.Context, kept map[string]*summary.SavedRun) {
	ran := 0
	for _, row := range s.rows {
		ran += row.Ran
	}
	allowed := max(mostKept, ran/seedsPerExpectedBug)
	for _, row := range s.rows {
		if row.Judgement.Conclusion != campaign.AsExpected {
			continue
		}
		for _, bug := range summary.ExpectedBugs(row) {
			if allowed == 0 || ctx.Err() != nil {
				return
			}
			place := cli.RowFolder(s.out, s.rows, row, bug.Seed, "")
			there := kept[place]
			if there != nil {
				place = cli.RowFolder(s.out, s.rows, row, bug.Seed, "-"+bug.Word)
			}
			saved, _ := cli.UntilInterrupted(ctx, func() (*summary.SavedRun, error) {
				return s.saveExpected(place, row, bug, there)
			})
			if saved != nil {
				kept[place], allowed = saved, allowed-1
			}
		}
	}
}

// saveExpected writes nothing if the run that is already saved of the bug's seed shows it. That run may be nil.
func (s *store) saveExpected(
	place string, row *campaign.Row, bug summary.ExpectedBug, there *summary.SavedRun,
) (*summary.SavedRun, error) {
	found := artifact.Finding{Setup: row.Setup(bug.Seed)}
	err := found.Repeat(1, bug.Find)
	if err != nil {
		return nil, err
	}
	run, folder := found.Run(), filepath.Join(s.out, place)
	if there != nil && there.Shows(run.Story) {
		return nil, nil
	}
	run.Origin = originOf(s.in, folder, s.out)
	err = reports.WriteFolder(folder, run)
	if err != nil {
		return nil, err
	}
	return summary.NewSavedRun(s.out, place, bug.Seed, found.Outcome.Plan, run.Story), nil
}
