package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// performer runs tasks one after the other.
type performer struct {
	scenarios map[string]*scenarios.Scenario // by their text
	shown     map[shown]uint64               // the first seed here that showed something
	afterRun  func()
	afresh    func(run func()) error // see Worker.Afresh
	doubts    map[failure]string     // the results of repeat
}

// shown is something that seeds of a row can show: a violated property or a mechanism.
type shown struct {
	scenario             *scenarios.Scenario
	implementation, what string
}

func newPerformer() performer {
	return performer{
		scenarios: map[string]*scenarios.Scenario{}, shown: map[shown]uint64{}, doubts: map[failure]string{},
	}
}

// perform runs the task.
func (p performer) perform(locks *runner.Locks, t task) answer {
	a := answer{block: block{Row: t.Row, Place: t.Place}}
	if t.isSingle() {
		a.Reply, a.Halt = p.performSingle(locks, t)
		return a
	}
	s, err := p.parse(t.Scenario)
	if err != nil {
		for seed := range t.Seeds.All() {
			wrong := failed(seed, err.Error())
			a.join(&wrong)
		}
		return a
	}
	for seed := range t.Seeds.All() {
		setup := runner.Setup{
			Scenario: s, Implementation: t.Implementation, Locks: locks, Seed: seed, Transport: t.Transport,
			Strategy: strategyOf(seed, t.Strategies), Trace: sim.HashOnly,
			Oversleep: oversleepOf(s, seed, t.Oversleep, t.Brief), WholeFlood: t.WholeFlood || t.Measured,
			ListsSkipped: t.Measured,
		}
		outcome, one := p.runConfirmed(setup, t)
		if crash, is := errors.AsType[*lockcode.Crash](outcome.Err); is {
			a.addCrash(t, seed, crash)
		} else {
			a.join(&one)
		}
		if a.Halt = halts(setup, outcome); a.Halt {
			break
		}
		if outcome.Err == nil && t.Measured {
			a.measure(s, seed, outcome)
		}
		if _, shows := outcome.Find(t.Until...); shows && outcome.Err == nil && !t.passesOver(&one) {
			a.Catch = &Catch{Seed: seed, Place: t.Place + a.Ran, Strategy: setup.Strategy, Hash: outcome.Hash}
			if leading, _ := one.leadingDefect(t.goesOnAfter); len(one.Defects) > 1 {
				a.Catch.Defect = leading.Name
			}
			break
		}
	}
	return a
}

// addCrash counts a seed that cost its worker.
func (a *answer) addCrash(t task, seed uint64, crash *lockcode.Crash) {
	one := crashed(seed, crash)
	if d := crashDefect(seed, crash); t.Named {
		if one.joinDefect(d); t.goesOnAfter(d) {
			a.Crash = crash
		}
	}
	a.join(&one)
}

// passesOver reports whether a search disregards a seed's violations, because its defects are accepted.
func (t task) passesOver(one *Tally) bool {
	d, named := one.leadingDefect(t.goesOnAfter)
	return named && t.goesOnAfter(d)
}

// run runs one seed and counts what it shows. It runs it twice if so asked, and if it shows what no seed before it has
// shown here: so what a row reports as the first to show something was run twice. To name a failing seed, the second
// run collects evidence.
func (p performer) run(setup runner.Setup, t task) (*runner.Outcome, Tally) {
	outcome := p.attempt(setup)
	expectation, _ := setup.Scenario.Expects(setup.Implementation)
	one := tallyOf(setup.Seed, outcome, len(setup.Scenario.FaultsFor(expectation)))
	if t.Until != nil {
		expectation = scenarios.Expectation{}
	}
	var violated []checker.Property
	if t.Named {
		violated = unexpected(&one, expectation)
	}
	if t.Named && one.Leaks.Seeds > 0 {
		one.joinDefect(leakDefect(setup.Seed, outcome.LeakSites))
	}
	if outcome.Err != nil || !p.isNew(setup, &one) && !t.Twice && len(violated) == 0 {
		return outcome, one
	}
	if len(violated) > 0 {
		setup.Trace = sim.Full
	}
	// These spare the second run the attempts that the first has discarded.
	setup.Unrecovered, setup.Oversleep = outcome.Unrecovered, cmp.Or(outcome.Oversleep, setup.Oversleep)
	setup.WholeFlood = setup.WholeFlood || outcome.CutShort == ""
	again := p.attempt(setup)
	// ErrShared names what the first run left. A starved rerun is no evidence of nondeterminism.
	if errors.Is(again.Err, lockcode.ErrShared) || errors.Is(again.Err, lockcode.ErrStarved) {
		return again, tallyOf(setup.Seed, again, 0)
	}
	if again.Err != nil || again.Hash != outcome.Hash {
		one.Unstable = remark(setup.Seed, "")
	}
	if len(violated) > 0 {
		named := false
		err := panics.Catch(func() {
			for _, d := range defectsOf(setup.Seed, outcome, again, violated) {
				if named = true; !t.accepts(d) {
					d = p.withFewerFaults(d, setup, again, t.FailOn)
				}
				one.joinDefect(d)
			}
		})
		if err != nil {
			return outcome, failed(setup.Seed, fmt.Sprintf("its violation of %s could not be named: %v", violated[0], err))
		} else if !named {
			return outcome, failed(setup.Seed, fmt.Sprintf("its violation of %s could not be named", violated[0]))
		}
	}
	return outcome, one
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

// attempt runs a seed once.
func (p performer) attempt(setup runner.Setup) *runner.Outcome {
	outcome, err := guarded(p, setup, runner.Run, setup)
	if err != nil {
		return &runner.Outcome{Err: err}
	}
	return outcome
}

// guarded announces the seed of a setup and performs an operation. A panic is an answer as well: it must not cost the
// other seeds.
func guarded[Request, Result any](
	p performer, setup runner.Setup, operation func(*testing.T, Request) (Result, error), request Request,
) (_ Result, err error) {
	if p.afterRun != nil && setup.BreakAt == nil { // under a debugger no parent reads this
		fmt.Fprintf(os.Stderr, "\n%s%d\n", seedMark, setup.Seed)
		defer p.afterRun()
	} else if p.afresh != nil && setup.BreakAt == nil {
		fmt.Fprintf(os.Stderr, "\n%s%d%s\n", seedMark, setup.Seed, elsewhereMark)
	}
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("panic: %v", value)
		}
	}()
	return operation(new(testing.T), request)
}

// halts reports whether a user-supplied lock has hung the simulation. Its goroutines cannot be ended, so this process
// runs no further seed. So does a run that exceeds the event limit or is cut short, and code that does not load.
func halts(setup runner.Setup, outcome *runner.Outcome) bool {
	if errors.Is(outcome.Err, runner.ErrTooLong) || outcome.CutShort != "" {
		return true
	}
	_, crashed := errors.AsType[*lockcode.Crash](outcome.Err)
	unfit := lockcode.Abandoned(outcome.Err) || errors.Is(outcome.Err, lockcode.ErrShared) ||
		errors.Is(outcome.Err, lockcode.ErrUnloadable)
	return (crashed || unfit) && ofTest(setup.Locks, setup.Implementation)
}
