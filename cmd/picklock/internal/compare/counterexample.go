package compare

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/trial"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// counterexample is a saved run with an anomaly.
type counterexample struct {
	place    string // seen from the output directory; "" if the run did not repeat
	name     string // of its case
	headline string
	pattern  string   // the number of its bug pattern, if it has one
	verdicts []string // Porcupine's, on an overlap
	late     bool     // it needs late waiters
}

const (
	alsoOnTime = "The same case has this result with punctual waiters too."
	onlyLate   = "This result needs late waiters: its simplest cases did not have it with punctual ones."
)

// mostReruns is how many runs are made to see an anomaly again. A lock that is not deterministic may need several.
const mostReruns = 10

var errNotRepeated = errors.New("it did not happen when the seed was run again, so the lock is not deterministic")

// saveCounterexamples writes the simplest run for each bad result of each cell.
func (c *command) saveCounterexamples(cmd *cobra.Command, t *table, folder string) error {
	progress := save.NewProgress(cmd.ErrOrStderr(), "saving counterexamples")
	defer progress.End()
	processors := runtime.GOMAXPROCS(1) // a simulation is fastest on one
	defer runtime.GOMAXPROCS(processors)
	cells, taken := t.applicable(), map[string]bool{}
	for i, cell := range cells {
		var latest rerun
		for _, r := range anomalyResults {
			if cell.bad[r] == 0 {
				continue
			}
			run, err := cli.UntilInterrupted(cmd.Context(), func() (reproduced, error) {
				return t.reproduce(cell, r, &latest)
			})
			if cmd.Context().Err() != nil {
				return cmd.Context().Err()
			} else if err != nil {
				progress.End()
				cli.WriteLine(cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s has no counterexample for %q under %s: %v",
					cell.lock, r.word, cell.fault, err))
				continue
			}
			place := freePlace(folder, filepath.Join(runsFolder, cell.fault, cli.FileName(cell.lock.String()), r.word), taken)
			if err := reports.WriteFolder(filepath.Join(folder, place), run.Run); err != nil {
				return cli.Internal(err)
			}
			run.place = place
			cell.saved[r] = run.counterexample
		}
		progress.Count(i+1, len(cells), "cell")
	}
	return nil
}

// freePlace numbers a directory if another lock's name gave the same one, or if somebody has edited its files.
func freePlace(folder, base string, taken map[string]bool) string {
	const most = 100
	place := base
	for n := 2; n <= most && (taken[place] || !untouched(filepath.Join(folder, place))); n++ {
		place = fmt.Sprintf("%s-%d", base, n)
	}
	taken[place] = true
	return place
}

type reproduced struct {
	reports.Run
	counterexample
}

// rerun is a witness with its full trace.
type rerun struct {
	of      *trial.Result
	outcome *runner.Outcome
}

// reproduce runs a witness again, unless it is that of the cell's previous result.
func (t *table) reproduce(c *cell, r result, latest *rerun) (reproduced, error) {
	for i := range mostReruns {
		w := c.witnesses[r][i%len(c.witnesses[r])]
		s := *w.Scenario
		s.About = fmt.Sprintf("The case %s/%s.", c.fault, w.Name)
		s.AsFile()
		setup := t.setup(c.lock, &s, w.seed)
		setup.Trace = sim.Full
		if !w.Overslept { // or a waiter might do so after the workload, and the counterexample would say that it was late
			setup.Oversleep = runner.Oversleep{}
		}
		if latest.of != w.Result || i > 0 {
			outcome, err := runner.Finish(new(testing.T), setup)
			if err != nil {
				return reproduced{}, err
			}
			*latest = rerun{w.Result, outcome}
		}
		if run, shows := reproduction(setup, latest.outcome, r, w); shows {
			return run, nil
		}
	}
	return reproduced{}, errNotRepeated
}

// reproduction makes the files of a run, if that has the result of its witness again.
func reproduction(setup runner.Setup, outcome *runner.Outcome, r result, w witness) (run reproduced, shows bool) {
	report := trial.Check(&setup, outcome)
	i := slices.IndexFunc(report.Anomalies, func(a anomaly.Anomaly) bool { return a.Kind == r.kind })
	if i < 0 {
		return run, false
	}
	verdicts := verdictsOf(&report, outcome.Timeline.Header.Lease)
	if r == resultOverlap && w.NotLinearizable && verdicts.Violation == nil {
		return run, false
	}
	a := verdicts.shown(report.Anomalies[i])
	run.Run, run.pattern = runOf(setup, outcome, a)
	run.Result, run.name, run.headline = r.word, w.Name, run.Story.Headline
	if w.Overslept {
		run.late = !w.punctual
		line := alsoOnTime
		if run.late {
			line = onlyLate
		}
		run.Story.Sections = append(run.Story.Sections, story.Section{Title: "on time", Lines: []string{line}})
	}
	if r == resultOverlap {
		run.verdicts = verdicts.sentences()
		verdicts.addToRun(&run.Run)
	}
	return run, true
}

