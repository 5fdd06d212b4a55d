package campaign

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

func entrants(s *scenarios.Scenario, locks ...string) (all []Entrant) {
	for _, lock := range locks {
		all = append(all, Entrant{s, lock})
	}
	return all
}

func variations(t *testing.T, text string) []scenarios.Variation {
	t.Helper()
	v, err := scenarios.ParseVariations(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestParseVariations(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"clients=16,2,4", "clients=2 clients=4 clients=16"},
		{"lease=10s, 500ms", "lease=500ms lease=10s"},
		{"latency=5ms,1ms..3ms", "latency=1ms..3ms latency=5ms"},
		{"pause c1 for ? at 2s=1s,500ms", "pause c1 for ? at 2s=500ms pause c1 for ? at 2s=1s"},
		{"clock c1 drift +?=900ppm,50ppm", "clock c1 drift +?=50ppm clock c1 drift +?=900ppm"},
	} {
		var got []string
		for _, v := range variations(t, test.text) {
			got = append(got, v.String())
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%q gives %v, want %s", test.text, got, test.want)
		}
	}
	for _, bad := range []string{
		"", "clients", "clients=", "clients=2,", "clients=0", "clients=1001", "clients=2,2", "clients=x", "lease=0s",
		"lease=-1s",
		"lease=1", "latency=3ms..1ms", "two words=red", "retry=", "work=soon", "skew c2=much",
		"pause c1 for ? at 2s=much", "pause c1 fro ? at 2s=1s", "pause c1 for ? at ?=1s",
	} {
		if got, err := scenarios.ParseVariations(bad); err == nil || strings.Contains(err.Error(), "\n") {
			t.Errorf("ParseVariations(%q) returns %v, %v", bad, got, err)
		}
	}
}

// FuzzParseVariations checks that what is read comes in order and reads back as it is written.
func FuzzParseVariations(f *testing.F) {
	for _, seed := range []string{
		"clients=2,4,8", "lease=1s,10s", "latency=1ms,2ms..5ms", "clients=,", "=", "lease=1s..2s",
		"pause c1 for ? at 2s=500ms,1s",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		all, err := scenarios.ParseVariations(text)
		if err != nil {
			return
		}
		for i, v := range all {
			if i > 0 && v.Number() < all[i-1].Number() {
				t.Errorf("%q: %s comes after %s", text, v, all[i-1])
			}
			again, err := scenarios.ParseVariations(v.String())
			if err != nil || len(again) != 1 || again[0] != v {
				t.Errorf("%q: %s reads back as %v, %v", text, v, again, err)
			}
		}
	})
}

func TestVariationsApply(t *testing.T) {
	s := mustLoad(t, "zk-herd")
	clients, err := variations(t, "clients=22")[0].Apply(s)
	if err != nil || clients.Clients != 22 || s.Clients != 20 {
		t.Errorf("clients: %v, %v", clients.Clients, err)
	}
	if got := clients.Programs["c22"]; !cmp.Equal(got, s.Programs["c20"], cmp.AllowUnexported(scenarios.Step{})) {
		t.Errorf("a further client does %v", got)
	}
	if _, has := s.Programs["c21"]; has {
		t.Error("the scenario itself has got more clients")
	}
	lease, err := variations(t, "lease=1s")[0].Apply(s)
	if err != nil || lease.Lease != time.Second || lease.Grace != s.Grace || s.Lease != 10*time.Second {
		t.Errorf("lease: %v, %v, %v", lease.Lease, lease.Grace, err)
	}
	latency, err := variations(t, "latency=1ms..4ms")[0].Apply(s)
	if err != nil || latency.Latency.Min != time.Millisecond || latency.Latency.Max != 4*time.Millisecond {
		t.Errorf("latency: %v, %v", latency.Latency, err)
	}
}

