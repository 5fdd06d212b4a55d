package runner

import (
	"bytes"
	"errors"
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
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// lockError is an error in which a call of a user-supplied lock ended, other than a declared refusal.
type lockError struct {
	err   error
	stage tally.Stage
	// invoked and returned are the indexes of the call's events.
	invoked, returned int64
	// undeclared says that the lock has another way to refuse such a call.
	undeclared bool
}

// noteLockError follows the record of a call's return. It keeps the error, if there is one.
func (c *client) noteLockError(stage tally.Stage, err error) {
	r := c.run
	if err == nil || !r.entry.Library || errors.Is(err, declared.ErrNotExtended) || errors.Is(err, impl.ErrNotOwner) ||
		errors.Is(err, impl.ErrLost) {
		return
	}
	c.noteRuntimeError(err)
	// A re-entry may fail because the outer hold is over, which is no refusal.
	undeclared := stage == tally.InAcquire && c.depth == 0 && c.traits().Taken
	c.do(func() {
		if !r.recorder.closed && !r.recording.recovery.begun && !r.disturbed() {
			returned := int64(len(r.recorder.history.Events))
			r.recording.lockErrors = append(r.recording.lockErrors, lockError{err, stage, c.invoked, returned, undeclared})
		}
	})
}

// noteReply tells a call whether the latest reply of the lock's servers to it is an answer, and not a failure. Reading
// the time is no attempt to get the lock.
func (r *run) noteReply(m *sim.Message) {
	if !r.entry.Library || isHousekeeping(m) || m.Server().Name() == scenarios.TimeServerMachine {
		return
	}
	request := r.recorder.log.Arrived(m.Conn())
	if request.Place == 0 {
		return
	}
	if r.scenario.Server == scenarios.ZooKeeperMachine {
		request.Call.Answered = !zookeeper.IsFailure(m.Payload())
	} else {
		request.Call.Answered = !bytes.HasPrefix(m.Payload(), []byte("-"))
	}
}

// noteContention follows the record of an acquire's error, and sets its history.Event.Contended.
func (c *client) noteContention() {
	r := c.run
	if !r.entry.Library || r.recorder.closed {
		return
	}
	behindThread := slices.ContainsFunc(r.clients, func(other *client) bool {
		return other != c && other.process == c.process && (other.calls.Holds || slices.Contains(r.recorder.waiting, other))
	})
	events := r.recorder.history.Events
	events[len(events)-1].Contended = c.calls.Latest().Answered || behindThread
}

// mayBeRefusal asks a lock about an error of its TryLock. A run that numbers the lock's lines does not ask, since the
// lines of Taken would change its stalls.
func (c *client) mayBeRefusal(lock impl.Lock, err error) bool {
	return c.run.steps != nil || has(c.run.setup.Plan, faults.Stall) || declared.IsRefusal(lock, err)
}

// reportLockErrors lists the errors that neither a fault, a cancellation nor the caller's timeout explains.
func (rec *recording) reportLockErrors(isGuest bool) {
	events, firstFault := rec.history.Events, int64(impact.First(rec.history))
	warned := slices.ContainsFunc(rec.warnings, func(w warning.Finding) bool { return w.Name == scenarios.ContendedError })
	for _, e := range rec.lockErrors {
		invoke, result := &events[e.invoked-1], &events[e.returned-1]
		if e.returned > firstFault || tolerance.TimedOut(invoke.Wait, result.Time-invoke.Time) {
			continue
		}
		rec.outcome.Errors = tally.JoinErrors(rec.outcome.Errors, []tally.Error{errorOf(e.stage, e.err)})
		if e.undeclared && !warned {
			warned = true
			incident := undeclaredError(invoke, result)
			incident.Text += "; if it means that the lock is taken, " + howToRefuse(isGuest)
			rec.raise(scenarios.UndeclaredError, incident, incident.Text)
		}
	}
	if refusals := liveness.UndeclaredRefusals(rec.outcome.Timeline); len(refusals) > 0 && !warned {
		incident := refusals[0]
		incident.Text += fmt.Sprintf("; if %.200q means that the lock is taken, %s",
			events[slices.Max(incident.Events)-1].Error, howToRefuse(isGuest))
		rec.raise(scenarios.UndeclaredError, incident, incident.Text)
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
