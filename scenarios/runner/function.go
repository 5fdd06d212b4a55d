package runner

import (
	"cmp"
	"context"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// This file has what jobs and leader loops share. Their stand-ins can be entered from any goroutine of a machine, so
// their state belongs to the engine's.

// functions is the part of a run that only a job or a loop has.
type functions struct {
	// entered has the stacks from which the stand-ins were entered, by the index of the event; nil without a full trace.
	entered map[int64][]evidence.Frame
	// origins is evidence.Log.Origins.
	origins map[int64]int64
	// ignoredSignal is when a signal to stop was first set for a work that does not know whether to obey it.
	ignoredSignal atomic.Pointer[time.Duration]
	// settledWorks counts the pieces of work that began after all faults.
	settledWorks atomic.Int64
	// awaitsDuty says that the run goes on until a loop does the duty at the end of the workload.
	awaitsDuty bool
	lastDuty   time.Duration
	// workIsDone says that a call of an aimed run has worked and returned without an error.
	workIsDone bool
	// written has the keys that the machines have written. Any of them can be a further lock.
	written  map[string]bool
	database *database
	// asserting says that the invariant is being evaluated.
	asserting bool
	// account counts how the calls have ended.
	account tally.Calls
	data    applicationData
}

// functionCall is one call of a job or a loop.
type functionCall struct {
	by *client
	// thread has the call in the history. It is the engine's, and differs from by only if that was busy.
	thread *client
	id     int64 // the index of its first event
	// words are its entry point and its inputs, if the job declares calls.
	words []string
	// phase is the latest of the operations as which the call is recorded, and open says that it has not returned.
	phase *requests.Call
	open  bool

	over      atomic.Bool // its function has returned, and no work was left
	returned  bool
	cancel    func(timeout bool)
	cancelled bool // by a fault

	enteredStandIn, workSucceeded bool
	// lockRequests counts the requests for a lock key that its machine has sent during the call.
	lockRequests int
	// sharedRequests counts those, and the requests for any other key that a machine has written, also in the store.
	sharedRequests int
	// accesses counts those of its own goroutines to the store.
	accesses int64
	// wroteUntested says that it has written a key which is known neither as a lock nor as data.
	wroteUntested bool

	work
	relay *workRelay // nil without the race detector
}

// forFunction is the policy for a job or a loop. It has no handle to probe, and picklock's workload assumes
// no deadline for it.
func forFunction(entry *impl.Entry) policy {
	p := blackBox(entry)
	p.preliminary, p.afterwards = keyExperiments, (*run).auditApplication
	p.report, p.options = (*run).reportCalls, declared.OptionsOf(entry.Guarantees.Job)
	p.explains = func(*scenarios.Scenario) bool { return false }
	p.cancel, p.drains, p.ownKeys, p.mustReturn = (*run).cancelFunction, false, true, nil
	return p
}

// standIn is the declared.StandIn of a client.
type standIn struct{ *client }

// SignalIgnored implements declared.SignalSink.
func (s standIn) SignalIgnored() { s.run.ignoredSignal.CompareAndSwap(nil, new(s.run.world.Now())) }

// callFunction calls the job or the loop once. begun and ended run on the engine's goroutine.
func (c *client) callFunction(call *functionCall, begun, ended func()) {
	// The context outlives the call, as that of a scheduler does: a release in the background may need it.
	ctx, cancel := impl.WithEnd(c.process.Context())
	first := c.calls.Begin(faults.Acquire, false)
	call.by, call.cancel, first.Of = c, cancel, call
	ctx = declared.WithInvocation(ctx, declared.Invocation{Words: call.words, Call: call})
	c.do(func() {
		c.process.NoteCall()
		c.beginOnFreeThread(call, first)
		c.run.recorder.waits(call.thread, true)
		begun()
	})
	c.called.Store(call)
	done := c.process.Work(first)
	stopRelay := c.startWorkRelay(ctx, call)
	err := c.lock.(declared.Function)(ctx)
	stopRelay()
	if done(); c.stopped() {
		return
	}
	c.noteRuntimeError(err)
	returned := history.Event{Type: history.Info, F: history.Return}
	if err != nil {
		returned.Error = oneLineText(err)
	}
	c.do(func() {
		c := call.thread
		call.returned = true
		c.run.markReturn(call, &returned)
		c.add(returned)
		c.noteReturn(call, err)
		c.run.countCall(call, err)
		if call.open && call.phase.Kind == faults.Acquire {
			c.endPhase(history.Event{Type: history.Fail, F: history.Acquire, Error: returned.Error})
		} else if call.open {
			c.endPhase(history.Event{Type: history.OK, F: history.Release})
		}
		ended()
	})
	c.settled(err)
}

// beginOnFreeThread records the start of a call. The one before may have begun to work after its return, from a timer
// for example. A thread of the history does one thing at a time, so the new call then gets another.
func (c *client) beginOnFreeThread(call *functionCall, first *requests.Call) {
	if c.function == nil || c.function.working == 0 {
		c.beginCall(call, first)
		return
	}
	free := c.run.timerThread(c)
	moved := free.calls.Begin(faults.Acquire, false)
	first.Return()
	first.Continue(moved)
	free.beginCall(call, moved)
}

// beginCall records the event that gives a call its identity.
func (c *client) beginCall(call *functionCall, first *requests.Call) {
	c.function, c.callID = call, int64(len(c.run.recorder.history.Events))+1
	call.id, call.thread = c.callID, c
	e := history.Event{F: history.Acquire}
	if len(call.words) > 0 {
		e.Value = call.words[0]
	}
	c.beginPhase(first, e)
}

// beginPhase invokes the next operation of the client's call. Requests of the call's goroutines belong to it from now.
func (c *client) beginPhase(next *requests.Call, e history.Event) {
	call := c.function
	e.Type = history.Invoke
	next.Index, next.ID = c.add(e), c.callID
	if call.phase != nil {
		call.phase.Continue(next)
	}
	call.phase, call.open, c.invoked = next, true, next.Index
}

// endPhase records the return of that operation, and returns its index.
func (c *client) endPhase(e history.Event) int64 {
	c.function.phase.Return()
	c.function.open = false
	c.run.recorder.waits(c, false)
	return c.add(e)
}

// add is record for the engine's goroutine. It returns the index of the event.
func (c *client) add(e history.Event) int64 {
	e.Process, e.Node, e.Owner, e.Key = c.number, c.node.Name(), c.identity, cmp.Or(e.Key, c.run.scenario.Lock)
	if call := c.function; call != nil && len(call.words) > 1 {
		e.Keys = strings.Join(call.words[1:], " ")
	}
	e.Clock, e.CallID = c.node.SteadyWall().Round(0), c.callID
	c.run.recorder.add(e)
	return int64(len(c.run.recorder.history.Events))
}

// source is the application's part of the stack from which a stand-in is entered; nil without a full trace.
func (c *client) source(ctx context.Context) (own []evidence.Frame) {
	if c.run.setup.Trace != sim.Full {
		return nil
	}
	stack, given := declared.Stack(ctx)
	if !given {
		var callers [64]uintptr
		for frames, more := runtime.CallersFrames(callers[:runtime.Callers(1, callers[:])]), true; more; {
			var f runtime.Frame
			f, more = frames.Next()
			stack = append(stack, f)
		}
		stack, _ = lockcode.Request(stack)
	}
	for _, f := range stack {
		own = append(own, evidence.Frame{File: f.File, Line: f.Line, Function: f.Function})
	}
	return own
}

func (f *functions) noteEntered(index int64, stack []evidence.Frame) {
	if stack == nil {
		return
	}
	if f.entered == nil {
		f.entered = map[int64][]evidence.Frame{}
	}
	f.entered[index] = stack
}

// cancelFunction ends the context of the job or loop that runs on a machine, and reports whether there is one. Its work
// goes on until that has reached it.
func (r *run) cancelFunction(machine string, fault faults.Fault) bool {
	c := r.clientOn(r.world.Node(machine))
	if c == nil || c.calls.Dead || c.function == nil || c.function.returned || c.function.cancelled {
		return false
	}
	call := c.function
	call.cancelled = true
	r.world.At(r.world.Now(), func() { // a request that is about to leave leaves
		r.policy.cancelled(c)
		call.cancel(fault.Timeout)
	})
	return true
}
