package story_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

const (
	twoClients   = "clients: 2\nprogram: {c1: [lock, work 500ms, unlock], c2: [wait 20ms, lock, work 50ms, unlock]}\n"
	threeClients = "clients: 3\nprogram: {c1: [lock, work 5ms, unlock], c2: [wait 20ms, lock, work 900ms, unlock], " +
		"c3: [wait 1600ms, lock, work 5ms, unlock]}\n"
	onZooKeeper = "server: zookeeper\n" + twoClients
)

func TestCauses(t *testing.T) {
	overlap, stuck := checker.MutualExclusion, checker.Liveness
	for _, test := range []struct {
		bug, scenario  string
		property       checker.Property
		cause, pattern string
	}{
		{"no-owner-check", threeClients + "faults: cut holder-redis for 1500ms silent at 8ms", overlap, "deleted job", "L1"},
		{"overwrites", twoClients, overlap, "overwrote job", "L6"},
		{"fan-out", twoClients, overlap, "overwrote job", "L6"},
		{"short-ttl", twoClients, overlap, "a TTL of 0.050 s", "L5"},
		{"ignores-reply", twoClients, overlap, "had left no new data", "L9"},
		{"minority", twoClients + "servers: 3", overlap, "only 1 of 3 servers", ""},
		{"own-key", twoClients, overlap, "machines lock different keys", ""},
		{"counter", twoClients, overlap, "got the reply 2", ""},
		{"no-ttl", twoClients + "faults: crash c1 at 100ms", stuck, "c1 crashed", "L7"},
		{"sleeps", twoClients, stuck, "sent no further request", "L8"},
		{"no-queue", onZooKeeper, overlap, "still existed", ""},
		{"wrong-node", onZooKeeper, stuck, "returned the error", ""},
		{"panics", twoClients, checker.LockCode, "", ""},
	} {
		t.Run(test.bug, func(t *testing.T) {
			s := counterexample(t, test.bug, test.scenario, test.property)
			has := func(text, part string) bool { return strings.Contains(text, part) && (text == "") == (part == "") }
			if !has(s.Conclusion, test.cause) || !has(s.Mechanism, test.pattern) {
				t.Errorf("want the cause %q and the pattern %q:\n%s", test.cause, test.pattern, s)
			}
			if strings.HasPrefix(s.Title, "lost-wakeup") != (test.bug == "sleeps") {
				t.Errorf("the title is %q", s.Title)
			}
			if line := sourceLine(t, s.Source); !slices.Contains(strings.Fields(line), test.bug) {
				t.Errorf("%s is blamed: %s", s.Source, line)
			}
			text := strings.ReplaceAll(s.Wrapped(0), filepath.Dir(s.Source.File), ".")
			sample.Golden(t, filepath.Join("causes", test.bug+".txt"), []byte(text))
		})
	}
}

func counterexample(t *testing.T, bug, text string, property checker.Property) story.Story {
	t.Helper()
	s := exampleScenario(t, text)
	registerBroken(bug, s.Server)
	return explain(t, bug, s, property)
}

func exampleScenario(t *testing.T, text string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Parse("example.yaml", []byte("name: example\nlock: {lease: 1s}\nnetwork: 1ms\n"+
		"heal: 2s\nuntil: 3s\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func explain(t *testing.T, lock string, s *scenarios.Scenario, property checker.Property) story.Story {
	t.Helper()
	outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: lock, Seed: 1, Trace: sim.Full})
	if err != nil {
		t.Fatal(err)
	}
	choice, found := outcome.Find(runner.Wanted{Property: property})
	if !found {
		t.Fatalf("%s is not violated", property)
	}
	checkAgainstTrace(t, outcome)
	return artifact.Story(outcome, choice)
}

// checkAgainstTrace finds each executed request, with its times, among the messages that the engine traced.
func checkAgainstTrace(t *testing.T, outcome *runner.Outcome) {
	t.Helper()
	trace := outcome.Trace.Entries
	for _, e := range outcome.Evidence.Entries {
		if e.Kind == evidence.Executed && !slices.ContainsFunc(trace, func(m sim.Entry) bool {
			return m.Kind == sim.KindDeliver && m.Time == e.Time && m.From == e.Client && m.To == e.Server &&
				m.Text == strings.Join(e.Args, " ") && trace[m.Cause-1].Time == e.Sent
		}) {
			t.Errorf("the trace does not have %+v", e)
		}
	}
}

func sourceLine(t *testing.T, source story.Source) string {
	t.Helper()
	return strings.Split(readFile(t, filepath.Base(source.File)), "\n")[source.Line-1]
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
