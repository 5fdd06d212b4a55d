package picklock

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/chance"
	"github.com/picklock-dev/picklock/internal/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// recipe is a SET NX PX lock with replaceable parts. The zero value is correct.
type recipe struct {
	version       string
	cluster       bool
	connect       func(*Machine) redis.UniversalClient
	counter       string        // a second key, which the acquire script increments
	unlock        []string      // commands to try until one succeeds, with K for the key and T for the token
	waitsForEvent time.Duration // how long a waiter waits for a keyspace notification, instead of polling
	ignoresErrors bool          // bug: it takes an error reply for a success
}

const (
	recipeKey      = "lock:{a}" // not on the first shard of a plain cluster
	compareAndDrop = "EVAL return(redis.call('GET',KEYS[1])==ARGV[1])and(redis.call('DEL',KEYS[1]))or(0) 1 K T"
)

func standaloneClient(m *Machine) redis.UniversalClient { return m.Redis() }
func clusterClient(m *Machine) redis.UniversalClient    { return m.Cluster() }

// pipelining sends all commands from a goroutine that the first one starts, as rueidis does.
type pipelining struct {
	machine context.Context
}

func (pipelining) DialHook(next redis.DialHook) redis.DialHook { return next }

func (pipelining) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (p pipelining) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	work := make(chan func())
	start := sync.OnceFunc(func() {
		go func() {
			for {
				select {
				case send := <-work:
					send()
				case <-p.machine.Done():
					return
				}
			}
		}()
	})
	return func(ctx context.Context, cmd redis.Cmder) error {
		start()
		done := make(chan error, 1)
		work <- func() { done <- next(ctx, cmd) }
		return <-done
	}
}

func TestLeaseIsDatedWhenAnotherGoroutineSends(t *testing.T) {
	lock := recipe{connect: func(m *Machine) redis.UniversalClient {
		db := m.Redis()
		db.AddHook(pipelining{machine: m.env.Context})
		return db
	}}.lock()
	outcome := runHere(t, lock, "lock, unlock, lock, work 2s, unlock", "")
	if checker.Overall(outcome.Verdicts) != checker.Holds {
		t.Error(outcome.Verdicts)
	}
}

func (r recipe) lock() Lock {
	if r.connect == nil {
		r.connect = standaloneClient
	}
	return Lock{Lease: time.Second, ServerVersion: r.version, Cluster: r.cluster, New: func(m *Machine) (Mutex, error) {
		db, token := r.connect(m), ""
		return Mutex{
			Lock: func(ctx context.Context) error { return r.acquire(ctx, m, db, &token) },
			Unlock: func(ctx context.Context) (err error) {
				for _, line := range append(slices.Clone(r.unlock), compareAndDrop) {
					var args []any
					for word := range strings.FieldsSeq(strings.NewReplacer(" K", " "+recipeKey, " T", " "+token).Replace(line)) {
						args = append(args, word)
					}
					if err = db.Do(ctx, args...).Err(); !redis.HasErrorPrefix(err, "unknown command") {
						break
					}
				}
				return err
			},
		}, nil
	}}
}

func (r recipe) acquire(ctx context.Context, m *Machine, db redis.UniversalClient, token *string) error {
	wait := func() { time.Sleep(m.Lease() / 20) }
	if r.waitsForEvent > 0 {
		db.ConfigSet(ctx, "notify-keyspace-events", "Kgx")
		events := db.Subscribe(ctx, "__keyspace@0__:"+recipeKey)
		defer events.Close()
		wait = func() { _, _ = events.ReceiveTimeout(ctx, r.waitsForEvent) }
	}
	for ; ; wait() {
		*token = rand.Text()
		won, err := db.Eval(ctx, `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
			return KEYS[2] and redis.call('INCR', KEYS[2]) or 1`,
			strings.Fields(recipeKey+" "+r.counter), *token, m.Lease().Milliseconds()).Bool()
		if _, refused := err.(redis.Error); refused && r.ignoresErrors {
			return nil
		} else if won || err != nil {
			return err
		}
	}
}

// TestRedisFeatures tells broken locks from their correct twins, each in one scenario of the suite.
func TestRedisFeatures(t *testing.T) {
	long.Only(t)
	const overlap, pass = "mutual-exclusion: violated", ""
	withFallback := []string{"DELEX K IFEQ T", "DELIFEQ K T", "DEL K"}
	onCluster := recipe{cluster: true, connect: clusterClient, counter: "fence:{a}"}
	for _, test := range []struct {
		name, scenario, want string
		recipe
	}{
		{"DELEX IFEQ", "cut-holding", pass, recipe{unlock: withFallback, version: "redis 8.4"}},
		{"DELIFEQ", "cut-holding", pass, recipe{unlock: withFallback, version: "valkey 9.0"}},
		{"broken fallback", "cut-holding", overlap, recipe{unlock: withFallback, version: "redis 8.2"}},
		{"DELEX without a condition", "cut-holding", overlap, recipe{unlock: []string{"DELEX K"}}},
		{"its correct fallback", "cut-holding", pass, recipe{unlock: []string{"DELEX K"}, version: "redis 7.4"}},
		{"unsupported", "contention", "does not support the command MOVE", recipe{unlock: []string{"MOVE K 1"}}},
		{"expiry events on time", "crash", pass, recipe{waitsForEvent: time.Hour}},
		{"expiry events alone", "late-expiry", "lost-wakeup: violated", recipe{waitsForEvent: time.Hour}},
		{"expiry events and a timeout", "late-expiry", pass, recipe{waitsForEvent: time.Second / 2}},
		{"error replies", "error-replies", pass, recipe{}},
		{"ignored error replies", "error-replies", overlap, recipe{ignoresErrors: true}},
		{"eviction", "eviction", "evict", recipe{}},
		{"two slots on one server", "contention", pass, recipe{counter: "fence"}},
		{"two slots", "contention", "CROSSSLOT", recipe{cluster: true, connect: clusterClient, counter: "fence"}},
		{"hash tag", "contention", pass, onCluster},
		{"migration", "slot-migration", pass, onCluster},
		{"shard failover", "server-failover", pass, onCluster},
		{"no redirections", "slot-migration", "recovery: violated", recipe{cluster: true}},
		{"no cluster", "contention", "set Cluster", recipe{connect: clusterClient}},
	} {
		t.Run(test.name, func(t *testing.T) {
			chance.Prepare(t)
			entry := test.lock().entry(t.Name())
			runner.Register(*entry)
			suite := scenarios.Suite(*entry, 1, time.Second)
			scenario := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == test.scenario })]
			for seed := range uint64(4) {
				outcome, err := runner.Finish(t, runner.Setup{Scenario: scenario, Implementation: t.Name(), Seed: seed + 1})
				if err != nil {
					t.Fatal(err)
				}
				if (test.want == pass || test.want == "evict") && checker.Overall(outcome.Verdicts) != checker.Holds {
					t.Fatalf("seed %d: %v", seed+1, outcome.Verdicts)
				}
				for _, v := range outcome.Verdicts {
					if test.want != pass && strings.Contains(v.String(), test.want) {
						return
					}
				}
			}
			if test.want != pass {
				t.Errorf("no verdict says %q", test.want)
			}
		})
	}
}

func TestRedisDeploymentIsValidated(t *testing.T) {
	for want, lock := range map[string]Lock{
		`unknown server version "redis 6.2": want redis 7.0|`: {ServerVersion: "redis 6.2"},
		"leave Servers out": {Cluster: true, Servers: 3},
		"are for Redis":     {Cluster: true, ZooKeeper: true},
	} {
		if err := lock.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
