package campaign

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func holderAndWaiter(t *testing.T, work, fault string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Parse("two.yaml", []byte(`name: two
lock: {lease: 2s}
clients: 2
network: 5ms
program:
  c1: [lock, work `+work+`, unlock]
  c2: [wait 200ms, lock for 8s, work 500ms, unlock]
until: 8s
faults: `+fault))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSweepExcusesNothing(t *testing.T) {
	const renewing = "\nimplementations: {redis/setnx-px: {knobs: {renew: on}}}"
	for _, c := range []struct {
		lock, work, fault       string
		gateView, overlap, star bool
	}{
		{lock: "redis/getset-repaired", work: "1500ms", fault: "clock redis step +100ms at 500ms"},
		{lock: "redis/getset-repaired", work: "1500ms", fault: "clock redis step +5s at 500ms", gateView: true},
		{lock: "redis/getset-repaired", work: "1500ms", fault: "clock redis step +5s at 500ms", overlap: true},
		{lock: "redis/getset-repaired", work: "1500ms", fault: "evict * on redis at 500ms", overlap: true, star: true},
		{lock: "redis/getset", work: "1500ms", fault: "clock timeserver step +5s at 500ms", overlap: true},
		{lock: "redis/getset", work: "3s", overlap: true},
		// These holds have outlasted their first lease.
		{lock: "redis/setnx-px", work: "6s", fault: "evict * on redis at 3400ms" + renewing, overlap: true, star: true},
		{lock: "zk/fair", work: "9s", fault: "\nserver: zookeeper", overlap: true, star: true},
	} {
		sweep := Sweep{
			Entrants: []Entrant{{holderAndWaiter(t, c.work, c.fault), c.lock}}, Seeds: scenarios.SeedsUpTo(1),
			Variations: [][]scenarios.Variation{{{Quantity: scenarios.VaryClients, Value: "2"}}}, GateView: c.gateView,
		}
		runs, err := sweep.Run(t.Context())
		if err != nil || runs[0].Summary == nil {
			t.Fatal(err, runs)
		}
		r := runs[0]
		if r.Shows("mutual-exclusion") != c.overlap || (len(r.Summary.Overlaps) > 0) != c.overlap ||
			r.Shows("linearizability") != c.star {
			t.Errorf("%+v: the run shows %v, with the overlaps %v", c, r.Shown, r.Summary.Overlaps)
		}
		if !c.gateView && r.Summary.Span < 1500*time.Millisecond {
			t.Errorf("%+v: its rates are over %v, which is less than the work", c, r.Summary.Span)
		}
	}
}

func TestRunOfAGateIsMeasuredWhole(t *testing.T) {
	s := holderAndWaiter(t, "1500ms", "evict * on redis at 500ms")
	outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: "redis/setnx-px", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, violated := outcome.Find(runner.Wanted{Property: checker.MutualExclusion}); violated {
		t.Error("the gate does not excuse the eviction")
	}
	run, err := measure.Of(outcome.Timeline)
	if err != nil {
		t.Fatal(err)
	}
	if summary := run.Summary(); len(summary.Overlaps) != 1 || summary.MostHolders != 2 {
		t.Errorf("measured the overlaps %v, with %d holders", summary.Overlaps, summary.MostHolders)
	}
}

func TestUnsupportedCommandLeavesASweepUndecided(t *testing.T) {
	run := &measure.SweepRun{Find: "mutual-exclusion", Result: checker.Unknown}
	var counted Tally
	counted.Unsupported = remark(1, "XAUTOCLAIM")
	undecided, unexercised := withoutVerdict(run, &counted)
	if !slices.Equal(undecided, []string{run.Find}) || unexercised != nil {
		t.Errorf("undecided %v, unexercised %v", undecided, unexercised)
	}
}

// An outage leaves many calls without a result, and Porcupine's page would try each subset of them.
func TestPageOfManyUnknownResultsIsGivenUp(t *testing.T) {
	s, err := scenarios.Parse("outage.yaml", []byte(`name: outage
lock: {lease: 1s}
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  down server for 0.1..0.5 leases in section #1..2 of c1
heal: 4s
until: 16s
`))
	if err != nil {
		t.Fatal(err)
	}
	outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: "redis/getset", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	_, violated := outcome.Find(runner.Wanted{Property: checker.Linearizability})
	written, err := answers.WritePage(io.Discard, outcome.Timeline, outcome.Judging, checker.Violation{Key: s.Lock})
	if !violated || written || err != nil {
		t.Errorf("violated %v, page written %v, error %v", violated, written, err)
	}
}
