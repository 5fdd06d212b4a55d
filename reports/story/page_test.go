package story_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// The second thread of c1 outlives its lease, and its release deletes the key of the first.
func TestPageOfTwoThreads(t *testing.T) {
	s := exampleScenario(t, "clients: 2\nprogram: {c1: [try, unlock, wait 1100ms, lock, work 900ms, unlock], "+
		"c1/2: [wait 50ms, lock, work 5ms, unlock], c2: [wait 1600ms, lock, work 5ms, unlock]}\n"+
		"faults: 'delay c1>redis by 1400ms on c1 before DEL #2'")
	registerBroken("no-owner-check", s.Server)
	setup := runner.Setup{Scenario: s, Implementation: "no-owner-check", Seed: 1, Trace: sim.Full}
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	choice, found := outcome.Find(runner.Wanted{Property: checker.MutualExclusion})
	run, text := artifact.Of(setup, outcome, choice), new(bytes.Buffer)
	if err := run.Trace(text); err != nil || !found {
		t.Fatalf("overlap: %t, error: %v", found, err)
	}
	trace, err := spacetime.ReadTrace(text)
	if err != nil {
		t.Fatal(err)
	}
	p := page.WithEvidence(run.Timeline, run.Verdicts, run.Story, trace, run.Evidence)

	var keys, thread []string
	for _, bar := range p.Bars {
		if bar.Kind == spacetime.Lease {
			keys = append(keys, strings.TrimSpace(p.Lanes[bar.Owner].Name+" "+bar.Ending))
		}
	}
	if want := []string{"c1", "c1/2 job expires", "c1", "c2"}; !slices.Equal(keys, want) {
		t.Errorf("the key's bars are %q, want %q", keys, want)
	}
	for _, e := range p.Events {
		if e.Lane != spacetime.None && p.Lanes[e.Lane].Name == "c1/2" {
			thread = append(thread, strings.ToLower(strings.Fields(e.Label)[0]))
		}
	}
	if want := strings.Fields("lock set ok acquired unlock del 1 unlock"); !slices.Equal(thread, want) {
		t.Errorf("the lane c1/2 has %q, want %q", thread, want)
	}
	if !slices.ContainsFunc(p.Bands, func(b spacetime.Band) bool {
		return b.Kind == spacetime.Violation && b.From == choice.Violation.From && b.To == choice.Violation.To
	}) {
		t.Errorf("no band marks the violation: %+v", p.Bands)
	}

	dir := filepath.Join(t.TempDir(), "run")
	if err := reports.WriteFolder(dir, run); err != nil {
		t.Fatal(err)
	}
	if x, err := index.Scan(os.DirFS(dir)); err != nil || x.Runs[0].Defect != "overlap/deleted/release" {
		t.Errorf("the index is %+v, error: %v", x, err)
	}
}
