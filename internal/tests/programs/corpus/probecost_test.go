package corpus

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// BenchmarkRecoveryCheck reports the cost of the suite as a ratio to that of its workloads alone.
func BenchmarkRecoveryCheck(b *testing.B) {
	for _, d := range []*design{bareTrying, renewedSignal} {
		b.Run(d.name, func(b *testing.B) {
			entry, err := d.lock("").Entry(d.name)
			if err != nil {
				b.Fatal(err)
			}
			setup := runner.Setup{Implementation: d.name, Locks: (*runner.Locks)(nil).With(entry)}
			took := map[bool]time.Duration{}
			for b.Loop() {
				for _, setup.Scenario = range scenarios.Suite(entry, 1, entry.Lease) {
					for setup.Seed = 1; setup.Seed <= uint64(setup.Scenario.Seeds+3)/4; setup.Seed++ {
						for _, setup.WorkloadOnly = range []bool{false, true} {
							began := time.Now()
							if _, err := runner.Finish(new(testing.T), setup); err != nil {
								b.Fatal(err)
							}
							took[setup.WorkloadOnly] += time.Since(began)
						}
					}
				}
			}
			b.ReportMetric(float64(took[false])/float64(took[true]), "x-workload")
		})
	}
}
