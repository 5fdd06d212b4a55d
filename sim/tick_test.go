package sim

import (
	"slices"
	"testing"
	"time"
)

func TestTicks(t *testing.T) {
	const ms = time.Millisecond
	var read, due, fired []time.Duration
	config := Config{Tick: ms, Latency: Range{ms, ms}}
	clean(t, Run(t, config, func(w *World) {
		n := w.NewNode(NodeConfig{Name: "c1"})
		clock := n.Process().Clock()
		began := clock.Now()
		for _, d := range []time.Duration{3500 * time.Microsecond, 2 * ms} {
			clock.AfterFunc(d, func() { fired = append(fired, w.Now()/(100*time.Microsecond)) })
		}
		due = n.Timers()
		for _, at := range []time.Duration{1900 * time.Microsecond, 5 * ms} {
			w.At(at, func() { read = append(read, clock.Since(began)) })
		}
		w.RunUntil(time.Second, nil)
	}))
	if want := []time.Duration{ms, 5 * ms}; !slices.Equal(read, want) {
		t.Errorf("the clock showed %v, want %v", read, want)
	}
	if want := []time.Duration{2500 * time.Microsecond, 4500 * time.Microsecond}; !slices.Equal(due, want) {
		t.Errorf("timers are due at %v, want %v", due, want)
	}
	if want := []time.Duration{25, 45}; !slices.Equal(fired, want) {
		t.Errorf("timers fired at %v tenths of a millisecond, want %v", fired, want)
	}
}
