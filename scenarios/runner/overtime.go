package runner

import (
	"time"

	"github.com/picklock-dev/picklock/scenarios"
)

// mayCallAt reports whether the client may still begin a call at a time.
//
// Calls end at Until. But a job that skips, or a try, shows a stuck lock only by failing after the liveness bound, and
// allowances can move that beyond Until. So a client that was kept out for the whole grace gets their time in addition.
func (c *client) mayCallAt(at time.Duration) bool {
	r, s := c.run, c.run.scenario
	if at < s.Until {
		return true
	}
	if !r.rules.outlastsBound || max(c.servedAt, s.Heal)+s.Grace > s.Until {
		return false
	}
	answer := make(chan time.Duration, 1)
	c.do(func() {
		b := r.bounds()
		overtime := min(b.Liveness, b.Overtime) - s.Grace // the run itself ends after b.Overtime
		if r.skipsFreely() {
			overtime = 0
		}
		c.process.Go("overtime", func() { answer <- overtime })
	})
	// ranked: a client that has stopped calls no more
	select {
	case overtime := <-answer:
		return !c.stopped() && at < s.Until+overtime
	case <-c.process.Context().Done():
		return false
	}
}

// skipsFreely reports whether a job can have nothing to do, and no lock key is left that could keep it out.
func (r *run) skipsFreely() bool {
	return r.policy.options.MaySkip && r.footprint.known() && r.scenario.Server == scenarios.RedisMachine &&
		len(r.lockState()) == 0
}
