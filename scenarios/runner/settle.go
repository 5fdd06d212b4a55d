package runner

import (
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// settling ends a run early, see Scenario.Settle. Only clients that acquire the lock stop, so a stuck lock is still
// waited for until the liveness bound has passed.
type settling struct {
	injected int
	lastEnd  time.Duration
	cutShort bool         // a brief run has dismissed a client
	quiet    atomic.Int64 // when the effects of the whole plan are over; 0 while a fault is still to come
}

// noteInjected counts a fault. What it leaves behind, a key or a timer, can act for one more lease.
func (r *run) noteInjected(fault faults.Fault) {
	s := &r.settling
	lasts := fault.For + r.scenario.Lease
	if !fault.Kind.SetsClock() {
		lasts += fault.By
	}
	s.lastEnd = max(s.lastEnd, r.world.Now()+lasts)
	r.recallClients()
	if s.injected++; s.injected == len(r.setup.Plan) {
		s.quiet.Store(int64(s.lastEnd))
	}
}

// noteAcquired counts an outermost hold that began after all faults.
func (c *client) noteAcquired() {
	if c.isQuiet() {
		c.quietHolds++
	}
}

func (c *client) isQuiet() bool {
	now, quiet := c.run.world.Now(), time.Duration(c.run.settling.quiet.Load())
	return now >= c.run.scenario.Heal || quiet > 0 && now >= quiet
}

// hasSettled reports whether the client need not begin another round. The machines of a job count together, since one
// may skip for ever.
func (c *client) hasSettled() bool {
	return c.turns.dismissed.Load() ||
		c.run.scenario.Settle > 0 && c.quietHolds+int(c.run.settledWorks.Load()) >= c.run.scenario.Settle
}
