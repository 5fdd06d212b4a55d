package runner

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// The pauses between two tries of "until answered". There is none before the second.
const (
	firstPause   = 10 * time.Millisecond
	longestPause = time.Second
)

// client is one client machine at work: it runs its program and records what it believes.
type client struct {
	run      *run
	node     *sim.Node
	process  *sim.Process
	number   int // process number in the history, unique per incarnation
	owner    impl.Owner
	identity string // the owner as text
	name     string // of its program
	program  scenarios.Program
	stream   *sim.Stream
	link     link
	store    *sim.DirectClient
	lock     impl.Lock
	newLock  func() error     // sets lock
	handles  int              // calls of newLock
	machine  int              // place among the client machines
	thread   *strategy.Thread // decides how long it waits; nil = as drawn

	constructed chan struct{} // closed once lock is set
	owed        []belief      // inner releases that failed, and were not tried again with success
	quietHolds  int           // see noteAcquired
	servedAt    time.Duration // when it last acquired, or ended a call that had worked
	gaveUp      bool          // its latest acquire has failed, and was no re-entry
	failures    failures
	turns       turns
	started     []StepStart

	// Engine's:
	finished bool  // its program has ended
	invoked  int64 // the index of its latest invocation in the history
	burst    burst

	belief           // of the present hold
	parked  []belief // its other holds, by slot, see turnTo
	entries []int    // the slots of the sections that the program is in, the innermost last
	caller  caller

	// The latest call of a job or a loop: for the engine, and for the goroutines of its machine.
	function *functionCall
	callID   int64
	called   atomic.Pointer[functionCall]

	ofTimer  bool // it has no program, see timerCall
	accesses atomic.Int64

	waitCue, workCue cue

	calls    requests.Thread
	threaded bool                               // its machine has several threads
	under    atomic.Pointer[func(timeout bool)] // the call to the lock that it is in, where faults end calls

	// resumesLoop skips the waits by which an enumerated case has placed the first start of a restarted loop.
	resumesLoop bool
	// nextCall is set in a process that only goes on with the last step of the program.
	nextCall *nextCall

	connectsAt time.Duration // see drawConnectTime
}

// errStop ends a program: the machine has crashed or the run is over.
var errStop = errors.New("stop")

// newClient makes a thread on one incarnation of a client machine; before are its elder threads. Nothing is sent yet.
func (r *run) newClient(node *sim.Node, program string, owner impl.Owner, before []*client) (*client, error) {
	p := node.Process()
	defer p.Work(nil)() // what libraries start here belongs to the machine
	c := &client{
		run: r, node: node, process: p, owner: owner, identity: owner.String(), number: len(r.recorder.threads),
		program: r.scenario.Programs[program], stream: r.world.Stream("workload/" + program), link: noLink{},
		machine: slices.Index(r.world.Nodes(), node), name: program, connectsAt: r.drawConnectTime(node),
	}
	c.calls.Process, c.calls.Machine, c.calls.Clock = c.number, node.Name(), p.Clock().Now
	r.recorder.threads = append(r.recorder.threads, c)
	c.constructed = make(chan struct{})
	c.thread = r.schedule.Thread(program)
	c.store = p.NewDirectClient(sim.DirectConfig{Address: scenarios.StoreMachine, Timeout: r.policy.storeTimeout})
	if len(before) > 0 {
		if c.share(before[0]) {
			return c, nil
		}
	}
	environment := impl.Environment{
		Clock: p.LibraryClock(), Dial: p.Dial, TimeServer: r.timeServerAddress(), Random: r.randomness(program),
		Go: func(f func()) { p.Go("lock", f) }, Machine: node.Name(), Context: c.machineContext(),
	}
	var err error
	if c.link, err = r.backend.connect(c, &environment, before); err != nil {
		return nil, err
	}
	p.SetLocalServer(environment.Servers[0])
	announce := sync.OnceFunc(func() { close(c.constructed) })
	c.newLock = func() (err error) {
		c.handles++
		c.lock, err = r.entry.New(environment, c.withKind(impl.Settings{
			Name: r.scenario.Lock, Owner: owner, Lease: r.scenario.LeaseOf(node.Name()), Knobs: r.knobs(node.Name()),
		}))
		if err == nil {
			announce()
		}
		return err
	}
	// Such a constructor may connect, so its machine calls it.
	if r.entry.Library || r.connectsItself() || c.connectsAt != 0 {
		return c, nil
	}
	return c, c.newLock()
}

