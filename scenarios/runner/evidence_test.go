package runner

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// TestEvidence checks that observing a run does not change it, that each change starts from the value that the one
// before has left, and that requests have a source line in the lock.
func TestEvidence(t *testing.T) {
	requests, located := map[string]int{}, map[string]int{}
	quick := []string{"dead-record", "lost-reply", "zk-behind", "zk-short-session"}
	for _, s := range scenarios.Library() {
		if !long.Tests() && !slices.Contains(quick, s.Name) || len(s.Implementations) == 0 {
			continue
		}
		setup := Setup{Scenario: s, Implementation: s.Implementations[0].Implementation, Seed: 1}
		plain, err := Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		setup.Trace = sim.Full
		traced, err := Finish(t, setup)
		if err != nil || plain.Evidence != nil || plain.Hash != traced.Hash {
			t.Fatalf("%s: error %v, hashes %x and %x", s.Name, err, plain.Hash, traced.Hash)
		}
		data := map[string]*evidence.Value{}
		for _, e := range traced.Evidence.Entries {
			for _, c := range e.Changes {
				if diff := cmp.Diff(data[c.Store+c.Key], c.Before); diff != "" {
					t.Fatalf("%s: %+v starts from another value:\n%s", s.Name, e, diff)
				}
				data[c.Store+c.Key] = c.After
			}
			if e.Kind == evidence.Executed && e.Time > 0 {
				requests[s.Server]++
				if len(e.Stack) > 0 && strings.Contains(e.Stack[len(e.Stack)-1].Function, "/impl/") {
					located[s.Server]++
				}
			}
		}
	}
	for _, server := range []string{"redis", scenarios.ZooKeeperMachine} {
		if n := requests[server]; n == 0 || located[server]*100 < n*99 {
			t.Errorf("%s: %d of %d requests have a source line", server, located[server], n)
		}
	}
}