// runOf makes the files that show an anomaly, and gives the number of its bug pattern. The replay file records the
// checker's verdict, whichever that is.
func runOf(setup runner.Setup, outcome *runner.Outcome, a anomaly.Anomaly) (run reports.Run, pattern string) {
	if choice, violated := violationOf(outcome, a); violated {
		if outlastedLease(outcome, choice.Violation) == "" {
			run = artifact.Of(setup, outcome, choice)
			run.Story = new(unexcused(outcome, *run.Story))
			if run.Story.Mechanism != "" {
				pattern = choice.Finding.Mechanism.Ref
			}
			return run, pattern
		}
		choice.Finding = nil
		run = artifact.Of(setup, outcome, choice)
		run.Story, run.Defect, run.Fix = new(Story(outcome, choice)), "", ""
		return run, ""
	}
	verdict, _ := outcome.Find(runner.Wanted{})
	verdict.Property = cmp.Or(verdict.Property, checker.MutualExclusion)
	run = artifact.Of(setup, outcome, verdict)
	run.Story, run.Defect, run.Fix = new(storyOf(outcome, a)), "", ""
	return run, ""
}

// violationOf finds the checker's violation for an anomaly, which has the best explanation.
func violationOf(outcome *runner.Outcome, a anomaly.Anomaly) (choice runner.Choice, found bool) {
	switch a.Kind {
	case anomaly.Overlap:
		choice, found = overlapAt(outcome, a)
	case anomaly.Stuck:
		choice, found = outcome.Find(runner.Wanted{Property: checker.Liveness, Lasting: (a.To - a.From) / 2})
	case anomaly.StaleWrite, anomaly.Refused: // the checker asks when a write was sent, and not what became of it
	}
	return choice, found && choice.Violation.From <= outcome.End // a later one is from the recovery check
}

// overlapAt picks among the overlaps of a run. It prefers one that begins with the anomaly, and then one with a bug
// pattern.
func overlapAt(outcome *runner.Outcome, a anomaly.Anomaly) (runner.Choice, bool) {
	var all []runner.Choice
	for i := range outcome.Mechanisms {
		f := &outcome.Mechanisms[i]
		all = append(all, runner.Choice{Property: f.Property, Violation: f.Violation, Finding: f})
	}
	for _, verdict := range outcome.Verdicts {
		for _, v := range verdict.Violations {
			if !verdict.Skipped {
				all = append(all, runner.Choice{Property: verdict.Property, Violation: v})
			}
		}
	}
	all = slices.DeleteFunc(all, func(c runner.Choice) bool {
		return c.Property != checker.MutualExclusion || c.Violation.Kind != checker.KindOverlap || !coincides(c.Violation, a)
	})
	if len(all) == 0 {
		return runner.Choice{}, false
	}
	return all[max(slices.IndexFunc(all, func(c runner.Choice) bool { return c.Violation.From == a.From }), 0)], true
}

func coincides(v checker.Violation, a anomaly.Anomaly) bool { return v.From <= a.To && a.From <= v.To }

// Unreported has a counterexample for each anomaly of a run that none of the checker's violations shows.
func Unreported(setup runner.Setup, outcome *runner.Outcome) (all []story.Story) {
	report := trial.Check(&setup, outcome)
	verdicts := verdictsOf(&report, outcome.Timeline.Header.Lease)
	for _, a := range report.Anomalies {
		a = verdicts.shown(a)
		if _, violated := violationOf(outcome, a); !violated {
			all = append(all, verdicts.addToStory(storyOf(outcome, a)))
		}
	}
	return all
}

// Results has the words that a cell would have for the anomalies of a run.
func Results(setup runner.Setup, outcome *runner.Outcome) (words []string) {
	for _, a := range trial.Check(&setup, outcome).Anomalies {
		words = append(words, resultOf(a.Kind).word)
	}
	return words
}
