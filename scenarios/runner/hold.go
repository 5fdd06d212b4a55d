package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/internal/base/declared"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// belief is what the workload knows of its hold, as a careful application would. It never looks at faults: whether
// one excuses an overlap is for package checker to say.
type belief struct {
	depth    int       // hold count
	ended    int       // how much of it is of a hold that had ended by itself before the lock was re-acquired
	deadline time.Time // on its own clock; zero = none
	assumed  bool      // the lock did not state it
	lost     <-chan struct{}
	isLost   bool
	reads    bool
	fence    int64 // the token that the latest acquire was given

	slot     int    // see history.Event.Hold
	keys     string // as the scenario names them
	levels   []level
	won      *requests.Call       // its outermost acquire
	contexts []func(timeout bool) // end those of its acquires, see policy.contextEnd
}

// entered takes note of a successful acquire, and of what the lock says of the hold.
func (c *client) entered(e *history.Event) {
	c.run.policy.entered(c)
	if c.depth++; c.depth == 1 {
		c.won = c.calls.Latest()
		if c.calls.Keep(c.won); len(c.entries) == 0 {
			c.noteAcquired()
		}
	}
	c.isLost, c.servedAt = false, c.run.world.Now()
	c.fence = c.token()
	e.Count, e.Token = int64(c.depth), c.fence
	if notifier, ok := c.side().(impl.LossNotifier); ok {
		c.lost = notifier.Lost()
		e.Notifies = c.lost != nil
	}
	if lease := c.lease(); lease != c.run.scenario.Lease {
		e.Lease = lease
	}
	c.deadline, c.assumed = c.until(true)
	c.describeDeadline(e)
}

// noteEndedLevels notes a re-acquire after the hold has ended by itself. The built-in locks refuse that.
func (c *client) noteEndedLevels() {
	if !c.valid() {
		c.ended = c.depth
	}
}

// token is the fencing token of the hold; 0 = none.
func (c *client) token() int64 {
	if fenced, ok := c.level().lock.(impl.Fenced); ok && !c.reads {
		return fenced.Token()
	}
	return 0
}

// noteToken has tokens checked once the lock has given one, or has declared them.
func (c *client) noteToken() {
	h := &c.run.recorder.history
	if h.Events[len(h.Events)-1].Token != 0 || declared.Of(c.lock).Token && !c.run.entry.Guest {
		h.Header.Checks.Fenced = true
	}
}

// lease is the lease that the client's lock asks for.
func (c *client) lease() time.Duration {
	s := c.run.scenario
	if _, session := c.link.session(); session {
		return s.SessionTimeout()
	}
	if own := c.level().lease; own > 0 && c.depth > 0 {
		return own
	}
	if fixed := c.fixedLease(); fixed > 0 {
		return min(fixed, s.Lease)
	}
	return s.LeaseOf(c.node.Name())
}

// fixedLease is the lease of a lock that keeps the one it declares; 0 for one that takes that of the scenario.
func (c *client) fixedLease() time.Duration {
	if c.run.footprint.Fixed || declared.Of(c.lock).IgnoresLease {
		return c.run.entry.Lease
	}
	return 0
}

// stated is the deadline that the lock states, on the clock of the machine; zero = none.
func (c *client) stated() time.Time {
	if leased, ok := c.side().(impl.Leased); ok {
		return leased.Deadline()
	}
	return time.Time{}
}

// until is the deadline to go by, see policy.assume.
func (c *client) until(granted bool) (deadline time.Time, assumed bool) {
	if deadline = c.stated(); !deadline.IsZero() {
		return deadline, false
	}
	deadline = c.run.policy.assume(c, granted)
	return deadline, !deadline.IsZero()
}

// assumeLease relies on a hold for one lease from the request that won it. A session renews itself.
func (c *client) assumeLease(granted bool) time.Time {
	if _, session := c.link.session(); session || !granted || !c.run.entry.Guarantees.Leased {
		return time.Time{}
	}
	if start := c.calls.Latest().Lease.Start(max(c.run.scenario.Servers, 1)); !start.IsZero() {
		if end := start.Add(leaseKept(c.lease())); !c.run.entry.Guarantees.LeasePerCall || end.After(c.deadline) {
			return end
		}
	}
	return c.deadline // a call that sent nothing extends nothing, and a shorter lease takes nothing away
}

// describeDeadline puts the deadline into an event, in simulated time.
func (c *client) describeDeadline(e *history.Event) {
	if !c.deadline.IsZero() {
		rest := min(c.process.Clock().Until(c.deadline), scenarios.MaxSpan)
		e.Deadline, e.Assumed = max(c.node.TrueTime(rest), 1), c.assumed // 0 would be none
	}
}

// renewed records a deadline that has moved.
func (c *client) renewed() {
	until, assumed := c.until(false)
	if c.depth == 0 || c.deadline.Equal(until) || until.IsZero() {
		return
	}
	c.deadline, c.assumed = until, assumed
	e := history.Event{Type: history.Info, F: history.Renew}
	c.describeDeadline(&e)
	now := c.belief
	c.record(e, func() { c.run.recorder.hold(c, now) })
}

func (c *client) valid() bool {
	return !c.isLost && (c.deadline.IsZero() || c.process.Clock().Until(c.deadline) > 0)
}

// believes reports whether the client may still rely on its hold: it looks at its clock and at the loss signal.
func (c *client) believes() bool {
	if slot := c.slot; (closed(c.lost) || c.caller.cancelled()) && !c.isLost {
		c.isLost = true
		e := history.Event{Type: history.Info, F: history.Lost}
		if c.caller.cancelled() {
			e.Command = string(history.FaultCancelCaller)
		}
		c.sign(&e)
		c.do(func() { c.run.recorder.sawLoss(c, slot, e) })
	}
	c.renewed()
	return c.valid()
}

func closed(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}

// outside comes back to the levels of a hold that had ended by itself before the lock was re-acquired. They can be
// relied on only if the lock says so.
func (c *client) outside() {
	c.ended = 0
	if c.stated().IsZero() {
		c.isLost = true
		return
	}
	c.deadline = time.Time{} // said of the inner hold
	c.renewed()
}

// leaseKept is for how long after its request a hold can be relied on.
func leaseKept(lease time.Duration) time.Duration { return lease - tolerance.Clock(lease) }
