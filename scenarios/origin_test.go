package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/impl"
)

const inLeases = `name: scaled
lock: {lease: 1s}
clients: 2
network: 0.001 leases
program:
  others: [wait 0.8..1.02 leases, lock for 2s, wait 3ms, work 5ms, unlock]
faults: |
  pause c1 for 2 leases at 1s
  clock c2 offset -5ms
until: 20 leases
implementations:
  redis/setnx-px: {knobs: {retry: 0.01 leases}}
`

func mustParse(t *testing.T, text string) *Scenario {
	t.Helper()
	s, err := Parse("x.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestVaryEqualsEditedFile checks each kind of quantity against the file in which a user made that change.
func TestVaryEqualsEditedFile(t *testing.T) {
	for vary, edits := range map[string][]string{
		"lease=200ms":              {"lease: 1s", "lease: 200ms"},
		"clients=3; lease=50ms":    {"lease: 1s", "lease: 50ms", "clients: 2", "clients: 3"},
		"work=0s; lease=2s":        {"lease: 1s", "lease: 2s", "work 5ms", "work 0s"},
		"think=1ms..2ms":           {"wait 0.8..1.02 leases", "wait 1ms..2ms"},
		"latency=0s":               {"0.001 leases", "0s..1ns"},
		"retry=3ms":                {"0.01 leases", "3ms"},
		"renew=on":                 {"{retry", "{renew: on, retry"},
		"skew c2=1s":               {"-5ms", "-1s"},
		"clock c2 offset +?=1s":    {"-5ms", "+1s"},
		"drift c1=50ppm":           {"until", "  clock c1 drift +50ppm\nuntil"},
		"pause c1=0s":              {"  pause c1 for 2 leases at 1s\n", ""},
		"pause c1=3s; lease=2s":    {"lease: 1s", "lease: 2s", "2 leases at", "3s at"},
		"pause c1 for ? at 5s=1ms": {"until", "  pause c1 for 1ms at 5s\nuntil"},
	} {
		var values []Variation
		for text := range strings.SplitSeq(vary, "; ") {
			parsed, err := ParseVariations(text)
			if err != nil {
				t.Fatal(err)
			}
			values = append(values, parsed...)
		}
		got, err := mustParse(t, inLeases).Vary("redis/setnx-px", values...)
		if err != nil {
			t.Fatalf("%s: %v", vary, err)
		}
		want := mustParse(t, strings.NewReplacer(edits...).Replace(inLeases))
		if diff := cmp.Diff(string(want.YAML()), string(got.YAML())); diff != "" {
			t.Errorf("%s (-edited +varied):\n%s", vary, diff)
		}
	}
}

func TestLeaseKeepsChangesInMemory(t *testing.T) {
	s := mustParse(t, inLeases)
	s.Seeds, s.Lease = 7, time.Minute
	for _, lease := range []time.Duration{3 * time.Second, 2 * time.Second} {
		var err error
		if s, err = s.withLease(lease); err != nil {
			t.Fatal(err)
		}
		if s.Seeds != 7 || s.Lease != lease || s.Until != 20*lease {
			t.Errorf("lease %v gives\n%s", lease, s.YAML())
		}
	}
}

func TestLeaseOfSuiteEqualsDeclaredLease(t *testing.T) {
	lock := impl.Entry{Backend: ZooKeeperMachine, Guarantees: impl.Guarantees{ReadWrite: true}}
	wanted := Suite(lock, 1, 3*time.Second)
	for i, s := range Suite(lock, 1, time.Second) {
		if !slices.Contains([]string{"contention", "paused-read"}, s.Name) {
			continue
		}
		got, err := s.withLease(3 * time.Second)
		if err != nil || string(got.YAML()) != string(wanted[i].Text) {
			t.Errorf("%s: %v\n%s\nwant\n%s", s.Name, err, got.YAML(), wanted[i].Text)
		}
	}
}

func TestParseForSuppliesOnlyOmittedKeys(t *testing.T) {
	const file = "name: x\nclients: 1\nprogram: {c1: [lock, work 0.5 leases, unlock]}\n"
	zooKeeper := impl.Entry{Backend: ZooKeeperMachine, Guarantees: impl.Guarantees{Replicated: true}}
	for _, test := range []struct {
		stated, supplied string
		lock             impl.Entry
		servers          int
		lease            time.Duration
	}{
		{"faults: crash zookeeper at 1s\n", "server: zookeeper\nreplicas: 2\nlock: {lease: 2s}", zooKeeper, 1, 2e9},
		{"replicas: 0\nlock: {lease: 1s}\n", "server: zookeeper", zooKeeper, 1, 2e9},
		{"server: redis\n", "", impl.Entry{Backend: ZooKeeperMachine}, 0, 0},
		{"", "servers: 5", impl.Entry{Backend: RedisMachine}, 5, 0},
	} {
		got, err := ParseFor("x.yaml", []byte(file+test.stated), test.lock, test.servers, test.lease)
		if err != nil {
			t.Fatal(err)
		}
		want := mustParse(t, file+test.stated+test.supplied)
		if diff := cmp.Diff(want, mustParse(t, string(got.Text)), sameScenario); diff != "" || got.Source != "x.yaml" {
			t.Errorf("%q from %s:\n%s", test.stated, got.Source, diff)
		}
	}
}

func TestLocksOwnFaultsFollowTheFileBesideAnOption(t *testing.T) {
	const lock, file = "redis/redlock", `name: own
clients: 1
program: {c1: [lock, unlock]}
faults: crash redis at 1s
implementations:
  redis/redlock: {faults: pause server for 2 leases at 1s}
`
	s := mustParse(t, file).WithOptions(lock, map[string]string{"retry": "1ms"})
	s, err := s.VaryFor(impl.Entry{Name: lock, Servers: true}, Variation{VaryServers, "2"}, Variation{VaryLease, "1s"})
	if err != nil {
		t.Fatal(err)
	}
	want := "|\n  pause redis1 for 2s at 1s\n  maybe 1/2 pause redis2 for 2s at 1s"
	if got := faultsText("", s.Faults); got != want || s.Implementations[0].Knobs["retry"] != "1ms" {
		t.Errorf("the scenario is\n%s", s.YAML())
	}
}
