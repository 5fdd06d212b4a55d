package runner

import (
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/sim"
)

// stallLog records which lines the other threads of a machine reach while one of them is stalled.
type stallLog struct {
	mutex  sync.Mutex
	stalls []evidence.Stall
}

func (l *stallLog) follow(w *sim.World, node *sim.Node) {
	var open []int // the stalls of this machine that may still last
	node.ObservePreemption(func(line string, span time.Duration) {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		now := w.Now()
		if span > 0 {
			open = append(open, len(l.stalls))
			l.stalls = append(l.stalls, evidence.Stall{Machine: node.Name(), Line: line, From: now, To: now + span})
			return
		}
		// A machine's clock can be fast, and its timers are rounded. So near the end, the stalled thread itself may run.
		open = slices.DeleteFunc(open, func(i int) bool {
			return now >= l.stalls[i].To-(l.stalls[i].To-l.stalls[i].From)/10
		})
		for _, i := range open {
			if s := &l.stalls[i]; !slices.Contains(s.Meanwhile, line) {
				s.Meanwhile = append(s.Meanwhile, line)
			}
		}
	})
}

func (l *stallLog) all() []evidence.Stall {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Clone(l.stalls)
}
