package runner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/declared"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/scenarios"
)

var (
	lockStep = scenarios.Step{Verb: scenarios.Lock}
	readStep = scenarios.Step{Verb: scenarios.Lock, Read: true}
	tryStep  = scenarios.Step{Verb: scenarios.Try}
)

// mostContended bounds the handles that get the trials with a rival, whose cost grows with the number of clients.
const mostContended = 8

// trials lists what the survivors have to do, the cheap things first. A trial returns nil if it has passed, and leaves
// the lock free unless a call does not return.
func (k *recovery) trials() (all []func() *failure) {
	threads, g, calm := k.survivors(), k.entry.Guarantees, k.settling.injected == 0
	exposed := slices.DeleteFunc(slices.Clone(threads), func(c *client) bool { return !k.exposed.has(c) })
	if exposed = exposed[:min(len(exposed), mostContended)]; calm {
		exposed = threads[:1]
	}
	tries := declared.Of(threads[0].lock).TryLock
	each := func(applies bool, threads []*client, trial func(*client) *failure) {
		for _, c := range threads {
			if applies {
				all = append(all, func() *failure { return trial(c) })
			}
		}
	}
	each(true, threads, func(c *client) *failure { return k.cycle(c, lockStep) })
	each(g.ReadWrite, threads, func(c *client) *failure { return k.cycle(c, readStep) })
	each(tries && calm && k.permits() < 2, exposed, k.refusal)
	each(tries, threads, k.try)
	each(g.Queries, exposed, k.queries)
	each(g.Extends, exposed, k.extension)
	each(k.permits() > 1, threads[:1], k.allPermits)
	each(!calm, exposed, k.handover)
	each(g.Renewed && !calm, exposed, k.longHold)
	each(k.inspected() && k.recorder.history.Header.Checks.Fenced, threads[:1], k.idle)
	return append(all, k.takeCensus)
}

// acquire takes a lock that nobody else wants.
func (k *recovery) acquire(c *client, step scenarios.Step) (*directed, *failure) {
	d := k.lock(c, step)
	switch f := k.finish(d); {
	case f != nil:
		return d, f
	case d.err != nil:
		return d, d.fails(history.ProbeAcquire, "could not acquire the free lock")
	case !d.ok:
		return d, d.fails(history.ProbeTry, "was refused although nobody else wanted the lock")
	case !d.valid && k.footprint.valid && d.took < c.lease()/2:
		return d, worse(d.fails(history.ProbeAcquire, "acquired a hold that was over at once"), k.release(c))
	}
	k.fastest = min(k.fastest, d.took)
	return d, nil
}

// worse picks the failure to report. A call that has not returned ends the check, so it comes first.
func worse(failures ...*failure) (first *failure) {
	for _, f := range failures {
		if f != nil && f.probe == history.ProbeReturn {
			return f
		}
		first = cmp.Or(first, f)
	}
	return first
}

// release gives a hold back. It may fail if the hold is over.
func (k *recovery) release(c *client) *failure {
	d := k.unlock(c)
	if f := k.finish(d); f != nil {
		return f
	}
	if k.pass(breath); d.err != nil && d.ok {
		return d.fails(history.ProbeRelease, "could not release a valid hold")
	}
	return nil
}

// cycle acquires and releases. Unless the lock keys are gone then, a rival must get in without waiting for an expiry.
func (k *recovery) cycle(c *client, step scenarios.Step) *failure {
	if _, f := k.acquire(c, step); f != nil {
		return f
	}
	if f := k.release(c); f != nil {
		return f
	}
	k.note(history.ProbeAcquire, history.ProbeRelease)
	release := c.calls.Latest()
	waited, f := k.obstructed(c, history.ProbeLeftover)
	if waited > 0 {
		f = worse(&failure{history.ProbeLeftover, c, release, "released without an error, but " + inTheWay(waited)}, f)
	}
	return f
}

func inTheWay(waited time.Duration) string {
	return "the next client waited " + quantity.Length(waited.Round(time.Millisecond)) + " for what was left behind"
}

// prompt reports whether an uncontended acquire is quick enough to be told from a wait for an expiry.
func (k *recovery) prompt(c *client) bool { return k.fastest < c.lease()/8 }

