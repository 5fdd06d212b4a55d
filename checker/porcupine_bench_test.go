package checker

import (
	"fmt"
	"testing"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// BenchmarkBesidePorcupine times both linearizability checkers on the same legal history. "decided" is 0 where one gave
// up at its limit.
func BenchmarkBesidePorcupine(b *testing.B) {
	for _, g := range []generator{
		{clients: 5, operations: 500},
		{clients: 5, operations: 5000},
		{clients: 100, operations: 5000},
		{clients: 100, operations: 5000, blocking: true},
	} {
		steps := stepsOf(NewTimeline(g.generate(1)), Options{})
		measure := func(name string, check func() linearizability.Result) {
			b.Run(fmt.Sprintf("clients=%d,calls=%d,blocking=%v/%s", g.clients, g.operations, g.blocking, name),
				func(b *testing.B) {
					decided := 1.0
					for b.Loop() {
						switch check() {
						case linearizability.Illegal:
							b.Fatal("a legal history is rejected")
						case linearizability.Unknown:
							decided = 0
						}
					}
					b.ReportMetric(decided, "decided")
				})
		}
		measure("porcupine", steps.Porcupine)
		measure("search", func() linearizability.Result { return steps.Check().Result })
	}
}
