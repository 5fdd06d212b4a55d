package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// This file lets a job's process exit between its calls, as under cron. A day of waiting for the next period then costs
// no keep-alives and no heartbeats. A process that keeps the lock stays, since its exit would release it.

// nextCall is where the new process of a machine goes on with "run until it works and exit".
type nextCall struct {
	// pause is the time between its calls.
	pause time.Duration
}

// exitWhenIdle ends the client's process once it has been idle for a lease without keeping the lock. Unless next is
// nil, a new process starts when its pause is over. It runs on the engine's goroutine.
func (c *client) exitWhenIdle(next *nextCall) {
	r, lease := c.run, c.run.scenario.Lease
	idleFrom := r.world.Now()
	var check func()
	check = func() {
		switch {
		case c.calls.Dead || next != nil && r.world.Now()+lease > idleFrom+next.pause:
		case r.isCalling(c.node) || r.backend.keepsLock(c.node):
			r.world.At(r.world.Now()+lease, check)
		default:
			if c.endProcess(history.Exited); next != nil {
				c.restartAt(idleFrom+next.pause, next)
			}
		}
	}
	r.world.At(idleFrom+lease, check)
}

func (c *client) restartAt(at time.Duration, next *nextCall) {
	r := c.run
	r.unfinished++ // the run waits for the machine
	r.world.At(at, func() {
		if r.unfinished--; c.node.Process() == c.process { // no fault has restarted it
			r.generations[c.node.Name()]++
			r.nextCalls[c.node] = next
			c.node.Restart(false)
		}
	})
}

// isCalling reports whether a machine is in a call or at work, perhaps from a timer of its own.
func (r *run) isCalling(node *sim.Node) bool {
	return slices.ContainsFunc(r.clients, func(c *client) bool {
		return c.node == node && c.function != nil && (!c.function.returned || c.function.working > 0)
	})
}

func (r *redises) keepsLock(node *sim.Node) bool {
	since := r.run.world.Now() - r.run.scenario.Lease
	for _, e := range slices.Backward(r.run.recorder.history.Events) {
		if e.Time <= since {
			break
		}
		if e.F == history.Request && e.Node == node.Name() && !e.Aside {
			return true
		}
	}
	return false
}

func (z *zooKeeper) keepsLock(node *sim.Node) bool {
	isLock := func(path string) bool { return !z.run.isDataKey(path) }
	return slices.ContainsFunc(z.machines, func(m *zookeeper.Machine) bool {
		return slices.ContainsFunc(m.SessionsOf(node), func(s zookeeper.SessionInfo) bool {
			return slices.ContainsFunc(s.Ephemerals, isLock)
		})
	})
}
