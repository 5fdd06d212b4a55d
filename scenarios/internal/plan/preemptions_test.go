package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// Saved commands name a case by its seed, so the lines must not move the other cases.
func TestLinesOfALockComeLast(t *testing.T) {
	entry := impl.Entry{Library: true, Backend: scenarios.RedisMachine, Guarantees: impl.Guarantees{Renewed: true}}
	names := func(steps ...Step) (all []string) {
		survey := &Survey{Version: SurveyVersion, Steps: steps}
		writeCases(t, entry, survey, map[string]bool{})
		e, err := NewEnumeration(scenarios.Suite(entry, 1, time.Second)[0], entry.Guarantees)
		if err != nil {
			t.Fatal(err)
		}
		e.Survey = *survey
		for _, c := range e.Cases() {
			all = append(all, c.Name())
		}
		return all
	}
	line := func(role, source string, phase Phase) Step {
		return Step{Role: role, Name: source, Source: source, Kind: LineStep, Phase: phase, Behind: role == "waiter"}
	}
	work := Step{Role: "winner", Name: "work", Kind: WorkStep, Phase: DuringWork, Leased: true}
	got := names(line("winner", "a.go:1", BeforeWork), work, line("winner", "a.go:2", DuringWork),
		line("winner", "a.go:3", AfterWork), line("waiter", "a.go:4", BeforeWork))
	want := append(names(work), "winner/a.go:1/preempted", "winner/a.go:2/preempted", "winner/a.go:3/preempted",
		"waiter/a.go:4/preempted", "waiter/a.go:4/holder-releases", "winner/a.go:2/work-ends")
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