// TestVaryFault checks that a fault takes the place of those that are the same but for its size, also where a lock has
// faults of its own, and is added where there is none.
func TestVaryFault(t *testing.T) {
	s := mustLoad(t, "paused-holder")
	own, _ := s.Expects("redis/getset")
	for _, test := range []struct {
		vary, want string
		more       int
	}{
		{"pause holder for ? at 50ms..300ms=1500ms", "pause holder for 1.5s at 50ms..300ms", 0},
		{"clock c3 drift +?=200ppm", "clock c3 drift +200ppm at start", 1},
	} {
		varied, err := variations(t, test.vary)[0].Apply(s)
		if err != nil {
			t.Fatal(err)
		}
		e, _ := varied.Expects("redis/getset")
		got := varied.FaultsFor(e)
		if len(got) != len(s.FaultsFor(own))+test.more ||
			!slices.ContainsFunc(got, func(f faults.Template) bool { return f.String() == test.want }) {
			t.Errorf("%s gives the faults %v, want %q among them", test.vary, got, test.want)
		}
	}
}

// TestFaultsOnPaper holds sizes of faults against the bounds that follow on paper from lease and latency, as the
// scenarios say: two latencies below them a lock holds, two above it breaks.
func TestFaultsOnPaper(t *testing.T) {
	const ms = time.Millisecond
	for _, test := range []struct {
		scenario, lock, vary string
		leases               []time.Duration
		bound                func(lease, latency time.Duration) time.Duration // nil = nothing breaks it
	}{
		{
			"envelope-clock", "redis/getset", "clock timeserver step +? at 1s",
			[]time.Duration{4000 * ms, 10000 * ms},
			func(lease, latency time.Duration) time.Duration { return lease + 2*ms - 2000*ms - 6*latency },
		},
		{
			"envelope-pause", "redis/setnx-px!no-validity-check", "pause c1 for ? on c1 after EVAL",
			[]time.Duration{1000 * ms, 2000 * ms},
			func(lease, latency time.Duration) time.Duration { return lease + ms + 3*latency - 500*ms },
		},
		{"envelope-pause", "redis/setnx-px", "pause c1 for ? on c1 after EVAL", []time.Duration{500 * ms, 1000 * ms}, nil},
		{
			"envelope-drift", "redis/setnx-px", "clock c1 drift -?",
			[]time.Duration{2000 * ms, 4000 * ms},
			func(lease, latency time.Duration) time.Duration { // in nanoseconds a millisecond: parts per million
				believes, lasts := lease-lease/100-2*ms, lease+ms+6*latency
				return 1e6 * (lasts - believes) / lasts
			},
		},
		{
			"envelope-session", "zk/go-zookeeper", "pause c1 for ? on c1 before WRITE",
			[]time.Duration{2000 * ms, 4000 * ms},
			func(timeout, latency time.Duration) time.Duration {
				tick := timeout / 4 // as the scenario's ZooKeeper has it
				return ((9*latency+timeout)/tick+1)*tick - 11*latency
			},
		},
	} {
		for _, lease := range test.leases {
			for _, latency := range []time.Duration{ms, 4 * ms} {
				s := *mustLoad(t, test.scenario)
				s.Lease, s.Latency = lease, sim.Fixed(latency)
				breaks := func(size time.Duration) bool {
					value := size.String()
					if strings.Contains(test.vary, "drift") {
						value = strconv.Itoa(int(size)) + "ppm"
					}
					varied, err := scenarios.Variation{Quantity: scenarios.Quantity(test.vary), Value: value}.Apply(&s)
					if err != nil {
						t.Fatal(err)
					}
					outcome, err := runner.Run(t, runner.Setup{Scenario: varied, Implementation: test.lock, Seed: 1})
					if err != nil || outcome.Err != nil {
						t.Fatal(err, outcome)
					}
					_, broken := outcome.Find(runner.Wanted{Property: checker.MutualExclusion})
					return broken
				}
				if test.bound == nil {
					if breaks(lease) || breaks(lease*19/10) {
						t.Errorf("%s, %s, lease %v, latency %v: a pause breaks it", test.scenario, test.lock, lease, latency)
					}
					continue
				}
				bound, off := test.bound(lease, latency), 2*latency
				if strings.Contains(test.vary, "drift") {
					off = 1e6 * off / lease
				}
				if breaks(bound-off) || !breaks(bound+off) {
					t.Errorf("%s, %s, lease %v, latency %v: on paper it breaks from %v", test.scenario, test.lock, lease, latency,
						bound)
				}
			}
		}
	}
}

