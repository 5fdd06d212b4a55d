package redis

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/sim"
)

// noting is what a client does in a world with a group. It notes what it sees.
type noting func(p *sim.Process, g *Group, note func(format string, args ...any))

// group runs a client in a world with a primary and two replicas, and returns what it noted.
func group(t *testing.T, config sim.Config, body noting) []string {
	t.Helper()
	var noted []string
	result := sim.Run(t, config, func(w *sim.World) {
		var machines []*Machine
		for _, name := range []string{"redis", "replica1", "replica2"} {
			machines = append(machines, NewMachine(w, Options{Name: name}))
			defer machines[len(machines)-1].Release()
		}
		g := NewGroup(w, machines...)
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		p.Go("main", func() {
			p.Clock().Sleep(time.Second) // until the replicas are there
			body(p, g, func(format string, args ...any) { noted = append(noted, fmt.Sprintf(format, args...)) })
		})
		w.RunUntil(time.Minute, nil)
	})
	if result.Err != nil || len(result.Leaks) > 0 {
		t.Fatalf("error %v, leaks %v", result.Err, result.Leaks)
	}
	return noted
}

// do sends a command to an address and notes the reply.
func do(p *sim.Process, note func(string, ...any), address string) func(args ...any) {
	r := p.NewDirectClient(sim.DirectConfig{Address: address})
	return func(args ...any) {
		reply, err := r.Do(p.Context(), args...)
		note("%s %v: %v %v", address, args, reply, err)
	}
}

func TestFailOverLosesWhatTheReplicaHasNotHeard(t *testing.T) {
	got := group(t, sim.Config{Seed: 1}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		w, primary := g.world, do(p, note, "redis")
		primary("SET", "kept", "1")
		primary("WAIT", 2, 1000)
		p.Do(0, func() {
			w.Link(g.machines[0].node, g.machines[1].node).Slow(time.Second)
			w.Link(g.machines[0].node, g.machines[2].node).Slow(time.Second)
		})
		p.Clock().Sleep(time.Millisecond)
		primary("SET", "lost", "1")
		primary("WAIT", 1, 100)
		p.Do(0, func() {
			to, unheard := g.Successor("")
			note("%s has not heard of the last %v", to.node.Name(), unheard.Round(10*time.Millisecond))
			g.FailOver(to, false, 0)
		})
		p.Clock().Sleep(100 * time.Millisecond)
		primary("MGET", "kept", "lost")
		primary("SET", "new", "1")
		p.Clock().Sleep(5 * time.Second)
		do(p, note, g.machines[0].address)("MGET", "kept", "lost", "new")
		do(p, note, g.machines[0].address)("SET", "new", "2")
		primary("WAIT", 2, 100)
		p.Do(0, func() {
			to, unheard := g.Successor("redis")
			note("back to %s, %v", to.node.Name(), unheard)
			g.FailOver(to, false, 0)
		})
		p.Clock().Sleep(time.Second)
		primary("MGET", "kept", "lost", "new")
		primary("SET", "new", "3")
		p.Do(0, func() {
			to, unheard := g.Successor("replica2")
			note("%s has heard of all: %v", to.node.Name(), unheard == 0)
		})
	})
	wantNotes(t, got, []string{
		"redis [SET kept 1]: OK <nil>",
		"redis [WAIT 2 1000]: 2 <nil>",
		"redis [SET lost 1]: OK <nil>",
		"redis [WAIT 1 100]: 0 <nil>",
		"replica1 has not heard of the last 180ms", // WAIT has ended at the next cron,
		"redis [MGET kept lost]: [1 <nil>] <nil>",
		"redis [SET new 1]: OK <nil>",
		"10.0.0.1 [MGET kept lost new]: [1 <nil> 1] <nil>",
		"10.0.0.1 [SET new 2]: <nil> " + errReadOnly,
		"redis [WAIT 2 100]: 2 <nil>",
		"back to redis, 0s",
		"redis [MGET kept lost new]: [1 <nil> 1] <nil>",
		"redis [SET new 3]: OK <nil>",
		"replica2 has heard of all: false",
	})
}

// TestTwoPrimaries fails over while the old primary goes on for a second for those who are connected.
func TestTwoPrimaries(t *testing.T) {
	got := group(t, sim.Config{Seed: 1}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		old := do(p, note, "redis")
		old("SET", "lock", "a")
		p.Do(0, func() {
			to, _ := g.Successor("replica2")
			g.FailOver(to, true, time.Second)
		})
		p.Clock().Sleep(10 * time.Millisecond)
		old("SET", "lock", "b")
		do(p, note, "redis")("GET", "lock")
		old("WAIT", 1, 100)
		p.Clock().Sleep(time.Second)
		old("GET", "lock")
	})
	wantNotes(t, got, []string{
		"redis [SET lock a]: OK <nil>",
		"redis [SET lock b]: OK <nil>",
		"redis [GET lock]: a <nil>",
		"redis [WAIT 1 100]: 0 <nil>",
		"redis [GET lock]: a <nil>",
	})
}

