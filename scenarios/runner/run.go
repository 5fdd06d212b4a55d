package runner

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/observer"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// preparation is when machines connect before simulated time 0.
const preparation = time.Second

// run is one run under way.
type run struct {
	setup       Setup
	scenario    *scenarios.Scenario
	entry       impl.Entry
	policy      policy
	expectation scenarios.Expectation
	world       *sim.World
	recorder    *recorder
	injector    *faults.Injector
	drawn       drawn
	schedule    *strategy.Schedule // nil = messages take what is drawn
	memory      *memory            // nil without an Explorer
	decisions   []strategy.Decision
	marks       *strategy.Marks
	backend     backend
	lockSlot    int        // in a Redis Cluster, see findLockSlot
	cancels     bool       // a fault of the plan ends calls
	foresight   *foresight // nil but in a run that is to show which requests win
	timeServer  *timeService
	clients     []*client // current incarnations, in order of machines and their threads
	processes   int
	generations map[string]int
	unfinished  int
	silenced    bool          // a fault left a connection half-open
	overdue     time.Duration // how long after the heal a delayed message can still arrive
	setBack     time.Duration // by how much clocks of servers were set back
	patience    time.Duration // what long timeouts and backoff of the clients add to the liveness bound
	exchanges   []Exchange
	frames      []Frame
	settling    settling
	spinning    spinning
	end         time.Duration
	observer    *observer.Observer // nil without a full trace
	evidence    *evidence.Log
	background  []evidence.Goroutine
	failure     error
	eventLimit  int
	lacking     string // see unsupported
}

// Run runs a scenario once and judges what was recorded. The error tells why it could not be set up.
//
// t is only what testing/synctest asks for; new(testing.T) serves outside of tests.
func Run(t *testing.T, setup Setup) (*Outcome, error) {
	r, err := newRun(setup)
	if err != nil {
		return nil, err
	}
	if remote := setup.Locks.remote(r.entry.Name); remote != nil {
		return remote(setup)
	}
	if r.entry.Guarantees.Cluster {
		if r.lockSlot, err = findLockSlot(t, r.setup); err != nil {
			return nil, err
		}
	}
	if r.setup.Plan.Winning() {
		if r.setup.Plan, err = foresee(t, r.setup, r.lockSlot); err != nil {
			return nil, err
		}
	}
	return r.run(t), nil
}

// Finish is Run for who has no use for a run that could not be finished: that is an error too.
func Finish(t *testing.T, setup Setup) (*Outcome, error) {
	outcome, err := Run(t, setup)
	if err != nil {
		return nil, err
	}
	return outcome, outcome.Err
}

// run runs the world and judges what it showed.
func (r *run) run(t *testing.T) *Outcome {
	r.policy.seed(t, r.setup.Seed) // again for each run that looks ahead, or it would be another one
	defer r.backend.prepare()()
	config := sim.Config{
		Seed: r.setup.Seed, Trace: r.setup.Trace, Latency: r.scenario.Latency, Preparation: preparation,
		RuntimeTimers: r.setup.Transport == Wire, Taps: []sim.Tap{r.tap}, Contain: r.policy.ownClient,
	}
	if r.explore(&config); r.schedule != nil {
		config.Scheduler = r.schedule
	}
	body := r.debuggable(&config)
	result := sim.Run(t, config, body)
	outcome := &Outcome{
		Plan: r.setup.Plan, Marks: r.marks.Counts(),
		Hash: result.Hash, Events: result.Events, End: r.end, Trace: result.Trace, Leaks: result.Leaks, Err: result.Err,
		Exchanges: r.exchanges,
		Frames:    r.frames, Output: result.Output, Instrumented: sim.Instrumented(), Evidence: r.evidence,
	}
	r.drawn.describe(outcome)
	r.measureLoad(outcome)
	if r.schedule != nil {
		outcome.Decisions = r.decisions
	}
	if outcome.Err == nil {
		outcome.Err = r.failure
	}
	if servers, ok := r.backend.(*redises); ok {
		servers.checkClusterClient(outcome.Err != nil)
	}
	if r.lacking != "" {
		r.recordUnsupported(outcome)
		return outcome
	}
	if r.foresight != nil {
		if _, aborted := errors.AsType[*lockcode.Abort](outcome.Err); aborted {
			outcome.Err = nil // the run itself will report it
		}
		return outcome
	}
	room.Store(int64(len(r.recorder.history.Events)) * 5 / 4)
	outcome.Timeline = checker.NewTimeline(&r.recorder.history)
	if err := outcome.Timeline.Err; err != nil && outcome.Err == nil {
		outcome.Err = fmt.Errorf("its history cannot be checked: %w", err)
	}
	if outcome.Err != nil {
		r.recordAbort(outcome, result)
		return outcome
	}
	outcome.Warned = r.probe()
	outcome.Strikes = r.injector.Strikes()
	outcome.Judging = r.judging()
	if e := r.setup.Explorer; e != nil {
		outcome.Judging.Properties = e.Properties
	}
	outcome.Verdicts = outcome.Timeline.Check(outcome.Judging)
	if i := slices.IndexFunc(outcome.Verdicts, func(v checker.Verdict) bool { return v.Disagreement }); i >= 0 {
		outcome.Err = errors.New(outcome.Verdicts[i].Why)
	}
	if r.policy.readsRecords || r.backend.explains() {
		outcome.Mechanisms = mechanism.Find(outcome.Timeline, outcome.Verdicts)
	}
	r.recordAbort(outcome, result)
	return outcome
}