// randomness is where the lock of one thread takes its unique tokens from.
func (r *run) randomness(program string) *sim.Stream {
	if r.scenario.Random == scenarios.SharedIdentity {
		return sim.NewStream(r.setup.Seed, "random/shared")
	}
	return r.world.Stream("random/" + program)
}

// knobs are the settings of the lock on one machine.
func (r *run) knobs(machine string) map[string]string {
	knobs := maps.Clone(r.expectation.Knobs)
	if differ := r.scenario.Differ[machine]; differ != nil {
		if knobs == nil {
			knobs = map[string]string{}
		}
		maps.Copy(knobs, differ)
		delete(knobs, scenarios.LeaseOption)
	}
	return knobs
}

// connect opens the connections before the run begins.
func (c *client) connect() {
	c.awaitConnectTime()
	ctx := c.process.Context()
	c.link.open(ctx)
	_ = c.store.Connect(ctx)
	if c.lock == nil {
		if err := c.newLock(); err != nil {
			c.do(func() { c.run.fail(fmt.Errorf("constructing the %s: %w", c.run.policy.subject.Name, err)) })
		}
	}
}

// construct makes the lock of a machine that comes back, again and again while it cannot connect.
func (c *client) construct() {
	for c.lock == nil && !c.stopped() {
		err := c.newLock()
		if err == nil {
			return
		}
		c.do(func() { c.run.noteError(tally.InConstructor, err, false) })
		c.process.Clock().Sleep(c.pauseAfterConstructor())
	}
}

// main runs the program.
func (c *client) main() {
	if c.construct(); c.nextCall != nil {
		c.program.Steps = c.program.Steps[len(c.program.Steps)-1:]
	}
	for round := 0; c.program.Rounds == 0 || round < c.program.Rounds; round++ {
		began := c.run.world.Now()
		if c.hasSettled() || !c.mayCallAt(began) || c.steps(c.program.Steps) != nil {
			break
		}
		if c.run.world.Now() == began {
			c.process.Clock().Sleep(time.Millisecond) // a round that takes no time would go on for ever within one instant
		}
		c.pauseAfterFailures()
	}
	c.do(func() { c.run.finished(c) })
}

// do hands f to the engine's goroutine, in this client's order.
func (c *client) do(f func()) { c.process.Do(laneOf(c.number), f) }

func laneOf(client int) uint64 { return uint64(client)<<1 | 1 }

func (c *client) stopped() bool { return c.process.Context().Err() != nil }

func (c *client) steps(steps []scenarios.Step) error {
	for i := 0; i < len(steps); {
		step := steps[i]
		i++
		if c.stopped() {
			return errStop
		}
		c.noteStep(i - 1)
		c.run.progress.note(c.run.world.Now(), step)
		switch step.Verb {
		case scenarios.Wait:
			if !c.resumesLoop {
				c.thread.Wait(step.For, c.stream.Duration(step.For), c.wait)
			}
		case scenarios.Work:
			c.work(c.withinOwnLease(c.thread.Work(step.For, c.stream.Duration(step.For))))
		case scenarios.Lead:
			c.lead(c.thread.Work(step.For, c.stream.Duration(step.For)))
		case scenarios.Write:
			c.write()
		case scenarios.Extend:
			_ = c.extend() // errors are in the history
		case scenarios.Nest:
			c.nest(c.stream.Between(step.Levels[0], step.Levels[1]), step.For)
		case scenarios.Unlock:
			c.leave(len(c.entries)-1, step)
		case scenarios.Lock, scenarios.Try:
			if !c.enter(step) {
				i = step.SkipTo
			}
		case scenarios.Query:
			c.query(step.Keys)
		case scenarios.Downgrade:
			c.downgrade(step.For)
		case scenarios.Gather:
			c.gather(c.stream.Between(step.Levels[0], step.Levels[1]), c.stream.Duration(step.For))
		case scenarios.Run:
			c.runJob(step)
		case scenarios.Loop:
			c.runLoop()
		default:
			panic(fmt.Sprintf("the step %q has no effect", step.Verb))
		}
	}
	c.noteStep(len(steps))
	return nil
}

