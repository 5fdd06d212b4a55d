package runner

import (
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// zooKeeperPort is where clients dial the machines: the port of a real one.
const zooKeeperPort = ":2181"

// ticksPerLease makes the lease of a scenario a session time-out that the server grants: it must be 2 to 20 ticks.
const ticksPerLease = 4

// zooKeeper is the ZooKeeper machine of a run, or an ensemble.
type zooKeeper struct {
	run      *run
	machine  *zookeeper.Machine
	ensemble *zookeeper.Ensemble // nil = the machine is alone
	queue    *queue
}

// latest is the machine that has heard of everything.
func (z *zooKeeper) latest() *zookeeper.Machine {
	if z.ensemble == nil {
		return z.machine
	}
	return z.ensemble.Latest()
}

func (z *zooKeeper) prepare() (end func()) { return seedGUIDs(z.run.setup.Seed) }

func (z *zooKeeper) build() {
	r := z.run
	z.queue = &queue{
		recorder: r.recorder, latest: z.latest, lock: r.scenario.Lock, mutex: r.isMutex(),
		owners: map[uint64]*client{}, sessions: map[int64]*client{},
	}
	var machines []*zookeeper.Machine
	for _, name := range r.scenario.Ensemble() {
		machines = append(machines, z.newMachine(name))
	}
	if z.machine = machines[0]; len(machines) > 1 {
		z.ensemble = zookeeper.NewEnsemble(machines...)
	}
}

func (z *zooKeeper) newMachine(name string) (machine *zookeeper.Machine) {
	q := z.queue
	settings := zookeeper.Settings{Tick: z.run.scenario.SessionTimeout() / ticksPerLease}
	if limit := z.run.scenario.MaxSessionTimeout; limit != 0 {
		settings.MaxSessionTimeout = max(limit, z.run.scenario.SessionTimeout())
	}
	options := zookeeper.Options{
		Name: name, Settings: settings,
		OnRequest: func(e zookeeper.Executed) {
			if e.Unsupported != "" {
				z.run.unsupported("ZooKeeper", e.Unsupported)
			}
			z.tooEarly(e)
			q.executed(machine, e)
		},
		OnAccept: func(conn uint64, from *sim.Node) { q.owners[conn] = z.run.clientOn(from) },
	}
	if z.run.setup.Exchanges {
		z.listen(&options)
	}
	if o := z.run.observer; o != nil {
		o.ZooKeeper(&options, z.latest)
	}
	z.run.limitZooKeeper(&options)
	machine = zookeeper.NewMachine(z.run.world, options)
	return machine
}

// tooEarly records it when a session ends although a server has answered its client within the time-out. In an ensemble
// the leader hears of that later, or never if the server is cut off. No lock can help it.
func (z *zooKeeper) tooEarly(e zookeeper.Executed) {
	c := z.queue.sessions[e.Session]
	if z.ensemble == nil || e.Again || e.Op.String() != "expire" || c == nil {
		return
	}
	if until, _ := c.link.session(); !until.IsZero() && c.process.Clock().Until(until) > 0 {
		z.run.recorder.leasesEnd(c.node.Name(), z.run.scenario.Lease, faults.ExpireSession, "")
	}
}

func (z *zooKeeper) next() string { return z.queue.next() }

func (z *zooKeeper) failScript(string, uint64, int64, func() bool) {}

func (z *zooKeeper) shortened(_ string, by time.Duration) time.Duration { return by }

func (z *zooKeeper) judge(options *checker.Options) {
	if z.run.policy.readsRecords { // the client waits for a delayed handshake; the suite's grace allows for that already
		options.LivenessBound += z.run.overdue
	}
	if z.run.silenced || z.ensemble != nil {
		options.LivenessBound = max(options.LivenessBound, scenarios.ZooKeeperBound(z.run.scenario.Lease))
	}
	if !z.run.policy.readsRecords && slices.ContainsFunc(z.run.clients, func(c *client) bool { return c.threaded }) {
		// Threads of one machine share a session, and nothing tells whose place a node is.
		options.Properties = slices.DeleteFunc(options.Properties,
			func(p checker.Property) bool { return p == checker.Order })
	}
}

func (z *zooKeeper) explains() bool { return false }

// connect has all threads of a machine share one session.
func (z *zooKeeper) connect(c *client, environment *impl.Environment, elder []*client) (link, error) {
	if z.run.entry.OwnSession {
		return followOwnSessions(c, environment, elder), nil
	}
	l := &zooKeeperLink{client: c}
	if len(elder) > 0 {
		*l = *elder[0].link.(*zooKeeperLink)
		l.client, l.shared = c, true
	} else if err := l.dial(); err != nil {
		return nil, err
	}
	for _, name := range z.run.scenario.Ensemble() {
		environment.Servers = append(environment.Servers, name+zooKeeperPort)
	}
	environment.ZooKeeper = settledZooKeeper{Conn: l.conn, client: c, makers: &z.queue.makers}
	environment.SessionEvents = l.events.Events()
	environment.SessionTimeout = z.run.scenario.SessionTimeout
	return l, nil
}

func (z *zooKeeper) act(machine string, fault *faults.Fault) bool {
	client := z.run.world.Node(machine)
	switch {
	case z.ensemble == nil:
		return servers.StrikeZooKeeper(z.machine, client, *fault)
	case z.ensemble.Leader() == nil, fault.Kind == faults.ExpireSession && len(z.latest().SessionsOf(client)) == 0:
		return false
	}
	z.run.world.At(z.run.world.Now(), func() { // a reply that is about to leave leaves
		if fault.Kind == faults.FailOver {
			z.ensemble.FailOver()
			return
		}
		z.ensemble.Order(func(m *zookeeper.Machine) { servers.StrikeZooKeeper(m, client, *fault) })
	})
	return true
}

// queue follows the nodes of a lock on ZooKeeper and records whose turn it is, as the server has it: the owner of the
// node that was created first.
type queue struct {
	recorder *recorder
	latest   func() *zookeeper.Machine
	lock     string
	mutex    bool               // the first node is the only holder
	owners   map[uint64]*client // by connection
	sessions map[int64]*client
	makers   sync.Map    // by the data of a node, the *client that made it
	nodes    []queueNode // in order of creation
	head     *queueNode
}

type queueNode struct {
	path  string
	owner *client // nil for a node of a third party
}

// executed sees each request that a machine has carried out. What several do counts when the first does it.
func (q *queue) executed(machine *zookeeper.Machine, e zookeeper.Executed) {
	if e.Again {
		q.fired(e)
		return
	}
	q.recorder.executing = q.recorder.on(e.Conn).arrived
	owner := q.thread(q.owners[e.Conn], e)
	if owner != nil && e.Session != 0 {
		q.sessions[e.Session] = owner
	}
	op, before := e.Op.String(), q.head
	ends := op == "closeSession" || op == "expire"
	ofKey := !q.mutex && strings.HasPrefix(e.Path, q.lock+keySeparator)
	if e.Path == q.lock || strings.HasPrefix(e.Path, q.lock+"/") || ofKey || ends || len(e.Fired) > 0 {
		q.request(e, op, owner)
	}
	if q.mutex && e.Err == zookeeper.OK && e.Created != "" && path.Dir(e.Created) == q.lock {
		if _, stat, ok := q.latest().Peek(e.Created); ok && (stat.EphemeralOwner != 0 || owner == nil) {
			q.nodes = append(q.nodes, queueNode{e.Created, owner})
		}
	}
	q.refresh(e, op, owner)
	q.served(e, owner, before)
	q.follow(machine, e)
}

// served records what the server decided by a request. Whoever becomes the first of the queue has been let in, whatever
// request did that.
func (q *queue) served(e zookeeper.Executed, by *client, before *queueNode) {
	r, held := q.recorder, ""
	if q.head != nil {
		held = q.head.record().Owner
	}
	switch {
	case q.head == before:
		if by != nil && (e.Path == q.lock || strings.HasPrefix(e.Path, q.lock+"/")) {
			r.served(by, unchanged, held)
		}
		return
	case before != nil && by != nil && e.Path == before.path && before.owner == by:
		r.served(by, lost, held)
	case before != nil && by != nil && e.Path == before.path:
		r.served(by, removed, held)
	}
	if before != nil && e.Op.String() == "expire" {
		r.undone(before.owner)
	}
	if q.head != nil && q.head.owner != nil {
		r.served(q.head.owner, gained, held)
	}
}

// next is the machine of the one who stands behind the head of the queue; "" when nobody does.
func (q *queue) next() string {
	if len(q.nodes) < 2 || q.nodes[1].owner == nil {
		return ""
	}
	return q.nodes[1].owner.node.Name()
}

// follow tells the injector when the session of a request ends, if nothing more is heard of it.
func (q *queue) follow(machine *zookeeper.Machine, e zookeeper.Executed) {
	injector, owner := q.recorder.injector, q.sessions[e.Session]
	if injector == nil || owner == nil {
		return
	}
	sessions := machine.Sessions()
	i := slices.IndexFunc(sessions, func(s zookeeper.SessionInfo) bool { return s.ID == e.Session })
	if i < 0 {
		injector.LeaseGone(scenarios.ZooKeeperMachine, owner.node.Name())
		return
	}
	rest := time.Duration(sessions[i].Expiry)*time.Millisecond - machine.Elapsed()
	injector.Lease(scenarios.ZooKeeperMachine, owner.node.Name(), machine.Node().TrueTime(rest))
}

// thread finds which thread of a machine sent a request: they share a connection. Who removes a node is who made it.
// Who made one is known by its data; where it has none it is who waits first.
func (q *queue) thread(first *client, e zookeeper.Executed) *client {
	if first == nil {
		return nil
	}
	for _, n := range q.nodes {
		if n.path == e.Path && n.owner != nil && n.owner.process == first.process {
			return n.owner
		}
	}
	if data, known := q.latest().Data(e.Created); known {
		if maker, known := q.makers.Load(string(data)); known && maker.(*client).process == first.process {
			return maker.(*client)
		}
	}
	for _, c := range q.recorder.waiting {
		if c.process == first.process {
			return c
		}
	}
	return first
}

// request records what was asked and answered, for whoever explains a violation.
func (q *queue) request(e zookeeper.Executed, op string, owner *client) {
	event := history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: q.lock, Command: op, Value: e.Path,
	}
	if e.Created != "" {
		event.Value = e.Created
	}
	if e.Err != zookeeper.OK {
		event.Error = e.Err.String()
	}
	if owner == nil {
		owner = q.sessions[e.Session]
	}
	if owner != nil {
		event.Node, event.Owner = owner.node.Name(), owner.identity
	}
	q.recorder.add(event)
	q.fired(e)
}

