package reports_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// TestRunsOfScenarios tells, draws and keeps what comes out of the scenarios that come with the program. It looks at
// nothing in particular: a scenario may change. What holds is that every violation is told in steps that begin with
// a cause, and that the text has no word of the machinery in it.
func TestRunsOfScenarios(t *testing.T) {
	long.ForChange(t)
	seeds, told := uint64(1), 0
	if long.IsRelease() {
		seeds = 3
	}
	for _, scenario := range scenarios.Library() {
		for _, expected := range scenario.Implementations {
			for seed := uint64(1); seed <= seeds && len(expected.Find) > 0; seed++ {
				outcome, err := runner.Run(t, runner.Setup{
					Scenario: scenario, Implementation: expected.Implementation, Seed: seed, Trace: sim.HashOnly,
				})
				if err != nil {
					t.Fatal(err)
				}
				for _, verdict := range outcome.Verdicts {
					for _, violation := range verdict.Violations {
						var finding *mechanism.Finding
						for i := range outcome.Mechanisms {
							if f := &outcome.Mechanisms[i]; cmp.Equal(f.Violation, violation) {
								finding = f
							}
						}
						readable(t, outcome.Timeline, story.Tell(outcome.Timeline, verdict.Property, violation, finding))
						told++
					}
				}
			}
		}
	}
	if told == 0 {
		t.Error("no violation was found in any scenario")
	}
}

// TestPagesOfScenarios makes the page of each fifth row, or of all when there is time. It must fit together.
func TestPagesOfScenarios(t *testing.T) {
	long.ForChange(t)
	rows := 0
	for _, scenario := range scenarios.Library() {
		for _, expected := range scenario.Implementations {
			if rows++; rows%25 != 0 && !long.IsRelease() {
				continue
			}
			outcome, err := runner.Run(t, runner.Setup{
				Scenario: scenario, Implementation: expected.Implementation, Seed: 1, Trace: sim.Full,
			})
			if err != nil {
				t.Fatal(err)
			}
			var text bytes.Buffer
			if err := outcome.Trace.WriteJSONL(&text); err != nil {
				t.Fatal(err)
			}
			trace, err := spacetime.ReadTrace(&text)
			shown := page.WithEvidence(outcome.Timeline, outcome.Verdicts, nil, trace, outcome.Evidence)
			if err = errors.Join(err, checkPage(shown)); err != nil {
				t.Errorf("%s with %s: %v", scenario.Name, expected.Implementation, err)
			}
		}
	}
}

// readable allows 15 steps. Faults are never omitted, so they come on top.
func readable(t *testing.T, tl *timeline.Timeline, story story.Story) {
	t.Helper()
	text, most := story.String(), 15
	for _, step := range story.Steps {
		if at, known := tl.Position(step.Event); known && tl.Events[at].F == history.FaultApplied {
			most++
		}
	}
	if len(story.Steps) == 0 || len(story.Steps) > most {
		t.Errorf("the story has %d steps:\n%s", len(story.Steps), text)
	}
	for _, word := range []string{"Violated:", "fault:", "record of somebody", "nemesis", "goroutine", "%!"} {
		if strings.Contains(text, word) {
			t.Errorf("the story has the word %q in it:\n%s", word, text)
		}
	}
}

// TestFolderOfARun keeps a traced run.
func TestFolderOfARun(t *testing.T) {
	scenario, err := scenarios.Load("dead-record")
	if err != nil {
		t.Fatal(err)
	}
	outcome, err := runner.Run(t, runner.Setup{
		Scenario: scenario, Implementation: "redis/getset", Seed: 1, Trace: sim.Full,
	})
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "run")
	err = reports.WriteFolder(dir, reports.Run{
		Timeline: outcome.Timeline, Verdicts: outcome.Verdicts, Findings: outcome.Mechanisms, Hash: outcome.Hash,
		Trace: outcome.Trace.WriteJSONL,
	})
	if err != nil {
		t.Fatal(err)
	}
	trace, err := os.ReadFile(filepath.Join(dir, "trace.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	if got := uint64(strings.Count(string(trace), "\n")); got != outcome.Trace.Count() {
		t.Errorf("the trace has %d lines, want %d", got, outcome.Trace.Count())
	}
}
