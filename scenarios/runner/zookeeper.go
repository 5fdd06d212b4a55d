package runner

import (
	"cmp"
	"slices"
	"sync"
	"time"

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

// zooKeeper is the ZooKeeper machine of a run, or an ensemble.
type zooKeeper struct {
	run      *run
	machine  *zookeeper.Machine
	machines []*zookeeper.Machine
	ensemble *zookeeper.Ensemble // nil = the machine is alone
	queue    *queue
	makers   sync.Map // see queue
	expired  []int64  // sessions
	forced   bool     // a fault is being applied to the ensemble
	usesTTLs bool     // a client has created a TTL node
}

// latest is the machine that has heard of everything.
func (z *zooKeeper) latest() *zookeeper.Machine {
	if z.ensemble == nil {
		return z.machine
	}
	return z.ensemble.Latest()
}

func (z *zooKeeper) prepare() (end func()) { return seedGUIDs(z.run.setup.Seed, &z.makers) }

func (z *zooKeeper) build() {
	r := z.run
	z.queue = &queue{
		recorder: r.recorder, latest: z.latest, lock: r.scenario.Lock, mutex: r.isMutex(),
		owners: map[uint64]*client{}, sessions: map[int64]*client{}, recordsSessions: r.rules.recordsSessions,
		makers: &z.makers,
	}
	if r.policy.ownKeys {
		z.queue.application = watchNodes(z)
	}
	for _, name := range r.scenario.Ensemble() {
		z.machines = append(z.machines, z.newMachine(name))
	}
	if z.machine = z.machines[0]; len(z.machines) > 1 {
		z.ensemble = zookeeper.NewEnsemble(z.machines...)
		syncLimit := cmp.Or(r.scenario.SyncLimit, int(z.syncTimeout()/max(z.tick(), time.Millisecond)))
		z.ensemble.SetSyncLimit(cmp.Or(syncLimit, zookeeper.DefaultSyncLimit))
		z.allowHandshake()
	}
}

func (z *zooKeeper) syncTimeout() time.Duration { return syncTimeoutOf(z.run.scenario) }
func (z *zooKeeper) tick() time.Duration        { return tickOf(z.run.scenario) }

// phase is the same on all machines of an ensemble, since only the leader expires sessions.
func (z *zooKeeper) phase() time.Duration {
	if !z.run.scenario.DefaultZooKeeper {
		return 0
	}
	return sim.NewStream(z.run.setup.Seed, "zookeeper/phase").Duration(sim.Range{Max: z.tick()}).Truncate(time.Millisecond)
}

func (z *zooKeeper) newMachine(name string) (machine *zookeeper.Machine) {
	q := z.queue
	settings := zookeeper.Settings{Tick: z.tick(), CounterSticks: z.run.counterSticks()}
	if session := z.run.scenario.SessionTimeout(); session > mostSessionTicks*settings.Tick {
		settings.MaxSessionTimeout = session
	}
	if sweep := z.run.scenario.ContainerSweep; sweep != 0 {
		settings.Sweep = max(sweep, time.Millisecond)
	}
	if limit := z.run.scenario.MaxSessionTimeout; limit != 0 {
		settings.MaxSessionTimeout = max(limit, z.run.scenario.SessionTimeout())
	}
	options := zookeeper.Options{
		Name: name, Settings: settings, Phase: z.phase(),
		OnRequest: func(e zookeeper.Executed) {
			if e.Unsupported != "" {
				z.run.unsupported("ZooKeeper", e.Unsupported)
			}
			z.usesTTLs = z.usesTTLs || createsTTLNode(e)
			if changesTree(e) {
				z.run.world.Changed()
			}
			z.noteStaleSession(e)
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

func createsTTLNode(e zookeeper.Executed) bool {
	return e.Op.String() == "createTTL" || slices.ContainsFunc(e.Nested(), createsTTLNode)
}

// noteStaleSession records that an ensemble has expired a session although one of its servers had answered the client
// within the timeout, or answers it afterwards. The checker decides whether the lock had to allow for that.
func (z *zooKeeper) noteStaleSession(e zookeeper.Executed) {
	c := z.queue.sessions[e.Session]
	if z.ensemble == nil || e.Again || c == nil || z.run.recording.Outcome.End != 0 || c.link.unused(uint64(e.Session)) {
		return
	}
	early := slices.Contains(z.expired, e.Session) // a follower that has not heard of the end still answers
	if e.Op.String() == "expire" {
		until, _ := c.link.session()
		z.expired, early = append(z.expired, e.Session), !until.IsZero() && c.process.Clock().Until(until) > 0
	}
	cause := history.FaultStaleSession
	if z.forced {
		cause = history.FaultExpireSession
	}
	if early {
		z.run.recorder.leasesEnd(c.node.Name(), z.run.scenario.Lease, cause, "")
	}
}

func (z *zooKeeper) next() string { return z.queue.next() }

func (z *zooKeeper) failScript(string, uint64, int64, func() bool) {}

// shortened is by how much a step of the wall clock shortens a lease. Sessions follow the monotonic clock.
func (z *zooKeeper) shortened(_ string, by time.Duration) time.Duration {
	if !z.usesTTLs {
		return 0
	}
	return by
}

func (z *zooKeeper) injected(fault faults.Fault) {
	r := z.run
	if fault.Kind.Has(faults.DelaysMessages) {
		r.recorder.allow(history.AllowOverdue, min(r.world.Now()+fault.For-r.scenario.Heal, 0)+fault.By)
	}
	if fault.Silent {
		z.allowHandshake()
	}
}

func (z *zooKeeper) allowHandshake() {
	z.run.recorder.allow(history.AllowHandshake, scenarios.ZooKeeperBound(z.run.scenario.Lease))
}

// allowElection records for how long after the heal the ensemble had no leader, and so served nobody.
func (z *zooKeeper) allowElection() {
	if z.ensemble == nil {
		return
	}
	served := z.ensemble.Elected()
	if z.ensemble.Leader() == nil {
		served = z.run.world.Now()
	}
	z.run.recorder.allow(history.AllowElection, served-z.run.scenario.Heal)
}

func (z *zooKeeper) available() bool {
	return !slices.ContainsFunc(z.machines, func(m *zookeeper.Machine) bool { return m.Node().Crashed() })
}

func (z *zooKeeper) finish() {
	if checks := z.run.recorder.history.Header.Checks; checks != nil {
		checks.SharedSessions = slices.ContainsFunc(z.run.clients, func(c *client) bool { return c.threaded })
	}
}

// connect has all threads of a machine share one session.
func (z *zooKeeper) connect(c *client, environment *impl.Environment, elder []*client) (link, error) {
	names, ownSession := z.run.scenario.Ensemble(), z.run.entry.OwnSession
	if z.run.connectsItself() {
		names, ownSession = c.shuffledEnsemble(), true
	}
	for _, name := range names {
		environment.Servers = append(environment.Servers, name+zooKeeperPort)
	}
	if ownSession && len(elder) > 0 {
		return elder[0].link, nil
	} else if ownSession {
		return ownSessions{sessions: c.followSessions()}, nil
	}
	l := &zooKeeperLink{client: c}
	if len(elder) > 0 {
		*l = *elder[0].link.(*zooKeeperLink)
		l.client, l.shared = c, true
	} else if err := l.dial(); err != nil {
		return nil, err
	}
	environment.ZooKeeper = orderedZooKeeper{
		Conn: l.conn, replyTimeout: l.replies, process: c.process, makers: &z.makers,
	}
	environment.SessionEvents, environment.Dialed = l.events.Events(), l.dialed
	environment.SessionTimeout = z.run.scenario.SessionTimeout
	return l, nil
}

func (z *zooKeeper) strike(machine string, fault *faults.Fault) bool {
	client := z.run.world.Node(machine)
	if fault.Kind == faults.RemovePath { // a directory can be removed only while it is empty, so no hold ends with it
		_, stat, _ := z.latest().Peek(fault.Path)
		z.run.recorder.removedAside, z.run.recorder.removedAt = stat.Cversion != 0, z.run.world.Now()
	}
	switch {
	case z.ensemble == nil:
		return servers.StrikeZooKeeper(z.machine, client, *fault)
	case fault.Kind.Needs()&faults.WithRedis != 0:
		return false
	case z.ensemble.Leader() == nil, fault.Kind == faults.ExpireSession && len(z.latest().SessionsOf(client)) == 0:
		return false
	}
	z.run.world.At(z.run.world.Now(), func() { // a reply that is about to leave leaves
		if fault.Kind == faults.FailOver {
			z.ensemble.FailOver()
			return
		}
		z.ensemble.Order(func(m *zookeeper.Machine) {
			z.forced = true
			servers.StrikeZooKeeper(m, client, *fault)
			z.forced = false
		})
	})
	return true
}
