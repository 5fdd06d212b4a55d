package scenarios

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// fullSuites are the suites of locks with every guarantee, by topology.
func fullSuites(lease time.Duration) map[string][]*Scenario {
	of := func(backend string, servers int, replicated bool) []*Scenario {
		return Suite(impl.Entry{Library: true, Backend: backend, Guarantees: impl.Guarantees{
			Renewed: true, Reentrant: true, CleansUp: true, SharedHandle: true, Replicated: replicated,
		}}, servers, lease)
	}
	return map[string][]*Scenario{
		"redis": of(RedisMachine, 1, false), "redlock": of(RedisMachine, 5, true),
		"zookeeper": of(ZooKeeperMachine, 1, false), "ensemble": of(ZooKeeperMachine, 1, true),
	}
}

// TestSuiteGolden shows which scenarios a change affects. Their seeds then give other runs, which can change how often
// an accepted defect occurs. If that is meant, run it with -rewrite.
func TestSuiteGolden(t *testing.T) {
	var lines []string
	for topology, suite := range fullSuites(time.Second) {
		for _, s := range suite {
			s.About, s.Needs, s.Seeds = "", "", 1
			sum := sha256.Sum256(s.YAML())
			lines = append(lines, fmt.Sprintf("%s %s %x\n", topology, s.Name, sum[:6]))
		}
	}
	slices.Sort(lines)
	sample.Golden(t, "suite.txt", []byte(strings.Join(lines, "")))
}

// Workers are sent the text, so it must say all that fitting has done.
func TestSuiteTextParsesAtExtremeLeases(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for _, lease := range []time.Duration{time.Millisecond, 4 * time.Minute, time.Hour} {
		for topology, suite := range fullSuites(lease) {
			for _, s := range suite {
				if back, err := Parse(s.Name, s.Text); err != nil || string(back.YAML()) != string(s.Text) {
					t.Errorf("%s, lease %v: %v\n%s", topology, lease, err, s.Text)
				}
			}
		}
	}
}

func TestSuiteKeysInOwnFile(t *testing.T) {
	for _, test := range []struct{ keys, want string }{
		{"servers: 5\nfaults: crash minority at 1s", "|\n  crash redis4 at 1s\n  crash redis5 at 1s\nuntil"},
		{"server: zookeeper\nfaults: cut c1-server for 1s at 1s", "|\n  cut c1-zookeeper for 1s at 1s\nuntil"},
		{"servers: 2\nfaults: down server for 1s at 1s", "  down redis1 for 1s at 1s\n  maybe 1/2 down redis2 for"},
		{"faults: crash minority at 1s", "a minority needs at least three servers"},
		{"target: Re-entry,renewal", "target: re-entry, renewal\n"},
		{"target: unlock", `target "unlock": want acquire`},
		{"needs: redis, luck", `needs "luck": want`},
		{"differ: {c1: {lease: 0.5 leases}}", "c1: {lease: 5s}"},
		{"differ: {c1: {lease: 11s}}", "want a duration up to the scenario's lease"},
		{"differ: {c1: {lease: 1s}}", "must end within half of 1s"},
	} {
		s, err := Parse("own.yaml", []byte("name: own\nclients: 1\nprogram: {c1: [lock, work 1s, unlock]}\n"+test.keys))
		got := fmt.Sprint(err)
		if err == nil {
			got = string(s.YAML())
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%s\ngot %s\nwant %s", test.keys, got, test.want)
		}
	}
}
