package story

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

func BenchmarkTell(b *testing.B) {
	x := sample.Read(b, "loser-enters")
	f := &x.Findings[0]
	for b.Loop() {
		Tell(checker.NewTimeline(x.History), f.Property, f.Violation, f)
	}
}