// nest enters levels deeper and leaves them again, as the published test does.
func (c *client) nest(levels int64, wait sim.Range) {
	step := scenarios.Step{Verb: scenarios.Lock, For: wait, Timed: wait != sim.Range{}}
	if c.depth > 0 {
		step.Read, step.Keys = c.reads, c.keys
	}
	if levels == 0 || c.stopped() || !c.enter(step) {
		return
	}
	c.nest(levels-1, wait)
	c.leave(len(c.entries)-1, scenarios.Step{})
}

// acquire runs a lock or try step and reports whether the client now believes it holds one level more.
func (c *client) acquire(step scenarios.Step) bool {
	held := false
	c.insist(step.Retry, func() (known bool) {
		var err error
		held, err = c.attempt(step)
		return err == nil || c.caller.cancelled()
	})
	return held
}

// insist makes a try, and with again further ones until the outcome is known or the machine stops. Pauses between them
// grow, so that a server that is away for long is not asked a thousand times.
func (c *client) insist(again bool, try func() (known bool)) {
	for pause := time.Duration(0); !try() && again && !c.stopped(); pause = min(max(2*pause, firstPause), longestPause) {
		c.process.Clock().Sleep(pause)
	}
}

func (c *client) attempt(step scenarios.Step) (bool, error) {
	lock := c.prepare(step)
	wait := time.Duration(0)
	f := history.TryAcquire
	if step.Verb == scenarios.Lock && !step.Timed {
		f = history.Acquire
	} else if step.Verb == scenarios.Lock {
		wait = c.stream.Duration(step.For)
	}
	call := history.Event{F: f, Wait: timeoutOf(lock, step, wait), Lease: step.Lease, Permits: step.Permits}
	c.invoke(call, func() { c.run.recorder.waits(c, true) })
	held, err := false, error(nil)
	ctx, end := c.begin(faults.Acquire)
	ctx, endContext := c.contextOfStep(ctx, step)
	switch {
	case f == history.Acquire:
		err = lock.Lock(ctx)
		held = err == nil
	case step.Timed:
		held, err = lock.TryLockFor(ctx, wait)
	default:
		held, err = lock.TryLock(ctx)
	}
	held = held && err == nil // a caller looks at the error first
	c.gaveUp = !held && c.depth == 0
	c.failures.note(err)
	end(held)
	if c.stopped() {
		return false, errStop
	}
	e := history.Event{Type: history.OK, F: f}
	switch {
	case err != nil:
		e.Type, e.Error = history.Info, oneLineText(err)
	case !held:
		e.Type = history.Fail
	default:
		c.entered(&e)
		e.ContextEnd = endContext()
	}
	now, outermost := c.belief, c.depth == 1 && len(c.entries) == 0
	c.record(e, func() {
		if err != nil {
			c.noteContention()
		}
		c.run.recorder.waits(c, false)
		if held && outermost {
			c.run.countTurn(c)
		}
		if held {
			c.run.noteWin(c.calls.Latest())
			c.run.policy.acquired(c)
			c.run.recorder.hold(c, now)
		}
	})
	if err != nil && (step.Verb == scenarios.Lock || !c.mayBeRefusal(lock, err)) { // Lock retries after a refusal
		c.noteLockError(tally.InAcquire, err)
	}
	if held && (closed(c.lost) || c.caller.cancelled()) {
		c.believes() // the hold is empty, even if the program releases it without looking
	}
	c.dismissCaller()
	c.settled(err)
	return held, err
}