// TestCombinations runs every value of one quantity with every value of the others, as plots need them: the first
// quantity is their axis.
func TestCombinations(t *testing.T) {
	var got []string
	for _, c := range combinations([][]scenarios.Variation{
		variations(t, "clients=2,4"), variations(t, "lease=1s"), variations(t, "latency=1ms,5ms"),
	}) {
		got = append(got, joined(c))
	}
	want := []string{
		"clients=2 lease=1s latency=1ms", "clients=4 lease=1s latency=1ms",
		"clients=2 lease=1s latency=5ms", "clients=4 lease=1s latency=5ms",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// TestSweepCountsHandoffs holds the locks to what they were built for: where everybody polls, a handoff costs the more
// requests the more are waiting, and wakes nobody; in a queue it costs the same and wakes one.
func TestSweepCountsHandoffs(t *testing.T) {
	sweep := &Sweep{
		Entrants:   entrants(mustLoad(t, "zk-herd"), "zk/fair", "zk/fair-repaired", "zk/go-zookeeper", "zk/polling"),
		Variations: [][]scenarios.Variation{variations(t, "clients=2,10,40")}, Seeds: scenarios.SeedsUpTo(1),
		Workers: testWorkers(2, "serve"),
	}
	done := 0
	sweep.Progress = func(n, all int) {
		if done++; n != done || all != 12 {
			t.Errorf("the progress is %d of %d, want %d of 12", n, all, done)
		}
	}
	runs, err := sweep.Run(t.Context())
	if err != nil || len(runs) != 12 {
		t.Fatalf("%d runs: %v", len(runs), err)
	}
	queued := map[string]func(clients int) int{
		"zk/fair": func(n int) int { return 5 * n }, "zk/fair-repaired": func(n int) int { return 6 * n },
		"zk/go-zookeeper": func(n int) int { return 5*n + 1 },
	}
	polled := 0 // requests of zk/polling for 100 handoffs, with fewer clients
	for _, r := range runs {
		if r.Summary == nil || r.Result != checker.Holds {
			t.Fatalf("%s, %s: %q %s", r.Implementation, r.Value, r.Result, r.Error)
		}
		s := r.Summary
		if s.Got != r.Clients || s.Handed != r.Clients || len(s.HandOverTimes) != r.Clients-1 {
			t.Errorf("%s, %s: got %d times, %d handoffs", r.Implementation, r.Value, s.Got, s.Handed)
		}
		if r.Implementation != "zk/polling" {
			if s.Requests != queued[r.Implementation](r.Clients) || s.WakeUps != r.Clients-1 || r.Knobs != "" {
				t.Errorf("%s, %s: %d requests and %d wake-ups in %d handoffs", r.Implementation, r.Value, s.Requests,
					s.WakeUps, s.Handed)
			}
			continue
		}
		requests := 100 * s.Requests / s.Handed
		if requests < polled*11/10 || s.WakeUps != 0 || r.Knobs != "interval=10ms" {
			t.Errorf("%s, %s: %d requests and %d wake-ups in %d handoffs", r.Implementation, r.Value, s.Requests,
				s.WakeUps, s.Handed)
		}
		polled = requests
	}
}

// TestSweepOfRedis checks that the commands of Redis are counted, and that a run with another number of workers is the
// same.
func TestSweepOfRedis(t *testing.T) {
	s, err := scenarios.Load("renewal")
	if err != nil {
		t.Fatal(err)
	}
	var results []string
	for _, number := range []int{1, 3} {
		sweep := &Sweep{
			Entrants: entrants(s, "redis/setnx-px"), Variations: [][]scenarios.Variation{variations(t, "clients=2,5")},
			Seeds: scenarios.SeedsUpTo(3), Workers: testWorkers(number, "serve"),
		}
		runs, err := sweep.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range runs {
			if r.Summary == nil || r.Summary.Requests < r.Summary.Handed || r.Summary.Handed == 0 {
				t.Errorf("%s, seed %d: %+v %s", r.Value, r.Seed, r.Summary, r.Error)
			}
		}
		text, err := json.Marshal(runs)
		if err != nil {
			t.Fatal(err)
		}
		results = append(results, string(text))
	}
	if diff := cmp.Diff(results[0], results[1]); diff != "" {
		t.Error(diff)
	}
}

// TestSweepCountsMessages checks that a lock whose waiters are woken by messages of Redis is not taken for one that
// polls.
func TestSweepCountsMessages(t *testing.T) {
	s, err := scenarios.Load("pubsub-crowd")
	if err != nil {
		t.Fatal(err)
	}
	sweep := &Sweep{
		Entrants: entrants(s, "redis/pubsub", "redis/setnx-px"), Seeds: scenarios.SeedsUpTo(1),
		Variations: [][]scenarios.Variation{variations(t, "clients=5")}, Workers: testWorkers(1, "serve"),
	}
	runs, err := sweep.Run(t.Context())
	if err != nil || len(runs) != 2 || runs[0].Summary == nil || runs[1].Summary == nil {
		t.Fatalf("%+v: %v", runs, err)
	}
	if woken := runs[0].Summary.WakeUps; woken < runs[0].Summary.Handed {
		t.Errorf("redis/pubsub: %d wake-ups in %d handoffs", woken, runs[0].Summary.Handed)
	}
	if woken := runs[1].Summary.WakeUps; woken != 0 {
		t.Errorf("redis/setnx-px: %d wake-ups", woken)
	}
}

func TestSweepTellsFailures(t *testing.T) {
	sweep := &Sweep{
		Entrants:   entrants(mustLoad(t, "zk-herd"), "zk/polling"),
		Variations: [][]scenarios.Variation{variations(t, "clients=2")},
		Seeds:      scenarios.SeedsUpTo(4), Workers: testWorkers(1, "die at seed 3"),
	}
	runs, err := sweep.Run(t.Context())
	if err != nil || len(runs) != 4 {
		t.Fatalf("%d runs: %v", len(runs), err)
	}
	for _, r := range runs {
		if failed := r.Seed == 3; (r.Error != "") != failed || (r.Summary == nil) != failed || (r.Result == "") != failed {
			t.Errorf("seed %d: %q, %q", r.Seed, r.Result, r.Error)
		}
	}
}

func TestSweepRefusesAndStops(t *testing.T) {
	s := mustLoad(t, "zk-herd")
	sweep := &Sweep{
		Entrants: entrants(s, "redis/getset"), Variations: [][]scenarios.Variation{variations(t, "clients=2")},
		Seeds: scenarios.SeedsUpTo(1), Workers: testWorkers(1, "serve"),
	}
	if _, err := sweep.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "keeps its lock on redis") {
		t.Errorf("a lock of another server: %v", err)
	}
	sweep.Entrants = entrants(s, "zk/polling")
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if runs, err := sweep.Run(ended); err != nil || len(runs) != 0 {
		t.Errorf("interrupted it gives %d runs, %v", len(runs), err)
	}
	enough := make(chan struct{})
	close(enough)
	sweep.Enough = enough
	if runs, err := sweep.Run(t.Context()); err != nil || len(runs) != 0 {
		t.Errorf("without time it gives %d runs, %v", len(runs), err)
	}
}
