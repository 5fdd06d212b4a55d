package campaign

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// performer runs tasks one after the other.
type performer struct {
	scenarios map[string]*scenarios.Scenario // by their text
	shown     map[shown]uint64               // the first seed here that showed something
	afterRun  func()
}

// shown is something that seeds of a row can show: a violated property or a mechanism.
type shown struct {
	scenario             *scenarios.Scenario
	implementation, what string
}

func newPerformer() performer {
	return performer{scenarios: map[string]*scenarios.Scenario{}, shown: map[shown]uint64{}}
}

// perform runs the task.
func (p performer) perform(locks *runner.Locks, t task) answer {
	a := answer{block: block{Row: t.Row, Place: t.Place}}
	if t.Run != nil {
		t.Run.Locks = locks
		if err := runner.Check(*t.Run); err != nil {
			a.Outcome = &sentOutcome{Refused: err.Error()}
			return a
		}
		outcome := p.attempt(*t.Run)
		a.Outcome, a.Halt = send(outcome), halts(*t.Run, outcome)
		return a
	}
	s := p.scenarios[t.Scenario]
	if s == nil {
		var err error
		if s, err = scenarios.Parse(scenarios.ScenarioFile, []byte(t.Scenario)); err != nil {
			for seed := range t.Seeds.All() {
				wrong := failed(seed, err.Error())
				a.join(&wrong)
			}
			return a
		}
		p.scenarios[t.Scenario] = s
	}
	for seed := range t.Seeds.All() {
		setup := runner.Setup{
			Scenario: s, Implementation: t.Implementation, Locks: locks, Seed: seed, Transport: t.Transport,
			Strategy: strategyOf(seed, t.Strategies), Trace: sim.HashOnly,
		}
		outcome := p.run(&a, setup, t.Twice)
		if a.Halt = halts(setup, outcome); a.Halt {
			break
		}
		if outcome.Err == nil && t.Measured {
			a.measure(s, seed, outcome)
		}
		if _, shows := outcome.Find(t.Until...); shows && outcome.Err == nil {
			a.Catch = &Catch{seed, t.Place + a.Ran, setup.Strategy, outcome.Hash}
			break
		}
	}
	return a
}

// run runs one seed and counts what it shows. It runs it twice if so asked, and if it shows what no seed before it has
// shown here: so what a row reports as the first to show something was run twice.
func (p performer) run(a *answer, setup runner.Setup, twice bool) *runner.Outcome {
	outcome := p.attempt(setup)
	expectation, _ := setup.Scenario.Expects(setup.Implementation)
	one := tallyOf(setup.Seed, outcome, len(setup.Scenario.FaultsFor(expectation)))
	if outcome.Err == nil && (p.isNew(setup, &one) || twice) {
		if again := p.attempt(setup); errors.Is(again.Err, lockcode.ErrShared) { // it names what the first run left
			outcome, one = again, tallyOf(setup.Seed, again, 0)
		} else if again.Err != nil || again.Hash != outcome.Hash {
			one.Unstable = remark(setup.Seed, "")
		}
	}
	a.join(&one)
	return outcome
}

// isNew takes note of what a seed shows, and reports whether that is more than the seeds of its row before.
func (p performer) isNew(setup runner.Setup, one *Tally) (isNew bool) {
	note := func(what string) {
		key := shown{setup.Scenario, setup.Implementation, what}
		if first, known := p.shown[key]; !known || setup.Seed <= first { // a block may come again
			p.shown[key], isNew = setup.Seed, true
		}
	}
	for _, property := range one.Properties {
		if property.Violated > 0 {
			note(string(property.Property))
		}
	}
	for _, m := range one.Mechanisms {
		note(m.Number)
	}
	return isNew
}

// attempt runs a seed once. A panic is an answer as well: it must not cost the other seeds.
func (p performer) attempt(setup runner.Setup) (outcome *runner.Outcome) {
	if p.afterRun != nil && setup.BreakAt == nil { // under a debugger no parent reads this
		fmt.Fprintf(os.Stderr, "\n%s%d\n", seedMark, setup.Seed)
		defer p.afterRun()
	}
	defer func() {
		if cause := recover(); cause != nil {
			outcome = &runner.Outcome{Err: fmt.Errorf("panic: %v", cause)}
		}
	}()
	outcome, err := runner.Run(new(testing.T), setup)
	if err != nil {
		return &runner.Outcome{Err: err}
	}
	return outcome
}

// halts reports whether a user-supplied lock has hung the simulation. Its goroutines cannot be ended, and each further
// seed would cost the watchdog's patience again. A run that exceeds the event limit halts its row too.
func halts(setup runner.Setup, outcome *runner.Outcome) bool {
	if errors.Is(outcome.Err, runner.ErrTooLong) {
		return true
	}
	_, crashed := errors.AsType[*lockcode.Crash](outcome.Err)
	unfit := errors.Is(outcome.Err, lockcode.ErrHung) || errors.Is(outcome.Err, lockcode.ErrShared)
	return (crashed || unfit) && ofTest(setup.Locks, setup.Implementation)
}

// measure notes the figures of a run.
func (a *answer) measure(s *scenarios.Scenario, seed uint64, outcome *runner.Outcome) {
	var err error
	if a.Summary, err = summarise(s, outcome); err != nil {
		a.Failures = remark(seed, err.Error())
	}
	a.Result = checker.Overall(outcome.Verdicts)
}
