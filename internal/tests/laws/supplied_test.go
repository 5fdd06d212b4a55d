package laws

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const copyName = "users/copy"

// copiedLocks need nothing but Machine.Environment. Those with the race are drawn twice as often.
var copiedLocks = []string{
	"redis/getset", "redis/getset-classic", "redis/getset", "redis/getset-classic", "redis/getset-repaired",
	"redis/setnx-px", "redis/pubsub", "redis/redlock", "zk/fair", "zk/fair-repaired", "zk/polling",
}

func TestSuppliedLockIsMeasuredAsBuiltIn(t *testing.T) {
	forEachSeed(t, func(g *generator) {
		s := g.drawContest()
		builtIn, supplied := g.sweepWithCopy(s)
		if differences := differencesOf(builtIn, supplied); len(differences) > 0 {
			g.violation(s, "built in and supplied, it has %s", strings.Join(differences, "; "))
		}
	})
}

// drawContest draws holds that can outlast the lease, a race for an expired lock, or clients that take turns.
func (g *generator) drawContest() *scenarios.Scenario {
	g.drawWorkload(copiedLocks...)
	var drawnFaults []string
	switch g.oneOf("holds", "race", "turns") {
	case "race":
		g.programs = fmt.Sprintf("  c1: [lock, work 2s, unlock]\n  others: [wait 1500ms..1504ms, %s, work 50ms, unlock]\n",
			g.oneOf("try", "lock"))
		if !g.onZooKeeper() && g.random.IntN(2) == 0 {
			drawnFaults = []string{"crash c1 on c1 after SETNX"}
		}
	case "turns":
		g.programs = "  others: [wait 1ms..200ms, lock, write, work 5ms..50ms, unlock, repeat 5]\n"
	}
	if g.random.IntN(4) > 0 {
		drawnFaults = append(drawnFaults, g.drawFaults(faults.Kinds())...)
	}
	return g.scenario(drawnFaults...)
}

// copyOf puts the code of a built-in lock behind the public API.
func (g *generator) copyOf(s *scenarios.Scenario) impl.Entry {
	g.Helper()
	original, err := locks.Lookup(g.lock)
	if err != nil {
		g.Fatal(err)
	}
	entry, err := picklock.Lock{
		Lease: lease, Servers: s.Servers, ZooKeeper: g.onZooKeeper(),
		Reentrant: original.Guarantees.Reentrant, Fair: original.Guarantees.Fair, Renews: original.Guarantees.Renewed,
		New: func(m *picklock.Machine) (picklock.Mutex, error) {
			lock, err := original.New(m.Environment(), impl.Settings{Name: m.Key(), Owner: m.Owner(), Lease: m.Lease()})
			if err != nil {
				return picklock.Mutex{}, err
			}
			return picklock.Of(lock), nil
		},
	}.Entry(copyName)
	if err != nil {
		g.Fatal(err)
	}
	return entry
}

// sweepWithCopy runs one seed of a sweep that has the built-in lock and its copy.
func (g *generator) sweepWithCopy(s *scenarios.Scenario) (builtIn, supplied measure.SweepRun) {
	g.Helper()
	seeds, err := scenarios.ParseSeeds(strconv.FormatUint(g.seed, 10))
	if err != nil {
		g.Fatal(err)
	}
	both := campaign.Sweep{
		Entrants: []campaign.Entrant{{Scenario: s, Implementation: g.lock}, {Scenario: s, Implementation: copyName}},
		Locks:    locks.With(g.copyOf(s)), Seeds: seeds,
		Variations: [][]scenarios.Variation{{{Quantity: scenarios.VaryClients, Value: "3"}}},
	}
	runs, err := both.Run(g.Context())
	if err != nil || runs[0].Summary == nil || runs[1].Summary == nil {
		g.Fatalf("%s, seed %d: %v, %+v\n%s", g.lock, g.seed, err, runs, s.Text)
	}
	return runs[0], runs[1]
}

// differencesOf compares the results and the value of each figure. Both locks have the same seed, so the values
// differ by much less than the interval of any sweep.
func differencesOf(builtIn, supplied measure.SweepRun) (differences []string) {
	const tolerance = 0.01
	if a, b := resultsShown(builtIn), resultsShown(supplied); !slices.Equal(a, b) {
		differences = append(differences, fmt.Sprintf("results %q and %q", a, b))
	}
	var totals sweep.Accumulator
	_ = totals.Add(builtIn) // only a table can fail
	_ = totals.Add(supplied)
	cells := totals.Totals().Cells
	for _, name := range sweep.MetricNames() {
		a, aKnown := sweep.MetricNamed(name).Point(cells[0])
		b, bKnown := sweep.MetricNamed(name).Point(cells[1])
		if aKnown != bKnown || math.Abs(a.Value-b.Value) > tolerance*max(a.Value, b.Value) {
			differences = append(differences, fmt.Sprintf("%s %.4g and %.4g", name, a.Value, b.Value))
		}
	}
	return differences
}

// resultsShown has the violated properties, and the race among the bug patterns. The writes of a black box cannot
// tell that race from a wrong clock.
func resultsShown(run measure.SweepRun) []string {
	wrongClock := slices.ContainsFunc(run.Workload.Faults, func(f string) bool { return strings.HasPrefix(f, "clock c") })
	return slices.DeleteFunc(slices.Sorted(slices.Values(run.Shown)), func(shown string) bool {
		return mechanism.Known(shown) && (shown != mechanism.LoserEnters.Ref || wrongClock)
	})
}
