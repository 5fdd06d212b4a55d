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
	"github.com/picklock-dev/picklock/scenarios/runner"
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
	table   *table
	row     row
	cell    *cell
	staging *outdir.Stage
	// traced has the runs that have been made, since one often has several results.
	traced map[*trial.Result]*tracedRun
}

// explainCell needs the cells of a row in their order. It can be called again once a cell has got further runs.
func (t *table) explainCell(cmd *cobra.Command, r row, c *cell, in *outdir.Stage) error {
	if c.bad == nil && c.sampledControls == 0 {
		return nil
	}
	processors := runtime.GOMAXPROCS(1) // a simulation is fastest on one
	defer runtime.GOMAXPROCS(processors)
	e := &explainer{cmd: cmd, table: t, row: r, cell: c, staging: in, traced: map[*trial.Result]*tracedRun{}}
	for _, bad := range badResults {
		if err := e.despitePanic(bad, func() error { return e.saveSimplest(bad) }); err != nil {
			return err
		}
	}
	for _, s := range c.unexplainedSymptoms() {
		if err := e.despitePanic(s.result, func() error { return e.explainSymptom(s) }); err != nil {
			return err
		}
	}
	return cmd.Context().Err()
}

// despitePanic turns a panic into a note, since the table does not depend on a counterexample.
func (e *explainer) despitePanic(r result, explain func() error) (err error) {
	panicked := panics.Catch(func() { err = explain() })
	if panicked != nil {
		cli.WriteLine(e.cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s lacks a counterexample for %q under %s: %v",
			e.cell.lock, r.name, e.cell.fault, panicked))
	}
	return err
}

func (e *explainer) saveSimplest(r result) error {
	c := e.cell
	former, wasSaved := c.saved[r]
	if c.bad[r] == 0 || wasSaved && former.name == c.witnesses[r][0].fullName() && former.seed == c.witnesses[r][0].seed {
		return nil
	}
	p, err := e.reproduceAny(r)
	if err != nil {
		c.explained[symptomOf(r, c.witnesses[r][0].Result)] = true
		return e.noteMissing(r, c.witnesses[r][0], err)
	}
	if wasSaved {
		c.further = append(c.further, former)
	}
	c.explained[symptomOf(r, p.witness.Result)] = true
	c.saved[r], err = p.save(c, e.staging)
	return err
}

// noteMissing returns an error only for an interrupt.
func (e *explainer) noteMissing(r result, w witness, why error) error {
	if e.cmd.Context().Err() == nil {
		cli.WriteLine(e.cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%s has no counterexample for %q in seed %d of %s: %v",
			e.cell.lock, r.name, w.seed, w.fullName(), why))
	}
	return e.cmd.Context().Err()
}

func (e *explainer) reproduceAny(r result) (p *reproduction, err error) {
	witnesses := e.cell.witnesses[r]
	for i := range mostReruns {
		p, err = e.reproduce(r, witnesses[i%len(witnesses)])
		if !errors.Is(err, errNotRepeated) && !errors.Is(err, errNoHistory) {
			break
		}
	}
	return p, err
}

func (e *explainer) reproduce(r result, w witness) (*reproduction, error) {
	if w.Events == 0 { // it has ended its worker, and might end this process too
		return nil, errNoHistory
	}
	setup := e.table.tracedSetup(e.cell, w)
	if e.traced[w.Result] == nil {
		outcome, err := e.run(setup)
		if err != nil {
			return nil, err
		}
		e.traced[w.Result] = newTracedRun(outcome, trial.Check(&setup, outcome))
	}
	p := reproductionOf(setup, e.traced[w.Result], r, w)
	if p == nil {
		delete(e.traced, w.Result)
		return nil, errNotRepeated
	}
	return p, nil
}

func (e *explainer) run(setup runner.Setup) (*runner.Outcome, error) {
	return cli.UntilInterrupted(e.cmd.Context(), func() (*runner.Outcome, error) {
		return runner.Finish(new(testing.T), setup)
	})
}

func (e *explainer) explainSymptom(s symptom) error {
	c, w := e.cell, e.cell.samples[s]
	c.explained[s] = true
	p, err := e.reproduce(s.result, w)
	delete(e.traced, w.Result)
	if err != nil {
		return e.noteMissing(s.result, w, err)
	}
	onTime := p.counterexample
	onTime.late = false
	if p.late && e.row.lacks(onTime) {
		p = e.repeatOnTime(p)
	}
	explained := p.counterexample
	if e.row.lacks(explained) {
		explained, err = p.save(c, e.staging)
	}
	c.further = append(c.further, explained)
	return err
}

// repeatOnTime returns its argument unchanged if punctual waiters do not show the same.
func (e *explainer) repeatOnTime(late *reproduction) *reproduction {
	w, r := late.witness, late.result
	setup := e.table.setup(e.cell.lock, w.Scenario, w.seed)
	setup.Oversleep, setup.Unchecked = runner.Oversleep{}, true
	outcome, err := e.run(setup)
	if err != nil {
		return late
	}
	w.Result, w.punctual = trial.Read(&setup, outcome, w.Stage), true
	if w.Steps > mostTracedSteps {
		// A control stands for a whole column, and like the simplest run of a cell it only has to keep its result.
		isAlike := w.workload != "" || symptomOf(r, w.Result) == symptomOf(r, late.witness.Result)
		late.late = !isAlike || !slices.Contains(badResultsOf(w.Result), r)
		return late
	}
	punctual, err := e.reproduce(r, w)
	if err != nil || punctual.flaw != late.flaw {
		return late
	}
	return punctual
}

// lacks reports whether the row has saved no counterexample of a flaw that needs as little as this one.
func (r row) lacks(c counterexample) bool {
	for _, cell := range r.applicable() {
		for _, old := range cell.counterexamples() {
			needsMore := c.faultless && !old.faultless || old.resent && !c.resent || old.late && !c.late
			if old.place != "" && old.flaw == c.flaw && !needsMore {
				return false
			}
		}
	}
	return true
}
