package runner

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestGetSetOnItsLocalClock(t *testing.T) {
	const text = `name: skew
lock: {lease: 500ms}
clients: 2
network: 1ms
program:
  c1: [lock, work 300ms, unlock]
  c2: [wait 20ms, lock, work 20ms, unlock]
`
	const local = "implementations: {redis/getset: {knobs: {clock: local}}}\n"
	for keys, want := range map[string]string{
		"faults: clock c2 offset +300ms\n":                            "",
		"faults: clock c2 offset +300ms\n" + local:                    "R36",
		"faults: clock c2 offset +300ms\ntimeserver: false\n" + local: "R36",
		"faults: clock c2 offset +100ms\n" + local:                    "",
		"faults: clock timeserver step +300ms at 100ms\n" + local:     "",
	} {
		s, err := scenarios.Parse("skew.yaml", []byte(text+keys))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := Finish(t, Setup{Scenario: s, Implementation: "redis/getset", Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		choice, overlaps := outcome.Find(Wanted{Property: checker.MutualExclusion, Mechanism: want})
		if overlaps != (want != "") {
			t.Errorf("%s: want the pattern %q, got %q and %v", strings.TrimSpace(keys), want, choice.Violation.Text,
				outcome.Mechanisms)
		}
	}
}
