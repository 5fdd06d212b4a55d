package checker

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

// TestConflictRule compares Porcupine and the sweep with a count of the holders of each key, on random histories.
func TestConflictRule(t *testing.T) {
	results := map[bool]int{}
	for seed := range uint64(600) {
		rng := rand.New(rand.NewPCG(seed, 1))
		permits := 1 + rng.IntN(2)*rng.IntN(3)
		script, want := randomHolds(rng, permits)
		h, err := sample.ParseScript(script)
		if err != nil {
			t.Fatal(err)
		}
		h.Header.Permits, h.Header.Opaque = permits, true
		results[want]++
		for _, v := range Check(h, Options{Properties: []Property{MutualExclusion, Linearizability}}) {
			if v.GaveUp || v.By[0] != findings.ByPorcupine || (v.Result == Violated) != want {
				t.Fatalf("seed %d, %d permits: want violated = %v, got %v\n%s", seed, permits, want, v, script)
			}
		}
	}
	if min(results[true], results[false]) < 100 {
		t.Errorf("too one-sided: %v", results)
	}
}

func randomHolds(rng *rand.Rand, permits int) (script string, conflict bool) {
	var clients [4]struct {
		phase      int
		keys, read string
	}
	holders := map[string]int{} // by key and mode
	var lines strings.Builder
	for now := range 24 {
		n := rng.IntN(len(clients))
		c := &clients[n]
		if c.phase == 0 {
			if c.keys, c.read = "a", "no"; permits == 1 {
				c.keys, c.read = []string{"a", "b", "c", "b,a"}[rng.IntN(4)], []string{"yes", "no"}[rng.IntN(2)]
			}
		}
		event := []string{"invoke acquire", "ok acquire", "invoke release", "ok release"}[c.phase]
		fmt.Fprintf(&lines, "%ds c%d %s job keys=%s read=%s\n", now, n, event, c.keys, c.read)
		for key := range strings.SplitSeq(c.keys, ",") {
			holders[key+c.read] += []int{0, 1, -1, 0}[c.phase]
			conflict = conflict || holders[key+"no"] > permits || holders[key+"no"] > 0 && holders[key+"yes"] > 0
		}
		c.phase = (c.phase + 1) % 4
	}
	return lines.String(), conflict
}
