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
	diagnosis

	place    string   // seen from the output directory; "" if the run did not repeat
	staged   string   // where it is until the table is complete
	name     string   // of its case, with the column
	summary  string   // what happened, in one sentence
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

// saveCounterexamples keeps the simplest run for each bad result of each cell of a row.
func (t *table) saveCounterexamples(cmd *cobra.Command, r row, in *staging) error {
	processors := runtime.GOMAXPROCS(1) // a simulation is fastest on one
	defer runtime.GOMAXPROCS(processors)
	for _, cell := range r.applicable() {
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
				cli.WriteLine(cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s has no counterexample for %q under %s: %v",
					cell.lock, r.name, cell.fault, err))
				continue
			}
			run.staged, err = in.keep(run.Run)
			if err != nil {
				return cli.Internal(err)
			}
			run.place = filepath.Join(runsFolder, cell.fault, cli.FileName(cell.lock.String()), r.key)
			cell.saved[r] = run.counterexample
		}
	}
	return nil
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
		s.Name, s.About = c.fault, fmt.Sprintf("The case %s.", w.fullName())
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
	a := report.Find(r.kind)
	if a == nil {
		return run, false
	}
	verdicts := verdictsOf(&report)
	if r == resultOverlap && w.NotLinearizable && verdicts.Violation == nil {
		return run, false
	}
	x := verdicts.explain(outcome, verdicts.shown(*a))
	run.Run, run.diagnosis = runOf(setup, outcome, x), x.diagnosis
	run.Result, run.name, run.summary = verdicts.phrase(r), w.fullName(), x.Headline
	if x.ofChecker && x.Mechanism != "" {
		run.pattern = x.choice.Finding.Mechanism.Ref
	}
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
	}
	verdicts.addToRun(&run.Run)
	return run, true
}

// runOf makes the files that show an anomaly. The replay file records the checker's verdict, whichever that is.
func runOf(setup runner.Setup, outcome *runner.Outcome, x explanation) reports.Run {
	choice := x.choice
	if !x.isViolation {
		choice, _ = outcome.Find(runner.Wanted{})
		choice.Property = cmp.Or(choice.Property, checker.MutualExclusion)
	}
	run := artifact.Of(setup, outcome, choice)
	run.Story = &x.Story
	if !x.ofChecker {
		run.Defect, run.Fix = "", ""
	}
	return run
}

// AsInTable gives the files of a replayed run the table's result and verdicts, if it has an overlap.
func AsInTable(run *reports.Run, setup runner.Setup, outcome *runner.Outcome) {
	verdicts := verdictsOf(new(trial.Check(&setup, outcome)))
	if a := verdicts.overlap(); a != nil {
		x := verdicts.explain(outcome, *a)
		run.Story, run.Result = &x.Story, verdicts.phrase(resultOverlap)
		if !x.ofChecker {
			run.Defect, run.Fix = "", ""
		}
		verdicts.addToRun(run)
	}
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
	verdicts := verdictsOf(&report)
	for _, a := range report.Anomalies {
		a = verdicts.shown(a)
		if _, violated := violationOf(outcome, a); violated {
			continue
		}
		s := verdicts.explainUnreported(outcome, a).Story
		if a.Kind == anomaly.Overlap {
			s = verdicts.addToStory(s)
		}
		all = append(all, s)
	}
	return all
}

// Results says what a cell would say of the anomalies of a run.
func Results(setup runner.Setup, outcome *runner.Outcome) (names []string) {
	report := trial.Check(&setup, outcome)
	verdicts := verdictsOf(&report)
	for _, a := range report.Anomalies {
		names = append(names, verdicts.phrase(resultOf(a.Kind)))
	}
	return names
}
