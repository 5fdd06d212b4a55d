package artifact

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

func TestStoryShowsTheOutputUpToTheViolation(t *testing.T) {
	outcome := &runner.Outcome{Timeline: checker.NewTimeline(&history.History{})}
	for i := range 40 {
		outcome.Output = append(outcome.Output,
			sim.Output{At: time.Duration(i) * time.Second, Machine: "c1", Text: fmt.Sprintf("\x1b[31mline %d\n", i)})
	}
	s := Story(outcome, runner.Choice{Violation: checker.Violation{To: 29 * time.Second}})
	got := s.Sections[len(s.Sections)-1]
	if !strings.Contains(got.Title, "last 20 of 30") || len(got.Lines) != 20 ||
		got.Lines[19] != ` 29.000 s  c1  \x1b[31mline 29` {
		t.Errorf("got %q", got)
	}
}

// A lock that is not deterministic can fail a probe, and pass it in the rerun that records the calls.
func TestFailedProbeWithoutCallsIsExplained(t *testing.T) {
	for lock, server := range map[string]string{"redis/setnx-px": "redis", "zk/fair": "zookeeper"} {
		s, err := scenarios.Parse("s.yaml", []byte("name: s\nblack-box: true\nclients: 2\nuntil: 2s\nserver: "+server+
			"\nprogram: {others: [lock, unlock]}"))
		if err != nil {
			t.Fatal(err)
		}
		setup := runner.Setup{Scenario: s, Implementation: lock, Seed: 1, Trace: sim.Full}
		outcome, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		h := *outcome.Timeline.History
		workload := slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.F == history.Probe })
		last := workload[len(workload)-1]
		for _, probe := range []string{
			history.ProbeAcquire, history.ProbeReturn, history.ProbeRelease, history.ProbeExclusion, history.ProbePermits,
			history.ProbeRenewal, history.ProbeExtend, history.ProbeToken, history.ProbeQuery, history.ProbeLeftover,
			history.ProbeTry, history.ProbeRefusal, history.ProbeClobber,
		} {
			h.Events = append(workload, history.Event{
				Index: last.Index + 1, Time: last.Time, Process: history.ProcessFault, Node: "c2", Key: h.Header.Lock,
				Type: history.Fail, F: history.Probe, Command: probe, Error: "failed",
			})
			outcome.Timeline = checker.NewTimeline(&h)
			outcome.Verdicts = checker.CheckTimeline(outcome.Timeline, checker.Options{})
			choice, found := outcome.Defect(nil)
			if !found || len(choice.Violation.Processes) > 0 {
				t.Errorf("%s, %s: want a violation without a process, got %+v", lock, probe, choice.Violation)
				continue
			}
			if err := reports.WriteFolder(filepath.Join(t.TempDir(), "run"), Of(setup, outcome, choice)); err != nil {
				t.Errorf("%s, %s: %v", lock, probe, err)
			}
		}
	}
}
