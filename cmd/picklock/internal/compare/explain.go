package compare

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// mostReruns is how many runs are made to see an anomaly again. A lock that is not deterministic may need several.
const mostReruns = 10

var (
	errNotRepeated = errors.New("it did not happen when the seed was run again, so the lock is not deterministic")
	errNoHistory   = errors.New("the run has left no history")
)

// explainer repeats some bad runs of a cell with a trace. It saves the simplest run of each result. Of the simplest run
// with each further symptom, it saves only those that show a flaw better than the row's counterexamples so far.
type explainer struct {
	cmd     *cobra.Command
	table   *comparison
	row     table.Row
	cell    *table.Cell
	found   *findings
	staging *outdir.Stage
	// traced has the runs that have been made, since one often has several results.
	traced map[*trial.Result]artifact.Finding
}

// explainCell needs the cells of a row in their order. It can be called again once a cell has got further runs.
func (t *comparison) explainCell(cmd *cobra.Command, r table.Row, c *table.Cell, in *outdir.Stage) error {
	if c.Bad == nil && len(c.Samples) == 0 {
		return nil
	}
	processors := runtime.GOMAXPROCS(1) // a simulation is fastest on one
	defer runtime.GOMAXPROCS(processors)
	e := &explainer{
		cmd: cmd, table: t, row: r, cell: c, found: t.findingsOf(c), staging: in,
		traced: map[*trial.Result]artifact.Finding{},
	}
	for _, bad := range table.BadResults {
		if err := e.despitePanic(bad, func() error { return e.saveSimplest(bad) }); err != nil {
			return err
		}
	}
	isExplained := func(s table.Symptom) bool { return e.found.explained[s] }
	for _, s := range slices.DeleteFunc(c.Symptoms(), isExplained) {
		if err := e.despitePanic(s.Result, func() error { return e.explainSymptom(s) }); err != nil {
			return err
		}
	}
	return cmd.Context().Err()
}

// despitePanic turns a panic into a note, since the table does not depend on a counterexample.
func (e *explainer) despitePanic(r table.Result, explain func() error) (err error) {
	panicked := panics.Catch(func() { err = explain() })
	if panicked != nil {
		cli.WriteLine(e.cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s lacks a counterexample for %q under %s: %v",
			e.cell.Lock, r.Name, e.cell.Fault, panicked))
	}
	return err
}

func (e *explainer) saveSimplest(r table.Result) error {
	c := e.cell
	former, wasSaved := e.found.saved[r]
	if c.Bad[r] == 0 || wasSaved && former.name == c.Witnesses[r][0].FullName() && former.seed == c.Witnesses[r][0].Seed {
		return nil
	}
	p, err := e.reproduceAny(r, c.Witnesses[r])
	if err != nil {
		e.found.explained[table.SymptomOf(r, c.Witnesses[r][0].Result)] = true
		return e.noteMissing(r, c.Witnesses[r][0], err)
	}
	if wasSaved {
		e.found.further = append(e.found.further, former)
	}
	e.found.explained[table.SymptomOf(r, p.witness.Result)] = true
	e.found.saved[r], err = p.save(c, e.staging)
	return err
}

// noteMissing returns an error only for an interrupt.
func (e *explainer) noteMissing(r table.Result, w table.Witness, why error) error {
	if e.cmd.Context().Err() == nil {
		cli.WriteLine(e.cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s has no counterexample for %q in seed %d of %s: %v",
			e.cell.Lock, r.Name, w.Seed, w.FullName(), why))
	}
	return e.cmd.Context().Err()
}

// reproduceAny takes the first of some witnesses whose run repeats.
func (e *explainer) reproduceAny(r table.Result, witnesses []table.Witness) (p *reproduction, err error) {
	for _, w := range witnesses {
		p, err = e.reproduce(r, w, mostReruns/len(witnesses))
		if !errors.Is(err, errNotRepeated) && !errors.Is(err, errNoHistory) {
			break
		}
	}
	return p, err
}

func (e *explainer) reproduce(r table.Result, w table.Witness, attempts int) (*reproduction, error) {
	if w.Events == 0 { // it has ended its worker, and might end this process too
		return nil, errNoHistory
	}
	found, shows := e.traced[w.Result]
	if shows {
		found.Choice, shows = chooser(r, w)(found.Outcome)
	}
	if shows {
		return reproductionOf(found, r, w), nil
	}
	found, err := cli.UntilInterrupted(e.cmd.Context(), func() (artifact.Finding, error) {
		f := artifact.Finding{Setup: e.table.tracedSetup(e.cell, w)}
		err := f.Repeat(attempts, chooser(r, w))
		return f, err
	})
	if errors.Is(err, artifact.ErrNotReproduced) {
		return nil, errNotRepeated
	} else if err != nil {
		return nil, err
	}
	e.traced[w.Result] = found
	return reproductionOf(found, r, w), nil
}

func (e *explainer) explainSymptom(s table.Symptom) error {
	c, w := e.cell, e.cell.Samples[s]
	e.found.explained[s] = true
	p, err := e.reproduce(s.Result, w, 1)
	delete(e.traced, w.Result)
	if err != nil {
		return e.noteMissing(s.Result, w, err)
	}
	onTime := p.counterexample
	onTime.late = false
	if p.late && e.rowLacks(onTime) {
		p = e.repeatOnTime(p)
	}
	explained := p.counterexample
	if e.rowLacks(explained) {
		explained, err = p.save(c, e.staging)
	}
	e.found.further = append(e.found.further, explained)
	return err
}

// repeatOnTime returns its argument unchanged if punctual waiters do not show the same.
func (e *explainer) repeatOnTime(late *reproduction) *reproduction {
	w, r := late.witness, late.result
	setup := e.table.Setup(e.cell.Lock, w.Scenario, w.Seed)
	setup.Oversleep = runner.Oversleep{}
	recorded, err := cli.UntilInterrupted(e.cmd.Context(), func() (*runner.Recorded, error) {
		return runner.Record(new(testing.T), setup)
	})
	if err != nil {
		return late
	}
	w.Result, w.Punctual = trial.Read(&setup, recorded, w.Stage), true
	if w.Steps > table.MostTracedSteps {
		// A control stands for a whole column, and like the simplest run of a cell it only has to keep its result.
		isAlike := w.Workload != "" || table.SymptomOf(r, w.Result) == table.SymptomOf(r, late.witness.Result)
		late.late = !isAlike || !slices.Contains(table.BadResultsOf(w.Result), r)
		return late
	}
	punctual, err := e.reproduce(r, w, 1)
	if err != nil || punctual.flaw != late.flaw {
		return late
	}
	return punctual
}

// rowLacks reports whether the row has saved no counterexample of a flaw that needs as little as this one.
func (e *explainer) rowLacks(c counterexample) bool {
	for _, cell := range e.row.Applicable() {
		for _, old := range e.table.counterexamples(cell) {
			needsMore := c.faultless && !old.faultless || old.resent && !c.resent || old.late && !c.late
			if old.place != "" && old.flaw == c.flaw && !needsMore {
				return false
			}
		}
	}
	return true
}
