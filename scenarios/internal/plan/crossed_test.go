package plan

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

func subjects() map[string]tested {
	const redis, zooKeeper = scenarios.RedisMachine, scenarios.ZooKeeperMachine
	every := impl.Guarantees{
		Renewed: true, Reentrant: true, CleansUp: true, SharedHandle: true, Fair: true, Extends: true,
		ReadWrite: true, Keys: 3, Queries: true, Downgrades: true, LeasePerCall: true, KeyPerCall: true,
	}
	replicated := every
	replicated.Replicated = true
	semaphore := impl.Guarantees{Cluster: true, Permits: 3, PermitsPerCall: true, SharedHandle: true, Queries: true}
	return map[string]tested{
		"plain":      {impl.Guarantees{}, redis, 1, 10 * time.Second},
		"every":      {every, redis, 1, time.Second},
		"replicated": {replicated, redis, 3, time.Second},
		"majority":   {every, redis, 5, time.Millisecond},
		"cluster":    {semaphore, redis, 1, time.Hour},
		"zookeeper":  {impl.Guarantees{}, zooKeeper, 1, 4 * time.Second},
		"ensemble":   {replicated, zooKeeper, 1, 4 * time.Second},
	}
}

func (l tested) scenario(name string) *scenarios.Scenario { return suiteOf(l)[name] }

func concrete(t *testing.T, s *scenarios.Scenario, l tested, seed uint64) (*scenarios.Scenario, faults.Plan) {
	t.Helper()
	c, added, err := Concrete(s, l.Guarantees, seed)
	if err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return c, added
}

// The pairs that are wanted are listed here anew, and a condition counts only if the drawn case really has it.
func TestDefaultSeedsCoverAllPairs(t *testing.T) {
	long.ForChange(t)
	met := map[string]bool{}
	for kind, l := range subjects() {
		crossed, seen := l.scenario("crossed"), map[[2]string]bool{}
		for seed := range scenarios.SeedsUpTo(crossed.Seeds).All() {
			s, plan := concrete(t, crossed, l, seed)
			c := combinationOf(l, seed)
			if c.fault == (row{}) != (len(plan) == 0) || len(plan) > 0 &&
				!slices.ContainsFunc(plan, func(f faults.Fault) bool { return f.Kind == kinds()[c.fault] }) {
				t.Errorf("%s, seed %d: want %s, got\n%s", kind, seed, c.fault.name(), plan)
			}
			present := Present(s, plan)
			seen[[2]string{c.fault.name(), c.workload.Name}] = true
			for _, name := range present {
				met[name] = true
				for _, other := range append([]string{c.workload.Name, c.fault.name()}, present...) {
					seen[[2]string{name, other}] = true
				}
			}
		}
		for _, p := range wantedPairs(l) {
			if !seen[p] {
				t.Errorf("%s: no default seed has %s with %s", kind, p[0], p[1])
			}
		}
	}
	if len(met) != len(conditions) {
		t.Errorf("of %d conditions only these apply to some lock: %v", len(conditions), met)
	}
}

func wantedPairs(l tested) (all [][2]string) {
	for _, one := range l.conditions() {
		for _, r := range (targets{topology: l.scenario("acquire-faults").Topology()}).rows() {
			all = append(all, [2]string{one.name, r.name()})
		}
		if one.faults == nil {
			all = append(all, [2]string{one.name, noFault})
		}
		for _, other := range l.conditions() {
			if !one.excludes(other) {
				all = append(all, [2]string{one.name, other.name})
			}
		}
		for _, name := range workloads {
			if w := l.scenario(name); w != nil && one.fitsTo(w) {
				all = append(all, [2]string{one.name, name}, [2]string{noFault, name})
			}
		}
	}
	return all
}

func TestWorkloadsAreInTheSuite(t *testing.T) {
	for _, name := range workloads {
		if subjects()["every"].scenario(name) == nil {
			t.Errorf("the suite has no %s", name)
		}
	}
}

