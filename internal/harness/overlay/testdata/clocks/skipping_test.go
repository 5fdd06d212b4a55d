package clocks

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// TestSkipping checks that the clock jumps over no runnable goroutine and no timer of the runtime.
func TestSkipping(t *testing.T) {
	var got []string
	sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
		note := func(what string) func() {
			return func() { got = append(got, fmt.Sprint(what, " ", w.Now())) }
		}
		for _, at := range []time.Duration{1, 2, 4, 6} {
			w.At(at*time.Second, note("event"))
		}
		time.AfterFunc(3*time.Second, note("timer"))
		time.AfterFunc(6*time.Second, note("timer"))
		w.RunUntil(time.Minute, func() bool {
			if len(got) == 1 {
				go note("goroutine")() // the engine is not told
			}
			return false
		})
		note("end")()
	})
	want := []string{"event 1s", "goroutine 1s", "event 2s", "timer 3s", "event 4s", "timer 6s", "event 6s", "end 1m0s"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
