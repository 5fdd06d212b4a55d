package corpus

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	tier "github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

var rewriteVerdicts = flag.Bool("rewrite-verdicts", false, "write the files that TestApplications compares with")

// TestApplications runs all enumerated cases of each Go job and loop. A correct one must pass them, and a broken one
// must violate the recorded properties, in each variant that PICKLOCK_CORPUS_VARIANT can name.
func TestApplications(t *testing.T) {
	if !*findFlag {
		tier.ForRelease(t)
	}
	const file = "testdata/applications.json"
	want := map[string]string{}
	if text, err := os.ReadFile(file); err != nil || json.Unmarshal(text, &want) != nil {
		t.Fatalf("%s cannot be read: %v", file, err)
	}
	var done sync.Map
	t.Cleanup(func() {
		if *rewriteVerdicts {
			for name, got := range done.Range {
				want[name.(string)] = got.(string)
			}
			maps.DeleteFunc(want, func(_, violated string) bool { return violated == "" })
			text, _ := json.MarshalIndent(want, "", " ")
			writeFile(t, file, string(text)+"\n")
		}
	})
	isJobOrLoop := func(r row) bool { return strings.HasPrefix(r.name(), "job-") || strings.HasPrefix(r.name(), "loop-") }
	forSomeRows(t, isJobOrLoop, func(t *testing.T, r row, w *worker) {
		for _, bug := range []string{r.bug, ""} {
			name := r.lockName(bug)
			if _, seen := done.LoadOrStore(name, ""); seen || r.design.function == nil {
				continue
			}
			first := violatedSteps(t, w.lock(t, r, bug), r.design == renewJob || r.design == watchedJob)
			got := strings.Join(slices.Sorted(maps.Keys(first)), " ")
			if done.Store(name, got); bug == "" && got != "" || got != want[name] && !*rewriteVerdicts {
				t.Errorf("%s violates %v, want %q", name, first, want[name])
			}
		}
	})
}

// violatedSteps has the first case that violates each property. A design that never stops its work, to test the rules
// for such jobs, has one kind of overlap with and without a bug, which is left out.
func violatedSteps(t *testing.T, l *testedLock, neverStops bool) map[string]string {
	t.Helper()
	first, row := map[string]string{}, runSteps(t, l)
	for _, p := range row.Properties {
		if p.Violated > 0 {
			first[string(p.Property)] = row.CaseOf(p.First.Seed)
		}
	}
	isOtherOverlap := func(d campaign.Defect) bool { return d.Property == checker.MutualExclusion && d.Name != noDeadline }
	if neverStops && !slices.ContainsFunc(row.Defects, isOtherOverlap) {
		delete(first, string(checker.MutualExclusion))
	}
	return first
}

// runSteps runs all enumerated cases of a lock.
func runSteps(t *testing.T, l *testedLock) *campaign.Row {
	t.Helper()
	c := campaign.Campaign{
		Scenarios: []*scenarios.Scenario{stepsOf(l).Scenario}, Implementations: []string{l.entry.Name}, Locks: l.locks,
		Oversleep: true, NameDefects: true,
		Workers: campaign.Workers{Command: workerCommand(l.worker.program, l.entry.Name)},
	}
	rows, err := c.Run(t.Context())
	if err != nil || rows[0].Failures.Seeds+rows[0].Unstable.Seeds+rows[0].Unsupported.Seeds > 0 {
		t.Fatalf("%s: %v %v", l.entry.Name, err, rows[0].Judgement)
	}
	return rows[0]
}
