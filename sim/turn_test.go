package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

// One event wakes several goroutines, in the reverse of the order in which they were started.
func TestGoroutinesThatWakeTogetherGoInOrder(t *testing.T) {
	const goroutines = 5
	for name, goOn := range map[string]func(p *Process, then func()){
		"turn": func(p *Process, then func()) {
			p.Turn()
			then()
		},
		"equal timers": func(p *Process, then func()) {
			p.Clock().Sleep(time.Second)
			then()
		},
		"Go": func(p *Process, then func()) { p.Go("next", then) },
	} {
		var order []int
		Run(t, Config{Seed: 1}, func(w *World) {
			p := w.NewNode(NodeConfig{Name: "c1"}).Process()
			var wake [goroutines]chan struct{}
			for i := range wake {
				wake[i] = make(chan struct{})
				p.Go(fmt.Sprint(i), func() {
					<-wake[i]
					if i > 0 {
						close(wake[i-1])
					}
					goOn(p, func() { order = append(order, i) })
				})
			}
			w.At(time.Second, func() { close(wake[goroutines-1]) })
			w.RunUntil(time.Minute, nil)
		})
		if want := []int{0, 1, 2, 3, 4}; !slices.Equal(order, want) {
			t.Errorf("%s: the order is %v, want %v", name, order, want)
		}
	}
}

func TestCrashEndsTurn(t *testing.T) {
	var err error
	Run(t, Config{Seed: 1}, func(w *World) {
		n := w.NewNode(NodeConfig{Name: "c1"})
		p := n.Process()
		p.Go("main", func() {
			p.Do(0, func() { n.Crash(false) })
			p.Turn()
			err = context.Cause(p.Context())
		})
		w.RunUntil(time.Second, nil)
	})
	if !errors.Is(err, ErrCrashed) {
		t.Errorf("after the turn the machine has the error %v, want %v", err, ErrCrashed)
	}
}
