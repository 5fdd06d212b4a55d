package runner

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

var seedsEach = flag.Uint64("seeds", 6, "how many seeds of each row TestProcessorsDoNotMatter runs")

var rewrite = flag.Bool("rewrite", false, "write files of expected results anew")

// rows calls f for every scenario and implementation that it says something of; with -short for scenarios that are not
// long.
func rows(f func(s *scenarios.Scenario, implementation string)) {
	allRows(func(s *scenarios.Scenario, implementation string) {
		if !testing.Short() || s.Until <= 10*time.Second {
			f(s, implementation)
		}
	})
}

func allRows(f func(s *scenarios.Scenario, implementation string)) {
	for _, s := range scenarios.Library() {
		for _, e := range s.Implementations {
			f(s, e.Implementation)
		}
	}
}

// someRows visits every eighth row, and every fourth where tests take their time.
func someRows(f func(s *scenarios.Scenario, implementation string)) {
	n, each := 0, 8
	if long.IsRelease() {
		each = 4
	}
	rows(func(s *scenarios.Scenario, implementation string) {
		if n++; n%each == 0 {
			f(s, implementation)
		}
	})
}

func mustRun(t *testing.T, setup Setup) *Outcome {
	t.Helper()
	o, err := Run(t, setup)
	if err == nil {
		err = o.Err
	}
	if err != nil {
		t.Fatalf("%s with %s, seed %d: %v", setup.Scenario.Name, setup.Implementation, setup.Seed, err)
	}
	if len(o.Leaks) > 0 {
		t.Errorf("%s with %s, seed %d: goroutines were left: %v", setup.Scenario.Name, setup.Implementation, setup.Seed,
			o.Leaks)
	}
	return o
}

// TestGoldenHashes pins what every scenario does, over versions of the program and of its libraries: a changed hash is
// a changed run, and must be meant. Run it with -rewrite then, and read the difference.
func TestGoldenHashes(t *testing.T) {
	long.ForChange(t)
	var got strings.Builder
	all := (long.IsRelease() || *rewrite) && !testing.Short()
	seeds := uint64(1)
	if all {
		seeds = 3
	}
	rows(func(s *scenarios.Scenario, implementation string) {
		for seed := uint64(1); seed <= seeds; seed++ {
			o := mustRun(t, Setup{Scenario: s, Implementation: implementation, Seed: seed, Trace: sim.HashOnly})
			fmt.Fprintf(&got, "%s %s %d %016x\n", s.Name, implementation, seed, o.Hash)
		}
	})
	const path = "testdata/hashes.txt"
	if *rewrite && all {
		if err := os.WriteFile(path, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if all && got.Len() != len(want) {
		t.Errorf("%s has other rows; if that is meant, run this test with -rewrite", path)
	}
	for line := range strings.Lines(got.String()) {
		if !strings.Contains(string(want), line) {
			t.Fatalf("%s does not have %q; if that is meant, run this test with -rewrite", path, strings.TrimSpace(line))
		}
	}
}

// TestProcessorsDoNotMatter runs every row with one processor and with four.
func TestProcessorsDoNotMatter(t *testing.T) {
	long.ForChange(t)
	before := runtime.GOMAXPROCS(0)
	defer runtime.GOMAXPROCS(before)
	seeds := *seedsEach
	if !long.IsRelease() {
		seeds = 1
	}
	someRows(func(s *scenarios.Scenario, implementation string) {
		for seed := uint64(1); seed <= seeds; seed++ {
			var runs [2]*Outcome
			for i, processors := range []int{1, 4} {
				runtime.GOMAXPROCS(processors)
				runs[i] = mustRun(t, Setup{Scenario: s, Implementation: implementation, Seed: seed, Trace: sim.HashOnly})
			}
			if runs[0].Hash != runs[1].Hash {
				t.Errorf("%s with %s, seed %d: the hash is %016x with one processor and %016x with four",
					s.Name, implementation, seed, runs[0].Hash, runs[1].Hash)
			}
		}
	})
}

// TestTransportsAgree runs every row over both transports. As long as no connection has to be opened anew, which takes
// a greeting over the wire, everything happens at the same instants, and the hashes are equal.
func TestTransportsAgree(t *testing.T) {
	long.ForChange(t)
	seeds := uint64(3)
	if !long.IsRelease() {
		seeds = 1
	}
	compared := 0
	someRows(func(s *scenarios.Scenario, implementation string) {
		for seed := uint64(1); seed <= seeds; seed++ {
			setup := Setup{Scenario: s, Implementation: implementation, Seed: seed, Trace: sim.Full, Transport: Direct}
			direct := mustRun(t, setup)
			setup.Transport = Wire
			wire := mustRun(t, setup)
			// Over the wire, a client library does not look at the context of a call while it waits for an answer.
			if opensConnections(&direct.Trace) || has(direct.Plan, faults.CancelCall) {
				continue
			}
			compared++
			if direct.Hash != wire.Hash {
				t.Errorf("%s with %s, seed %d: %s", s.Name, implementation, seed, sim.FirstDifference(&direct.Trace, &wire.Trace))
			}
		}
	})
	if compared < 10 {
		t.Errorf("only %d runs could be compared", compared)
	}
}

// opensConnections reports whether clients of Redis opened connections during the run, after a loss or for a second
// call at the same time.
func opensConnections(trace *sim.Trace) bool {
	for _, e := range trace.Entries {
		server := strings.HasPrefix(e.To, scenarios.RedisMachine) || strings.HasPrefix(e.To, "replica")
		if e.Kind == sim.KindSend && server && e.Text == "open" {
			return true
		}
	}
	return false
}
