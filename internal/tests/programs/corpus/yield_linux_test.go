package corpus

import (
	"cmp"
	"flag"
	"hash/crc32"
	"maps"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var yieldFlag = flag.Uint("yield", 0, "measure how soon defects show, on one in so many broken Go programs")

// forSample runs a gate's campaign for each broken program of one part of the corpus, one at a time. Parts with
// different numbers have no program in common.
func forSample(t *testing.T, part uint, measure func(*testing.T, *campaign.Campaign, *worker)) {
	if *yieldFlag == 0 {
		t.Skip("a measurement; run it with -yield N -parallel 1")
	}
	seen := map[string]bool{}
	forSomeRows(t, func(r row) bool {
		name := r.lockName(r.bug)
		isNew := !seen[name] && r.inWorker() && r.bug != "" && r.defect != "" && r.missed == "" && !r.inCode()
		seen[name] = seen[name] || isNew
		return isNew && uint(crc32.ChecksumIEEE([]byte(name)))%*yieldFlag == part%*yieldFlag
	}, func(t *testing.T, r row, w *worker) {
		w.Close()
		w.Command = workerCommand(w.program, r.lockName(r.bug))
		l := w.lock(t, r, r.bug)
		description := l.description()
		measure(t, &campaign.Campaign{
			Scenarios: description.Suite(), Implementations: []string{l.entry.Name}, Locks: l.locks, NameDefects: true,
			TakeTurns: true, Oversleep: true, Brief: true, Workers: w.Workers(1), Clock: clockwork.NewRealClock(),
		}, w)
	})
}

// TestScenarioYield prints the order in campaign/productive.go. Each scenario in it is the one whose first seed
// finds the most of the remaining programs, for the time that it takes with them.
func TestScenarioYield(t *testing.T) {
	var remaining []map[string]*campaign.Row
	t.Cleanup(func() {
		for len(remaining) > 0 {
			found, cost := map[string]float64{}, map[string]float64{}
			for _, program := range remaining {
				for name, row := range program { // order-free: only sums are used
					found[name] += float64(min(len(row.Defects), 1))
					cost[name] += row.Elapsed.Seconds()
				}
			}
			best := slices.MaxFunc(slices.Sorted(maps.Keys(cost)), func(a, b string) int {
				return cmp.Compare(found[a]/cost[a], found[b]/cost[b])
			})
			if found[best] == 0 {
				break
			}
			t.Logf("%q finds %g of %d in %.3f s", best, found[best], len(remaining), cost[best])
			remaining = slices.DeleteFunc(remaining, func(program map[string]*campaign.Row) bool {
				return program[best] != nil && len(program[best].Defects) > 0
			})
		}
	})
	forSample(t, 0, func(t *testing.T, c *campaign.Campaign, _ *worker) {
		c.Scenarios = slices.DeleteFunc(c.Scenarios, func(s *scenarios.Scenario) bool {
			return s.Cases == scenarios.Enumerated
		})
		c.Seeds = scenarios.SeedsUpTo(1)
		// This run pays for the worker's start and its preliminary runs. The campaign meets its error again.
		_, _ = runner.Finish(t, runner.Setup{
			Scenario: c.Scenarios[0], Implementation: c.Implementations[0], Locks: c.Locks, Seed: 1,
		})
		rows, err := c.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		program := map[string]*campaign.Row{}
		for _, row := range rows {
			if row.Ran > 0 {
				program[row.Scenario.Name] = row
			}
		}
		if len(program) > 0 {
			remaining = append(remaining, program)
		}
	})
}

// TestTimeToFirstDefect prints the CPU time that a gate with one worker needs until its first defect.
func TestTimeToFirstDefect(t *testing.T) {
	var times []time.Duration
	t.Cleanup(func() {
		if slices.Sort(times); len(times) > 0 {
			t.Logf("%d programs: median %v, worst %v", len(times), times[len(times)/2], slices.Max(times))
		}
	})
	forSample(t, 1, func(t *testing.T, c *campaign.Campaign, w *worker) {
		c.Until = []runner.Wanted{{}}
		before := cpuTime(t)
		rows, err := c.Run(t.Context())
		w.Close()
		took, caught := cpuTime(t)-before, campaign.FirstCatch(rows)
		if err != nil || caught == nil {
			t.Fatalf("no defect was found (%v)", err)
		}
		times = append(times, took)
		t.Logf("%v until seed %d of %s %s", took, caught.Catch.Seed, caught.Scenario.Name, caught.CaseOf(caught.Catch.Seed))
	})
}

// cpuTime is that of this process, and of its children that have ended.
func cpuTime(t *testing.T) (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var usage syscall.Rusage
		if err := syscall.Getrusage(who, &usage); err != nil {
			t.Fatal(err)
		}
		sum += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	return sum
}
