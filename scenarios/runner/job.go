package runner

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

func forJob(entry *impl.Entry) policy {
	p, job := forFunction(entry), entry.Guarantees.Job
	p.describe = func(h *history.Header) {
		h.Job = &history.Job{
			Longest: job.Longest, Every: job.Every, Stops: job.Stops, Concurrent: job.Concurrent,
			MaySkip: p.options.MaySkip, Invariant: job.Invariant, Fenced: job.Fenced,
		}
		h.Checks.FailsOpen = job.FailsOpen
	}
	p.mustReturn = func(openCall) bool { return true }
	p.oneWaiter, p.sharesHandle, p.asserts = true, true, p.options.Invariant
	if p.callOf = standIn.latestCall; p.options.Concurrent {
		p.callOf = standIn.concurrentCall
	}
	p.store, p.storeTimeout = newDatabase, quantity.LongestSpan
	return p
}

// work is that of one call of a job.
type work struct {
	span  time.Duration
	fails bool

	mutex   sync.Mutex // guards the next three; never held across a wait
	entries int
	running int
	idle    chan struct{} // is closed when nothing runs any more

	// Engine's:
	working int
	ending  string // of the hold, see history.WorkFailed
}

// eighths are the parts of a call's span that its pieces of work take in turn, so that parallel ones end apart.
var eighths = [...]time.Duration{8, 6, 7}

// enter counts a piece of work, and says how long it takes and how it ends. Only the first one fails, halfway through:
// a job may try again, and pieces that run beside it are still running then.
func (w *work) enter(isWrite bool) (span time.Duration, result error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.running++; w.running == 1 {
		w.idle = make(chan struct{})
	}
	if isWrite {
		return declared.WriteTime, nil
	}
	if w.entries++; w.fails && w.entries == 1 {
		return w.span / 2, declared.ErrWork
	}
	return w.span * eighths[(w.entries-1)%len(eighths)] / 8, nil
}

func (w *work) leave() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.running--; w.running == 0 {
		close(w.idle)
	}
}

// await returns when no piece of work is running, or the machine has ended.
func (w *work) await(machine context.Context) (worked bool) {
	w.mutex.Lock()
	idle := w.idle
	w.mutex.Unlock()
	if idle == nil {
		return false
	}
	// ranked: the caller looks at the machine again
	select {
	case <-idle:
	case <-machine.Done():
	}
	return true
}

// runJob calls the job once, or until a call has worked after the heal.
func (c *client) runJob(step scenarios.Step) {
	if !step.Retry {
		c.callJob(step)
		return
	}
	r, s := c.run, c.run.scenario
	// A lock counts as left behind after half a lease. Each machine has its own pace, so that their calls do not collide.
	pause := s.Lease*6/10 + s.Lease/100*time.Duration(c.machine)
	calls := time.Duration(callsAfterHeal)
	if r.policy.options.Remembers {
		calls = idleCallsAfterHeal
	}
	if c.nextCall != nil {
		pause = c.nextCall.pause
	}
	for c.awaitCall(step, pause) {
		healed := r.world.Now() >= s.Heal
		if c.callJob(step) && healed {
			break
		} else if healed {
			pause = max(pause, (s.Until-s.Heal)/calls)
		}
	}
	if step.Exits && !c.stopped() {
		c.do(func() { c.exitWhenIdle(nil) })
	}
}

// awaitCall passes the pause before a call, and reports whether that is still to be made.
func (c *client) awaitCall(step scenarios.Step, pause time.Duration) bool {
	switch {
	case c.nextCall != nil: // the process before has paused, and this one only needs to connect
		c.nextCall, pause = nil, preparation
	case !c.mayCallAt(c.run.world.Now() + pause):
		return false
	case step.Exits:
		c.do(func() { c.exitWhenIdle(&nextCall{pause}) })
	}
	c.process.Clock().Sleep(pause)
	return !c.stopped()
}

// These bound the calls of "run until it works". A job that may have nothing to do makes all of them, and gets fewer.
const callsAfterHeal, idleCallsAfterHeal = 20, 5