func newRun(setup Setup) (*run, error) {
	entry, err := setup.Locks.lookup(setup.Implementation)
	if err != nil {
		return nil, err
	}
	if setup.Transport == "" {
		setup.Transport = Direct
	} else if _, err := ParseTransport(string(setup.Transport)); err != nil {
		return nil, err
	}
	if setup.Strategy == "" && !setup.FixedPlan && setup.Scenario.Strategy == strategy.Mixed {
		setup.Strategy = strategy.Mixed
	}
	setup.Strategy = strategy.ForSeed(setup.Strategy, setup.Seed)
	r := &run{
		setup: setup, scenario: setup.Scenario, entry: entry, policy: policyFor(&entry),
		generations: map[string]int{}, recorder: &recorder{}, marks: strategy.NewMarks(),
	}
	r.setBackend()
	if r.eventLimit, err = eventLimit(); err != nil {
		return nil, err
	}
	if r.schedule, err = setup.schedule(); err != nil {
		return nil, err
	}
	if r.entry.Backend != r.scenario.Server {
		return nil, fmt.Errorf("%s keeps its lock on %s and scenario %s has %s", setup.Implementation, r.entry.Backend,
			r.scenario.Name, r.scenario.Server)
	}
	if r.scenario.Servers > 1 && !r.entry.Servers {
		return nil, fmt.Errorf("%s keeps its lock on one server and scenario %s has %d", setup.Implementation,
			r.scenario.Name, r.scenario.Servers)
	}
	if err := checkKind(r.scenario, &entry); err != nil {
		return nil, err
	}
	r.expectation, _ = setup.Scenario.Expects(setup.Implementation)
	if r.entry.TimeServer && !r.scenario.TimeServer {
		return nil, fmt.Errorf("%s needs a time server and scenario %s has none", setup.Implementation, r.scenario.Name)
	}
	settings := impl.Settings{Name: r.scenario.Lock, Lease: r.scenario.Lease, Knobs: r.expectation.Knobs}
	if err := r.entry.Validate(settings); err != nil {
		return nil, fmt.Errorf("scenario %s: %w", r.scenario.Name, err)
	}
	if !setup.FixedPlan {
		r.draw() // from what was checked when the scenario was read
	} else if err := faults.Validate(r.setup.Plan, r.scenario.Machines()); err != nil {
		return nil, err
	}
	r.cancels = cancelsCalls(r.setup.Plan)
	return r, nil
}

