// Package laws tests the measurements with laws that need no expected value, on scenarios that are drawn from a seed.
package laws

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var drawn = flag.Int("scenarios", 0, "number of scenarios for each law (default 40, or 400 in the release tier)")

// forEachSeed gives each scenario of a law its own random stream.
func forEachSeed(t *testing.T, law func(g *generator)) {
	long.ForChange(t)
	chance.Prepare(t)
	count := 40
	if long.IsRelease() {
		count = 400
	}
	for seed := range uint64(cmp.Or(*drawn, count)) {
		law(&generator{T: t, random: rand.New(rand.NewPCG(seed, 0)), seed: seed + 1})
	}
}

const (
	usersLock = "users/setnx"
	noLock    = "users/nobody"
	lease     = time.Second
)

var (
	soundLocks = []string{
		"redis/getset-repaired", "redis/setnx-px", "redis/pubsub", "redis/redlock", "redis/locker", "zk/fair-repaired",
		"zk/locker", usersLock,
	}
	allLocks = append([]string{"redis/getset", "redis/getset-classic", "zk/fair", "zk/go-zookeeper"}, soundLocks...)

	locks = (*runner.Locks)(nil).With(usersEntry(usersLock, "NX")).With(usersEntry(noLock, "")).
		With(sharedEntry(semaphore, impl.Guarantees{Permits: 2})).
		With(sharedEntry(readWriteLock, impl.Guarantees{ReadWrite: true})).With(jobEntry()).With(loopEntry())
)

// setLock is a lock as a user writes it, without a deadline. It excludes others only in the mode NX.
type setLock struct {
	redis            *goredis.Client
	key, owner, mode string
	lease            time.Duration
	holds            int
}

func usersEntry(name, mode string) impl.Entry {
	create := func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		client := goredis.NewClient(redisclient.Options(env.Context, env.Dial, env.Servers[0]))
		context.AfterFunc(env.Context, func() { _ = client.Close() })
		owner := settings.Owner.String()
		return &setLock{redis: client, key: settings.Name, owner: owner, mode: mode, lease: settings.Lease}, nil
	}
	return impl.Entry{Name: name, Backend: scenarios.RedisMachine, Library: true, Lease: lease, New: create}
}

func (l *setLock) value() string { return fmt.Sprint(l.owner, "/", l.holds) }

