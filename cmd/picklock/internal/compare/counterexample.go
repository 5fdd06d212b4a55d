package compare

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// counterexample is a saved run with an anomaly.
type counterexample struct {
	place    string // seen from the output directory; "" if the run did not repeat
	headline string
}

// mostReruns is how often a seed is run to see its anomaly again. A lock that is not deterministic may need several.
const mostReruns = 10

var errNotRepeated = errors.New("it did not happen when the seed was run again, so the lock is not deterministic")

// saveCounterexamples writes the first run of each anomaly of each cell.
func (c *command) saveCounterexamples(cmd *cobra.Command, t *table, folder string) error {
	progress := save.NewProgress(cmd.ErrOrStderr(), "saving counterexamples")
	defer progress.End()
	cells, taken := t.applicable(), map[string]bool{}
	for i, cell := range cells {
		cell.saved = map[anomaly.Kind]counterexample{}
		for _, r := range anomalyResults {
			seen := cell.Anomalies[r.kind]
			if seen.Runs == 0 {
				continue
			}
			run, err := cli.UntilInterrupted(cmd.Context(), func() (reports.Run, error) {
				return reproduce(t.runs.Setup(cell.entrant, seen.Seed), r.kind)
			})
			if cmd.Context().Err() != nil {
				return err
			} else if err != nil {
				progress.End()
				cli.WriteLine(cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s has no counterexample for %s in seed %d of %s: %v",
					cell.lock, r.kind, seen.Seed, cell.entrant.Scenario.Name, err))
				continue
			}
			place := freePlace(folder, filepath.Join("runs", cell.entrant.Scenario.Name, cli.FileName(cell.lock), r.word), taken)
			run.Trace = nil // most of a run's size, and "replay --out" makes it again
			if err := reports.WriteFolder(filepath.Join(folder, place), run); err != nil {
				return cli.Internal(err)
			}
			cell.saved[r.kind] = counterexample{place, run.Story.Headline}
		}
		progress.Count(i+1, len(cells), "cell")
	}
	return nil
}

// freePlace numbers a directory if another lock's name gave the same one, or if somebody has edited its files.
func freePlace(folder, base string, taken map[string]bool) string {
	const most = 100
	place := base
	for n := 2; n <= most && (taken[place] || reports.Replaceable(filepath.Join(folder, place)) != nil); n++ {
		place = fmt.Sprintf("%s-%d", base, n)
	}
	taken[place] = true
	return place
}

// reproduce runs a seed with a full trace. Its replay file records the checker's verdict, whichever that is.
func reproduce(setup runner.Setup, kind anomaly.Kind) (reports.Run, error) {
	setup.Trace = sim.Full
	for range mostReruns {
		outcome, err := runner.Finish(new(testing.T), setup)
		if err != nil {
			return reports.Run{}, err
		}
		found := anomaly.Check(outcome.Timeline.History).Anomalies
		i := slices.IndexFunc(found, func(a anomaly.Anomaly) bool { return a.Kind == kind })
		if i < 0 {
			continue
		}
		if choice, violated := violationOf(outcome, found[i]); violated {
			return artifact.Of(setup, outcome, choice), nil
		}
		verdict, _ := outcome.Find(runner.Wanted{})
		verdict.Property = cmp.Or(verdict.Property, checker.MutualExclusion)
		run := artifact.Of(setup, outcome, verdict)
		run.Story, run.Defect, run.Fix = new(storyOf(outcome, found[i])), "", ""
		return run, nil
	}
	return reports.Run{}, errNotRepeated
}

// violationOf finds the checker's violation for an anomaly, which has the best explanation.
func violationOf(outcome *runner.Outcome, a anomaly.Anomaly) (runner.Choice, bool) {
	var wanted runner.Wanted
	switch a.Kind {
	case anomaly.Overlap:
		wanted = runner.Wanted{Property: checker.MutualExclusion, Kind: checker.KindOverlap}
	case anomaly.Stuck:
		wanted = runner.Wanted{Property: checker.Liveness, Lasting: (a.To - a.From) / 2}
	case anomaly.StaleWrite: // the checker asks when a write was sent, and not whether it overwrote a later one
		return runner.Choice{}, false
	}
	choice, found := outcome.Find(wanted)
	return choice, found && choice.Violation.From <= outcome.End // a later one is from the recovery check
}

// Unreported has a counterexample for each anomaly of a run that none of the checker's violations shows.
func Unreported(outcome *runner.Outcome) (all []story.Story) {
	for _, a := range anomaly.Check(outcome.Timeline.History).Anomalies {
		if _, violated := violationOf(outcome, a); !violated {
			all = append(all, storyOf(outcome, a))
		}
	}
	return all
}
