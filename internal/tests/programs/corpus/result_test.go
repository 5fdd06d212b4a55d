package corpus

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// result is a run, named as a campaign names it.
type result struct {
	*runner.Outcome
	setup runner.Setup
	// choice is the violation that names the run, if violated is set.
	choice   runner.Choice
	violated bool
	crash    *lockcode.Crash // the lock killed its worker, and there is no history

	defect, blames string
}

// play runs a case on a lock. An error says that the run has no verdict.
func play(l *testedLock, setup runner.Setup, trace sim.TraceMode) (*result, error) {
	setup.Implementation, setup.Locks, setup.Trace = l.entry.Name, l.locks, trace
	outcome, err := runner.Run(new(testing.T), setup) // a parallel test could not seed a guest's run
	if err != nil {
		return nil, err
	}
	res := &result{Outcome: outcome, setup: setup}
	if errors.As(outcome.Err, &res.crash) {
		res.defect = cause.OfCrash(res.crash.Kind).Name
		res.blames, _, _ = strings.Cut(res.crash.Source, ":")
		return res, nil
	} else if outcome.Err != nil {
		return nil, outcome.Err
	}
	if e, found := res.event(func(e history.Event) bool { return e.F == history.Unsupported }); found {
		return nil, errors.New("unsupported: " + e.Error)
	}
	if res.choice, res.violated = outcome.Defect(nil); res.violated {
		res.defect = res.choice.Defect.Name
		res.blames, err = functionOf(res.choice.Defect.Source)
		err = errors.Join(err, checkEntry(res.choice.Defect))
	} else if i := slices.IndexFunc(outcome.Verdicts, func(v checker.Verdict) bool { return v.GaveUp }); i >= 0 {
		return nil, fmt.Errorf("no verdict: %v", outcome.Verdicts[i])
	} else if len(outcome.Leaks) > 0 {
		res.defect = cause.OfCrash(cause.Leak).Name
		res.blames, _, _ = strings.Cut(outcome.LeakSource, ":")
	}
	return res, err
}

// checkEntry expects a defect to have a signature, with which its entry is valid and accepts it.
func checkEntry(d cause.Defect) error {
	entry := impl.KnownDefect{
		Name: d.Name, Signatures: accepted.Add("", d.Signature), Needs: accepted.NeedsNoFault, Reason: "later",
	}
	if !accepted.Covers(entry, d) {
		return fmt.Errorf("%+v does not accept the signature %q", entry, d.Signature)
	}
	return accepted.Check(entry, scenarios.Warnings())
}

func (res *result) event(matches func(history.Event) bool) (history.Event, bool) {
	if res.crash == nil {
		if i := slices.IndexFunc(res.Timeline.Events, matches); i >= 0 {
			return res.Timeline.Events[i], true
		}
	}
	return history.Event{}, false
}

func violatesAny(verdicts []checker.Verdict) bool { return len(cause.Candidates(verdicts, nil, 1)) > 0 }

func (res *result) violates(p checker.Property) bool {
	_, found := res.Find(runner.Wanted{Property: p})
	return found
}

// warning returns the evidence for a warning, or "" if it was not raised.
func (res *result) warning(name scenarios.Warning) string {
	if name == res.setup.Scenario.Warning {
		return res.Warned
	}
	return res.Warnings[name]
}

// exemptedBy reports whether a limitation, or for "" any, has exempted an overlap. A verdict also names a limitation
// whose fault has led to none.
func (res *result) exemptedBy(limitation string) bool {
	return slices.ContainsFunc(checker.Limitations(), func(l checker.Limitation) bool {
		return (limitation == "" || l.Name == limitation) && slices.ContainsFunc(res.Verdicts, func(v checker.Verdict) bool {
			return v.Exempted > 0 && v.Limit == l.Text
		})
	})
}

// needs reports whether the history violates a property once an allowance is taken away.
func (res *result) needs(allowance string) bool {
	if !res.passes() {
		return false
	}
	without := &history.History{Header: res.Timeline.Header, Events: slices.Clone(res.Timeline.Events)}
	for i, e := range without.Events {
		if e.F == history.Allowance && e.Command == allowance {
			without.Events[i].Wait = 0
		}
	}
	if allowance == history.AllowPacketLoss {
		without.Header.Resends = nil
	}
	return violatesAny(checker.Check(without, checker.RecordedOptions(without)))
}

func (res *result) showsPattern(ref string) bool {
	_, found := res.Find(runner.Wanted{Mechanism: ref})
	return found
}

// decidedByPorcupine reports whether Porcupine has decided each property that several checkers share.
func (res *result) decidedByPorcupine() bool {
	return !slices.ContainsFunc(res.Verdicts, func(v checker.Verdict) bool {
		return len(v.By) > 0 && v.By[0] != findings.ByPorcupine
	})
}

func (res *result) violatesOnlyForPorcupine() bool {
	return res.violated && !slices.ContainsFunc(res.Verdicts, func(v checker.Verdict) bool {
		return v.Result == checker.Violated && !slices.Equal(v.By, []string{findings.ByPorcupine})
	})
}

func (res *result) failedProbe(probe string) bool {
	_, found := res.event(func(e history.Event) bool {
		return e.F == history.Probe && e.Command == probe && e.Type == history.Fail
	})
	return found
}

// story is the counterexample, or what the run has in its place, and then the warnings.
func (res *result) story() string {
	var text string
	switch {
	case res.crash != nil:
		return res.crash.Report + "\n"
	case res.violated:
		text = artifact.Story(res.Outcome, res.choice).String()
	case len(res.Leaks) > 0:
		text = "leaked goroutines: " + strings.Join(res.Leaks, "\n") + "\n"
	default:
		text = "nothing is violated\n"
	}
	for _, name := range scenarios.Warnings() {
		if evidence := res.warning(name); evidence != "" {
			text += fmt.Sprintf("warning %s: %s\n", name, evidence)
		}
	}
	return text
}
