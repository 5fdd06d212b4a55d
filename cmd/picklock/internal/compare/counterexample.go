package compare

import (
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
	"github.com/picklock-dev/picklock/scenarios/table"
	"github.com/picklock-dev/picklock/sim"
)

// counterexample is a bad run that has been explained. Only some are saved.
type counterexample struct {
	result table.Result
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

	witness     table.Witness
	setup       runner.Setup
	traced      *artifact.Unexcused
	explanation artifact.Explanation
}

func (t *comparison) tracedSetup(c *table.Cell, w table.Witness) runner.Setup {
	s := *w.Scenario
	s.Name, s.About = c.Fault, fmt.Sprintf("The case %s.", w.FullName())
	s.AsFile()
	setup := t.Setup(c.Lock, &s, w.Seed)
	setup.Trace = sim.Full
	if !w.Overslept { // or a waiter might do so after the workload, and the counterexample would say that it was late
		setup.Oversleep = runner.Oversleep{}
	}
	return setup
}

func explainResult(traced *artifact.Unexcused, r table.Result) (x artifact.Explanation, found bool) {
	if r == table.Failed {
		return traced.ExplainFailure()
	}
	return traced.ExplainAnomaly(r.Kind)
}

// reproductionOf returns nil if the run does not have the result of its witness.
func reproductionOf(setup runner.Setup, traced *artifact.Unexcused, r table.Result, w table.Witness) *reproduction {
	x, found := explainResult(traced, r)
	if !found || r == table.Overlap && w.NotLinearizable && traced.Violation == nil {
		return nil
	}
	// A caller that gives up is part of the workload.
	isFault := func(i impact.Impact) bool { return i.Effect != impact.Cancels }
	resent, _ := traced.Data.Resent(x.Cause)
	c := counterexample{
		result: r, flaw: flawKey{Flaw: x.Cause.Flaw}, overlap: x.Overlap, name: w.FullName(), seed: w.Seed,
		faultless: !impact.In(traced.Outcome.Timeline.History).Has(isFault), resent: resent != nil,
		late: w.Overslept && !w.Punctual, workload: w.Workload,
	}
	if flaw := x.Cause.Flaw; flaw != nil && flaw.Culprit == cause.LineOfLock {
		c.line = story.Source(x.Cause.Source).String()
	}
	if r == table.Failed && x.Cause.Flaw != nil {
		c.flaw.function = ledger.FunctionName(x.Cause.Source)
	}
	if stale := traced.Report.Find(anomaly.StaleWrite); stale != nil && r == table.Overlap {
		behind := traced.Report.OverlapBehind(*stale)
		c.withStaleWrite = behind != nil && behind.From == x.Anomaly.From
	}
	return &reproduction{counterexample: c, witness: w, setup: setup, traced: traced, explanation: x}
}

// save writes its files.
func (p *reproduction) save(c *table.Cell, in *outdir.Stage) (saved counterexample, err error) {
	x := p.explanation
	run := p.traced.Run(p.setup, x, p.timingNotes()...)
	saved = p.counterexample
	saved.summary = firstLine(p.witness.Failure)
	if x.HasStory() {
		saved.summary = run.Story.Headline
	}
	if p.result == table.Overlap && x.Cause.Flaw == cause.GetSetRace {
		saved.race, err = sequenceDiagram(&run)
		if err != nil {
			return saved, cli.Internal(err)
		}
	}
	if p.result == table.Overlap {
		saved.verdicts = p.traced.Sentences()
	}
	saved.place = filepath.Join(runsFolder, c.Fault, cli.FileName(c.Lock.String()), p.result.Key)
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
