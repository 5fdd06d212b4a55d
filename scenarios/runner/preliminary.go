package runner

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

// observations are what the preliminary runs of one subject have recorded.
type observations struct {
	warning.Observed

	traits         declared.Traits
	won            directed // the acquire of the last holder
	sessions       warning.Census
	free, held     snapshot // the servers' keys before and during a hold
	heldByOther    snapshot
	ttls, longTTLs map[string]time.Duration
	excludes       bool     // the rival was kept out
	freeing        []string // keys whose deletion let it in
	pause          time.Duration
	budget         int
	try            directed // of the held lock
	tryEnded       bool     // it has returned, or had all its time
}

// footprint draws the conclusions.
func (o *observations) footprint() footprint {
	f := footprint{Observed: o.Observed, keys: o.freeing, idle: o.sessions, valid: o.won.valid, budget: o.budget}
	f.noTry = errors.Is(o.try.err, errors.ErrUnsupported)
	f.relayed = o.won.call != nil && o.won.call.Own == 0
	f.expiring = slices.DeleteFunc(o.held.names(), func(key string) bool { return o.ttls[key] <= 0 })
	f.TTL, f.session = shortest(o.ttls, f.keys), o.free.sharesLease(maps.Clone(o.held).of(f.keys))
	if long := shortest(o.longTTLs, f.keys); f.TTL > 0 && f.TTL <= ttlSlack*f.Lease && long > 0 && long < ttlSlack*f.TTL {
		f.Fixed = true
	}
	if o.pause > slowPoll {
		f.Poll = o.pause
	}
	if o.tryEnded && !o.try.returned {
		f.TryWaited = slowTry
	} else if o.try.ok && o.try.took >= min(f.Lease/expiryPart, slowTry) {
		f.TryWaited = o.try.took
	}
	others := o.heldByOther.names()
	if slices.ContainsFunc(f.keys, func(key string) bool { return !slices.Contains(others, key) }) {
		f.keys = nil // their names differ from holder to holder
	}
	return f
}

// shortest is the least TTL that one of the keys has; 0 if none has one.
func shortest(ttls map[string]time.Duration, keys []string) (least time.Duration) {
	for _, key := range keys {
		if ttl := ttls[key]; ttl > 0 && (least == 0 || ttl < least) {
			least = ttl
		}
	}
	return least
}

// observe makes the preliminary runs of a subject. It fails only if the lock has cost its worker: whatever else goes
// wrong is left to the runs that are checked.
func (c *driver) observe(of footprintKey) (footprint, error) {
	seen := &observations{Observed: warning.Observed{Lease: cmp.Or(c.entry.Lease, usualLease)}}
	for _, e := range experiments {
		if e.stage == afterWorkload || e.stage == forWarnings && (of.keys != "" || of.read) {
			continue
		}
		keys := []string{""}
		if e.eachKey {
			if keys = seen.held.names(); !seen.excludes || len(keys) > mostKeys {
				continue
			}
		}
		for _, key := range keys {
			d := newDirector(c.preliminaryRun(of, &e, seen.Lease))
			if d.seen, d.key = seen, key; !e.isFor(d) {
				continue
			}
			d.policy.afterwards = func(*run) {
				if rival := d.occupy(of.read, e.otherHolder); rival != nil {
					e.script(d, rival)
				}
			}
			err := d.execute(c.t).Outcome.Err
			if _, crashed := errors.AsType[*lockcode.Crash](err); crashed || lockcode.Abandoned(err) {
				return footprint{}, err
			}
		}
	}
	return seen.footprint(), nil
}

// preliminaryRun has a client for each permit and one more, and no workload.
func (c *testCase) preliminaryRun(of footprintKey, e *experiment, lease time.Duration) *run {
	if e.long {
		lease = max(longLease, (ttlSlack+1)*lease)
	}
	s := &scenarios.Scenario{
		Name: "preliminary", Server: c.entry.Backend, Servers: of.servers, Lock: of.name, Lease: lease,
		Clients: max(of.permits, 1) + 1, Permits: of.permits, TimeServer: c.entry.TimeServer || c.entry.Guest,
		Programs: map[string]scenarios.Program{}, Latency: sim.Range{Min: time.Millisecond / 2, Max: 2 * time.Millisecond},
	}
	if c.entry.Guarantees.Replicated && s.Server == scenarios.RedisMachine {
		s.Replicas = 1
	}
	for i := 1; i <= s.Clients; i++ { // they end at once, as Until is zero
		s.Programs[scenarios.Client(i)] = scenarios.Program{Steps: []scenarios.Step{{Verb: scenarios.Lock, Keys: of.keys}}}
	}
	setup := Setup{Scenario: s, Implementation: c.setup.Implementation, Seed: 1, Transport: Wire, FixedPlan: true}
	if e.otherHolder {
		setup.Seed++ // for other tokens too
	}
	own := &testCase{
		setup: setup, entry: c.entry, policy: c.policy, eventLimit: defaultEventLimit,
		expectation: scenarios.Expectation{Knobs: c.expectation.Knobs}, isPreliminary: true,
	}
	own.use(s)
	return newRun(own)
}

