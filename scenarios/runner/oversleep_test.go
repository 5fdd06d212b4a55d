package runner

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestParseOversleep(t *testing.T) {
	for _, want := range []Oversleep{
		{After: 2},
		{After: 128, UntilHeal: true},
		{After: 2, Brief: true},
		{After: 2, Brief: true, UntilHeal: true},
	} {
		if got, err := ParseOversleep(want.String()); got != want || err != nil {
			t.Errorf("%q is read as %v (%v)", want, got, err)
		}
	}
	got, err := ParseOversleep("after-2-anywhere-paced-brief")
	if got != (Oversleep{After: 2, Brief: true}) || err != nil {
		t.Errorf("a stored value is read as %v (%v)", got, err)
	}
	for _, text := range []string{"", "2", "true", "after-", "after-0", "after--1", "after-+2", "after-2-until"} {
		if got, err := ParseOversleep(text); err == nil {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}

func TestSomeSeedsLeaveCountedAttemptsAlone(t *testing.T) {
	counting := 0
	for seed := range uint64(80) {
		if OversleepOf(&scenarios.Scenario{Name: "crash"}, seed).After > 100 {
			counting++
		}
	}
	if counting != 10 {
		t.Errorf("%d of 80 seeds, want 10", counting)
	}
}
