package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
)

// The probes of the recovery check. What a probe still holds at its end is released for it.

func (d *director) probeWriter(c *client) { d.cycle(c, lockStep) }
func (d *director) probeReader(c *client) { d.cycle(c, readStep) }

func (d *director) cycle(c *client, step scenarios.Step) {
	if d.acquire(step, c) && d.release(c) && d.policy.opaque { // decoded data shows leftovers by itself
		d.exercised(history.ProbeAcquire, history.ProbeRelease)
		d.lookForLeftovers(latestCall(c), leftByRelease, history.ProbeLeftover)
	}
}

// prompt reports whether an uncontended acquire is quick enough to be told from a wait for an expiry.
func (d *director) prompt(c *client) bool { return d.fastest < c.lease()/promptPart }

// lookForLeftovers blames a call if lock keys remain, and the rivals of its client then wait for an expiry.
func (d *director) lookForLeftovers(call *directed, s symptom, probes ...string) {
	if d.footprint.known() && len(d.lockState()) == 0 {
		d.exercised(probes...)
		return
	}
	c := call.by
	rivals := d.rivals(c, max(d.permits(), 1))
	if len(rivals) == 0 || !d.prompt(c) {
		return
	}
	if d.exercised(probes...); d.permits() > len(rivals) {
		rivals = append(rivals, c)
	}
	for _, rival := range rivals {
		if !d.acquire(lockStep, rival) {
			return
		} else if d.latest.took >= c.lease()/expiryPart {
			d.blame(call, s, d.latest.took.Round(time.Millisecond))
			return
		}
	}
}

func (d *director) probeTry(c *client) {
	if d.acquire(tryStep, c) {
		d.exercised(history.ProbeTry)
	}
}

// probeRefusal has a rival's try refused. Once c has released, that must have left no trace that matters.
func (d *director) probeRefusal(c *client) {
	rivals := d.rivals(c, 1)
	if len(rivals) == 0 || !d.prompt(c) || !d.acquire(lockStep, c) {
		return
	}
	before, try := d.lockState(), d.lock(rivals[0], tryStep)
	if !d.join(try) || try.ok { // too slow a try to be refused, or an overlap, which the workload finds
		slices.Reverse(d.holders)
		return
	}
	s := leftByRefusal
	if !before.within(d.lockState()) {
		s = replacedByRefusal
	}
	if !d.release(c) && (s != replacedByRefusal || d.hung()) {
		return
	}
	d.failure = nil // a holder whose data was replaced may fail to release
	d.lookForLeftovers(latestCall(rivals[0]), s, history.ProbeRefusal, history.ProbeClobber)
}

// probeIdleHandle asks a handle whose last acquire has failed, before the next one can repair its state. It can
// rightly claim a hold that the servers still have, so a rival takes the lock first.
func (d *director) probeIdleHandle(c *client) {
	rivals := d.rivals(c, 1)
	if !c.gaveUp || len(rivals) == 0 || hasPermits(d) || c.threaded || !declared.Of(c.lock).IsHeld ||
		!d.acquire(lockStep, rivals...) {
		return
	}
	if call := d.start(c, func() (bool, error) { return c.ask(c.program.Keys(), true) }); d.finish(call) && call.ok {
		d.blame(call, heldAfterFailure)
	}
}

// probeQueries asks a handle during its hold, and after the release.
func (d *director) probeQueries(c *client) {
	if !d.prompt(c) || !d.acquire(lockStep, c) {
		return
	}
	d.pass(settleTime)
	if d.query(c, true); d.release(c) {
		d.pass(tolerance.StaleAnswer)
		d.exercised(history.ProbeQuery)
		d.query(c, false)
	}
}

func (d *director) query(c *client, holds bool) {
	traits, s := declared.Of(c.lock), wrongAfterRelease
	if holds {
		s = wrongDuringHold
	}
	for _, q := range []struct {
		name            string
		has, mine, want bool
	}{{"IsHeld", traits.IsHeld, true, holds}, {"IsLocked", traits.IsLocked, false, holds && d.permits() < 2}} {
		if !q.has || d.failure != nil {
			continue
		}
		switch call := d.start(c, func() (bool, error) { return c.ask(c.program.Keys(), q.mine) }); {
		case !d.finish(call):
		case call.err != nil:
			d.blame(call, failedToQuery)
		case call.ok != q.want && (!holds || call.valid):
			d.blame(call, s, call.ok, q.name)
		}
	}
}