// schedule makes the schedule of the run; nil where messages take what is drawn.
func (s *Setup) schedule() (*strategy.Schedule, error) {
	switch {
	case s.Everything:
		schedule := strategy.Follow(s.Decisions)
		schedule.Everything()
		return schedule, nil
	case s.Decisions != nil:
		return strategy.Follow(s.Decisions), nil
	case s.Strategy == "":
		return nil, nil
	}
	return strategy.New(s.Strategy, s.Seed), strategy.Check(s.Strategy)
}

func (r *run) tap(point sim.Point, m *sim.Message) {
	if point == sim.PointSend && !m.Reply {
		r.send(m)
		r.noteRequest(m)
	}
	if r.injector != nil {
		r.injector.Tap(point, m)
	}
	if r.observer != nil {
		r.observer.Tap(point, m, r.purposeOf(m))
	}
	if point == sim.PointArrive {
		r.arrive(m)
		r.marks.Request(m.Client().Name(), m.Server().Name(), m.Command(), r.world.Now())
	}
}

func (r *run) timeServerAddress() string {
	if r.timeServer == nil {
		return ""
	}
	return scenarios.TimeServerMachine + ":9999"
}

// play runs the world from the first machine to the last event.
func (r *run) play(w *sim.World) {
	r.world = w
	if r.schedule != nil {
		r.schedule.Enter(w, r.marks)
	}
	defer r.observe()()
	r.build()
	r.injector = faults.NewInjector(w, r.setup.Plan, faults.InjectorOptions{
		Role: r.role, Call: r.callOf, BeforeRestart: r.beforeRestart, Act: r.act,
		FailScript: r.backend.failScript,
		Struck:     r.struck,
	})
	if r.injector.FollowsLeases() {
		r.recorder.injector = r.injector
	}
	w.At(0, func() {
		for _, c := range r.clients {
			c.process.Go("program", c.main)
		}
	})
	w.At(r.scenario.Heal, func() {
		r.injector.Heal()
		for _, c := range r.clients {
			r.patience = max(r.patience, c.node.Hangs()-clientTimeout)
		}
		r.recorder.phase(history.Healed)
		for _, c := range r.clients {
			r.recorder.restate(c, otherRate)
		}
	})
	done := func() bool { return r.over() || r.unfinished == 0 && w.Now() >= r.scenario.Heal }
	end := r.scenario.Until + r.scenario.Grace
	w.RunUntil(end, done)
	for !done() && end < r.extendedEnd() {
		end = r.extendedEnd()
		w.RunUntil(end, done)
	}
	r.patience += r.backOff()
	r.recorder.lookAgain()
	r.recorder.phase(history.WorkloadEnd)
	r.end = w.Now()
	// What is still on its way when the last program has ended arrives: a write that was sent under a hold may be
	// executed long after.
	w.RunUntil(r.scenario.Until+r.scenario.Grace, r.over)
	r.recorder.closed = true
	if r.schedule != nil {
		r.decisions = r.schedule.Decisions()
	}
}

// extendedEnd is when a run ends in which a client still waits. Perhaps nobody has served it since the others stopped,
// and to tell that from bad luck takes longer than a lock may take to recover.
func (r *run) extendedEnd() time.Duration {
	end := r.scenario.Until + r.scenario.Grace + r.patience + r.backOff()
	if r.policy.ownClient {
		end += r.scenario.Grace
	}
	return end
}

// backOff is the longest sleep of a client library before a retry, after the heal. No lock can shorten it. One sleep is
// enough, because the retry then finds the faults gone.
func (r *run) backOff() (longest time.Duration) {
	for _, c := range r.clients {
		longest = max(longest, sim.Proxy{Process: c.process}.LongestBackOff(r.scenario.Heal))
	}
	return longest
}

// over reports whether the run is to be ended before its time.
func (r *run) over() bool {
	r.enforceEventLimit()
	return r.failure != nil || r.lacking != "" || r.foresight != nil && r.foresight.found || r.schedule.GivenUp()
}

