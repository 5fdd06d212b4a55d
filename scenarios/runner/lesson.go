package runner

import (
	"cmp"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/declared"
	"github.com/picklock-dev/picklock/internal/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

const (
	// usualLease stands in where a lock declares none. longLease is what the suite's long-lease scenarios ask for.
	usualLease = 10 * time.Second
	longLease  = time.Minute
	// mostKeys bounds the keys that are deleted, each in a run of its own.
	mostKeys = 16
	// slowPoll is a pause between attempts that is close to the shortest grace of those scenarios.
	slowPoll = 4 * time.Second
)

// lesson is a short run without faults in which all permits are held, and one rival wants the lock too.
type lesson struct {
	*run

	holders []*client
	rival   *client
	before  warning.Census // of sessions, when nobody held the lock
	unheld  snapshot       // the keys at that time
	won     *directed      // the acquire of the last holder
}

// study learns a footprint by experiment. What goes wrong in the lock's code is left to the runs that are checked.
func (c *testCase) study(t *testing.T, s subject) (f footprint, err error) {
	f.Lease = cmp.Or(c.entry.Lease, usualLease)
	teach := func(lease time.Duration, seed uint64, script func(*lesson)) {
		if err == nil {
			err = c.teach(t, s, lease, seed, script)
		}
	}
	var unheld, held, again snapshot
	var ttls, longTTLs map[string]time.Duration
	excludes := false
	teach(f.Lease, 1, func(l *lesson) {
		unheld, held, ttls, f.idle = l.unheld, l.backend.contents(), l.ttls(l.rival), l.idle()
		traits := declared.Of(l.holders[0].lock)
		f.tries = traits.TryLock
		f.Fixed, f.Callback = traits.IgnoresLease && c.entry.Backend == scenarios.RedisMachine, traits.Callback
		f.valid, f.relayed, excludes = l.won.valid, l.won.call.Own == 0, !l.getsIn(f.Lease)
	})
	if c.entry.Backend == scenarios.RedisMachine {
		teach(max(longLease, 3*f.Lease), 2, func(l *lesson) {
			again, longTTLs, f.Poll = l.backend.contents(), l.ttls(l.rival), l.poll()
		})
	}
	if names := held.names(); excludes && len(names) <= mostKeys {
		for _, key := range names {
			teach(f.Lease, 1, func(l *lesson) {
				if l.backend.(*redises).remove(key); l.getsIn(f.Lease) {
					f.keys = append(f.keys, key)
				}
			})
		}
	}
	f.TTL, f.session = shortest(ttls, f.keys), unheld.sharesLease(held.of(f.keys))
	if long := shortest(longTTLs, f.keys); f.TTL > 0 && f.TTL <= 2*f.Lease && long > 0 && long < 2*f.TTL {
		f.Fixed = true
	}
	if names := again.names(); slices.ContainsFunc(f.keys, func(key string) bool { return !slices.Contains(names, key) }) {
		f.keys = nil // their names differ from holder to holder
	}
	if s.keys == "" && !s.read { // the habits of the other subjects are not used
		c.studyHabits(&f, teach)
	}
	return f, err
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

// teach runs a script once all permits are held. It fails only if the lock has hung the simulation.
func (c *testCase) teach(t *testing.T, of subject, lease time.Duration, seed uint64, script func(*lesson)) error {
	s := &scenarios.Scenario{
		Name: "lesson", Server: c.entry.Backend, Servers: of.servers, Lock: of.name, Lease: lease,
		Clients: max(of.permits, 1) + 1, Permits: of.permits, TimeServer: c.entry.TimeServer || c.entry.Guest,
		Programs: map[string]scenarios.Program{}, Latency: sim.Range{Min: time.Millisecond / 2, Max: 2 * time.Millisecond},
	}
	if c.entry.Guarantees.Replicated && s.Server == scenarios.RedisMachine {
		s.Replicas = 1
	}
	for i := 1; i <= s.Clients; i++ { // they end at once, as Until is zero
		s.Programs[scenarios.Client(i)] = scenarios.Program{Steps: []scenarios.Step{{Verb: scenarios.Lock, Keys: of.keys}}}
	}
	r := newRun(&testCase{
		setup:    Setup{Scenario: s, Implementation: c.setup.Implementation, Seed: seed, Transport: Wire, FixedPlan: true},
		scenario: s, entry: c.entry, policy: c.policy, eventLimit: defaultEventLimit,
	})
	r.policy.afterwards = func(r *run) {
		if l := (&lesson{run: r}); l.begin(of.read) {
			script(l)
		}
	}
	err := r.execute(t).outcome.Err
	if _, crashed := errors.AsType[*lockcode.Crash](err); crashed || lockcode.Abandoned(err) {
		return err
	}
	return nil
}

// begin has every client hold once, since what is made once is no part of a hold. Then all but the rival acquire. The
// seed decides who that is.
func (l *lesson) begin(read bool) bool {
	threads := l.survivors()
	if l.over() || len(threads) < l.scenario.Clients {
		return false
	}
	for _, c := range threads {
		if !l.succeeds(l.lock(c, lockStep)) || !l.succeeds(l.unlock(c)) {
			return false
		}
		l.pass(breath)
	}
	if l.before, l.unheld = l.backend.sessionCensus(), l.backend.contents(); l.setup.Seed%2 == 0 {
		slices.Reverse(threads)
	}
	l.rival, l.holders = threads[0], threads[1:]
	for _, c := range l.holders {
		if l.won = l.lock(c, scenarios.Step{Verb: scenarios.Lock, Read: read}); !l.succeeds(l.won) {
			return false
		}
	}
	return true
}

func (l *lesson) succeeds(d *directed) bool { return l.await(d, l.bound()) && d.err == nil }

// idle is the sessions and ephemeral nodes of one handle.
func (l *lesson) idle() warning.Census {
	for name, n := range l.before { // order-free: each by itself
		l.before[name] = (n + l.scenario.Clients - 1) / l.scenario.Clients
	}
	return l.before
}

// ttls are those of all keys, by the clock of a client in a run without faults.
func (r *run) ttls(c *client) map[string]time.Duration {
	ttls, now := map[string]time.Duration{}, c.node.SteadyWall().UnixMilli()
	for k, stored := range r.backend.contents() { // order-free: a maximum
		if stored.Deadline != 0 {
			ttls[k.key] = max(ttls[k.key], time.Duration(stored.Deadline-now)*time.Millisecond)
		}
	}
	return ttls
}

// getsIn reports whether the rival acquires long before the lease is over. The holders are paused, or a renewal might
// restore their keys.
func (l *lesson) getsIn(lease time.Duration) bool {
	for _, c := range l.holders {
		c.node.Pause()
	}
	d := l.lock(l.rival, lockStep)
	return l.await(d, min(lease/2, time.Second)) && d.ok
}

// poll returns the pause between the rival's attempts, if that is slow and the rival listens for nothing. A pause of
// more than a third of the lease is no polling, but a wait for the expiry.
func (l *lesson) poll() time.Duration {
	const firstAttempt = 200 * time.Millisecond
	d := l.lock(l.rival, lockStep)
	if l.await(d, firstAttempt) || l.backend.(*redises).listening() {
		return 0
	}
	call := l.rival.calls.Latest()
	sent := call.Requests
	l.world.RunUntil(d.began+l.scenario.Lease/3+firstAttempt, func() bool { return call.Requests > sent || l.over() })
	if pause := l.world.Now() - d.began; call.Requests > sent && pause > slowPoll {
		return pause
	}
	return 0
}

func (r *redises) remove(key string) {
	for _, m := range r.primaries() {
		m.Remove(key)
	}
}

func (r *redises) listening() bool {
	for _, m := range r.primaries() {
		if subscriptions, others := m.Listeners(); subscriptions+others > 0 {
			return true
		}
	}
	return false
}
