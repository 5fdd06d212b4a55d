package corpus

import (
	"context"
	"errors"
	"flag"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var stressLimit = flag.Duration("stress", 2*time.Minute, "the time limit of each stress test")

// compared are bugs on one Redis server that the stress test's faults can expose: none needs a wrong clock.
var compared = []struct{ form, without string }{
	{"string", "release checks the owner"},
	{"string", "the key has a TTL"},
	{"string", "each attempt has its own token"},
	{"string", "the lease counts from before the request"},
	{"prefix", "key and TTL are set in one request"},
	{"json", "release compares and deletes in one request"},
	{"deadline", "an expired lock is checked and replaced in one request"},
	{"transaction", "release watches the key"},
	{"renewing", "renewal checks the owner"},
	{"renewing", "a failed renewal extends nothing"},
}

// BenchmarkFirstViolation times the default suite, without its build, and a stress test against a real Redis on the
// same broken locks. The stress tests mostly sleep, so they all run at once.
func BenchmarkFirstViolation(b *testing.B) {
	socket := startRedis(b)
	self, err := testbuild.BuildSelf(b.Context(), b.TempDir)
	if err != nil {
		b.Fatal(err)
	}
	times := stressAll(b, socket)
	for i, bug := range compared {
		r := mutantRow(b, bug.form, bug.without)
		b.Run(r.name(), func(b *testing.B) {
			for b.Loop() {
				findSymptom(b, r, self.Program)
			}
			slices.Sort(times[i])
			found, _ := slices.BinarySearch(times[i], *stressLimit)
			b.ReportMetric(times[i][len(times[i])/2].Seconds(), "stress-median-s")
			b.ReportMetric(float64(found), "stress-found-of-5")
		})
	}
}

// findSymptom runs the default suite on all processors, up to the first violation of the row's property.
func findSymptom(b *testing.B, r row, program string) {
	l := r.lock(b, r.bug)
	description := l.description()
	suite := campaign.Campaign{
		Scenarios: description.Suite(), Implementations: []string{l.entry.Name}, Locks: l.locks.With(l.entry),
		Until: []runner.Wanted{{Property: r.violates}}, Oversleep: true, Brief: true,
		Workers: campaign.Workers{Number: runtime.GOMAXPROCS(0), Command: workerCommand(program, l.entry.Name)},
	}
	if rows, err := suite.Run(b.Context()); err != nil || campaign.FirstCatch(rows) == nil {
		b.Fatalf("no seed violates %s (%v)", r.violates, err)
	}
}

// stressAll returns the lengths of five stress tests for each bug. The correct lock runs beside them as a control.
func stressAll(b *testing.B, socket string) [][]time.Duration {
	var runs sync.WaitGroup
	defer runs.Wait()
	times := make([][]time.Duration, len(compared))
	for i, bug := range compared {
		lock := form(bug.form).lock
		runs.Go(func() {
			if err := runStress(socket, lock(""), *stressLimit); !errors.Is(err, context.DeadlineExceeded) {
				b.Errorf("the correct lock %s: %v", bug.form, err)
			}
		})
		times[i] = make([]time.Duration, 5)
		for k := range times[i] {
			runs.Go(func() {
				start := time.Now()
				_ = runStress(socket, lock(bug.without), *stressLimit) // the control shows any other error
				times[i][k] = time.Since(start)
			})
		}
	}
	return times
}