// occupy has every client hold once, since what is made once is no part of a hold. Then all but the rival acquire. It
// returns nil if the lock does not get that far.
func (d *director) occupy(read, reversed bool) (rival *client) {
	threads := d.survivors()
	if d.over() || len(threads) < d.scenario.Clients {
		return nil
	}
	for _, c := range threads {
		if !d.acquire(lockStep, c) || !d.release(c) {
			return nil
		}
	}
	if d.idle, d.free = d.backend.sessionCensus(), d.backend.contents(); reversed {
		slices.Reverse(threads)
	}
	if !d.acquire(scenarios.Step{Verb: scenarios.Lock, Read: read}, threads[1:]...) {
		return nil
	}
	return threads[0]
}

func (d *director) inspectHold(rival *client) {
	o := d.seen
	o.free, o.held, o.ttls, o.sessions = d.free, d.backend.contents(), d.ttls(rival), d.idle
	for name, n := range o.sessions { // order-free: each by itself
		o.sessions[name] = (n + d.scenario.Clients - 1) / d.scenario.Clients
	}
	o.traits, o.won = d.holders[0].traits(), *d.latest
	o.Fixed, o.Callback = o.traits.IgnoresLease && onRedis(d), o.traits.Callback
	if o.excludes = !d.getsIn(rival); !d.latest.returned && !d.over() {
		o.Patience = d.briefWait()
	}
}

// inspectLongHold also measures the pause between the rival's attempts, unless it listens for something.
func (d *director) inspectLongHold(rival *client) {
	d.seen.heldByOther, d.seen.longTTLs = d.backend.contents(), d.ttls(rival)
	waiter := d.lock(rival, lockStep)
	if d.await(waiter, firstAttempt) || d.backend.(*redises).listening() {
		return
	}
	call := rival.calls.Latest()
	sent := call.Requests
	d.world.RunUntil(waiter.began+d.scenario.Lease/pollPart+firstAttempt, func() bool {
		return call.Requests > sent || d.over()
	})
	if call.Requests > sent {
		d.seen.pause = d.world.Now() - waiter.began
	}
}

// waitLong looks whether a waiter's call ends by itself while the lock stays held, and after how many requests.
func (d *director) waitLong(rival *client) {
	waiter := d.lock(rival, lockStep)
	if d.await(waiter, firstAttempt) {
		return
	}
	call := rival.calls.Latest()
	d.world.RunUntil(waiter.began+d.scenario.Lease, func() bool {
		return waiter.returned || call.Requests > spinningAttempts || d.over()
	})
	if waiter.returned && (!waiter.ok || call.Winner == 0) { // else the hold has expired
		d.seen.budget = int(call.Requests)
	}
}

func (d *director) deleteKey(rival *client) {
	for _, m := range d.backend.(*redises).primaries() {
		m.Remove(d.key)
	}
	if d.getsIn(rival) {
		d.seen.freeing = append(d.seen.freeing, d.key)
	}
}

// getsIn reports whether the rival acquires long before the lease is over. The holders are paused, or a renewal might
// restore their keys.
func (d *director) getsIn(rival *client) bool {
	for _, c := range d.holders {
		c.node.Pause()
	}
	d.latest = d.lock(rival, lockStep)
	return d.await(d.latest, d.briefWait()) && d.latest.ok
}

func (d *director) briefWait() time.Duration {
	return min(d.scenario.Lease/expiryPart, longestBriefWait)
}

// crashHolders does not count a rival that sleeps through the expiry of the lock keys as kept out.
func (d *director) crashHolders(rival *client) {
	for _, c := range d.holders {
		d.crashed(c.node.Name())
		c.node.Crash(true)
	}
	span := overlong * d.scenario.Lease
	if !d.await(d.lock(rival, lockStep), span) && !d.over() && (!keysKnown(d) || len(d.seenKeys()) > 0) {
		d.seen.Overlong = span
	}
}

// seenKeys is the lock keys that exist. A preliminary run has no footprint of its own.
func (d *director) seenKeys() snapshot { return d.backend.contents().of(d.seen.footprint().keys) }

// prolongAndCrash first gives the holds a new lease several times, in every way that the lock has.
func (d *director) prolongAndCrash(rival *client) {
	g := d.entry.Guarantees
	succeeds := func(call *directed) bool { return d.finish(call) && call.err == nil }
	for range overlong + 1 {
		for _, c := range d.holders {
			if g.Extends && !succeeds(d.start(c, func() (bool, error) { return true, c.extend() })) ||
				g.Reentrant && !succeeds(d.lock(c, lockStep)) {
				return
			}
		}
		if g.Renewed {
			d.pass(d.scenario.Lease)
		}
	}
	d.crashHolders(rival)
	d.seen.Prolonged = d.seen.Overlong > 0
}

