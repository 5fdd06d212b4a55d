package runner

import (
	"cmp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/effort"
	"github.com/picklock-dev/picklock/scenarios/internal/observer"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// preparation is when machines connect before simulated time 0.
const preparation = time.Second

// run executes a case and records what happens.
type run struct {
	testCase
	crew
	functions

	world      *sim.World
	backend    backend
	timeServer *timeService
	injector   *faults.Injector
	schedule   *strategy.Schedule // nil = messages take what is drawn
	marks      *strategy.Marks
	memory     stateKeeper // nil outside an exhaustive search
	winners    *winners    // nil but in a dry run
	steps      *stepLog    // nil but in a base run
	turn       *firstTurn  // nil but in an unchecked run
	enough     func() bool // ends the run early; may be nil
	sent       int         // requests
	hasCues    bool
	answered   bool               // a dry run has shown what it was made for
	observer   *observer.Observer // nil without a full trace
	stalls     stallLog           // empty without one
	window     window
	settling   settling
	pacing     pacing

	leaseClocks leaseClocks

	blockedLoops evidence.Periods // written by one step of a guest at a time

	progress progress
	exposed  exposure
	runaway  runaway
	faulted  atomic.Bool // the history has a fault
	// dials counts those of each machine since a server last replied to it.
	dials map[*sim.Node]int
	// idleRequests are the latest that were sent outside of calls and holds.
	idleRequests []idleRequest
	// These say that a fault of the plan ends calls, or their callers.
	cancelsCalls, cancelsCallers bool

	recorder  *recorder
	recording recording
}

func newRun(c *testCase) *run {
	r := &run{testCase: *c, schedule: c.setup.schedule(), marks: strategy.NewMarks(), recorder: &recorder{}}
	r.generations, r.nextCalls, r.recording.Outcome = map[string]int{}, map[*sim.Node]*nextCall{}, &Outcome{}
	r.cancelsCalls, r.cancelsCallers = has(c.setup.Plan, faults.CancelCall), has(c.setup.Plan, faults.CancelCaller)
	r.recording.Unsupported = c.footprint.refusal
	r.hasCues = has(c.setup.Plan, faults.EndWait) || has(c.setup.Plan, faults.EndWork)
	if r.backend = (&redises{run: r}); c.scenario.Server == scenarios.ZooKeeperMachine {
		r.backend = &zooKeeper{run: r}
	}
	return r
}

// execute runs the world once and returns its recording. A driver decides which executions are made.
func (r *run) execute(t *testing.T) *recording {
	if r.entry.Library { // a built-in lock draws only from its Environment
		chance.Seed(t, r.setup.Seed) // again for each dry run, or it would be another run
	}
	defer r.backend.prepare()()
	config := sim.Config{
		Seed: r.setup.Seed, Trace: r.setup.Trace, Latency: r.scenario.Latency,
		Preparation:   preparation + r.sessionSpread(),
		RuntimeTimers: r.setup.Transport == Wire, Taps: []sim.Tap{r.tap}, Contain: r.policy.contain,
		CoalesceReads: r.scenario.Reads == scenarios.CoalescedReads, IgnoreBlocked: r.turn != nil,
		LongestPoll: max(r.scenario.Lease, time.Second), OnDial: r.followRedials,
		OnClockChange: r.readClock, SkipIdleRounds: true,
	}
	if r.explore(&config); r.schedule != nil {
		config.Scheduler = r.schedule
	}
	body := r.debuggable(&config)
	result := sim.Run(t, config, body)
	rec, o := &r.recording, r.recording.Outcome
	o.Plan, o.Origins, o.Swarmed, o.Targeted = r.setup.Plan, r.drawn.Templates, r.drawn.Swarmed, r.drawn.Targeted
	o.Hash, o.Events, o.Trace, o.Output = result.Hash, result.Events, result.Trace, result.Output
	rec.BlockedLoop = result.BlockedLoop
	r.policy.report(r, &result)
	o.Instrumented = sim.Instrumented()
	o.Err = cmp.Or(result.Err, o.Err, effort.Note(r.scenario.Name, r.sent, result.Events))
	if r.injector != nil {
		o.Strikes = r.injector.Strikes()
	}
	r.measureLoad(o)
	r.backend.finish()
	if traffic := r.recorder.traffic; traffic != nil {
		rec.RepeatedInVain = traffic.repeatedInVain
	}
	rec.History, rec.Requests, rec.Blocked = &r.recorder.history, r.recorder.log.All, result.Blocked
	rec.Recovery.Failure = rec.failure.describe(rec.Recovery.Recorded)
	return rec
}

// fail ends the run with an error, unless it has one.
func (r *run) fail(err error) { r.recording.Outcome.Err = cmp.Or(r.recording.Outcome.Err, err) }

// over reports whether the run is to be ended before its time. The engine asks after each event.
func (r *run) over() bool {
	r.recorder.noticeLosses()
	r.enforceEventLimit()
	r.stopRunaway()
	return r.recording.Outcome.Err != nil || r.recording.Unsupported != "" || r.answered ||
		r.schedule.GivenUp() || r.window.closed(r) || r.enough != nil && r.enough()
}

// play runs the world from the first machine to the last event.
func (r *run) play(w *sim.World) {
	r.world = w
	if r.schedule != nil {
		r.schedule.Enter(w, r.marks)
	}
	r.observe()
	defer r.finishEvidence()
	r.build()
	r.injector = faults.NewInjector(w, r.setup.Plan, faults.InjectorOptions{
		Role: r.role, Call: r.roleOf, BeforeRestart: r.beforeRestart, Act: r.act,
		FailScript: r.backend.failScript,
		Struck:     r.struck,
		Hit:        r.observer.Hit,
	})
	if r.injector.FollowsLeases() {
		r.recorder.injector = r.injector
	}
	w.At(0, func() {
		for _, c := range r.clients {
			c.process.Go("program", c.main)
		}
	})
	w.At(r.scenario.Heal, r.heal)
	r.beginOversleep()
	if r.turn != nil {
		r.playUnchecked()
		return
	}
	done := func() bool { return r.over() || r.unfinished == 0 && w.Now() >= r.scenario.Heal }
	if r.rules.endsWithClients {
		r.awaitClients(done, func() time.Duration { return max(r.bounds().Overtime, r.scenario.Grace) })
	} else {
		r.awaitEnd(done)
	}
	if r.rules.waitsUntilStuck && r.rules.grants == 0 {
		r.awaitClients(done, r.stuckAfter)
	}
	r.recording.oversleptAt = r.noteOversleep()
	r.oversleep(r.setup.Oversleep.Sparing(), false)
	defer r.noteOversleep()
	if r.policy.asserts {
		r.assertInvariant()
	}
	r.endWorkload()
	// What is still on its way when the last program has ended arrives: a write that was sent under a hold may be
	// executed long after.
	if r.policy.drains && (!r.rules.endsWithClients || r.hasWritesUnderWay()) {
		w.RunUntil(r.scenario.Until+r.scenario.Grace, r.over)
	}
	r.recorder.closed = true
	if r.schedule != nil {
		r.recording.Outcome.Decisions = r.schedule.Decisions()
	}
	r.recording.Outcome.Marks, r.recording.Outcome.Steps = r.marks.Counts(), r.stepStarts()
	r.policy.afterwards(r)
}

func (r *run) awaitEnd(done func() bool) {
	end := r.scenario.Until + r.scenario.Grace
	r.world.RunUntil(end, done)
	for !done() && end < r.scenario.Until+r.bounds().Overtime {
		end = r.scenario.Until + r.bounds().Overtime
		r.world.RunUntil(end, done)
	}
}

func (r *run) heal() {
	r.injector.Heal()
	for _, c := range r.clients {
		r.recorder.allow(history.AllowTimeout, c.node.Hangs()-clientTimeout)
	}
	r.recorder.allow(history.AllowRecovery, r.entry.Recovery)
	if s := r.scenario; s.Grace < s.Lease {
		r.recorder.allow(history.AllowPolling, min(pollSpread*r.footprint.Poll, s.Lease/pollPart))
	}
	if r.world.DropsPackets() {
		r.recorder.add(history.Event{
			Process: history.ProcessFault, Type: history.Info, F: history.Allowance, Command: history.AllowPacketLoss,
		})
	} else {
		r.recorder.phase(history.Healed)
	}
	if r.rules.allowsResends {
		r.recorder.allow(history.AllowRetransmission, r.world.LastRetransmission()-r.world.Now())
	}
	for _, c := range r.clients {
		r.recorder.restate(c, otherRate)
	}
}

// bounds follow from the allowances so far.
func (r *run) bounds() checker.Bounds {
	backOff := history.Event{F: history.Allowance, Command: history.AllowBackOff, Wait: r.backOff()}
	keepAlive := history.Event{F: history.Allowance, Command: history.AllowTimeout, Wait: r.keepAliveWait()}
	return checker.BoundsOf(&r.recorder.history.Header, append(slices.Clip(r.recorder.allowances), backOff, keepAlive))
}

// keepAliveWait is for how long after the heal a client has waited for keep-alive to end a connection, beyond
// the timeout that the grace allows for.
func (r *run) keepAliveWait() (longest time.Duration) {
	for _, c := range r.clients {
		longest = max(longest, sim.Proxy{Process: c.process}.KeepAliveEnd()-r.scenario.Heal-clientTimeout)
	}
	return longest
}

// backOff is the longest sleep of a client library before a retry, after the heal.
func (r *run) backOff() (longest time.Duration) {
	for _, c := range r.clients {
		longest = max(longest, sim.Proxy{Process: c.process}.LongestBackOff(r.scenario.Heal))
	}
	return longest
}

func (r *run) endWorkload() {
	r.recorder.lookAgain()
	r.recording.LateSignal = r.recorder.lateSignal()
	r.recorder.allow(history.AllowBackOff, r.backOff())
	r.recorder.allow(history.AllowTimeout, r.keepAliveWait())
	if servers, onZooKeeper := r.backend.(*zooKeeper); onZooKeeper {
		servers.allowElection()
	}
	for _, e := range r.recorder.allowances {
		r.recorder.add(e)
	}
	r.recordLeaseClocks()
	header := &r.recorder.history.Header
	header.Resends = r.resends()
	if r.rules.tableResults {
		header.Checks.StuckAfter = r.stuckAfter()
	}
	r.recorder.phase(history.WorkloadEnd)
	r.recording.Outcome.End = r.world.Now()
}

// build adds the machines.
func (r *run) build() {
	w, s := r.world, r.scenario
	*r.recorder = recorder{
		world: w, marks: r.marks, lock: s.Lock, clients: map[uint64]*client{}, tokens: map[string]*client{},
		holds: map[*client][]belief{}, calls: map[int]*lockCall{}, memory: r.memory, ownKeys: r.policy.ownKeys,
		history: history.History{Header: r.header(), Events: make([]history.Event, 0, room.Load())},
		log:     requests.Log{Keeps: s.Warning != "", Relayed: r.footprint.relayed && s.Server == scenarios.RedisMachine},
	}
	r.recorder.abandoned = map[*sim.Node]*abandonedAcquires{}
	r.followTraffic()
	r.followSkips()
	r.recorder.localClocks = !r.entry.Library && r.expectation.Knobs[impl.ClockKnob] == impl.LocalClock
	r.backend.build()
	if s.TimeServer {
		r.timeServer = &timeService{}
		r.timeServer.node = w.NewNode(sim.NodeConfig{Name: scenarios.TimeServerMachine, Service: r.timeServer})
		if r.entry.TimeServer {
			r.recorder.timeServer = r.timeServer.node
		}
	}
	w.NewNode(sim.NodeConfig{Name: scenarios.StoreMachine, Service: r.policy.store(r)})
	var nodes []*sim.Node
	for i := 1; i <= s.Clients; i++ {
		nodes = append(nodes, r.addClient(i))
		if r.observer != nil {
			r.stalls.follow(r.world, nodes[i-1])
		}
	}
	r.setClocks()
	r.followLeaseClocks()
	r.steps.follow(r)
	// Only now, since a client library may dial at once, from a goroutine of its own: the world must have all machines.
	for i, node := range nodes {
		for _, c := range r.boot(node, i+1) {
			c.process.Go("connect", c.connect)
		}
	}
}

func (c *testCase) header() history.Header {
	plan := make([]string, len(c.setup.Plan))
	for i, fault := range c.setup.Plan {
		plan[i] = fault.String()
	}
	g := c.entry.Guarantees
	h := history.Header{
		Scenario: c.scenario.Name, Implementation: c.setup.Implementation, Seed: c.seed,
		Transport: string(c.setup.Transport), Lock: c.scenario.Lock, Resource: scenarios.StoreMachine,
		Lease: c.scenario.Lease, Plan: plan, Permits: c.permits(), Conditions: c.scenario.Conditions,
		Guest:  c.entry.Guest,
		Opaque: c.policy.opaque, LockKeys: c.footprint.keys, Renews: g.Renewed, Replicated: g.Replicated,
		Checks: &history.Checks{
			Grace: c.scenario.Grace, Reentrant: g.Reentrant, Fenced: g.Fenced, Leased: g.Leased, Fair: g.Fair,
			NotifiesLoss: g.NotifiesLoss, SessionLease: c.footprint.session, Works: c.footprint.locks.Works,
			NoLockKey: c.policy.ownKeys && !c.footprint.known(), LongestLease: c.footprint.locks.LongestLease(c.entry.Lease),
		},
	}
	c.recordPurpose(h.Checks)
	c.policy.describe(&h)
	if c.footprint.calendar {
		h.Job.Calendar = true
	}
	return h
}

func (r *run) timeServerAddress() string {
	if r.timeServer == nil {
		return ""
	}
	return scenarios.TimeServerMachine + ":9999"
}