// obstructed returns how long the rivals of c waited for the lock that it has released, if that was half a lease.
func (k *recovery) obstructed(c *client, probes ...string) (waited time.Duration, f *failure) {
	if k.footprint.known() && len(k.lockState()) == 0 {
		k.note(probes...)
		return 0, nil
	}
	rivals := k.rivals(c, max(k.permits(), 1))
	if len(rivals) == 0 || !k.prompt(c) {
		return 0, nil
	}
	k.note(probes...)
	if k.permits() > len(rivals) {
		rivals = append(rivals, c)
	}
	return k.acquireAll(rivals, c.lease()/2)
}

// acquireAll has clients acquire one after the other, and then release. It returns the first wait that reached slow.
func (k *recovery) acquireAll(clients []*client, slow time.Duration) (waited time.Duration, f *failure) {
	held := 0
	for ; held < len(clients) && waited == 0; held++ {
		var d *directed
		if d, f = k.acquire(clients[held], lockStep); f != nil {
			break
		}
		if d.took >= slow {
			waited = d.took
		}
	}
	return waited, worse(f, k.releaseAll(clients[:held]))
}

func (k *recovery) try(c *client) *failure {
	if _, f := k.acquire(c, tryStep); f != nil {
		return f
	}
	k.note(history.ProbeTry)
	return k.release(c)
}

// refusal has a rival's try refused. Once c has released, that must have left no trace that matters.
func (k *recovery) refusal(c *client) *failure {
	rivals := k.rivals(c, 1)
	if len(rivals) == 0 || !k.prompt(c) {
		return nil
	}
	if _, f := k.acquire(c, lockStep); f != nil {
		return f
	}
	before, d := k.lockState(), k.lock(rivals[0], tryStep)
	if f := k.finish(d); f != nil {
		return f
	}
	if d.ok { // too slow a try to be refused, or an overlap, which the workload finds
		return worse(k.release(rivals[0]), k.release(c))
	}
	replaced := !before.within(k.lockState())
	if f := k.release(c); f != nil && (!replaced || f.probe == history.ProbeReturn) {
		return f
	}
	waited, f := k.obstructed(rivals[0], history.ProbeRefusal, history.ProbeClobber)
	switch d.err = nil; {
	case waited == 0:
		return f
	case replaced:
		return worse(d.fails(history.ProbeClobber, "was refused and overwrote the holder's data, so "+inTheWay(waited)), f)
	}
	return worse(d.fails(history.ProbeRefusal, "was refused, but "+inTheWay(waited)), f)
}

// extension extends a hold in the middle of its lease. The stated deadline must move, or else the lock keys.
func (k *recovery) extension(c *client) *failure {
	if _, f := k.acquire(c, lockStep); f != nil {
		return f
	}
	k.pass(c.lease() / 2)
	before, valid, stated, moved := k.lockState(), false, false, time.Duration(0)
	d := k.start(c, func() (bool, error) {
		valid, stated = c.believes(), !c.stated().IsZero()
		deadline := c.deadline
		err := c.extend()
		moved = c.deadline.Sub(deadline)
		return err == nil, err
	})
	f := k.finish(d)
	switch {
	case f != nil:
		return f
	case !valid || d.took > c.lease()/4:
	case !d.ok:
		f = d.fails(history.ProbeExtend, "could not extend a valid hold")
	case k.entry.Guarantees.Renewed: // it may have been renewed just before
	case stated && moved < c.lease()/4, !stated && k.footprint.known() && before.equal(k.lockState()):
		f = d.fails(history.ProbeExtend, "extended its hold without an error, but the deadline did not move")
	default:
		k.note(history.ProbeExtend)
	}
	return worse(f, k.release(c))
}

