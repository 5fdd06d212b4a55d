package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/liveness"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

// LockError is an error in which a call of a user-supplied lock ended, other than a declared refusal.
type LockError struct {
	Err   error
	Stage tally.Stage
	// Invoked and Returned are the indexes of the call's events.
	Invoked, Returned int64
	// Undeclared says that the lock has another way to refuse such a call.
	Undeclared bool
}

// reportLockErrors lists the errors that neither a fault, a cancellation nor the caller's timeout explains.
func (rec *Recording) reportLockErrors(isGuest bool) {
	events, firstFault := rec.History.Events, int64(impact.First(rec.History))
	warned := slices.ContainsFunc(rec.Warnings, func(w warning.Finding) bool { return w.Name == scenarios.ContendedError })
	for _, e := range rec.LockErrors {
		invoke, result := &events[e.Invoked-1], &events[e.Returned-1]
		if e.Returned > firstFault || tolerance.TimedOut(invoke.Wait, result.Time-invoke.Time) {
			continue
		}
		rec.Outcome.Errors = tally.JoinErrors(rec.Outcome.Errors, []tally.Error{ErrorOf(e.Stage, e.Err)})
		if e.Undeclared && !warned {
			warned = true
			incident := undeclaredError(invoke, result)
			incident.Text += "; if it means that the lock is taken, " + howToRefuse(isGuest)
			rec.Raise(scenarios.UndeclaredError, incident, incident.Text)
		}
	}
	if refusals := liveness.UndeclaredRefusals(rec.Outcome.Timeline); len(refusals) > 0 && !warned {
		incident := refusals[0]
		incident.Text += fmt.Sprintf("; if %.200q means that the lock is taken, %s",
			events[slices.Max(incident.Events)-1].Error, howToRefuse(isGuest))
		rec.Raise(scenarios.UndeclaredError, incident, incident.Text)
	}
}

func howToRefuse(isGuest bool) string {
	if isGuest {
		return "return false instead"
	}
	return "have Mutex.Taken accept it"
}

func undeclaredError(invoke, result *history.Event) checker.Violation {
	return checker.Violation{
		Kind: findings.KindNeedlessError, Key: invoke.Key, From: invoke.Time, To: result.Time,
		Events: []int64{invoke.Index, result.Index}, Processes: []int{invoke.Process}, Nodes: []string{invoke.Node},
		Text: fmt.Sprintf("an acquire of %s failed after %v with %.200q, which is no declared refusal; its caller had not "+
			"given up", invoke.Node, (result.Time - invoke.Time).Round(time.Millisecond), result.Error),
	}
}

// mostErrorRunes bounds the text of an error in a result.
const mostErrorRunes = 400

// ErrorOf describes an error of the user's code for the lists of a result.
func ErrorOf(stage tally.Stage, err error) tally.Error {
	text, at := lockcode.Describe(err)
	kind := lockcode.KindOf(text)
	if runes := []rune(text); len(runes) > mostErrorRunes {
		text = string(runes[:mostErrorRunes]) + "..."
	}
	return tally.Error{Stage: stage, Text: visible.Line(text), Kind: kind, File: at.File, Line: at.Line}
}
