package sweep

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
)

func TestCaptionSeparatesTheVariedFault(t *testing.T) {
	totals := totalsOf([]measure.SweepRun{
		{Value: "0s", Workload: &measure.Workload{Faults: []string{"crash c2 at 3s"}}},
		{Value: "2s", Workload: &measure.Workload{Faults: []string{"crash c2 at 3s", "pause c1 for 2s at 1s"}}},
	})
	if got, want := totals.faultsNote(),
		`Faults: c2 crashes at 3 s; varied from none to "c1 is paused for 2 s at 1 s".`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestCaptionOfALoopNamesNoWorkOrThinkTime(t *testing.T) {
	points := []measure.SweepRun{{Clients: 3, Workload: &measure.Workload{Loop: true, Think: []string{"0s..2s"}}}}
	got, want := Conditions(points), "Workload: 3 clients; delay before a loop starts 0 to 2 s; one-way latency"
	if !strings.HasPrefix(got, want) {
		t.Errorf("got  %s\nwant %s ...", got, want)
	}
}