// allPermits fills a semaphore. Otherwise the other permits would hide a lost one.
func (k *recovery) allPermits(c *client) *failure {
	all := append(k.rivals(c, k.permits()-1), c)
	if len(all) < k.permits() || k.fastest*time.Duration(len(all)) > c.lease()/8 {
		return nil
	}
	var held []*client
	var f *failure
	for _, next := range all {
		d := k.lock(next, lockStep)
		if !k.await(d, c.lease()/2) {
			f = d.fails(history.ProbePermits, fmt.Sprintf("could not get a permit while %d of %d were held", len(held),
				k.permits()))
			return worse(f, k.releaseAll(held), k.settleWaiter(d))
		}
		if !d.ok {
			f = d.fails(history.ProbeAcquire, "could not acquire a free permit")
			break
		}
		held = append(held, next)
	}
	k.note(history.ProbePermits)
	return worse(f, k.releaseAll(held))
}

func (k *recovery) releaseAll(holders []*client) (f *failure) {
	for _, c := range holders {
		f = worse(f, k.release(c))
	}
	return f
}

// settleWaiter waits for an acquire under contention, which may end with an error, and releases what it gets.
func (k *recovery) settleWaiter(d *directed) *failure {
	if f := k.finish(d); f != nil || !d.ok {
		return f
	}
	return k.release(d.by)
}

// handover has c wait for a holder: its way of being woken must have survived too.
func (k *recovery) handover(c *client) *failure {
	holders := k.rivals(c, max(k.permits(), 1))
	if len(holders) < max(k.permits(), 1) {
		return nil
	}
	for i, holder := range holders {
		if _, f := k.acquire(holder, lockStep); f != nil {
			return worse(f, k.releaseAll(holders[:i]))
		}
	}
	return k.contend(holders, c, history.ProbeExclusion)
}

// contend has a waiter ask for a lock whose holders then release it.
func (k *recovery) contend(holders []*client, waiter *client, probe string) *failure {
	d := k.lock(waiter, lockStep)
	var f *failure
	if k.await(d, 2*breath) && d.ok && !slices.ContainsFunc(holders, func(c *client) bool { return !k.relies(c) }) {
		f = &failure{probe, holders[0], holders[0].calls.Latest(), "held the lock, and another client acquired it too"}
	}
	k.note(probe)
	return worse(f, k.releaseAll(holders), k.settleWaiter(d))
}

// relies reports whether a holder still takes its hold to be valid.
func (k *recovery) relies(c *client) bool {
	d := k.start(c, func() (bool, error) { return c.believes(), nil })
	return k.await(d, k.bound()) && d.ok
}

// longHold holds for more than a lease. The holder must not lose its hold, nor a rival get in.
func (k *recovery) longHold(c *client) *failure {
	acquired, f := k.acquire(c, lockStep)
	if f != nil {
		return f
	}
	span := c.lease() + c.lease()/4
	d := k.start(c, func() (bool, error) {
		c.heed(c.process.Clock().Now().Add(span), nil)
		return c.believes(), nil
	})
	if k.await(d, span+k.bound()); !d.ok || k.footprint.known() && len(k.lockState()) == 0 {
		return worse(acquired.fails(history.ProbeRenewal, "lost its hold for want of renewal"), k.finish(d), k.release(c))
	}
	if rivals := k.rivals(c, 1); len(rivals) > 0 && k.permits() < 2 {
		return k.contend([]*client{c}, rivals[0], history.ProbeRenewal)
	}
	k.note(history.ProbeRenewal)
	return k.release(c)
}

// longestIdle bounds the time for which the lock is left unused.
const longestIdle = 400 * 24 * time.Hour

// idle leaves the lock unused until its keys have expired. Its tokens must not start again. All wall clocks skip that
// time together, which costs nothing.
func (k *recovery) idle(c *client) *failure {
	before, f := k.acquire(c, lockStep)
	if f != nil {
		return f
	} else if f = k.release(c); f != nil {
		return f
	}
	span := time.Duration(0)
	for _, ttl := range k.ttls(c) { // order-free: a maximum
		span = max(span, min(ttl, longestIdle))
	}
	for _, node := range k.world.Nodes() {
		node.StepClock(span)
	}
	k.pass(breath)
	after, f := k.acquire(c, lockStep)
	if f != nil {
		return f
	}
	if k.note(history.ProbeToken); after.token <= before.token {
		f = after.fails(history.ProbeToken, fmt.Sprintf("got token %d and, after the lock had been unused for %s, token %d",
			before.token, quantity.Length(span.Round(time.Second)), after.token))
	}
	return worse(f, k.release(c))
}
