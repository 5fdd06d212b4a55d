package campaign

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestSweepRecordsItsWorkload(t *testing.T) {
	s, err := scenarios.Parse("w.yaml", []byte(`{name: w, clients: 2, until: 1s,
  profile: {redis-command: 1us, busy-machine: true},
  program: {c1: [lock, wait 7ms, work 1s, unlock], others: [wait 1ms..2ms, lock, write, work 5ms, unlock]}}`))
	if err != nil {
		t.Fatal(err)
	}
	cells, err := (&Sweep{
		Entrants: entrants(s, "redis/setnx-px"), Variations: [][]scenarios.Variation{variations(t, "retry=3ms")},
	}).plan()
	if err != nil {
		t.Fatal(err)
	}
	want := &measure.Workload{
		Work: []string{"1s", "5ms"}, Delay: []string{"1ms..2ms"}, Writes: true,
		Pause: "retry", Options: map[string]string{
			"retry": "3ms", "retry-max": "160ms", "jitter": "50%", "drift": "10000", "renew": "off", "tokens": "clock",
		},
	}
	if diff := cmp.Diff(want, cells[0].labels.Workload); diff != "" || !cells[0].labels.BusyProfile {
		t.Errorf("the profile's doubt is lost, or the workload differs:\n%s", diff)
	}
}
