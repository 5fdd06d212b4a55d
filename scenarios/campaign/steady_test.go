package campaign

import (
	"fmt"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// polling has 32 clients poll a server that serves 2,000 requests per second.
func polling(t *testing.T, until string, grants int) *measure.Summary {
	t.Helper()
	s, err := scenarios.Parse("poll.yaml", fmt.Appendf(nil, `{name: poll, clients: 2, until: %s, grace: 1s,
  profile: {redis-command: 500us}, program: {others: [lock, work 1ms, unlock, wait 1ms, repeat]}}`, until))
	if err != nil {
		t.Fatal(err)
	}
	sweep := &Sweep{
		Entrants:   []Entrant{{s, "redis/setnx-px"}},
		Options:    map[int]map[string]string{0: {"retry": "1ms", "retry-max": "1ms"}},
		Variations: [][]scenarios.Variation{variations(t, "clients=32")}, Seeds: scenarios.SeedsUpTo(1),
		Workers: testWorkers(1, "serve"), Grants: grants,
	}
	runs, err := sweep.Run(t.Context())
	if err != nil || len(runs) != 1 || runs[0].Summary == nil || runs[0].Result == checker.Violated {
		t.Fatalf("%+v, %v", runs, err)
	}
	return runs[0].Summary
}

func TestSteadyStateOfASaturatedServer(t *testing.T) {
	long.ForChange(t)
	short, long := polling(t, "100ms", 7), polling(t, "100ms", 14)
	if diff := cmp.Diff(short, polling(t, "40s", 7)); diff != "" {
		t.Errorf("the result depends on until:\n%s", diff)
	}
	rate := func(n int, s *measure.Summary) float64 { return float64(n) / s.Span.Seconds() }
	if a, b := rate(short.Got, short), rate(long.Got, long); short.Got < 7*32 || math.Abs(a/b-1) > 0.05 {
		t.Errorf("%.1f grants/s over %d grants, and %.1f over %d", a, short.Got, b, long.Got)
	}
	if served := rate(long.Requests, long); served > 2001 || served < 1950 || long.Busy < long.Span*98/100 {
		t.Errorf("the server serves %.0f requests/s, and is busy for %v of %v", served, long.Busy, long.Span)
	}
	if len(long.Unfinished) < 25 {
		t.Errorf("only %d waits are unfinished", len(long.Unfinished))
	}
}

func windowOf(t *testing.T, lock string, grants int) *measure.Window {
	t.Helper()
	s, err := scenarios.Parse("turns.yaml", fmt.Appendf(nil, `{name: turns, server: zookeeper, clients: 2, grants: %d,
  program: {others: [wait 2ms..20ms, lock, work 10ms, unlock, repeat]}}`, grants))
	if err != nil {
		t.Fatal(err)
	}
	sweep := &Sweep{
		Entrants: []Entrant{{s, lock}}, Variations: [][]scenarios.Variation{variations(t, "clients=12")},
		Seeds: scenarios.SeedsUpTo(1), Grants: grants,
	}
	runs, err := sweep.Run(t.Context())
	if err != nil || len(runs) != 1 || runs[0].Summary == nil {
		t.Fatalf("%+v, %v", runs, err)
	}
	return runs[0].Summary.Window
}

func TestShortRunIsLengthened(t *testing.T) {
	if w := windowOf(t, "zk/herd", 3); !w.ObeysLittlesLaw() || w.Rounds != 2 {
		t.Errorf("two rounds show the waits of a FIFO lock, but the window is %+v", w)
	}
	if w := windowOf(t, "zk/polling", 3); !w.ObeysLittlesLaw() || w.Rounds <= 2 {
		t.Errorf("an unfair lock needs more than two rounds, but the window is %+v", w)
	}
	t.Setenv("PICKLOCK_MAX_EVENTS", "500")
	if w := windowOf(t, "zk/herd", 3); w.ObeysLittlesLaw() || w.Rounds != 0 || w.Cut != measure.CutByEventLimit {
		t.Errorf("under a low event limit the window is %+v", w)
	}
}
