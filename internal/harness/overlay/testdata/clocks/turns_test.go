package clocks

import (
	"os"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/sim"
)

var garbage []byte

// TestTurns checks that collections and system calls do not reorder goroutines, and that small maps iterate alike.
func TestTurns(t *testing.T) {
	order := func(disturb func()) (order []int) {
		sim.Run(t, sim.Config{Seed: 1}, func(*sim.World) {
			var group sync.WaitGroup
			for i := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true, 6: true} {
				group.Go(func() {
					for range 20 {
						disturb()
						order = append(order, i)
						runtime.Gosched()
					}
				})
			}
			group.Wait()
		})
		return order
	}
	want := order(func() {})
	for range 3 {
		got := order(func() {
			garbage = make([]byte, 1<<20)
			os.ReadDir(".")
		})
		if len(got) != 120 || !slices.Equal(got, want) {
			t.Fatalf("order %v, want %v", got, want)
		}
	}
}