// build adds the machines.
func (r *run) build() {
	w, s := r.world, r.scenario
	*r.recorder = recorder{
		world: w, marks: r.marks, lock: s.Lock, clients: map[uint64]*client{}, tokens: map[string]*client{},
		holds: map[*client]belief{}, calls: map[int]*lockCall{}, conns: map[uint64]*requests{},
		history: history.History{Header: r.header(), Events: make([]history.Event, 0, room.Load())},
	}
	r.recorder.memory = r.memory
	r.backend.build()
	if s.TimeServer {
		r.timeServer = &timeService{}
		r.timeServer.node = w.NewNode(sim.NodeConfig{Name: scenarios.TimeServerMachine, Service: r.timeServer})
		if r.entry.TimeServer {
			r.recorder.timeServer = r.timeServer.node
		}
	}
	w.NewNode(sim.NodeConfig{Name: scenarios.StoreMachine, Service: &storeService{applied: r.recorder.applied}})
	var nodes []*sim.Node
	for i := 1; i <= s.Clients; i++ {
		nodes = append(nodes, r.addClient(i))
	}
	// Only now, since a client library may dial at once, from a goroutine of its own: the world must have all machines.
	for i, node := range nodes {
		for _, c := range r.boot(node, i+1) {
			c.process.Go("connect", c.connect)
		}
	}
}

// addClient adds the i-th client machine.
func (r *run) addClient(i int) *sim.Node {
	return r.world.NewNode(sim.NodeConfig{Name: scenarios.Client(i), OnRestart: func(p *sim.Process) {
		for _, c := range r.boot(p.Node(), i) {
			p.Go("program", c.main)
		}
	}})
}

// boot makes the threads of a client machine's new incarnation.
func (r *run) boot(node *sim.Node, i int) []*client {
	r.clients = slices.DeleteFunc(r.clients, func(c *client) bool { return c.node == node })
	owner := ownerOf(r.scenario, i, r.generations[node.Name()])
	var threads []*client
	programs := r.scenario.ThreadsOf(node.Name())
	for _, program := range programs {
		c, err := r.newClient(node, program, owner, threads)
		if err != nil {
			r.failure = err
			return nil
		}
		c.threaded = len(programs) > 1
		if r.scenario.Threads.AreOwners() {
			owner.Thread++
		}
		threads = append(threads, c)
	}
	r.clients = append(r.clients, threads...)
	slices.SortStableFunc(r.clients, func(a, b *client) int { return a.machine - b.machine })
	r.unfinished += len(threads)
	return threads
}

// clientOn finds the first thread of a machine.
func (r *run) clientOn(node *sim.Node) *client {
	for _, c := range r.clients {
		if c.node == node {
			return c
		}
	}
	return nil
}

// finished is told that a client's program has ended.
func (r *run) finished(c *client) {
	c.finished = true
	r.unfinished--
}

func (r *run) header() history.Header {
	plan := make([]string, len(r.setup.Plan))
	for i, fault := range r.setup.Plan {
		plan[i] = fault.String()
	}
	return history.Header{
		Scenario: r.scenario.Name, Implementation: r.setup.Implementation, Seed: r.setup.Seed,
		Transport: string(r.setup.Transport), Lock: r.scenario.Lock, Resource: scenarios.StoreMachine,
		Lease: r.scenario.Lease, Plan: plan,
		Permits: r.permits(),
		Opaque:  !r.policy.readsRecords, Renews: r.entry.Guarantees.Renewed, Replicated: r.entry.Guarantees.Replicated,
	}
}

// judging says which properties the lock can be held to.
func (r *run) judging() checker.Options {
	p := r.entry.Guarantees
	options := checker.Options{
		Guarantees: checker.Guarantees{
			Reentrant: p.Reentrant, Fenced: p.Fenced, Leased: p.Leased, Fair: p.Fair, NotifiesLoss: p.NotifiesLoss,
			Renewed: p.Renewed,
		},
		LivenessBound: r.scenario.Grace + r.patience + r.setBack, // a lease lasts for so much longer
	}
	if !r.policy.readsRecords {
		options.Properties = checker.ClientProperties()
		options.Guarantees.Fenced = slices.ContainsFunc(r.recorder.history.Events,
			func(e history.Event) bool { return e.Token != 0 })
	}
	r.backend.judge(&options)
	return options
}

// Check reports why a run cannot be set up.
func Check(setup Setup) error {
	_, err := newRun(setup)
	return err
}