// traits are those that the lock declares. A built-in lock has a TryLock, unless that has said it is unsupported.
func (c *client) traits() declared.Traits {
	traits := declared.Of(c.lock)
	traits.TryLock = traits.TryLock || !c.run.entry.Library && !c.run.footprint.noTry
	return traits
}

// timeoutOf is the timeout that the lock's code gets for a step, see history.Event.Wait. A Mutex makes a single attempt
// only in a TryLock of its own.
func timeoutOf(lock impl.Lock, step scenarios.Step, wait time.Duration) time.Duration {
	mutex, is := lock.(declared.Handle)
	switch {
	case is && step.Verb == scenarios.Lock && step.Timed:
		return max(wait, time.Nanosecond)
	case is && step.Verb == scenarios.Try && !mutex.Traits().TryLock:
		return declared.TryTimeout
	}
	return max(wait, 0)
}

// settled lets things settle after an error of the lock: one that is part of the client library returns what that said
// at once, see orderedZooKeeper.
func (c *client) settled(err error) {
	if err != nil && !c.stopped() {
		c.link.settle(err)
	}
}

// lookAhead is how long before its deadline a client looks whether the lock has moved it.
const lookAhead = time.Millisecond

// work passes time inside the section, but no longer than the hold is believed to last.
func (c *client) work(span time.Duration) {
	clock := c.process.Clock()
	end := clock.Now().Add(span)
	if c.depth > 0 {
		c.do(func() { c.run.injector.InSection(c.node.Name()) })
	}
	c.runSection(end)
}

// wait passes time, also inside a section and after the end of its hold.
func (c *client) wait(span time.Duration) {
	clock := c.process.Clock()
	if c.depth > 0 {
		end := clock.Now().Add(span)
		c.heed(end, nil)
		span = clock.Until(end)
	}
	if c.run.hasCues {
		_ = c.sleep(c.process.Context(), span, &c.waitCue) // the next step looks at the machine
		return
	}
	clock.Sleep(span)
}

// heed takes note of what the lock says of its hold, until that is over, the end has come or done is closed.
func (c *client) heed(end time.Time, done <-chan struct{}) {
	clock := c.process.Clock()
	for !c.stopped() && c.believes() {
		rest := clock.Until(end)
		if rest <= 0 || closed(done) {
			return
		}
		rest = c.beforeDeadline(rest)
		c.forOtherHolds(func() {
			if c.believes() {
				rest = c.beforeDeadline(rest)
			}
		})
		c.nap(rest, done)
	}
}

// beforeDeadline shortens a span so that the client looks at its hold in time.
func (c *client) beforeDeadline(span time.Duration) time.Duration {
	if c.deadline.IsZero() {
		return span
	}
	rest := c.process.Clock().Until(c.deadline)
	if rest > lookAhead {
		rest -= lookAhead
	}
	return min(span, rest)
}

// nap passes time until the lock tells that it is lost.
func (c *client) nap(span time.Duration, done <-chan struct{}) {
	timer := c.process.Clock().NewTimer(span)
	// ranked: the loss is looked for again by believes
	select {
	case <-timer.Chan():
	case <-c.lost:
		timer.Stop()
	case <-done:
		timer.Stop()
	case <-c.caller.done():
		timer.Stop()
	}
}

// lead passes time as an elected leader does, whose job ends when the lock tells that it is lost, and not before. A
// lock without a signal for that elects nobody: then it is work.
func (c *client) lead(span time.Duration) {
	if c.lost == nil || c.isLost || closed(c.lost) { // a client that has been told of its loss does not begin to lead
		c.work(span)
		return
	}
	clock := c.process.Clock()
	end := clock.Now().Add(span)
	c.record(history.Event{Type: history.Info, F: history.Lead}, nil)
	c.work(span)
	for !c.stopped() && !c.isLost && clock.Until(end) > 0 {
		c.nap(clock.Until(end), nil)
		c.believes()
	}
	c.record(history.Event{Type: history.Info, F: history.StepDown}, nil)
}