type silence struct{}

func (silence) Printf(context.Context, string, ...any) {}

// TestSentinel has go-redis find the primary by way of a sentinel, before and after a failover.
func TestSentinel(t *testing.T) {
	goredis.SetLogger(silence{})
	// go-redis looks its address up. The resolver must not reach the network, nor make its state inside a run.
	usual := net.DefaultResolver
	defer func() { net.DefaultResolver = usual }()
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, net.ErrClosed
	}}
	_, _ = net.LookupHost("picklock")
	got := group(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		r := goredis.NewFailoverClient(&goredis.FailoverOptions{
			MasterName: "redis", SentinelAddrs: []string{"redis:26379"}, DisableIdentity: true, MaxRetries: -1,
			Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
				note("dials %s", address)
				return p.Dial(ctx, network, address)
			},
		})
		defer func() { _ = r.Close() }()
		note("%v", r.Set(p.Context(), "lock", "a", 0).Err())
		p.Clock().Sleep(time.Second)
		p.Do(0, func() {
			to, _ := g.Successor("")
			g.FailOver(to, false, 0)
		})
		p.Clock().Sleep(time.Second)
		note("%v", r.Get(p.Context(), "lock"))
	})
	wantNotes(t, got, []string{
		"dials redis:26379", // to ask, and to subscribe
		"dials redis:26379",
		"dials 10.0.0.1:6379",
		"<nil>",
		"dials 10.0.0.2:6379",
		"get lock: a",
	})
}

// TestReplicasCatchUp cuts a replica off, stops it and restarts its primary. Each time it gets what it has missed.
func TestReplicasCatchUp(t *testing.T) {
	got := group(t, sim.Config{Seed: 1}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		redis, replica := g.machines[0].node, g.machines[1].node
		step := func(what string, harm, mend func()) {
			r := p.NewDirectClient(sim.DirectConfig{Address: "redis"})
			p.Do(0, harm)
			p.Clock().Sleep(time.Millisecond)
			_, _ = r.Do(p.Context(), "SET", "key", what)
			p.Clock().Sleep(1500 * time.Millisecond)
			p.Do(0, mend)
			p.Clock().Sleep(2 * time.Second)
			do(p, note, g.machines[1].address)("GET", "key")
		}
		links := []*sim.Link{g.world.Link(redis, replica), g.world.Link(replica, redis)}
		step("cut", func() { links[0].Cut(true); links[1].Cut(true) }, func() { links[0].Heal(); links[1].Heal() })
		step("silent", func() { links[0].Cut(false) }, links[0].Heal)
		step("paused", replica.Pause, replica.Resume)
		step("stopped", func() { replica.Crash(false) }, func() { replica.Restart(true) })
		step("restarted", func() {}, func() { redis.Restart(false) })
		step("emptied", func() {}, func() { redis.Restart(true) })
	})
	wantNotes(t, got, []string{
		"10.0.0.2 [GET key]: cut <nil>", "10.0.0.2 [GET key]: silent <nil>", "10.0.0.2 [GET key]: paused <nil>",
		"10.0.0.2 [GET key]: stopped <nil>", "10.0.0.2 [GET key]: restarted <nil>", "10.0.0.2 [GET key]: <nil> <nil>",
	})
}

func TestDialDuringFailOverDoesNotReachAReplica(t *testing.T) {
	got := group(t, sim.Config{Seed: 1}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		w := g.world
		p.Do(0, func() {
			w.Link(p.Node(), g.machines[0].node).Slow(time.Second)
			w.At(w.Now()+time.Second/2, func() { g.FailOver(g.machines[1], true, 0) })
		})
		primary := do(p, note, "redis")
		primary("SET", "k", "1")
		primary("SET", "k", "2")
	})
	wantNotes(t, got, []string{"redis [SET k 1]: <nil> dial redis: connection refused", "redis [SET k 2]: OK <nil>"})
}

func TestPartitionedSentinelNamesTheOldPrimary(t *testing.T) {
	got := group(t, sim.Config{Seed: 1}, func(p *sim.Process, g *Group, note func(string, ...any)) {
		p.Do(0, func() { g.FailOverUnnoticed(g.machines[1], false, 2*time.Second) })
		for _, address := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.1"} {
			p.Clock().Sleep(800 * time.Millisecond)
			reply, err := p.NewDirectClient(sim.DirectConfig{Address: address}).
				Do(p.Context(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "redis")
			note("%v %v", reply, err)
		}
	})
	wantNotes(t, got, []string{"[10.0.0.1 6379] <nil>", "[10.0.0.2 6379] <nil>", "[10.0.0.2 6379] <nil>"})
}
