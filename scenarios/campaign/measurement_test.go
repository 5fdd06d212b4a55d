package campaign

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func parseMeasured(t *testing.T, text string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Parse("measured.yaml", []byte("name: measured\nnetwork: 1ms\n"+text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// measureRuns completes a sweep with one point, and runs it.
func measureRuns(t *testing.T, sweep Sweep, lock, text string) []measure.SweepRun {
	t.Helper()
	sweep.Entrants = []Entrant{{parseMeasured(t, text), lock}}
	sweep.Variations = [][]scenarios.Variation{{{Quantity: scenarios.VaryLatency, Value: "1ms"}}}
	if sweep.Seeds.Len() == 0 {
		sweep.Seeds = scenarios.SeedsUpTo(1)
	}
	runs, err := sweep.Run(t.Context())
	if err != nil || runs[0].Summary == nil {
		t.Fatal(err, runs)
	}
	return runs
}

const (
	pausedWriter = `lock: {lease: 1s}
clients: 2
program: {c1: [lock, work 300ms, write, unlock], c2: [wait 20ms, lock, write, work 10ms, unlock]}
faults: pause c1 for 1s on c1 before WRITE
until: 5s
`
	longWork = `lock: {lease: 1s}
clients: 2
program: {c1: [lock, work 1500ms, unlock], c2: [wait 20ms, lock, work 1500ms, unlock]}
until: 10s
`
	lostCounter = `lock: {lease: 1s}
clients: 2
program: {c1: [lock, write, unlock, repeat 3], c2: [wait 1s, lock until answered, write, unlock]}
faults: restart redis empty at 500ms
implementations: {redis/setnx-px: {knobs: {tokens: counter}}}
until: 5s
`
	orphanedNode = `server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program: {c1: [lock, unlock, wait 5s], c2: [wait 300ms, lock, unlock]}
heal: 500ms
until: 4s
faults: |
  lose request of c1>zookeeper on c1 before GETCHILDREN
`
	skewedClients = `lock: {lease: 1s}
clients: 2
program: {c1: [lock, work 200ms, unlock], c2: [wait 20ms, lock, work 200ms, unlock]}
faults: [clock c1 offset +600ms, clock c2 offset -600ms]
until: 1s
`
)

func TestSweepHasTheResultsOfTheTable(t *testing.T) {
	for _, test := range []struct {
		lock, scenario string
		shows, lacks   []string
	}{
		{"redis/getset-classic", pausedWriter, []string{"stale-write", "resource"}, []string{"linearizability", "stuck"}},
		{"redis/setnx-px", pausedWriter, []string{"resource"}, []string{"stale-write", "resource-fenced", "token-refused"}},
		{"redis/getset-classic", longWork, []string{"mutual-exclusion"}, []string{"linearizability", "stuck"}},
		{"redis/setnx-px", lostCounter, []string{"token-refused"}, []string{"mutual-exclusion", "stale-write"}},
		{"zk/go-zookeeper", orphanedNode, []string{"stuck"}, []string{"mutual-exclusion"}},
		{"zk/go-zookeeper", orphanedNode + "  drop 0.001%", []string{"stuck"}, nil},
		{"zk/go-zookeeper", orphanedNode + "  drop 2% of c2-zookeeper", []string{"stuck"}, nil},
		{"zk/fair-repaired", orphanedNode + "  drop 2%", nil, []string{"stuck"}},
	} {
		run := measureRuns(t, Sweep{}, test.lock, test.scenario)[0]
		isMissing := func(result string) bool { return !run.Shows(result) }
		if slices.ContainsFunc(test.shows, isMissing) || slices.ContainsFunc(test.lacks, run.Shows) {
			t.Errorf("%s shows %v, want %v and none of %v, in\n%s", test.lock, run.Shown, test.shows, test.lacks, test.scenario)
		}
	}
}

func TestRefusedWriteExercisesTheTokens(t *testing.T) {
	run := measureRuns(t, Sweep{Find: "resource-fenced,stale-write"}, "redis/setnx-px", pausedWriter)[0]
	if run.Found() || len(run.Unexercised)+len(run.Undecided)+len(run.Unchecked) > 0 {
		t.Errorf("%+v", run)
	}
}

func TestPacketLossDoesNotHideAStuckLockFromAGate(t *testing.T) {
	for lock, stuck := range map[string]bool{"zk/go-zookeeper": true, "zk/fair-repaired": false} {
		s := parseMeasured(t, orphanedNode+"  drop 0.001%")
		outcome, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: lock, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		if _, violated := outcome.Find(runner.Wanted{Property: checker.Liveness}); violated != stuck {
			t.Errorf("%s: %v", lock, outcome.Verdicts)
		}
	}
}

func TestOverlapIsNoLongerThanAHold(t *testing.T) {
	const chain = "lock: {lease: 200ms}\nclients: 6\nprogram: {others: [wait 0ms..50ms, lock, work 500ms, unlock]}"
	summary := measureRuns(t, Sweep{}, "redis/getset-classic", chain)[0].Summary
	longest := time.Duration(summary.Overlaps.Quantile(1000))
	if (longest-300*time.Millisecond).Abs() > 10*time.Millisecond || summary.MostHolders != 3 {
		t.Errorf("%d holders, for up to %v", summary.MostHolders, longest)
	}
}

func TestRecoveryCheckIsNotMeasured(t *testing.T) {
	for find, want := range map[string]checker.Result{"": checker.Holds, "recovery": checker.Violated} {
		run := measureRuns(t, Sweep{Find: find}, "redis/getset-classic", skewedClients)[0]
		if run.Summary.Got != 2 || run.Summary.Span > time.Second || run.Result != want || run.Found() != (find != "") {
			t.Errorf("--find %q: %d grants in %v, %s, %v", find, run.Summary.Got, run.Summary.Span, run.Result, run.Shown)
		}
	}
}

func TestStarvedClientsAreMeasured(t *testing.T) {
	const saturated = `lock: {lease: 20s}
clients: 4
program: {others: [wait 0ms..2ms, lock, work 10ms..30ms, unlock, repeat]}
`
	summary := measureRuns(t, Sweep{Grants: 10}, "redis/pubsub", saturated)[0].Summary
	longest := time.Duration(summary.Unfinished.Quantile(1000))
	if summary.Starved != 2 || longest < summary.Span || summary.Overtakes.Quantile(1000) < int64(summary.Got)-4 {
		t.Errorf("%d starved; an open wait of %v in %v; %d overtakes in %d grants", summary.Starved, longest, summary.Span,
			summary.Overtakes.Quantile(1000), summary.Got)
	}
}

// A session of 4 s expires within the default tick of 2 s after its timeout. With one phase, all seeds would agree.
func TestSeedDrawsThePhaseOfZooKeeper(t *testing.T) {
	const paused = `server: zookeeper
lock: {name: /lock, lease: 4s}
clients: 2
program: {c1: [lock, write, work 100ms, unlock], c2: [wait 50ms, lock, work 1s, unlock]}
faults: pause c1 for 5s on c1 before WRITE
until: 12s
`
	runs := measureRuns(t, Sweep{Seeds: scenarios.SeedsUpTo(20), Find: "mutual-exclusion"}, "zk/go-zookeeper", paused)
	without := slices.DeleteFunc(runs, func(r measure.SweepRun) bool { return r.Found() })
	if len(without) < 4 || len(without) > 16 {
		t.Errorf("%d of 20 runs have no overlap, want about half", len(without))
	}
}

// The acquire is resent after 1, 2 and 4 retransmission timeouts, each of 205 to 255 ms.
func TestConnectionsBackOffInASweep(t *testing.T) {
	const cut = `lock: {lease: 3s}
clients: 2
program: {c1: [lock, work 10ms, unlock], c2: [wait 4s]}
faults: cut c1-redis for 500ms silent at 0s
until: 5s
`
	for _, gateView := range []bool{true, false} {
		wait := time.Duration(measureRuns(t, Sweep{GateView: gateView}, "redis/setnx-px", cut)[0].Summary.Waits.Quantile(500))
		if wait < 820*time.Millisecond || wait > 1040*time.Millisecond {
			t.Errorf("gate view %v: the acquire took %v, want four timeouts", gateView, wait)
		}
	}
}
