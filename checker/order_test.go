package checker

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// TestOrderDoesNotDependOnNames judges histories again with other processes, machines, owners and paths.
func TestOrderDoesNotDependOnNames(t *testing.T) {
	violated := 0
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 5))
		g := generator{clients: 4, operations: 40, blocking: true, doors: true, lost: 4 * rng.IntN(2)}
		if rng.IntN(2) == 0 {
			g.defect = servesLast
		}
		h := g.generate(seed)
		options := Options{Properties: []Property{Order}, Guarantees: Guarantees{Fair: true}}
		before := Check(h, options)
		if before[0].Result == Violated {
			violated++
		}
		for i := range h.Events {
			e := &h.Events[i]
			if e.Process >= 0 {
				e.Process = 1000 - 7*e.Process
			}
			e.Node = strings.Replace(e.Node, "c", "machine-", 1)
			e.Value = strings.Replace(e.Value, "job", "queue", 1)
			e.Key = "another lock"
			e.Index = e.Index*3 + 11
			e.Time += time.Hour
		}
		if after := Check(h, options); kinds(before) != kinds(after) {
			t.Fatalf("seed %d: got\n%s\nand with other names\n%s", seed, kinds(before), kinds(after))
		}
	}
	if violated < 20 {
		t.Errorf("only %d of 200 histories violate the order", violated)
	}
}
