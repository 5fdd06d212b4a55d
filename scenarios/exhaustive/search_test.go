package exhaustive

import (
	"context"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// tiny has a lease that expires while another client waits.
const tiny = `
name: tiny
lock: {name: job, lease: 20ms}
clients: 2
network: 1ms..2ms
program:
  c1: [lock, work 25ms, unlock]
  c2: [wait 15ms, lock for 30ms, work 5ms, unlock]
faults: |
  maybe 1/2 crash c1 on c1 before * #1..4
until: 600ms
`

// tinyZooKeeper has a session that expires while its client holds or waits.
const tinyZooKeeper = `
name: queue
server: zookeeper
lock: {lease: 4h}
clients: 2
network: 1ms..4ms
program:
  c1, c2: [lock, work 10m, unlock]
faults: |
  expire session of c1 on c2 before * #4
until: 12h
`

// takeOver has the GETSET lock write a record some round trips after it has read the time for it.
const takeOver = `
name: take-over
lock: {lease: 20ms}
clients: 2
network: 1ms..2ms
program:
  c1: [lock, work 30ms, unlock]
  c2: [wait 40ms, try, work 5ms, unlock]
faults: crash c1 at 12ms
until: 200ms
`

// world loads a scenario by name or from its text.
func world(t *testing.T, text string) *scenarios.Scenario {
	t.Helper()
	load := func() (*scenarios.Scenario, error) { return scenarios.Load(text) }
	if strings.Contains(text, "\n") {
		load = func() (*scenarios.Scenario, error) { return scenarios.Parse("x.yaml", []byte(text)) }
	}
	s, err := load()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// mindful keeps state that the search cannot see: the duration of its first acquire affects the next one.
type mindful struct {
	*redislock.SetNX
	clock clockwork.Clock
	first time.Duration
}

func (l *mindful) Lock(ctx context.Context) error {
	began := l.clock.Now()
	err := l.SetNX.Lock(ctx)
	if l.first > 5*time.Millisecond {
		l.clock.Sleep(3 * time.Millisecond)
	} else if l.first == 0 {
		l.first = l.clock.Since(began)
	}
	return err
}

func run(t *testing.T, x Search) *Result {
	t.Helper()
	r, err := x.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

var everyScenario = flag.Bool("every-scenario", false, "compare with random search in all small scenarios")

// TestAgreesWithRandomSearch checks that the search breaks every lock and mutant that random search breaks in the
// same scenario, with other seeds than those of the cross-check.
func TestAgreesWithRandomSearch(t *testing.T) {
	long.ForChange(t)
	worlds, family, seeds := []string{tiny}, "redis/setnx-px", 20
	if long.IsRelease() {
		worlds, family, seeds = []string{tiny, tinyZooKeeper}, "", 40
	}
	if *everyScenario {
		worlds, family, seeds = []string{
			"small-crash", "small-lost", "small-twice", "small-zk-once", "small-zk-twice",
		}, "", 100
	}
	for _, text := range worlds {
		s := world(t, text)
		t.Run(s.Name, func(t *testing.T) {
			locks, broken := locksFor(s, family), 0
			for _, lock := range locks {
				x := Search{Scenario: s, Implementation: lock}
				random := campaign.Campaign{
					Scenarios: []*scenarios.Scenario{s}, Implementations: []string{lock}, Until: x.wanted(),
					Seeds:      scenarios.SeedsUpTo(crossChecks+seeds).Part(crossChecks, crossChecks+seeds),
					Strategies: campaign.Portfolio(s, lock),
				}
				rows, err := random.Run(t.Context())
				if err != nil {
					t.Fatal(err)
				} else if rows[0].Catch == nil {
					continue
				}
				broken++
				r := run(t, x)
				if t.Logf("%s: %d runs, by the cross-check: %v", lock, r.Runs, r.Missed); r.Found == nil {
					t.Errorf("seed %d breaks %s, but the search returns %+v", rows[0].Catch.Seed, lock, r)
				}
			}
			if t.Logf("random search breaks %d of %d locks", broken, len(locks)); broken == 0 && !*everyScenario {
				t.Error("nothing was compared")
			}
		})
	}
}

// locksFor lists the built-in locks and mutants that can run in a scenario.
func locksFor(s *scenarios.Scenario, family string) (locks []string) {
	for _, entry := range runner.Catalogue().List() {
		if strings.HasPrefix(entry.Name, family) &&
			runner.Check(runner.Setup{Scenario: s, Implementation: entry.Name}) == nil {
			locks = append(locks, entry.Name)
			for _, a := range entry.Ablations {
				locks = append(locks, entry.Name+"!"+a.Name)
			}
		}
	}
	return locks
}

func TestCorrectLocksAreComplete(t *testing.T) {
	long.ForChange(t)
	cases := [][2]string{{tiny, "redis/setnx-px"}}
	if long.IsRelease() {
		cases = append(cases, [2]string{tiny, "redis/getset-repaired"}, [2]string{tinyZooKeeper, "zk/fair-repaired"})
	}
	for _, c := range cases {
		var last Progress
		r := run(t, Search{Scenario: world(t, c[0]), Implementation: c[1], Progress: func(p Progress) { last = p }})
		if t.Logf("%s: %d runs", c[1], r.Runs); !r.Complete() || r.Walked < 50 || r.Walked > r.States || r.States < 100 {
			t.Errorf("%s: %+v", c[1], r)
		}
		if last.Sampled == 0 || last.Covered != last.Sampled || last.Checked != last.Checks || last.States != r.States {
			t.Errorf("%s: the progress ends at %+v", c[1], last)
		}
	}
}

func TestStatesHaveTheTimestampsOfACall(t *testing.T) {
	long.ForChange(t)
	wanted := runner.Wanted{Property: checker.MutualExclusion}
	if r := run(t, Search{Scenario: world(t, takeOver), Implementation: "redis/getset", Wanted: wanted}); !r.Complete() {
		t.Errorf("%+v", r)
	}
}

func TestIncomplete(t *testing.T) {
	long.ForChange(t)
	entry, err := runner.Catalogue().Lookup("redis/setnx-px")
	if err != nil {
		t.Fatal(err)
	}
	entry.Name, entry.Ablations = "redis/mindful", nil
	entry.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		lock, err := redislock.NewSetNX(env, settings)
		return &mindful{SetNX: lock, clock: env.Clock}, err
	}
	runner.Register(entry)
	const twice = "name: twice\nclients: 1\nnetwork: 1ms..2ms\nprogram:\n  c1: [lock, work 5ms, unlock, lock, unlock]\n"
	for _, test := range []struct {
		old, new string
		search   Search
		want     string
	}{
		{"", "", Search{Implementation: entry.Name}, "keeps more state"},
		{"", "", Search{Bound: new(1)}, "at most 1 deviation"},
		{"", "", Search{Wanted: runner.Wanted{Property: checker.MutualExclusion}}, "no run exercised"},
		{"", "", Search{Transport: runner.Wire, Bound: new(0)}, "the direct transport"},
		{"5ms", "5ms..6ms", Search{}, "ranges of durations"},
		{"clients", "until: 8ms\nclients", Search{}, "had not finished"},
		{"1ms..", "500us..", Search{}, "whole milliseconds"},
		{"lock, unlock]", "repeat 2]", Search{}, "without repeat"},
	} {
		x := test.search
		x.Scenario = world(t, strings.Replace(twice, test.old, test.new, 1))
		if x.Implementation == "" {
			x.Implementation = "redis/setnx-px"
		}
		if r := run(t, x); r.Found != nil || !strings.Contains(r.Doubt+r.Bounded, test.want) {
			t.Errorf("got %+v, want %q", r, test.want)
		}
	}
}

// TestEnumerationFinds does not rely on the cross-check.
func TestEnumerationFinds(t *testing.T) {
	long.ForChange(t)
	cases := [][2]string{{tiny, "redis/setnx-px!token-reused"}, {"small-crash", "redis/setnx-px!no-validity-check"}}
	if long.IsRelease() {
		cases = append(cases, [2]string{"small-lost", "redis/setnx-px!release-without-compare"},
			[2]string{tinyZooKeeper, "zk/fair"})
	}
	for _, c := range cases {
		if r := run(t, Search{Scenario: world(t, c[0]), Implementation: c[1]}); r.Found == nil || r.Missed {
			t.Errorf("%s: %+v", c[1], r)
		}
	}
}
