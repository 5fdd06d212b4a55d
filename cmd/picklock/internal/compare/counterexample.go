package compare

import (
	"fmt"
	"path/filepath"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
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
	onlyLate   = "This result was seen only with late waiters: its simplest cases did not have it with punctual ones."
)

// reproduction is a witness that has had its result again, with a full trace.
type reproduction struct {
	counterexample

	witness table.Witness
	found   artifact.Finding
	// measured is nil for a run that failed because a command is not simulated.
	measured *artifact.Measured
}

func (t *comparison) tracedSetup(c *table.Cell, w table.Witness) runner.Setup {
	s := *w.Scenario
	s.Name, s.About = c.Fault, fmt.Sprintf("The case %s.", w.FullName())
	s.Unexcused = true // its verdicts are then the results that the cell has counted
	s.AsFile()
	setup := t.Setup(c.Lock, &s, w.Seed)
	if !w.Overslept { // or a waiter might do so after the workload, and the counterexample would say that it was late
		setup.Oversleep = runner.Oversleep{}
	}
	return setup
}

// chooser finds the violation of a witness in a repeated run.
func chooser(r table.Result, w table.Witness) func(*runner.Outcome) (runner.Choice, bool) {
	return func(outcome *runner.Outcome) (runner.Choice, bool) {
		if r == table.Failed {
			choice, aborted := outcome.Find(runner.Wanted{Property: checker.LockCode})
			choice.Property = checker.LockCode
			return choice, aborted || outcome.Timeline.Unsupported() != ""
		}
		_, isIllegal := outcome.Find(runner.Wanted{Property: checker.Linearizability})
		choice, shows := outcome.Find(runner.Wanted{Property: verdict.PropertyOf(r.Kind)})
		return choice, shows && (isIllegal || r != table.Overlap || !w.NotLinearizable)
	}
}

func reproductionOf(found artifact.Finding, r table.Result, w table.Witness) *reproduction {
	found.Setup.Transport = runner.Transport(found.Outcome.Timeline.Header.Transport) // the table overrides the setup's
	// A caller that gives up is part of the workload.
	isFault := func(i impact.Impact) bool { return i.Effect != impact.Cancels }
	p := &reproduction{witness: w, found: found}
	p.counterexample = counterexample{
		result: r, name: w.FullName(), seed: w.Seed, faultless: !impact.In(found.Outcome.Timeline.History).Has(isFault),
		late: w.Overslept && !w.Punctual, workload: w.Workload,
	}
	if found.Choice.Violation.Kind == "" {
		return p
	}
	m := artifact.Measure(found.Outcome, found.Choice)
	resent, _ := m.Resent()
	p.measured, p.flaw, p.resent = m, flawKey{Flaw: m.Cause.Flaw}, resent != nil
	if m.Overlap() != nil {
		p.overlap = m.On(*m.Overlap())
	}
	if flaw := m.Cause.Flaw; flaw != nil && flaw.Culprit == cause.LineOfLock {
		p.line = story.Source(m.Cause.Source).String()
	}
	if r == table.Failed && m.Cause.Flaw != nil {
		p.flaw.function = ledger.FunctionName(m.Cause.Source)
	}
	if stale := m.Report.Find(anomaly.StaleWrite); stale != nil && r == table.Overlap {
		behind := m.Report.OverlapBehind(*stale)
		p.withStaleWrite = behind != nil && behind.From == m.Overlap().From
	}
	return p
}

// save writes its files.
func (p *reproduction) save(c *table.Cell, in *outdir.Stage) (saved counterexample, err error) {
	run := p.found.Run()
	saved = p.counterexample
	saved.summary = firstLine(p.witness.Failure)
	if run.Story != nil {
		saved.summary = run.Story.Headline
		run.Story.Sections = append(run.Story.Sections, p.timingNotes()...)
	}
	if p.result == table.Overlap && p.flaw.Flaw == cause.GetSetRace {
		saved.race, err = sequenceDiagram(&run)
		if err != nil {
			return saved, cli.Internal(err)
		}
	}
	if p.result == table.Overlap {
		saved.verdicts = p.measured.Sentences()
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
