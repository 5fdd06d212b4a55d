package cputime

import (
	"testing"
	"time"
)

func TestMeter(t *testing.T) {
	const limit, period, before = 20 * time.Second, time.Second, time.Hour
	for name, test := range map[string]struct {
		perPeriod time.Duration
		runnable  bool
		periods   int
		starved   bool
	}{
		"a loop with a core of its own": {period, true, 20, false},
		"a loop on four cores":          {4 * period, true, 20, false},
		"a loop with a tenth of a core": {period / 10, true, 200, false},
		"a hundredth of a core":         {period / 100, true, 300, true},
		"a blocked process":             {0, false, 20, false},
	} {
		m, periods := Start(before), 0
		for m.Spent() < limit && !m.Starved(limit) {
			periods++
			m.Add(period, before+time.Duration(periods)*test.perPeriod, test.runnable)
		}
		if periods != test.periods || m.Starved(limit) != test.starved {
			t.Errorf("%s: ended after %d periods, starved: %t; want %d, %t", name, periods, m.Starved(limit),
				test.periods, test.starved)
		}
	}
}

func TestSelfAdvances(t *testing.T) {
	for first, i := Self(), 0; Self() == first; i++ {
		if i == 100_000_000 {
			t.Fatalf("the CPU time stays at %v", first)
		}
	}
}
