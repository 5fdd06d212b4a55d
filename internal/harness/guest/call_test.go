package guest

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Two threads that start equal timers at once are told apart by chance, so each must run until it blocks before the
// next one wakes.
func TestOneStepWakesThreadsInTheOrderOfItsActions(t *testing.T) {
	var mutex sync.Mutex
	var woken, want []int
	result := sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		h := &handle{machine: &machine{process: sim.Proxy{Process: p}}, tellsLoss: true}
		var calls []*call
		for i := range 32 {
			c := &call{handle: h, hold: newHold(), result: make(chan action, 1)}
			calls, want = append(calls, c), append(want, i)
			p.Go("thread", func() {
				select {
				case <-c.result:
				case <-c.hold.lost:
				}
				mutex.Lock()
				defer mutex.Unlock()
				woken = append(woken, i)
			})
		}
		p.Go("step", func() {
			for i, c := range calls {
				c.perform(&action{verb: []string{"return", "lost"}[i%2]}, time.Time{})
			}
		})
		w.RunUntil(time.Second, nil)
	})
	if result.Err != nil || !slices.Equal(woken, want) {
		t.Errorf("the threads woke in the order %v; error: %v", woken, result.Err)
	}
}
