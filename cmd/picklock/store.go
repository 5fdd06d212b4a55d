package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// mostKept is how many violations of a campaign are kept in folders: the first of each row that has one.
const mostKept = 5

// store writes the directories of a gate's runs, with their plots.
type store struct {
	in      *source.LockSource
	out     string
	keeping string // the value of --keep
	errOut  io.Writer

	// SaveRuns sets these.
	rows       []*campaign.Row
	violations map[*campaign.Row]*summary.SavedRun
}

// rowSetup is the run of one seed of a row, with all that there is to see of it.
func rowSetup(row *campaign.Row, seed uint64) runner.Setup {
	setup := row.Setup(seed)
	setup.Trace = sim.Full
	return setup
}

// The runs of a campaign that get a folder.
const (
	keepUnexpected = "unexpected" // the first violation that nobody expects of each row, up to mostKept
	keepFirst      = "first"      // the first run of each row besides
	keepAll        = "all"        // every run
)

func parseKeeping(text string) (string, error) {
	if !slices.Contains([]string{keepUnexpected, keepFirst, keepAll}, text) {
		return "", cli.Usage("--keep %q: want %s, %s or %s", text, keepUnexpected, keepFirst, keepAll)
	}
	return text, nil
}

// toKeep lists the seeds of a row that get a folder whatever they show. A single run does: nothing else can be wanted
// of it.
func (s *store) toKeep(rows []*campaign.Row, row *campaign.Row) (seeds []uint64) {
	single := len(rows) == 1 && row.Seeds.Len() == 1
	for seed := range row.OwnSeeds().Part(0, row.Ran).All() {
		if s.keeping == keepAll || s.keeping == keepFirst && len(seeds) == 0 || s.keeping == "" && single {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// SaveRuns runs what is to be kept again, and writes the folders. It returns the violations among them. It tells on the
// standard error how far it is, where everything is, and which runs could not be kept.
func (s *store) SaveRuns(ctx context.Context, rows []*campaign.Row) (map[*campaign.Row]*summary.SavedRun, error) {
	errOut, violations := s.errOut, map[*campaign.Row]*summary.SavedRun{}
	s.rows, s.violations = rows, violations
	p := save.NewProgress(errOut, "writing directories")
	latest, written, missed := "", 0, []string(nil)
	kept := map[string]*summary.SavedRun{}
	keep := func(row *campaign.Row, seed uint64, property checker.Property) *summary.SavedRun {
		k, err := cli.UntilInterrupted(ctx, func() (*summary.SavedRun, error) { // a long run can take minutes
			return s.keepRun(cli.RowFolder(s.out, rows, row, seed, ""), row, seed, property)
		})
		if err != nil {
			missed = append(missed, fmt.Sprintf("seed %d of %s could not be saved: %v", seed, row.Implementation, err))
			return nil
		}
		latest, kept[k.Place] = k.Place, k
		return k
	}
	for _, row := range rows {
		violated := slices.IndexFunc(row.Judgement.Reasons, func(reason campaign.Reason) bool {
			return reason.Kind == campaign.KindViolated
		})
		if violated >= 0 && len(violations) < mostKept && ctx.Err() == nil {
			reason := row.Judgement.Reasons[violated]
			violations[row] = keep(row, reason.Seeds.At(0), reason.Property)
		}
		seeds := s.toKeep(rows, row)
		for i, seed := range seeds {
			if ctx.Err() != nil {
				break
			}
			if k := violations[row]; k != nil && k.Seed == seed || keep(row, seed, "") != nil {
				written++
			}
			p.Show(fmt.Sprintf("%d of %d of %s", i+1, len(seeds), row.Scenario.Name))
		}
	}
	s.saveExpectedBugs(ctx, kept)
	p.End()
	for _, text := range missed {
		fmt.Fprintln(errOut, visible.Line(text))
	}
	if written > 0 {
		where := "to " + filepath.Join(s.out, latest)
		if written > 1 {
			where = "to directories in " + s.out + ", indexed in " + filepath.Join(s.out, index.Name(s.out))
		}
		fmt.Fprintf(errOut, "%s written %s\n", quantity.Plural(written, "run"), visible.Line(where))
	}
	if latest == "" {
		return violations, nil
	}
	if err := save.Publish(s.out, latest); err != nil {
		return nil, cli.Internal(err)
	}
	return violations, nil
}

// keepRun runs a seed again and writes its folder, with the story of how the property is violated if one is named.
func (s *store) keepRun(
	place string, row *campaign.Row, seed uint64, property checker.Property,
) (*summary.SavedRun, error) {
	if slices.ContainsFunc(row.Crashes.First, func(crash campaign.Remark) bool { return crash.Seed == seed }) {
		return nil, errors.New("its run has crashed, and so has no history") // a second run would only crash again
	}
	if slices.ContainsFunc(row.Failures.First, func(failure campaign.Remark) bool {
		return failure.Seed == seed && strings.Contains(failure.Text, runner.ErrTooLong.Error())
	}) {
		return nil, runner.ErrTooLong
	}
	setup := rowSetup(row, seed)
	outcome, err := runner.Finish(new(testing.T), setup)
	if err != nil {
		return nil, err
	}
	run := save.RunOf(setup, outcome, property)
	err = s.write(place, run, false)
	if err != nil {
		return nil, err
	} else if run.Story == nil && property != "" {
		return nil, fmt.Errorf("%s was not violated when the seed was rerun", property)
	}
	return summary.NewSavedRun(s.out, place, seed, outcome.Plan, run.Story), nil
}

// write takes a run whose shrunk form follows, or any other.
func (s *store) write(place string, run reports.Run, isShrunkNext bool) error {
	folder := filepath.Join(s.out, place)
	origin := originOf(s.in, folder, s.out)
	origin.Shrunk = isShrunkNext
	return save.WriteRun(folder, run, origin)
}

// SaveCounterexample writes a seed as it was found, unless the row's violation is there already, and the shrunk run
// below it.
func (s *store) SaveCounterexample(c *summary.Counterexample, run reports.Run) (place string, err error) {
	suffix, violation := c.FolderSuffix(), s.violations[c.Row]
	place = cli.RowFolder(s.out, s.rows, c.Row, c.Seed, suffix)
	found, isThere := run, violation != nil && violation.Place == place
	if c.Shrunk != nil {
		found = c.Found.Run()
		found.Rating = run.Rating
	}
	if c.Shrunk == nil || !isThere || !violation.Shows(found.Story) {
		err = s.write(place, found, c.Shrunk != nil)
	}
	if err == nil && isThere { // the row links to this directory
		s.violations[c.Row] = summary.NewSavedRun(s.out, place, c.Seed, c.Found.Outcome.Plan, found.Story)
	}
	if err == nil && c.Shrunk != nil {
		place = filepath.Join(place, cli.ShrunkFolder)
		err = s.write(place, run, false)
	}
	return place, err
}

// publishFirst makes the first counterexample that was saved the latest run of the output directory.
func publishFirst(out string, all []summary.Counterexample) error {
	for _, c := range all {
		if c.Saved != nil {
			return save.Publish(out, strings.TrimSuffix(c.Saved.Place, string(filepath.Separator)+cli.ShrunkFolder))
		}
	}
	return nil
}
