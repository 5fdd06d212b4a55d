package runner

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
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
	dial := c.redisDialer()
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
func (c *client) redis(machine string, dial dialFunc) (server impl.Redis, open func(context.Context)) {
	retries := c.run.scenario.Retries
	if retries == 0 && c.run.rules.clientDefaults {
		retries = 3 // as go-redis
	}
	if c.run.setup.Transport == Direct {
		direct := c.process.NewDirectClient(sim.DirectConfig{Address: machine})
		return directRedis{direct, retries}, func(ctx context.Context) { _ = direct.Connect(ctx) }
	}
	options := RedisOptions(c.machineContext(), dial, machine+redisPort)
	wire := NewRedisClient(c.machineContext(), options)
	context.AfterFunc(c.process.Context(), func() { _ = wire.Close() }) // or it goes on dialing a server that is gone
	if c.run.rules.freeHandshakes {
		// It connects at its first command, as a user's client does. Otherwise an earlier fault would break only this one.
		return redislock.FromGoRedis(wire), func(context.Context) {}
	}
	return redislock.FromGoRedis(wire), func(ctx context.Context) { _ = wire.Ping(ctx).Err() }
}

// directRedis makes the direct transport an impl.RedisSubscriber.
type directRedis struct {
	client  *sim.DirectClient
	retries int
}

func (d directRedis) Do(ctx context.Context, args ...any) (any, error) {
	reply, err := resend(ctx, d.retries, func() (any, error) { return d.client.Do(ctx, args...) })
	return reply, asRefusal(err)
}

func (d directRedis) Subscribe(ctx context.Context, channel string) (impl.Subscription, error) {
	_, feed, err := d.client.Feed(ctx, "SUBSCRIBE", channel)
	if err != nil {
		return nil, asRefusal(err)
	}
	return directSubscription{feed}, nil
}

// resend makes a request, and makes it again as long as no answer comes, at most so many times: what go-redis does by
// itself unless MaxRetries is -1. Between two tries it makes no pause, as go-redis with its back-off switched off.
func resend(ctx context.Context, retries int, do func() (any, error)) (reply any, err error) {
	for sent := 0; ; sent++ {
		reply, err = do()
		if sent == retries || ctx.Err() != nil || !unanswered(err) {
			return reply, err
		}
	}
}

// unanswered tells errors that leave open whether a request was executed, or that say that no connection could be made.
func unanswered(err error) bool {
	return errors.Is(err, sim.ErrTimeout) || errors.Is(err, sim.ErrReset) || errors.Is(err, sim.ErrRefused)
}

// asRefusal gives the server's word that it refused a command the type that locks know.
func asRefusal(err error) error {
	if refusal, ok := err.(redis.ReplyError); ok {
		return impl.RedisError(refusal)
	}
	return err
}

// directSubscription is what a feed brings of one channel.
type directSubscription struct{ *sim.Feed }

func (s directSubscription) Receive() (string, error) {
	message, err := s.Next()
	if err != nil {
		return "", err
	}
	words, ok := message.([]any)
	if !ok || len(words) != 3 {
		return "", fmt.Errorf("a message of %v words was due, not %v", 3, message)
	}
	text, _ := words[2].(string)
	return text, nil
}

// poolSize is more connections than a client ever has: where it has to wait for one, go-redis takes a timer from a pool
// that all runs of a process share, unless the build is instrumented.
const poolSize = 1000

// clientTimeout is how long clients of Redis wait for an answer, unless a lock from elsewhere sets another time-out.
const clientTimeout = 2 * time.Second

// RedisOptions set up go-redis for a machine, with its context and dialer, and one server. It does nothing by itself:
// no greeting beyond HELLO, one protocol, no pauses drawn from a generator of the process, and nothing is sent twice.
// Time-outs are those of the direct transport. The scenario keys "production" and "retries" change these settings.
func RedisOptions(
	machine context.Context, dial func(ctx context.Context, network, address string) (net.Conn, error), server string,
) *goredis.Options {
	quiet()
	return applyScenario(machine, &goredis.Options{
		Addr: "127.0.0.1:6379", Protocol: 2, DisableIdentity: true, MaxRetries: -1, PoolSize: poolSize,
		// Without retries, a broken connection in a second pool would fail a pipeline long after the fault.
		PipelinePoolSize: -1, MinRetryBackoff: -1, MaxRetryBackoff: -1,
		ReadTimeout: clientTimeout, WriteTimeout: clientTimeout, DialTimeout: clientTimeout, DialerRetries: 1,
		Dialer: func(ctx context.Context, network, _ string) (net.Conn, error) {
			if err := machine.Err(); err != nil {
				return nil, err // a dial would end the library's goroutine, and whoever waits for it would wait for ever
			}
			return dial(ctx, network, server)
		},
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
}

// quiet silences go-redis, which logs what goes wrong with its connections: here that is what is asked for.
var quiet = sync.OnceFunc(func() { goredis.SetLogger(silence{}) })

type silence struct{}

func (silence) Printf(context.Context, string, ...any) {}
