package runner

import (
	"bytes"
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/judge"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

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
		if !r.recorder.closed && !r.recording.Recovery.Begun && !r.disturbed() {
			returned := int64(len(r.recorder.history.Events))
			r.recording.LockErrors = append(r.recording.LockErrors, judge.LockError{
				Err: err, Stage: stage, Invoked: c.invoked, Returned: returned, Undeclared: undeclared,
			})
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