// A saved failure is the concrete scenario and the plan, so both must be read back to the same case.
func TestDrawnCasesAreFiles(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for kind, l := range subjects() {
		for _, name := range []string{"crossed", "extremes", "generated"} {
			for seed := uint64(1); seed <= 40; seed++ {
				s, plan := concrete(t, l.scenario(name), l, seed)
				read, err := scenarios.Parse(name, s.Text)
				if err != nil {
					t.Fatalf("%s, %s, seed %d: %v\n%s", kind, name, seed, err, s.Text)
				}
				if again, _ := concrete(t, read, l, seed); string(again.YAML()) != string(s.Text) {
					t.Fatalf("%s, %s, seed %d:\n%s\nbecomes\n%s", kind, name, seed, s.Text, again.YAML())
				}
				if _, err := faults.ParseTemplates(plan.String(), s.Lease); err != nil {
					t.Fatalf("%s, %s, seed %d: %v", kind, name, seed, err)
				}
				if err := faults.Validate(plan, s.Machines()); err != nil || s.Lacks(l.Guarantees) != "" {
					t.Fatalf("%s, %s, seed %d: %v; lacks %q", kind, name, seed, err, s.Lacks(l.Guarantees))
				}
			}
		}
	}
}

func TestLiftRemovesOneCondition(t *testing.T) {
	long.ForChange(t)
	for kind, l := range subjects() {
		for seed := uint64(1); seed <= 20; seed++ {
			s, plan := concrete(t, l.scenario("crossed"), l, seed)
			before := string(s.YAML()) + plan.String()
			for _, name := range s.Conditions {
				lifted, rest := Lift(name, s, plan, l.lease)
				declared := name == LongLease && l.lease >= longLease
				if conditionNamed(name).present(lifted, rest) != declared || slices.Contains(lifted.Conditions, name) != declared {
					t.Errorf("%s, seed %d: %s is left in\n%s%s", kind, seed, name, lifted.YAML(), rest)
				}
			}
			if string(s.YAML())+plan.String() != before {
				t.Errorf("%s, seed %d: lifting has changed the original", kind, seed)
			}
		}
	}
}

func TestConditionsOfOwnFile(t *testing.T) {
	for _, test := range []struct{ keys, want string }{
		{"conditions: same-pid, Small-Pool", "pid: shared\npool: 2\n"},
		{"conditions: small-pool\npool: 7", "pool: 7\n"},
		{"conditions: long-lease", "lease: 1m"},
		{"conditions: slow-network", "slow c1-redis by "},
		{"conditions: slow-network\nheal: 0s", "the heal at 0s ends them at once"},
		{"conditions: luck", `condition "luck": want short-lease, `},
		{"conditions: split-brain", "condition split-brain needs ZooKeeper, or a lock that is Replicated"},
		{"conditions: short-lease, long-lease", "exclude each other"},
		{"conditions: threads, threads", "want different names"},
		{"cases: crossed", `clients: with "cases: crossed" each seed draws it`},
	} {
		const file = "name: own\nclients: 1\nprogram: {c1: [lock, work 1s, unlock]}\n"
		s, err := scenarios.Parse("own.yaml", []byte(file+test.keys))
		var plan faults.Plan
		if err == nil {
			s, plan, err = Concrete(s, impl.Guarantees{}, 1)
		}
		got := fmt.Sprint(err)
		if err == nil {
			got = string(s.Text) + plan.String()
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%s\ngot %s\nwant %s", test.keys, got, test.want)
		}
	}
}

// Replay commands name a scenario and a seed. Once they are released, a new condition, workload or verb needs a new
// scenario, with this one left as it is.
func TestDrawnSeedsKeepTheirCases(t *testing.T) {
	long.ForChange(t)
	for name, want := range map[string]string{
		"crossed": "66a793ec92e5", "extremes": "046565fcd658", "generated": "8708f941a003",
	} {
		sum := sha256.New()
		for _, kind := range []string{"plain", "every", "replicated", "majority", "cluster", "zookeeper", "ensemble"} {
			for seed := uint64(95); seed <= 115; seed++ {
				s, plan := concrete(t, subjects()[kind].scenario(name), subjects()[kind], seed)
				fmt.Fprint(sum, string(s.Text), plan)
			}
		}
		if got := fmt.Sprintf("%x", sum.Sum(nil)[:6]); got != want {
			t.Errorf("the seeds of %s draw other cases: their digest is %s", name, got)
		}
	}
}
