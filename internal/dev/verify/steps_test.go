package verify

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// firstViolation explains the first of a few seeds that violates anything; nil if none does.
func firstViolation(t *testing.T, setup runner.Setup) (*runner.Outcome, story.Story) {
	t.Helper()
	for setup.Seed = 1; setup.Seed <= 6; setup.Seed++ {
		for _, setup.Trace = range []sim.TraceMode{sim.HashOnly, sim.Full} {
			o, err := runner.Finish(t, setup)
			if err != nil {
				t.Fatal(err)
			}
			choice, violated := o.Find(runner.Wanted{})
			if !violated {
				break
			} else if o.Evidence != nil {
				return o, artifact.Story(o, choice)
			}
		}
	}
	return nil, story.Story{}
}

func TestStepsOfTheLibrary(t *testing.T) {
	quick := []string{"lost-reply", "failover", "redlock-late-release", "zk-election", "zk-behind", "clock-skew"}
	verified := 0
	for _, s := range scenarios.Library() {
		i := slices.IndexFunc(s.Implementations, func(e scenarios.Expectation) bool { return len(e.Find) > 0 })
		if i < 0 || !long.IsRelease() && !slices.Contains(quick, s.Name) {
			continue
		}
		setup := runner.Setup{Scenario: s, Implementation: s.Implementations[i].Implementation}
		if o, told := firstViolation(t, setup); o != nil {
			if err := Steps(o, told); err != nil {
				t.Errorf("%s: %v\n%s", s.Name, err, told)
			}
			verified++
		}
	}
	t.Logf("%d counterexamples", verified)
	if verified < len(quick)/2 {
		t.Error("too few")
	}
}

func TestFalsifiedSteps(t *testing.T) {
	s, err := scenarios.Parse("test.yaml", []byte(`{name: test, lock: {name: job, lease: 1s}, clients: 2, replicas: 1,
  program: {c1: [lock, work 500ms, unlock], c2: [wait 200ms, lock, work 5ms, unlock]},
  faults: fail over redis after winning request of acquire of c1, heal: 2s, until: 3s}`))
	if err != nil {
		t.Fatal(err)
	}
	o, told := firstViolation(t, runner.Setup{Scenario: s, Implementation: "redis/setnx-px"})
	if o == nil {
		t.Fatal("nothing is violated")
	}
	if err := Steps(o, told); err != nil {
		t.Fatalf("%v\n%s", err, told)
	}
	request := slices.IndexFunc(told.Steps, func(s story.Step) bool { return s.Command != "" })
	fault := slices.IndexFunc(told.Steps, func(s story.Step) bool { return strings.Contains(s.Text, "fails over") })
	reword := func(s *story.Step, field *string, text string) {
		s.Text, *field = strings.Replace(s.Text, *field, text, 1), text
	}
	for name, falsify := range map[string]func(all []story.Step, s *story.Step){
		"client":   func(_ []story.Step, s *story.Step) { s.Machine = "c2" },
		"server":   func(_ []story.Step, s *story.Step) { s.Server = "replica1" },
		"command":  func(_ []story.Step, s *story.Step) { reword(s, &s.Command, "DEL job") },
		"argument": func(_ []story.Step, s *story.Step) { reword(s, &s.Command, s.Command+"0") },
		"reply":    func(_ []story.Step, s *story.Step) { reword(s, &s.Reply, "nil") },
		"loss":     func(_ []story.Step, s *story.Step) { reword(s, &s.Reply, s.Reply+" [not received]") },
		"no reply": func(_ []story.Step, s *story.Step) { reword(s, &s.Reply, "no reply") },
		"text":     func(_ []story.Step, s *story.Step) { s.Text = "GET job -> nil" },
		"time":     func(_ []story.Step, s *story.Step) { s.Time -= time.Microsecond },
		"sent":     func(_ []story.Step, s *story.Step) { s.Sent -= time.Microsecond },
		"order":    func(all []story.Step, _ *story.Step) { slices.Reverse(all) },
		"twice":    func(all []story.Step, s *story.Step) { all[request+1] = *s },
		"fault":    func(all []story.Step, _ *story.Step) { all[fault].Event = 0 },
	} {
		wrong := told
		wrong.Steps = slices.Clone(told.Steps)
		if falsify(wrong.Steps, &wrong.Steps[request]); Steps(o, wrong) == nil {
			t.Errorf("%s: not noticed\n%s", name, wrong)
		}
	}
	// The evidence and the steps agree, and the trace does not.
	for _, kind := range []sim.Kind{sim.KindSend, sim.KindDeliver} {
		other := *o
		other.Trace.Entries = slices.Clone(o.Trace.Entries)
		for i := range other.Trace.Entries {
			if m := &other.Trace.Entries[i]; m.Kind == kind {
				m.Time++
			}
		}
		if Steps(&other, told) == nil {
			t.Errorf("another time of %v: not noticed", kind)
		}
	}
}