func (d *director) tryHeldLock(rival *client) {
	call := d.lock(rival, tryStep)
	d.seen.tryEnded = d.await(call, slowTry) || !d.over()
	d.seen.try = *call
}

// restartHolder looks whether a holder writes other data in each hold, and the same again after a restart.
func (d *director) restartHolder(*client) {
	c, second := d.holders[0], d.seenKeys() // occupy has made the first hold
	if !d.release(c) || !d.acquire(lockStep, c) || second.within(d.seenKeys()) || !d.release(c) {
		return
	}
	d.crashed(c.node.Name())
	c.node.Restart(false)
	d.world.RunUntil(d.world.Now()+d.bound(), func() bool { return d.unfinished == 0 || d.over() })
	if c = d.clientOn(c.node); c != nil && c.finished && c.lock != nil {
		d.seen.RepeatsTokens = d.acquire(lockStep, c) && d.release(c) && d.acquire(lockStep, c) &&
			second.within(d.seenKeys())
	}
}

// comparedHolds repeat a token out of 1,000 almost surely, and one out of 12,000 with even odds.
const comparedHolds = 128

// holdOften looks whether a holder's data comes back after other data. Data that never changes is no token.
func (d *director) holdOften(*client) {
	c := d.holders[0]
	var earlier []snapshot
	for range comparedHolds {
		now := d.seenKeys()
		same := func(other snapshot) bool { return now.within(other) && other.within(now) }
		if i := slices.IndexFunc(earlier, same); i >= 0 && !same(earlier[len(earlier)-1]) {
			d.seen.TokenRecurred = len(earlier) + 1
			return
		}
		if earlier = append(earlier, now); !d.release(c) || !d.acquire(lockStep, c) {
			return
		}
	}
}

// cancelHolder cancels a holder in its critical section, and looks whether the rival is then kept out although the
// holder has no reason, or no way, to release again.
func (d *director) cancelHolder(rival *client) {
	c, prompt := d.holders[0], d.scenario.Lease/promptPart
	if d.cancelsCallers = true; !d.release(c) || !d.acquire(lockStep, c) ||
		d.latest.took > min(prompt, longestBriefWait/promptPart) || !d.cancelCallers(c.node.Name(), false) {
		return
	}
	d.pass(settleTime)
	if call := d.unlock(c); d.await(call, prompt) && (call.err == nil || d.seen.Callback) {
		d.pass(prompt)
		c.node.Pause()
		d.seen.KeptByCancel = !d.getsIn(rival) && !d.over()
	}
}

// repeatRelease has a release fail for want of a connection, and looks whether the hold is still on the server after
// several more.
func (d *director) repeatRelease(*client) {
	c, held := d.holders[0], d.seenKeys()
	release := func() *directed { return d.start(c, func() (bool, error) { return true, c.unlockAgain(c.belief) }) }
	var links []*sim.Link
	for _, m := range d.backend.(*redises).primaries() {
		links = append(links, d.world.Link(c.node, m.Node()), d.world.Link(m.Node(), c.node))
	}
	for _, link := range links {
		link.Cut(true)
	}
	if call := release(); !d.await(call, d.scenario.Lease/failurePart) || call.err == nil {
		return
	}
	for _, link := range links {
		link.Heal()
	}
	for range attempts {
		if !d.finish(release()) || !held.within(d.backend.contents()) {
			return
		}
		d.pass(d.seen.Lease / promptPart)
	}
	d.seen.ForgetsRelease = held.within(d.backend.contents())
}

// releaseDuringRenewal releases in the instant in which a renewal is sent, and looks whether a loss is signalled.
func (d *director) releaseDuringRenewal(*client) {
	c := d.holders[0]
	lost, before := c.belief.lost, c.calls.Renewals
	if lost == nil || cap(lost) > 0 { // see watchSignal
		return
	}
	d.world.RunUntil(d.world.Now()+d.scenario.Lease, func() bool { return c.calls.Renewals > before || d.over() })
	if c.calls.Renewals == before || closed(lost) {
		return
	}
	if call := d.unlock(c); d.finish(call) && call.ok && call.err == nil {
		d.pass(d.scenario.Lease)
		d.seen.LostInRelease = closed(lost)
	}
}

// ttls are those of all keys, by the clock of a client in a run without faults.
func (d *director) ttls(c *client) map[string]time.Duration {
	ttls, now := map[string]time.Duration{}, c.node.SteadyWall().UnixMilli()
	for k, stored := range d.backend.contents() { // order-free: a maximum
		if stored.Deadline != 0 {
			ttls[k.key] = max(ttls[k.key], time.Duration(stored.Deadline-now)*time.Millisecond)
		}
	}
	return ttls
}

func (r *redises) listening() bool {
	return slices.ContainsFunc(r.primaries(), func(m *redis.Machine) bool {
		subscriptions, others := m.Listeners()
		return subscriptions+others > 0
	})
}