// write sends one write to the resource, if the client still believes it holds. A reader reads it.
func (c *client) write() {
	if c.depth == 0 {
		return
	}
	// The token comes first: the lock's code may stall.
	e := history.Event{Type: history.Invoke, F: history.Write, Key: scenarios.StoreMachine, Token: c.token()}
	if !c.believes() {
		return
	}
	if c.reads {
		_, _ = c.store.Do(c.process.Context(), "READ")
		return
	}
	c.record(e, nil)
	reply, err := c.store.Do(c.process.Context(), "WRITE", strconv.Itoa(c.number), e.Token)
	if c.stopped() {
		return
	}
	e.Type, e.Accepted = history.OK, reply == "written"
	if err != nil {
		e.Type, e.Error = history.Info, oneLineText(err)
	} else if !e.Accepted {
		e.Type = history.Fail
	}
	c.record(e, nil)
}

// unlock gives up one level.
func (c *client) unlock(step scenarios.Step) (err error) {
	retry := step.Retry || step.Again
	c.renewed()
	lock, released, slot := c.side(), c.level(), c.slot
	if c.depth--; c.depth == 0 {
		c.do(func() { c.run.recorder.ignoreSignal(c, slot) }) // many locks close Lost in Unlock
	}
	c.insist(retry, func() (known bool) {
		c.invoke(history.Event{F: history.Release, Count: int64(c.depth)}, nil)
		ctx, end := c.begin(faults.Release)
		c.endContexts(beforeRelease)
		err = lock.Unlock(ctx)
		end(false)
		c.caller.insists = true
		if c.stopped() {
			return false
		}
		e := history.Event{Type: history.OK, F: history.Release, Count: int64(c.depth)}
		switch {
		case errors.Is(err, impl.ErrNotOwner) || errors.Is(err, impl.ErrLost):
			e.Type, e.Error = history.Fail, oneLineText(err)
		case err != nil:
			e.Type, e.Error = history.Info, oneLineText(err)
		}
		known = e.Type != history.Info
		over := c.depth == 0 && (known || !retry)
		c.record(e, func() {
			if over && e.Type == history.OK && c.run.inspected() {
				c.run.recorder.watchReleased(c, slot)
			}
			if over {
				c.run.recorder.letGo(c, slot)
			}
		})
		c.noteLockError(tally.InRelease, err)
		c.settled(err)
		last := !retry
		retry = step.Retry
		return known || last
	})
	if c.caller.insists = false; err != nil && c.depth > 0 {
		c.owed = append(c.owed, belief{reads: c.reads, keys: c.keys, levels: []level{released}})
	}
	switch {
	case c.depth == 0:
		c.deadline, c.lost, c.ended = time.Time{}, nil, 0
		c.endContexts(afterRelease)
		c.dismissCaller()
	case c.depth == c.ended:
		c.outside()
	}
	return err
}

// unlockAgain repeats the release of a hold that the client does not count any more.
func (c *client) unlockAgain(of belief) error {
	c.reads, c.keys, c.levels, c.depth = of.reads, of.keys, of.levels, 1
	return c.unlock(scenarios.Step{})
}

// oneLineText is the text of an error that may consist of several.
func oneLineText(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

// record adds an event of this client, and runs also with it. also runs later, when this client may have gone on: what
// it needs to know of the client has to be read before.
func (c *client) record(e history.Event, also func()) {
	c.sign(&e)
	c.do(func() {
		c.run.recorder.add(e)
		if also != nil {
			also()
		}
	})
}

// sign makes an event one of this client and its present hold.
func (c *client) sign(e *history.Event) {
	e.Process, e.Node, e.Owner = c.number, c.node.Name(), c.identity
	if e.Key == "" {
		e.Key = c.run.scenario.Lock
	}
	c.describeAccess(e)
	e.Clock = c.process.Clock().Now().Round(0)
}
