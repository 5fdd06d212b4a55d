package plan

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// A saved failure has its faults as text, so each aimed one must have a form in the grammar.
func TestAimedFaultsNameTheFirstCallAndCanBeSaved(t *testing.T) {
	call, aimed := WorkingCall{faults.Acquire: 2, faults.Release: 1, faults.OuterRelease: 1}, 0
	for _, backend := range []string{scenarios.RedisMachine, scenarios.ZooKeeperMachine} {
		entry := impl.Entry{Library: true, Backend: backend, Guarantees: enumeratedJob}
		for _, s := range scenarios.Suite(entry, 1, time.Second) {
			for seed := uint64(1); seed <= uint64(s.Seeds) && s.Aim; seed++ {
				concrete, added, err := Concrete(s, enumeratedJob, seed)
				if err != nil {
					t.Fatal(err)
				}
				drawn := append(Draw(concrete, scenarios.Expectation{}, seed, "").Faults, added...)
				for _, f := range call.Aim(concrete, drawn, seed) {
					aimed++
					last := f.When[len(f.When)-1]
					if err := f.Check(); err != nil || last.Nth > 1 || last.At > 0 || last.Request > call[last.Call] {
						t.Errorf("seed %d of %s has %q (%v)", seed, s.Name, f, err)
					}
				}
			}
		}
	}
	if aimed == 0 {
		t.Error("no fault was aimed")
	}
}

func TestAimSwapsC1WithTheFirstCaller(t *testing.T) {
	s, err := scenarios.Parse("s", []byte("name: s\nclients: 3\nprogram:\n  c2: [run 1s]\n  others: [wait 1s, run 1s]\n"))
	if err != nil {
		t.Fatal(err)
	}
	for written, want := range map[string]string{
		"crash c1 after request #3 of acquire #2":    "crash c2 after acquire",
		"pause c2 for 1s in section #2 of c3":        "pause c1 for 1s in section of c3",
		"lose request of c1>redis before renewal #3": "lose request of c2>redis before renewal #3 or before release",
		"down redis for 1s at start":                 "down redis for 1s at start",
	} {
		drawn, err := faults.Parse(written)
		if err != nil {
			t.Fatal(err)
		}
		if got := (WorkingCall{faults.Acquire: 2}).Aim(s, faults.Plan{drawn}, 1)[0].String(); got != want {
			t.Errorf("%q becomes %q, want %q", written, got, want)
		}
	}
}
