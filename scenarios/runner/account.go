package runner

import (
	"context"
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios/internal/judge"
	"github.com/picklock-dev/picklock/sim"
)

// countCall counts the return of a call. Like noteError, it runs on the engine's goroutine.
func (r *run) countCall(call *functionCall, err error) {
	calls := &r.account
	switch {
	case err == nil && call.enteredStandIn:
		calls.Worked++
	case err == nil:
		calls.Skipped++
	case errors.Is(err, declared.ErrWork),
		call.cancelled && (errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)):
		calls.Interrupted++
	case call.cancelled:
		calls.Raised++
		r.noteError(tally.OnStop, err, false)
	case call.workSucceeded:
		calls.Raised++
		calls.RaisedAfterWork++
		r.noteError(tally.AfterWork, err, call.fails)
	default:
		calls.Raised++
		r.noteError(tally.InCall, err, call.fails && call.enteredStandIn)
	}
}

// noteError lists an error of the application. provoked says that the scenario has made the call's work fail.
func (r *run) noteError(stage tally.Stage, err error, provoked bool) {
	one := []tally.Error{judge.ErrorOf(stage, err)}
	if provoked || r.disturbed() {
		r.account.Add(&tally.Calls{FaultErrors: one})
	} else {
		r.account.Add(&tally.Calls{Errors: one})
	}
}

// disturbed reports whether a fault has been injected, other than a request to stop.
func (r *run) disturbed() bool {
	for i, strikes := range r.injector.Strikes() {
		kind := r.setup.Plan[i].Kind
		if strikes > 0 && !kind.Has(faults.Schedules) && kind != faults.CancelCall && kind != faults.CancelCaller {
			return true
		}
	}
	return false
}

// Raised implements declared.ErrorSink.
func (s standIn) Raised(err error) { s.do(func() { s.run.noteError(tally.InBackground, err, false) }) }

// reportCalls ends the outcome of an application, whose goroutines may live as long as its process.
func (r *run) reportCalls(result *sim.Result) {
	calls, events := new(r.account), r.recorder.history.Events
	if calls.Unreachable = result.Unreachable; r.isAimed() {
		calls.AimedRuns = 1
	}
	r.data.report(calls)
	r.recording.IgnoredSignal = r.ignoredSignal.Load()
	calls.LockKeys = r.usedLockKeys()
	results, worked := resultKeys(events), false
	calls.ResultInLock = results != nil
	if i := slices.IndexFunc(events, func(e history.Event) bool { return e.F == history.FaultApplied }); i >= 0 {
		events = events[:i] // a server's clock may be wrong from then on
	}
	for i := range events {
		e := &events[i]
		worked = worked || e.F == history.Release
		if e.Effect == nil {
			continue
		}
		for _, k := range e.Effect.Keys {
			ofResult := worked && slices.Contains(results, k.Key)
			if k.Leased && !k.Aside && k.Expires > 0 && !ofResult {
				calls.Add(&tally.Calls{TTL: tally.TTL{Key: k.Key, Sent: sentTTL(e, k), Lease: r.entry.Lease}})
			}
		}
	}
	r.recording.Outcome.Calls = calls
}
