package runner

import (
	"context"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
)

// cue ends a wait or some work before its time, for faults.EndWait and faults.EndWork.
type cue struct {
	mutex     sync.Mutex // never held across a wait
	listeners int
	given     chan struct{}
}

// listen returns a channel that is closed by the next cue.
func (q *cue) listen() (given <-chan struct{}, stop func()) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if q.listeners++; q.given == nil {
		q.given = make(chan struct{})
	}
	return q.given, func() {
		q.mutex.Lock()
		defer q.mutex.Unlock()
		q.listeners--
	}
}

// take returns the channel to close; nil if nobody listens.
func (q *cue) take() (given chan struct{}) {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if q.listeners > 0 {
		given, q.given = q.given, nil
	}
	return given
}

// giveCue ends the wait or the work of the first thread of a machine that is in one.
func (r *run) giveCue(machine string, kind faults.Kind) bool {
	for _, c := range r.clients {
		if c.node.Name() != machine || c.calls.Dead || c.node.Paused() {
			continue
		}
		q := &c.waitCue
		if kind == faults.EndWork {
			q = &c.workCue
		}
		if given := q.take(); given != nil {
			r.world.At(r.world.Now(), func() { c.process.Go("cue", func() { close(given) }) })
			return true
		}
	}
	return false
}

// sleep passes time until it is over, the cue is given or ctx ends.
func (c *client) sleep(ctx context.Context, span time.Duration, q *cue) error {
	if !c.run.hasCues {
		return impl.Sleep(ctx, c.process.Clock(), span)
	}
	given, stop := q.listen()
	defer stop()
	timer := c.process.Clock().NewTimer(span)
	defer timer.Stop()
	// ranked: the end of ctx wins
	select {
	case <-timer.Chan():
	case <-given:
	case <-ctx.Done():
	}
	return ctx.Err()
}

// gap is the latest faults.Gap of a run.
type gap struct {
	machine string
	end     time.Duration
	// raced says that a request of another machine arrived during it.
	raced bool
}

func (g *gap) arrived(from string, now time.Duration) {
	g.raced = g.raced || now < g.end && from != g.machine
}

// setClocks sets all wall clocks for the scenario's midnight, or to another date. That is no fault, since they agree
// and never jump.
func (r *run) setClocks() {
	for _, node := range r.world.Nodes() {
		if r.clockOffset != 0 {
			node.SetClockOffset(r.clockOffset)
		} else if r.scenario.Midnight != 0 {
			then := node.SteadyWall().Round(0).Add(r.scenario.Midnight - r.world.Now())
			node.SetClockOffset(then.Truncate(24 * time.Hour).Sub(then))
		}
	}
}