func (l *setLock) Lock(ctx context.Context) error {
	for {
		won, err := l.TryLock(ctx)
		if won || err != nil {
			return err
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (l *setLock) TryLock(ctx context.Context) (bool, error) {
	l.holds++
	err := l.redis.SetArgs(ctx, l.key, l.value(), goredis.SetArgs{Mode: l.mode, TTL: l.lease}).Err()
	if errors.Is(err, goredis.Nil) {
		return false, nil
	}
	return err == nil, err
}

func (l *setLock) TryLockFor(context.Context, time.Duration) (bool, error) {
	return false, errors.ErrUnsupported
}

func (l *setLock) Unlock(ctx context.Context) error {
	const script = `return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0`
	return l.redis.Eval(ctx, script, []string{l.key}, l.value()).Err()
}

// spellings has a fault of each kind. Capital words are drawn, and @ stands before a time that a later start moves.
var spellings = map[faults.Kind]string{}

func init() {
	for _, text := range []string{
		"crash CLIENT MANNER AT", "restart CLIENT AT", "pause MACHINE for SPAN AT",
		"clock MACHINE step SIGNSPAN AT", "clock MACHINE offset SIGNSPAN AT", "clock MACHINE drift SIGNPPM AT",
		"clock MACHINE jitter SHORT AT", "clock CLIENT unit 1s AT",
		"lose request of CLIENT>SERVER MANNER AT", "lose reply of CLIENT>SERVER MANNER AT",
		"delay request of CLIENT>SERVER by SPAN AT", "delay reply of CLIENT>SERVER by SPAN AT",
		"slow CLIENT-SERVER by SHORT for SPAN AT", "cut CLIENT-SERVER for SPAN MANNER AT", "down SERVER for SPAN AT",
		"expire session of CLIENT AT", "preset counter of /lock on zookeeper to 2147483646 AT", "add job on SERVER AT",
		"remove KEY on SERVER AT", "delay event of CLIENT>SERVER by SPAN AT", "lose event of CLIENT>SERVER AT",
		"repeat event of CLIENT>SERVER after SHORT AT", "starve timers of CLIENT for SPAN AT",
		"reorder timers of CLIENT for SPAN AT", "cancel call of CLIENT AT", "fail script of CLIENT>SERVER at write #1 AT",
		"roll back SERVER by SPAN AT", "fail over SERVER AT", "stall CLIENT before site #1 for SHORT AT",
		"evict * on SERVER AT", "loading SERVER for SPAN AT", "oom SERVER for SPAN AT", "busy SERVER for SPAN AT",
		"delay expiry on SERVER by SPAN AT", "migrate slots of SERVER for SPAN AT", "cancel caller of CLIENT AT",
		"gap of CLIENT for SHORT AT", "end wait of CLIENT AT", "end work of CLIENT AT", "noreplicas SERVER for SPAN AT",
		"misconf SERVER for SPAN AT", "clusterdown SERVER for SPAN AT", "drop PERCENT",
	} {
		g := &generator{random: rand.New(rand.NewPCG(0, 0)), lock: "redis/getset"}
		fault, err := faults.Parse(strings.ReplaceAll(g.fill(text), "@", ""))
		if err != nil {
			panic(fmt.Sprintf("%s: %v", text, err))
		}
		spellings[fault.Kind] = text
	}
}

func TestEachKindOfFaultHasASpelling(t *testing.T) {
	for _, kind := range faults.Kinds() {
		if spellings[kind] == "" {
			t.Errorf("the generator cannot draw %s", kind)
		}
	}
}

// generator draws one scenario.
type generator struct {
	*testing.T

	random   *rand.Rand
	seed     uint64
	lock     string
	replicas bool
	programs string
}

func (g *generator) oneOf(choices ...string) string { return choices[g.random.IntN(len(choices))] }

// between draws whole milliseconds.
func (g *generator) between(low, high int) time.Duration {
	return time.Duration(low+g.random.IntN(high-low+1)) * time.Millisecond
}

func (g *generator) onZooKeeper() bool { return strings.HasPrefix(g.lock, "zk/") }

func (g *generator) server() string {
	if g.onZooKeeper() {
		return scenarios.ZooKeeperMachine
	} else if g.lock == "redis/redlock" {
		return g.oneOf("redis1", "redis2", "redis3")
	}
	return scenarios.RedisMachine
}

var placeholder = regexp.MustCompile(`CLIENT|SERVER|MACHINE|MANNER|SIGN|SPAN|SHORT|PPM|PERCENT|KEY|AT`)

func (g *generator) fill(spelling string) string {
	return placeholder.ReplaceAllStringFunc(spelling, func(word string) string {
		machines := []string{g.oneOf("c1", "c2", "c3"), g.server(), g.server(), scenarios.TimeServerMachine}
		if g.replicas && g.lock != "redis/redlock" {
			machines = append(machines, "replica1")
		}
		key := "job"
		if g.onZooKeeper() {
			key = "/lock/*"
		}
		return map[string]string{
			"CLIENT": machines[0], "SERVER": machines[1], "MACHINE": g.oneOf(machines...), "KEY": key,
			"MANNER": g.oneOf("reset", "silent"), "SIGN": g.oneOf("+", "-"), "SPAN": g.between(50, 2500).String(),
			"SHORT": g.between(1, 300).String(), "PPM": strconv.Itoa(1+g.random.IntN(500_000)) + "ppm",
			"PERCENT": g.oneOf("1%", "5%", "20%"), "AT": "at @" + g.between(20, 1500).String(),
		}[word]
	})
}

// drawWorkload picks a lock, and programs whose work can outlast the lease.
func (g *generator) drawWorkload(among ...string) {
	g.lock, g.replicas = g.oneOf(among...), g.random.IntN(4) == 0
	for _, client := range []string{"c1", "c2", "c3"} {
		g.programs += fmt.Sprintf("  %s: [wait @%s, lock, write, work %s, write, unlock]\n", client, g.between(10, 400),
			g.between(10, 1400))
	}
}

// drawFaults draws one to three faults that fit the workload.
func (g *generator) drawFaults(kinds []faults.Kind) (all []string) {
	for want := 1 + g.random.IntN(3); len(all) < want; {
		with := append(slices.Clone(all), g.fill(spellings[kinds[g.random.IntN(len(kinds))]]))
		s, err := g.parse(with, 0)
		if err == nil && runner.Check(g.setup(s)) == nil {
			all = with
		}
	}
	return all
}

var movable = regexp.MustCompile(`@[\d.]+m?s`)

// parse makes the scenario, with its workload and its faults later by a delay.
func (g *generator) parse(faultList []string, delay time.Duration) (*scenarios.Scenario, error) {
	text := "name: drawn\nclients: 3\nuntil: @4s\nprogram:\n" + g.programs
	replicas := "replicas: 1\n"
	if g.onZooKeeper() {
		text, replicas = text+"server: zookeeper\nlock: {name: /lock, lease: 1s}\n", "replicas: 2\n"
	} else {
		text += "lock: {lease: 1s}\n"
	}
	if g.replicas {
		text += replicas
	}
	if g.lock == "redis/redlock" {
		text += "servers: 3\n"
	}
	if len(faultList) > 0 {
		text += "faults: |\n  " + strings.Join(faultList, "\n  ") + "\n"
	}
	text = movable.ReplaceAllStringFunc(text, func(word string) string {
		at, _ := time.ParseDuration(word[1:])
		return (at + delay).String()
	})
	return scenarios.Parse("drawn.yaml", []byte(text))
}

func (g *generator) scenario(faultList ...string) *scenarios.Scenario {
	g.Helper()
	s, err := g.parse(faultList, 0)
	if err != nil {
		g.Fatal(err)
	}
	return s
}

func (g *generator) setup(s *scenarios.Scenario) runner.Setup {
	return runner.Setup{Scenario: s, Implementation: g.lock, Locks: locks, Seed: g.seed}
}

// violation reports that a scenario breaks a law.
func (g *generator) violation(s *scenarios.Scenario, format string, args ...any) {
	g.Helper()
	g.Errorf("%s, seed %d: %s\n%s", g.lock, g.seed, fmt.Sprintf(format, args...), s.Text)
}