// callJob reports whether the call has worked. Work that outlives the call is waited for.
func (c *client) callJob(step scenarios.Step) (worked bool) {
	calls := c.run.policy.options.Calls
	named := slices.IndexFunc(calls, func(call string) bool { return strings.EqualFold(call, step.Call) })
	call := &functionCall{words: strings.Fields(calls[max(named, 0)])}
	call.span, call.fails = c.thread.Work(step.For, c.stream.Duration(step.For)), step.Fails
	c.callFunction(call, func() {}, func() {})
	defer call.over.Store(true)
	worked = call.await(c.process.Context())
	if worked {
		c.servedAt = c.run.world.Now()
	}
	return worked
}

// Work implements declared.StandIn.
func (s standIn) Work(ctx context.Context) error {
	call := s.run.policy.callOf(s, ctx)
	if call == nil && !s.run.policy.options.Concurrent {
		sim.Proxy{Process: s.process}.Abort(lockcode.Unsupported, "the work was entered before the job was called: enter "+
			"it only from the job's function, or declare the job as concurrent", lockcode.Stack())
		return declared.ErrWork
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if call == nil {
		call = s.timerCall(originOf(ctx))
		defer s.endTimerCall(call)
		return s.doWork(ctx, call)
	}
	if relayed, result := call.relay.try(ctx, s.process); relayed {
		return result
	}
	return standIn{call.by}.doWork(ctx, call)
}

// doWork does one piece of a call's work.
func (s standIn) doWork(ctx context.Context, call *functionCall) error {
	c := s.client
	stack := c.source(ctx)
	span, result := call.enter(declared.IsWrite(ctx))
	defer call.leave()
	c.do(func() { call.thread.workBegins(stack) })
	life, end := context.WithCancel(c.process.Context())
	defer end()
	defer context.AfterFunc(ctx, end)()
	if c.sleep(life, span, &c.workCue) != nil {
		if result = ctx.Err(); result == nil {
			result = life.Err()
		}
	}
	c.do(func() { call.thread.workEnds(result) })
	return result
}

// workBegins begins a hold, unless other work of the call is running.
func (c *client) workBegins(stack []evidence.Frame) {
	r, call := c.run, c.function
	call.enteredStandIn = true
	if call.working++; call.working > 1 {
		return
	}
	if call.open && call.phase.Kind == faults.Release {
		c.endPhase(history.Event{Type: history.OK, F: history.Release})
	}
	if !call.open {
		c.beginPhase(c.calls.Begin(faults.Acquire, false), history.Event{F: history.Acquire, Command: history.Again})
	} else {
		r.noteWin(call.phase)
		if c.isQuiet() {
			r.settledWorks.Add(1)
		}
	}
	call.ending = ""
	began := history.Event{Type: history.OK, F: history.Acquire, Count: 1, Notifies: r.entry.Guarantees.Job.Stops}
	r.noteEntered(c.endPhase(began), stack)
	if !call.workSucceeded {
		r.doubtLockKeys(call)
	}
	r.noteBackground(c)
	r.recorder.hold(c, belief{depth: 1})
	r.injector.InSection(c.node.Name())
}

// workEnds ends the hold with the last piece of work that is running.
func (c *client) workEnds(result error) {
	call := c.function
	switch {
	case result == nil:
		call.workSucceeded = true
	case result == declared.ErrWork: //nolint:errorlint // it is the stand-in's own
		call.ending = history.WorkFailed
	case call.cancelled:
		call.ending = history.WorkCancelled
	default:
		call.ending = history.WorkStopped
	}
	if call.working--; call.working > 0 {
		return
	}
	if call.ending == history.WorkStopped && c.run.entry.Guarantees.Job.Stops {
		c.add(history.Event{Type: history.Info, F: history.Lost})
	}
	c.run.recorder.letGo(c, 0)
	c.beginPhase(c.calls.Begin(faults.Release, false), history.Event{F: history.Release, Command: call.ending})
	if call.returned {
		c.endPhase(history.Event{Type: history.OK, F: history.Release})
	}
}
