package forms

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// TestConditions expects the default seeds of the crossed cases to find each bug, to name the condition that it needs,
// and to pass the same lock without that bug.
func TestConditions(t *testing.T) {
	program := buildForMutants(t)
	replicated := Form{New: newWaiting, Lock: picklock.Lock{Replicated: true}}
	for _, bug := range []struct {
		needs   string // one of these conditions
		form    Form
		without string
	}{
		{"same-pid", Form{New: newNamed}, beyondProcess},
		{"same-hostname", Form{New: newNamed}, beyondHost},
		{"long-delay", Form{New: newBackingOff}, tokenPerHold},
		{"small-pool", Form{New: newDedicated}, closeOnError},
		{"constant-latency", Form{New: newAnnouncing}, randomBackOff},
		{"lagging-replica,cut-off-replica,split-brain", replicated, countReplicas},
		{"replaced-session", Form{New: newWatchful, Lock: zooKeeper(false)}, compareSessions},
		{"empty-restart", Form{New: newCautiousRedlock, Lock: picklock.Lock{Servers: 3}}, spareServer},
	} {
		bug.form.Lock.Lease = time.Second
		for _, without := range []string{bug.without, ""} {
			t.Run(bug.needs+"/"+map[bool]string{true: "correct", false: "broken"}[without == ""], func(t *testing.T) {
				if program == "" {
					picklock.Test(t, bug.form.Without(without))
					return
				}
				needed, failed := cross(t, program)
				named := slices.ContainsFunc(needed, func(name string) bool { return strings.Contains(bug.needs, name) })
				if failed != (without != "") || failed && !named {
					t.Errorf("failed = %t, under the conditions %v", failed, needed)
				}
			})
		}
	}
}

// cross runs the crossed cases on the lock of the calling test. It returns the conditions of the shrunk counterexample,
// or the one that raised its warning.
func cross(t *testing.T, program string) (conditions []string, failed bool) {
	t.Helper()
	row, done := runScenario(t, program, "crossed")
	defer done()
	if row.Catch == nil {
		return []string{string(scenarios.EmptyRestart)}, row.Showing(scenarios.EmptyRestart).Seeds > 0
	}
	found, err := kept.Reproduce(row, runner.Wanted{})
	if err != nil {
		t.Fatal(err)
	}
	shrink := found.Shrink()
	shrink.Runs, shrink.Events = 30, 500_000 // the conditions go first
	shrunk, err := shrink.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("seed %d: %s", found.Setup.Seed, kept.Shrunk(shrunk).Story)
	conditions = shrunk.Outcome.Timeline.Header.Conditions
	if before := found.Outcome.Timeline.Header.Conditions; len(before) > 3 && len(conditions) == len(before) {
		t.Errorf("shrinking has lifted none of %v", before)
	}
	return conditions, true
}
