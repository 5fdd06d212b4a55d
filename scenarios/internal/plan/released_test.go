package plan

import (
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// suites are the scenarios of each kind of lock, and those of the built-in locks.
func suites() map[string][]*scenarios.Scenario {
	const redis, zooKeeper = scenarios.RedisMachine, scenarios.ZooKeeperMachine
	of := func(backend string, servers int, lease time.Duration, g impl.Guarantees) []*scenarios.Scenario {
		return scenarios.Suite(impl.Entry{Library: true, Backend: backend, Guarantees: g}, servers, lease)
	}
	every := impl.Guarantees{Renewed: true, Reentrant: true, CleansUp: true, SharedHandle: true, Fair: true, Extends: true}
	replicated := impl.Guarantees{Renewed: true, Reentrant: true, Replicated: true}
	return map[string][]*scenarios.Scenario{
		"library":             scenarios.Library(),
		"redis":               of(redis, 1, time.Second, every),
		"redis-plain":         of(redis, 1, 30*time.Second, impl.Guarantees{}),
		"replicated":          of(redis, 1, time.Second, replicated),
		"majority":            of(redis, 3, time.Second, every),
		"majority-replicated": of(redis, 5, 8*time.Second, replicated),
		"cluster":             of(redis, 1, time.Second, impl.Guarantees{Cluster: true}),
		"read-write":          of(redis, 1, time.Second, impl.Guarantees{ReadWrite: true}),
		"semaphore":           of(redis, 1, time.Second, impl.Guarantees{Permits: 3}),
		"multi-key":           of(redis, 1, time.Second, impl.Guarantees{Keys: 3}),
		"zookeeper":           of(zooKeeper, 1, 4*time.Second, every),
		"ensemble":            of(zooKeeper, 1, 4*time.Second, replicated),
	}
}

// digest is a hash of the faults that the first seeds draw, with the scenario's strategy and with the one that leaves
// faults out.
func digest(s *scenarios.Scenario, implementation string, seeds uint64) string {
	e, _ := s.Expects(implementation)
	sum := sha256.New()
	for seed := uint64(1); seed <= seeds; seed++ {
		for _, name := range []string{strategy.ForSeed(s.Strategy, seed), strategy.Swarm} {
			fmt.Fprintf(sum, "%d\n%s", seed, Draw(s, e, seed, name).Faults)
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:6])
}

// Replay commands and baselines name a scenario and a seed, so a released seed must keep its faults. A new row in the
// fault-by-role table, or a new kind in a swarm's "all", would change them. The file was computed by release 54cd2670
// and is never rewritten. Its columns are the kind of lock, the scenario, the lock if it has faults of its own, the
// number of default seeds and the digest.
func TestReleasedSeedsKeepTheirFaults(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	released, err := os.ReadFile("testdata/released-plans.txt")
	if err != nil {
		t.Fatal(err)
	}
	today := map[[2]string]*scenarios.Scenario{}
	for kind, suite := range suites() {
		for _, s := range suite {
			today[[2]string{kind, s.Name}] = s
		}
	}
	for line := range strings.Lines(string(released)) {
		var kind, name, implementation, want string
		var seeds uint64
		if _, err := fmt.Sscan(line, &kind, &name, &implementation, &seeds, &want); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		if s := today[[2]string{kind, name}]; s == nil {
			t.Errorf("%s: scenario %s is missing", kind, name)
		} else if digest(s, implementation, seeds) != want {
			t.Errorf("%s: seeds 1 to %d of %s draw other faults than released; add a scenario instead", kind, seeds, name)
		}
	}
}

// A journal names enumerated cases by their seeds and keeps its surveys, so those of 4511a4a1 must give the same cases.
// The digests were computed by that release.
func TestReleasedSurveysKeepTheirCases(t *testing.T) {
	renewing := impl.Guarantees{Renewed: true}
	periodic := impl.Guarantees{Job: impl.Job{Longest: time.Minute, Every: time.Hour, Stops: true, Concurrent: true}}
	for want, entry := range map[string]impl.Entry{
		"1c0d14d5283d": {Backend: scenarios.ZooKeeperMachine, Guarantees: renewing},
		"1785236c6d14": {Backend: scenarios.RedisMachine, Guarantees: renewing},
		"223647d48410": {Backend: scenarios.ZooKeeperMachine, Guarantees: periodic},
	} {
		survey, sum := everyKindOfStep(), sha256.New()
		survey.Add(Step{Role: "winner", Name: "DEL", Kind: RequestStep, Phase: AfterWork, Request: "clean-up #1"})
		entry.Library, survey.Period = true, true
		s := WithSurvey(scenarios.Suite(entry, 1, time.Second)[0], entry.Guarantees, survey.String())
		for seed := range scenarios.SeedsUpTo(s.Seeds).All() {
			concrete, added, err := Concrete(s, entry.Guarantees, seed)
			if err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(sum, "%s%s", concrete.Text, added)
		}
		if got := fmt.Sprintf("%x", sum.Sum(nil)[:6]); got != want {
			t.Errorf("the cases of %+v have the digest %s, want %s", entry.Guarantees, got, want)
		}
	}
}