// probeExtend extends a hold in the middle of its lease. The stated deadline must move, or else the lock keys.
func (d *director) probeExtend(c *client) {
	if !d.acquire(lockStep, c) {
		return
	}
	elapsed := c.lease() / 2
	d.pass(elapsed)
	before, valid, stated, moved := d.lockState(), false, false, time.Duration(0)
	call := d.start(c, func() (bool, error) {
		valid, stated = c.believes(), !c.stated().IsZero()
		deadline := c.deadline
		err := c.extend()
		moved = c.deadline.Sub(deadline)
		return err == nil, err
	})
	switch {
	case !d.finish(call), !valid, call.took > elapsed/movedPart:
	case !call.ok:
		d.blame(call, failedToExtend)
	case d.entry.Guarantees.Renewed: // it may have been renewed just before
	case stated && moved < elapsed/movedPart, !stated && d.footprint.known() && before.equal(d.lockState()):
		d.blame(call, notExtended)
	default:
		d.exercised(history.ProbeExtend)
	}
}

// probePermits fills a semaphore. Otherwise the other permits would hide a lost one.
func (d *director) probePermits(c *client) {
	all := append(d.rivals(c, d.permits()-1), c)
	if len(all) < d.permits() || d.fastest*time.Duration(len(all)) > c.lease()/promptPart {
		return
	}
	for _, next := range all {
		call := d.lock(next, lockStep)
		if !d.await(call, c.lease()/expiryPart) {
			d.blame(call, permitMissing, len(d.holders), d.permits())
			d.serve(call)
			return
		} else if d.join(call); !call.ok {
			d.blame(call, failedToGetPermit)
			return
		}
	}
	d.exercised(history.ProbePermits)
}

// probeHandover has c wait for a holder: its way of being woken must have survived too.
func (d *director) probeHandover(c *client) {
	if n := max(d.permits(), 1); len(d.rivals(c, n)) == n && d.acquire(lockStep, d.rivals(c, n)...) {
		d.contend(c, overlapped)
	}
}

// contend has a waiter ask for the lock, whose holders then release it.
func (d *director) contend(waiter *client, s symptom) {
	lapsed := func(c *client) bool {
		call := d.start(c, func() (bool, error) { return c.believes(), nil })
		return !d.await(call, d.bound()) || !call.ok
	}
	call := d.lock(waiter, lockStep)
	if d.await(call, 2*settleTime) && call.ok && !slices.ContainsFunc(d.holders, lapsed) {
		d.blame(latestCall(d.holders[0]), s)
	}
	d.exercised(s.probe)
	d.serve(call)
}

// probeRenewal holds for more than a lease. The holder must not lose its hold, nor a rival get in.
func (d *director) probeRenewal(c *client) {
	if !d.acquire(lockStep, c) {
		return
	}
	span := pastLease(c)
	call := d.start(c, func() (bool, error) {
		c.heed(c.process.Clock().Now().Add(span), nil)
		return c.believes(), nil
	})
	if d.await(call, span+d.bound()); !call.ok || d.footprint.known() && len(d.lockState()) == 0 {
		d.blame(d.latest, notRenewed)
		d.finish(call)
	} else if rivals := d.rivals(c, 1); len(rivals) > 0 && d.permits() < 2 {
		d.contend(rivals[0], overlappedLate)
	} else {
		d.exercised(history.ProbeRenewal)
	}
}

// probeTokens leaves the lock unused until its keys have expired. Its tokens must not start again. All wall clocks skip
// that time together, which costs nothing.
func (d *director) probeTokens(c *client) {
	if !d.acquire(lockStep, c) || !d.release(c) {
		return
	}
	before, span := d.latest.token, time.Duration(0)
	for _, ttl := range d.ttls(c) { // order-free: a maximum
		span = max(span, min(ttl, longestIdle))
	}
	for _, node := range d.world.Nodes() {
		node.StepClock(span)
	}
	if d.pass(settleTime); !d.acquire(lockStep, c) {
		return
	}
	if d.exercised(history.ProbeToken); d.latest.token <= before {
		d.blame(d.latest, tokenFell, before, span.Round(time.Second), d.latest.token)
	}
}
