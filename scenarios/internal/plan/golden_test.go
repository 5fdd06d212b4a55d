package plan

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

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

var rewrite = flag.Bool("rewrite", false, "write "+plansFile+" anew")

// plansFile has the columns kind of lock, scenario, lock if it has faults of its own, default seeds and digest.
const plansFile = "testdata/plans.txt"

// A new row in the fault-by-role table, or a new kind in a swarm's "all", changes the faults of many seeds. The golden
// file shows which.
func TestPlansMatchGoldenFile(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	var lines []string
	for kind, suite := range suites() {
		for _, s := range suite {
			if s.Cases == scenarios.Enumerated { // TestChangedCasesGetANewEdition has those
				continue
			}
			locks := []string{"-"}
			for _, e := range s.Implementations {
				if len(e.Faults) > 0 {
					locks = append(locks, e.Implementation)
				}
			}
			for _, lock := range locks {
				lines = append(lines, fmt.Sprintln(kind, s.Name, lock, s.Seeds, digest(s, lock, uint64(s.Seeds))))
			}
		}
	}
	slices.Sort(lines)
	if *rewrite {
		err := os.WriteFile(plansFile, []byte(strings.Join(lines, "")), 0o600)
		if err != nil {
			t.Fatal(err)
		}
	}
	golden, err := os.ReadFile(plansFile)
	if err != nil {
		t.Fatal(err)
	}
	diff := cmp.Diff(slices.Collect(strings.Lines(string(golden))), lines)
	if diff != "" {
		t.Errorf("%s differs; if that is meant, run with -rewrite\n%s", plansFile, diff)
	}
}

// A journal names enumerated cases by their seeds and keeps its surveys, so a stored survey must keep the names and the
// order of its cases. These have version 0.
func TestStoredSurveysKeepTheirCases(t *testing.T) {
	renewing := impl.Guarantees{Renewed: true}
	periodic := impl.Guarantees{Job: impl.Job{Longest: time.Minute, Every: time.Hour, Stops: true, Concurrent: true}}
	for want, entry := range map[string]impl.Entry{
		"d946461474dc": {Backend: scenarios.ZooKeeperMachine, Guarantees: renewing},
		"7f0d7a8a8328": {Backend: scenarios.RedisMachine, Guarantees: renewing},
		"baf1fef8beed": {Backend: scenarios.ZooKeeperMachine, Guarantees: periodic},
	} {
		survey, sum := everyKindOfStep(), sha256.New()
		survey.Add(Step{Role: "winner", Name: "DEL", Kind: RequestStep, Phase: AfterWork, Request: "clean-up #1"})
		entry.Library, survey.Period = true, true
		s := WithSurvey(scenarios.Suite(entry, 1, time.Second)[0], entry.Guarantees, survey.String())
		e, err := NewEnumeration(s, entry.Guarantees)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range e.Cases() {
			fmt.Fprintln(sum, c.Name())
		}
		if got := fmt.Sprintf("%x", sum.Sum(nil)[:6]); got != want {
			t.Errorf("the cases of %+v have the digest %s, want %s", entry.Guarantees, got, want)
		}
	}
}
