package campaign

import (
	"errors"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// failure is what a worker would report of a lock.
type failure struct {
	lock, name string
	property   checker.Property
	crashed    bool
}

// failureOf finds what a seed would be reported for. An accepted defect is not reported.
func failureOf(t task, outcome *runner.Outcome, one *Tally) (f failure, fails bool) {
	f.lock = t.Implementation
	if _, f.crashed = errors.AsType[*lockcode.Crash](outcome.Err); f.crashed || outcome.Err != nil {
		return f, f.crashed
	}
	if d, named := one.leadingDefect(t.accepts); named {
		f.name, f.property = d.Name, d.Property
		return f, !t.accepts(d)
	}
	choice, shows := outcome.Find(t.Until...)
	f.property = choice.Property
	return f, shows
}

// shownBy reports whether a run fails in the same way.
func (f failure) shownBy(outcome *runner.Outcome) bool {
	if _, crashed := errors.AsType[*lockcode.Crash](outcome.Err); crashed || outcome.Err != nil {
		return crashed && f.crashed
	}
	_, shows := outcome.Find(runner.Wanted{Property: f.property})
	return shows && !f.crashed
}

// runConfirmed is run, for a worker whose locks live in a process that serves many runs. A failure may come from what
// an earlier run has left there, so the first seed of each is repeated in a new process. If it does not fail there, the
// result of all such seeds is unknown.
func (p performer) runConfirmed(setup runner.Setup, t task) (*runner.Outcome, Tally) {
	outcome, one := p.run(setup, t)
	f, fails := failureOf(t, outcome, &one)
	if p.afresh == nil || !fails {
		return outcome, one
	}
	doubt, tried := p.doubts[f]
	if !tried || f.crashed { // a crash has no name before it is reported, and needs a new process anyway
		doubt = p.repeat(setup, outcome, f)
		p.doubts[f] = doubt
	}
	if doubt == "" {
		return outcome, one
	}
	return &runner.Outcome{}, Tally{Ran: 1, Hash: outcome.Hash, Unsupported: remark(setup.Seed, doubt)}
}

// repeat runs a failing seed in a new process, and says why its failure cannot be trusted; "" if it can.
func (p performer) repeat(setup runner.Setup, first *runner.Outcome, f failure) (doubt string) {
	if crash, is := errors.AsType[*lockcode.Crash](first.Err); is && crash.Loop != "" {
		known := lockcode.ExpectedLoops()
		lockcode.ExpectLoops(append(slices.Clone(known), crash.Loop))
		defer lockcode.ExpectLoops(known)
	}
	var again *runner.Outcome
	if err := p.afresh(func() { again = p.attempt(setup) }); err != nil {
		return fmt.Sprintf("a failing seed could not be repeated in a new process: %v", err)
	}
	if f.shownBy(again) {
		return ""
	}
	if again.Err != nil {
		return fmt.Sprintf("a failing seed could not be repeated in a new process: %v", again.Err)
	}
	return "a seed failed after other runs, but not in a new process: keep the code's state out of files, shared " +
		"packages and the standard library's global variables"
}
