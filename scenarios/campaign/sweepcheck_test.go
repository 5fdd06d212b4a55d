package campaign

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/scenarios"
)

func sweepIn(t *testing.T, scenario, vary, find string, locks ...string) *Sweep {
	t.Helper()
	s, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	return &Sweep{
		Entrants: entrants(s, locks...), Variations: [][]scenarios.Variation{variations(t, vary)}, Find: find,
		Seeds: scenarios.SeedsUpTo(1),
	}
}

func TestSweepCheck(t *testing.T) {
	for _, c := range []struct {
		vary, find, refusal string
		notes               int
	}{
		{"skew c2=-100ms,100ms", "R1,clobber", "", 0},
		{"clients=3", "L1", "black-box: true", 0},
		{"clients=3", "order", "guarantees no order", 0},
		{"clients=3", "token-order", "no fencing token", 0},
		{"clients=3", "R1,Z3", "did you mean R1", 0},
		{"clients=3", "M1", "several servers", 0},
		{"skew c9=1ms", "", `no machine "c9"`, 0},
		{"pause c2 for ? at 1s=0s,1ms", "", "ends all faults at 100ms", 0},
		{"crash c2 at ?=50ms,1s", "", "", 0},
		{"pause c2 for ? at 50ms=50ms", "", "", 0},
		{"pause c2 for ? at 50ms=50ms,51ms,1s", "", "", 1},
	} {
		notes, err := sweepIn(t, "dead-record", c.vary, c.find, "redis/getset").Check()
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) ||
			len(notes) != c.notes {
			t.Errorf("%s, find %q: got %q and %v, want %d notes and %q", c.vary, c.find, notes, err, c.notes, c.refusal)
		}
	}
}

func TestSweepRefusesWhatOneLockCannotShow(t *testing.T) {
	for find, refusal := range map[string]string{
		"clobber,R1,stuck": "", "not-early": "only a built-in lock's decoded data", "R13": "only decoded data show",
		"release": "checked differently", "liveness": "checked differently", "Z3": "on ZooKeeper",
	} {
		sweep := sweepIn(t, "dead-record", "clients=3", find, "redis/getset", "redis/getset-repaired")
		blackBox := *sweep.Entrants[1].Scenario
		blackBox.BlackBox = true
		sweep.Entrants[1].Scenario = &blackBox
		_, err := sweep.Check()
		if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
			t.Errorf("--find %s: got %v, want %q", find, err, refusal)
		}
	}
}

// The library's scenarios are known to show the patterns that they name.
func TestSweepRefusesNoPatternThatOccurs(t *testing.T) {
	checked := 0
	for _, s := range scenarios.Library() {
		for _, e := range s.Implementations {
			lock, err := (&Sweep{}).Locks.Catalogue().Lookup(e.Implementation)
			if err != nil {
				t.Fatal(err)
			}
			for _, find := range e.Find {
				checked++
				if why := Unmeasurable(s, lock, find.What); why != "" {
					t.Errorf("%s: %s", s.Name, why)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("the library expects nothing")
	}
}

func TestSweepRunsSayWhatTheyDidNotTest(t *testing.T) {
	for vary, want := range map[string][]bool{
		"pause c3 for ? on c3 before GETSET=0s,1ms": {false, true}, // the race comes after the heal
		"pause c1 for ? on c1 before SETNX=0s,1ms":  {false, false},

		"skew c2=-1ms,0s": {false, false},
	} {
		runs, err := sweepIn(t, "dead-record", vary, "R1,order,clobber,liveness,lock-code", "redis/getset").Run(t.Context())
		if err != nil || len(runs) != len(want) {
			t.Fatalf("%s: %d runs, %v", vary, len(runs), err)
		}
		for i, run := range runs {
			missed := slices.Contains(run.MissedFaults, measure.VariedFault)
			if missed != want[i] || !slices.Equal(run.Unchecked, []string{"order"}) {
				t.Errorf("%s: missed faults: %q; unchecked: %q; %s", run.Varied(), run.MissedFaults, run.Unchecked, run.Error)
			}
		}
	}
}