// fired records whom a request has woken.
func (q *queue) fired(e zookeeper.Executed) {
	for _, fired := range e.Fired {
		if to := q.owners[fired.Conn]; to != nil {
			q.recorder.add(history.Event{
				Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: q.lock, Command: "event",
				Value: fired.Path, Node: to.node.Name(), Owner: to.identity,
			})
		}
	}
}

// refresh drops the nodes that are gone and records it when the first of the queue is another.
func (q *queue) refresh(e zookeeper.Executed, op string, by *client) {
	state := q.latest()
	q.nodes = slices.DeleteFunc(q.nodes, func(n queueNode) bool {
		_, _, exists := state.Peek(n.path)
		return !exists
	})
	before := q.head
	if before != nil && len(q.nodes) > 0 && q.nodes[0].path == before.path {
		return
	}
	q.head = nil
	if before != nil {
		gone := q.fact(history.RecordGone, op)
		gone.Previous = before.record()
		if by != nil && e.Path == before.path {
			gone.Node, gone.Owner = by.node.Name(), by.identity
			q.recorder.sentFor(&gone, by)
		} else if op == "closeSession" && by != nil && by == before.owner {
			gone.Node, gone.Owner = by.node.Name(), by.identity
		} else if op == "expire" || op == "closeSession" {
			gone.Command = history.CommandExpire
		} else if by == nil {
			gone.Command = history.CommandRemove
		}
		q.recorder.add(gone)
	}
	if len(q.nodes) == 0 {
		return
	}
	head := q.nodes[0]
	q.head = &head
	set := q.fact(history.RecordSet, op)
	set.Record, set.Count, set.Value = head.record(), 1, head.path
	if by != nil && by == head.owner {
		set.Node, set.Owner = by.node.Name(), by.identity
		q.recorder.sentFor(&set, by)
	}
	q.recorder.add(set)
}

func (q *queue) fact(f, op string) history.Event {
	return history.Event{
		Process: history.ProcessServer, Type: history.Info, F: f, Key: q.lock, Command: op,
		Clock: q.latest().Node().Wall().Round(0),
	}
}

// record says whom a node names. A node of a third party names its own path.
func (n *queueNode) record() *history.Record {
	if n.owner == nil {
		return &history.Record{Owner: n.path, Count: 1}
	}
	return &history.Record{Owner: n.owner.identity, Count: 1}
}
