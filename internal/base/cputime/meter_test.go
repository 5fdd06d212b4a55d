package cputime

import (
	"testing"
	"time"
)

func TestMeter(t *testing.T) {
	const limit, period, before = 20 * time.Second, time.Second, time.Hour
	for name, test := range map[string]struct {
		threads    int
		cpu, delay time.Duration // of each thread in each period
		runnable   bool
		periods    int
		starved    bool
	}{
		"a loop with a core of its own":      {1, period, 0, true, 20, false},
		"a loop on four cores":               {4, period, 0, true, 20, false},
		"a loop with a tenth of a core":      {1, period / 10, 0, true, 200, false},
		"three threads with a tenth each":    {3, period / 10, 0, true, 200, false},
		"a loop passed among many threads":   {50, period / 50, 0, true, 80, false},
		"a hundredth of a core":              {1, period / 100, 0, true, 300, true},
		"a blocked process":                  {1, 0, 0, false, 20, false},
		"a loop that sleeps half the time":   {1, period / 2, 0, false, 20, false},
		"seen asleep, but mostly in a queue": {1, period / 20, period * 9 / 10, false, 200, false},
	} {
		after := func(periods int) Usage {
			cpu, n := before+time.Duration(periods)*test.cpu, time.Duration(test.threads)
			u := Usage{n * cpu, map[int]time.Duration{}, n * time.Duration(periods) * test.delay, test.runnable}
			for id := range test.threads {
				u.Threads[id] = cpu
			}
			return u
		}
		m, periods := Start(after(0)), 0
		for m.Spent() < limit && !m.Starved(limit) {
			periods++
			m.Add(period, after(periods))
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
