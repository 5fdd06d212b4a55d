package forms

import (
	"context"
	"errors"
	"flag"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/locktest"
)

var stressLimit = flag.Duration("stress", 2*time.Minute, "the time limit of each stress test")

// compared are bugs on one Redis server that the stress test's faults can expose: none needs a wrong clock.
var compared = []struct{ form, without string }{
	{"string", ownerOnRelease},
	{"string", aLease},
	{"string", tokenForEachTry},
	{"string", startBeforeRequest},
	{"prefix", leaseAtOnce},
	{"json", releaseAtOnce},
	{"deadline", takeOverAtOnce},
	{"transaction", watchOnRelease},
	{"renewing", ownerOnRenewal},
	{"renewing", failedRenewal},
}

// BenchmarkFirstViolation times the default suite, without its build, and a stress test against a real Redis on the
// same broken locks. The stress tests mostly sleep, so they all run at once.
func BenchmarkFirstViolation(b *testing.B) {
	socket := startRedis(b)
	self, err := locktest.BuildSelf(b.Context(), b.TempDir)
	if err != nil {
		b.Fatal(err)
	}
	times := stressAll(b, socket)
	for i, bug := range compared {
		name := bug.form + "/" + strings.ReplaceAll(bug.without, " ", "_")
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				expectSymptom(b, self.Program, "TestSafeguards/"+name, symptomOf(b, bug.form, bug.without))
			}
			slices.Sort(times[i])
			found, _ := slices.BinarySearch(times[i], *stressLimit)
			b.ReportMetric(times[i][len(times[i])/2].Seconds(), "stress-median-s")
			b.ReportMetric(float64(found), "stress-found-of-5")
		})
	}
}

// stressAll returns the lengths of five stress tests for each bug. The correct lock runs beside them as a control.
func stressAll(b *testing.B, socket string) [][]time.Duration {
	var runs sync.WaitGroup
	defer runs.Wait()
	times := make([][]time.Duration, len(compared))
	for i, bug := range compared {
		form := Forms[slices.IndexFunc(Forms, func(f Form) bool { return f.Name == bug.form })]
		runs.Go(func() {
			if err := runStress(socket, form.Without(""), *stressLimit); !errors.Is(err, context.DeadlineExceeded) {
				b.Errorf("the correct lock %s: %v", form.Name, err)
			}
		})
		times[i] = make([]time.Duration, 5)
		for k := range times[i] {
			runs.Go(func() {
				start := time.Now()
				_ = runStress(socket, form.Without(bug.without), *stressLimit) // the control shows any other error
				times[i][k] = time.Since(start)
			})
		}
	}
	return times
}
