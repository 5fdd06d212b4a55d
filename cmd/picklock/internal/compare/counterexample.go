package compare

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// counterexample is a bad run that has been explained. Only some are saved.
type counterexample struct {
	result result
	flaw   flawKey
	line   string // of the lock, as "lock.go:45"; "" if none is to blame
	// overlap is the second verdict on the overlap that it has or follows from; "" if there is none.
	overlap checker.Result
	// withStaleWrite says that one follows from its overlap.
	withStaleWrite bool
	// faultless, resent and late say that it needs no fault, a resent command, and late waiters.
	faultless, resent, late bool
	name                    string // of its case, with the column
	seed                    uint64
	// workload names the column that a control would count for, if the table lacks it; "" for any other run.
	workload string

	place    string   // seen from the output directory; "" if it is not saved
	staged   string   // where it is until the table is complete
	summary  string   // what happened, in one sentence
	verdicts []string // Porcupine's, on an overlap
	// race is its sequence diagram if it shows the GETSET race; otherwise nil.
	race *chart.Figure
}

const (
	alsoOnTime = "The same case has this result with punctual waiters too."
	onlyLate   = "This result needs late waiters: its simplest cases did not have it with punctual ones."
)

// reproduction is a witness that has had its result again, with a full trace.
type reproduction struct {
	counterexample

	witness     witness
	setup       runner.Setup
	traced      *tracedRun
	explanation explanation
}

func (t *table) tracedSetup(c *cell, w witness) runner.Setup {
	s := *w.Scenario
	s.Name, s.About = c.fault, fmt.Sprintf("The case %s.", w.fullName())
	s.AsFile()
	setup := t.setup(c.lock, &s, w.seed)
	setup.Trace = sim.Full
	if !w.Overslept { // or a waiter might do so after the workload, and the counterexample would say that it was late
		setup.Oversleep = runner.Oversleep{}
	}
	return setup
}

// reproductionOf returns nil if the run does not have the result of its witness.
func reproductionOf(setup runner.Setup, traced *tracedRun, r result, w witness) *reproduction {
	x, found := traced.explainResult(r)
	if !found || r == resultOverlap && w.NotLinearizable && traced.Violation == nil {
		return nil
	}
	// A caller that gives up is part of the workload.
	isFault := func(i impact.Impact) bool { return i.Effect != impact.Cancels }
	resent, _ := traced.data.Resent(x.cause)
	c := counterexample{
		result: r, flaw: flawKey{Flaw: x.cause.Flaw}, overlap: x.overlap, name: w.fullName(), seed: w.seed,
		faultless: !impact.In(traced.outcome.Timeline.History).Has(isFault), resent: resent != nil,
		late: w.Overslept && !w.punctual, workload: w.workload,
	}
	if flaw := x.cause.Flaw; flaw != nil && flaw.Culprit == cause.LineOfLock {
		c.line = story.Source(x.cause.Source).String()
	}
	if r == resultFailed && x.cause.Flaw != nil {
		c.flaw.function = ledger.FunctionName(x.cause.Source)
	}
	if stale := traced.report.Find(anomaly.StaleWrite); stale != nil && r == resultOverlap {
		behind := traced.report.OverlapBehind(*stale)
		c.withStaleWrite = behind != nil && behind.From == x.anomaly.From
	}
	return &reproduction{counterexample: c, witness: w, setup: setup, traced: traced, explanation: x}
}

// save writes its files. The replay file records the checker's verdict, whichever that is.
func (p *reproduction) save(c *cell, in *outdir.Stage) (saved counterexample, err error) {
	x, outcome := p.explanation, p.traced.outcome
	choice := x.reported
	if !x.isViolation {
		choice, _ = outcome.Find(runner.Wanted{})
		choice.Property = cmp.Or(choice.Property, checker.MutualExclusion)
	}
	run := artifact.Of(p.setup, outcome, choice)
	saved = p.counterexample
	saved.summary = firstLine(p.witness.Failure)
	if x.shown.Property != "" { // a command that is not simulated has no story
		p.traced.addStory(&run, p.result, x, p.timingNotes()...)
		saved.summary = run.Story.Headline
	}
	if p.result == resultOverlap && x.cause.Flaw == cause.GetSetRace {
		saved.race, err = sequenceDiagram(&run)
		if err != nil {
			return saved, cli.Internal(err)
		}
	}
	if p.result == resultOverlap {
		saved.verdicts = p.traced.sentences()
	}
	saved.place = filepath.Join(runsFolder, c.fault, cli.FileName(c.lock.String()), p.result.key)
	saved.staged, err = in.Draft()
	if err == nil {
		err = reports.Draft(saved.staged, run)
	}
	if err != nil {
		return saved, cli.Internal(err)
	}
	return saved, nil
}

func sequenceDiagram(run *reports.Run) (*chart.Figure, error) {
	measured, err := measure.Of(run.Timeline)
	if err != nil {
		return nil, err
	}
	return chart.DrawPlot("sequence", chart.Sample{Run: measured, Story: run.Story})
}

func (p *reproduction) timingNotes() []story.Section {
	switch {
	case p.late:
		return []story.Section{{Title: "on time", Lines: []string{onlyLate}}}
	case p.witness.Overslept:
		return []story.Section{{Title: "on time", Lines: []string{alsoOnTime}}}
	}
	return nil
}

// addStory gives the files of a run the table's story, result and verdicts.
func (r *tracedRun) addStory(run *reports.Run, shown result, x explanation, notes ...story.Section) {
	run.Story, run.Result = new(r.story(x)), r.phrase(shown)
	run.Story.Sections = append(run.Story.Sections, notes...)
	if !x.isViolation {
		run.Defect, run.Fix = "", ""
	}
	r.addToRun(run)
}
