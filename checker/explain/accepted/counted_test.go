package accepted

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestCountedScenariosDoNotGrow(t *testing.T) {
	most := map[string]int{}
	for line := range strings.Lines(countedScenarios) {
		name, seeds := "", 0
		if _, err := fmt.Sscan(line, &name, &seeds); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		most[name] = seeds
	}
	lock := impl.Guarantees{
		Renewed: true, Reentrant: true, CleansUp: true, SharedHandle: true, Cluster: true, Fair: true, ReadWrite: true,
		Permits: 2, Keys: 2, Extends: true, Queries: true, Downgrades: true, LeasePerCall: true, PermitsPerCall: true,
		KeyPerCall: true, Replicated: true,
	}
	job, loop := impl.Guarantees{Replicated: true}, impl.Guarantees{Replicated: true}
	job.Job.Longest, loop.Loop.Within = time.Second, time.Second
	missing := maps.Clone(most)
	for _, g := range []impl.Guarantees{{}, lock, job, loop} {
		for backend, servers := range map[string]int{scenarios.RedisMachine: 3, scenarios.ZooKeeperMachine: 1} {
			for _, s := range scenarios.Suite(impl.Entry{Backend: backend, Guarantees: g, Library: true}, servers, time.Second) {
				if delete(missing, s.Name); Counts(s.Name) && s.Seeds > most[s.Name] {
					t.Errorf("%s has %d default seeds, and users' entries count %d: put the others into a new scenario", s.Name,
						s.Seeds, most[s.Name])
				}
			}
		}
	}
	if len(missing) > 0 {
		t.Errorf("users' entries count scenarios that no suite has: %v", missing)
	}
}

func TestCounts(t *testing.T) {
	for scenario, want := range map[string]bool{
		"acquire-faults": true, "crash-read": true, "crash-keys": true, "job-crash": true, "loop-stop": true,
		"extremes": false, "steps": false, "job-steps": false, "loop-steps": false, "faults": false, "": false,
	} {
		if Counts(scenario) != want {
			t.Errorf("%q: want %v", scenario, want)
		}
	}
}

func TestGarbledSignaturesAreRefused(t *testing.T) {
	for list, valid := range map[string]bool{
		"background; job": true, "TryRLock: CREATE2;": true, "Unlock:  DEL after GET": true, "Lock:": true,
		"connect failed; job: JSON.GET failed": true, "loop": true,
		"Lock SET": false, "lock: SET": false, "Lock: set": false, "Lock: SET, Unlock: DEL": false, ";": false,
		"background, job": false, "Lock: SET Unlock: DEL": false, "Unlock: DEL after": false, "job: failed": false,
		"['job']": false, "job; ...": false, `job: SET"`: false,
	} {
		entry := impl.KnownDefect{Name: "stuck/leaked/no-ttl", Reason: "later", Signatures: list}
		if err := Check(entry, []string{"busy-waiting"}); (err == nil) != valid {
			t.Errorf("%q: %v", list, err)
		}
	}
}
