package runner

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

// redises are the Redis machines of a run: one, or several that know nothing of each other.
type redises struct {
	run      *run
	watcher  watcher
	machines []*redis.Machine // of each server the primary
	all      []*redis.Machine // with replicas
	groups   []*redis.Group   // nil where there are none
	leaving  map[int]bool     // servers whose place is about to be taken
	erred    atomic.Bool      // the lock has returned an error

	cluster   *redis.Cluster   // nil for standalone servers
	elsewhere []*redis.Machine // of the other shards
	shards    []*redis.Machine // their primaries
	seedNodes []string
	findsSlot bool // see findLockSlot
}

func (r *redises) prepare() (end func()) {
	return func() {
		for _, machine := range r.all {
			machine.Release()
		}
	}
}

// build adds the machines.
func (r *redises) build() {
	names := r.run.scenario.ServerMachines()
	for i, name := range names {
		r.machines = append(r.machines, r.newMachine(name, i))
	}
	if len(names) > 1 {
		// When a majority's lease ends is put together from the clocks of several servers, each read in milliseconds.
		r.run.recorder.history.Header.Checks.Margin = 2 * time.Millisecond
	}
	r.watcher = r.run.policy.watch(r)
	r.replicate(names)
	if r.run.entry.Guarantees.Cluster {
		r.buildCluster()
	}
}

// newMachine adds a machine of a server. The lock's record is what the primary has.
func (r *redises) newMachine(name string, server int) (machine *redis.Machine) {
	recorder := r.run.recorder
	version, err := redis.ParseVersion(r.run.entry.ServerVersion)
	r.run.fail(err)
	options := redis.Options{
		Name: name, Seed: r.run.setup.Seed, Version: version,
		OnUnsupported: func(feature string) { r.run.unsupported("Redis", feature) },
		OnCommand:     recorder.counting(func(e redis.Executed) { r.watcher.executed(machine, server, e) }),
		OnRestart:     func(*sim.Process) { r.watcher.restarted(machine, server) },
		OnAccept:      func(conn uint64, from *sim.Node) { recorder.clients[conn] = r.run.clientOn(from) },
	}
	recorder.followRedis(&options)
	kept := &exchanges{run: r.run}
	if r.run.setup.Exchanges {
		kept.listen(&options)
	}
	if o := r.run.observer; o != nil {
		o.Redis(&options, func() *redis.Machine { return machine })
	}
	r.run.limitRedis(&options)
	machine = redis.NewMachine(r.run.world, options)
	kept.machine = machine
	if r.rollsBack(name) {
		machine.KeepJournal()
	}
	r.all = append(r.all, machine)
	return machine
}

// rollsBack reports whether a fault of the plan takes a machine back to what it had before.
func (r *redises) rollsBack(machine string) bool {
	return slices.ContainsFunc(r.run.setup.Plan, func(f faults.Fault) bool {
		return f.Kind == faults.RollBack && string(f.Node) == machine
	})
}

// jitter is by how much two readings of a machine's clock at one instant can differ at most.
func (r *redises) jitter(machine string) time.Duration {
	most := time.Duration(0)
	for _, fault := range r.run.setup.Plan {
		if fault.Kind == faults.ClockJitter && string(fault.Node) == machine {
			most = max(most, 2*fault.By)
		}
	}
	return most
}

// next is who waits first: the server keeps no queue.
func (r *redises) next() string { return r.run.role(faults.Waiter) }

// shortened is less than the jump where a majority counts: a lock must stand that one server is wrong which it does not
// need. Of a lock from elsewhere nobody knows which those are.
func (r *redises) shortened(machine string, by time.Duration) time.Duration {
	if r.run.recorder.majority != nil {
		return r.run.recorder.shortened(machine, by)
	}
	return by
}

func (r *redises) available() bool {
	needed := r.machines
	if r.run.entry.Guarantees.Replicated {
		needed = r.all
	}
	return !slices.ContainsFunc(needed, func(m *redis.Machine) bool { return m.Node().Crashed() })
}

func (r *redises) injected(faults.Fault) {}

func (r *redises) act(machine string, fault *faults.Fault) bool {
	if fault.Kind == faults.FailOver {
		return r.failOver(machine, fault)
	}
	server := r.machine(machine)
	fault.For = min(fault.For, max(r.run.scenario.Heal-r.run.world.Now(), 0))
	return server != nil && servers.StrikeRedis(server, *fault)
}

// machine finds a machine by its name; nil when it is none.
func (r *redises) machine(name string) *redis.Machine {
	for _, m := range r.all {
		if m.Node().Name() == name {
			return m
		}
	}
	return nil
}

func (r *redises) failScript(machine string, conn uint64, n int64, strike func() bool) {
	if server := r.machine(machine); server != nil {
		server.FailScript(conn, n, strike)
	}
}

// redisPort is where clients dial the machines: the port of a real one.
const redisPort = ":6379"

func (r *redises) connect(c *client, environment *impl.Environment, _ []*client) (link, error) {
	r.grantHandshakes(c)
	links := redisLinks{client: c, servers: r}
	if r.cluster != nil {
		environment.Servers = slices.Clone(r.seedNodes)
		return links, nil
	}
	dial := redisclient.Staggered(r.run.world, c.process)
	for _, machine := range r.run.scenario.ServerMachines() {
		environment.Servers = append(environment.Servers, machine+redisPort)
		if !r.run.entry.Library { // that one brings its own client
			server, open := c.redis(machine, dial)
			environment.Redises, links.opens = append(environment.Redises, server), append(links.opens, open)
		}
	}
	if len(environment.Redises) == 1 {
		environment.Redis = environment.Redises[0]
	}
	return links, nil
}

// redisLinks are a client's ways to all Redis machines.
type redisLinks struct {
	noLink

	client  *client
	servers *redises
	opens   []func(context.Context)
}

func (l redisLinks) settle(err error) {
	l.servers.erred.Store(true)
	l.servers.watcher.failed(l.client, err)
}

// open connects ahead of the first command. A failure shows there.
func (l redisLinks) open(ctx context.Context) {
	for _, open := range l.opens {
		open(ctx)
	}
}

// redis makes a client's way to one Redis machine, over either transport. Nothing is sent before open is called.
func (c *client) redis(machine string, dial redisclient.Dialer) (server impl.Redis, open func(context.Context)) {
	if c.run.setup.Transport == Direct {
		return redisclient.Direct(c.process, machine, c.redisSettings())
	}
	server, open = redisclient.Wire(c.machineContext(), dial, machine+redisPort)
	if c.run.rules.freeHandshakes {
		// It connects at its first command, as a user's client does. Otherwise an earlier fault would break only this one.
		return server, func(context.Context) {}
	}
	return server, open
}

// clientTimeout is how long a client waits for a reply, unless a user's lock sets another time.
const clientTimeout = redisclient.Timeout
