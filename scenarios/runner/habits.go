package runner

import (
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

const (
	// overlong is after how many leases a crashed holder's lease counts as far longer than declared.
	overlong = 3
	// slowTry is far longer than one attempt takes, with the retries that libraries make.
	slowTry = 10 * time.Second
)

// teacher runs a script in a lesson of its own.
type teacher func(lease time.Duration, seed uint64, script func(*lesson))

// studyHabits makes the experiments that only warnings rest on.
func (c *testCase) studyHabits(f *footprint, teach teacher) {
	g, onRedis := c.entry.Guarantees, c.entry.Backend == scenarios.RedisMachine
	if f.TTL > 2*f.Lease || f.TTL == 0 && (onRedis || c.entry.OwnSession) {
		teach(f.Lease, 1, func(l *lesson) { f.Overlong = l.outlasts(overlong*f.Lease, f.keys) })
	}
	if f.Overlong == 0 && onRedis && (g.Renewed || g.Extends || g.Reentrant) {
		teach(f.Lease, 1, func(l *lesson) {
			if l.prolong() {
				f.Overlong = l.outlasts(overlong*f.Lease, f.keys)
				f.Prolonged = f.Overlong > 0
			}
		})
	}
	teach(f.Lease, 1, func(l *lesson) {
		if span := min(f.Lease/2, time.Second); !l.await(l.lock(l.rival, lockStep), span) && !l.over() {
			f.Patience = span
		}
	})
	if f.tries {
		teach(max(longLease, f.Lease), 1, func(l *lesson) { f.TryWaited = l.tryWaits(min(f.Lease/2, slowTry)) })
	}
	if f.known() {
		teach(f.Lease, 1, func(l *lesson) { f.RepeatsTokens = l.repeatsTokens(f.keys) })
	}
	teach(f.Lease, 1, func(l *lesson) { f.KeptByCancel = l.keptByCancel(f.Callback) })
	if f.known() && !f.Callback { // a callback offers no second release
		teach(max(longLease, f.Lease), 1, func(l *lesson) { f.ForgetsRelease = l.forgetsRelease(f.keys, f.Lease/8) })
	}
}

// outlasts returns span if crashed holders keep the rival out for so long, and otherwise 0. A rival that sleeps through
// the expiry of the lock keys is not kept out.
func (l *lesson) outlasts(span time.Duration, keys []string) time.Duration {
	for _, c := range l.holders {
		l.crashed(c.node.Name())
		c.node.Crash(true)
	}
	if l.await(l.lock(l.rival, lockStep), span) || l.over() || len(keys) > 0 && len(l.backend.contents().of(keys)) == 0 {
		return 0
	}
	return span
}

// prolong gives the holds a new lease several times, in every way that the lock has.
func (l *lesson) prolong() bool {
	g := l.entry.Guarantees
	for range overlong + 1 {
		for _, c := range l.holders {
			if g.Extends && !l.succeeds(l.start(c, func() (bool, error) { return true, c.extend() })) ||
				g.Reentrant && !l.succeeds(l.lock(c, lockStep)) {
				return false
			}
		}
		if g.Renewed {
			l.pass(l.scenario.Lease)
		}
	}
	return true
}

// tryWaits returns how long the rival's try went on, if it was not refused: until slowTry, or until it got the lock
// because the lease was over, which takes at least expiry.
func (l *lesson) tryWaits(expiry time.Duration) time.Duration {
	d := l.lock(l.rival, tryStep)
	switch {
	case !l.await(d, slowTry) && !l.over():
		return slowTry
	case d.ok && d.took >= expiry:
		return d.took
	}
	return 0
}

// repeatsTokens reports whether a holder writes other data in each hold, and the same again after a restart.
func (l *lesson) repeatsTokens(keys []string) bool {
	c := l.holders[0]
	members := func() snapshot { return l.backend.contents().of(keys) }
	release := func() bool {
		defer l.pass(breath)
		return l.succeeds(l.unlock(c))
	}
	acquire := func() bool { return l.succeeds(l.lock(c, lockStep)) }
	second := members() // begin has made the first hold
	if !release() || !acquire() || second.within(members()) || !release() {
		return false
	}
	l.crashed(c.node.Name())
	c.node.Restart(false)
	l.world.RunUntil(l.world.Now()+l.bound(), func() bool { return l.unfinished == 0 || l.over() })
	if c = l.clientOn(c.node); c == nil || !c.finished || c.lock == nil {
		return false
	}
	return acquire() && release() && acquire() && second.within(members())
}

// keptByCancel cancels a holder in its critical section, and reports whether the rival is then kept out although the
// holder has no reason, or no way, to release again.
func (l *lesson) keptByCancel(callback bool) bool {
	c := l.holders[0]
	if l.cancelsCallers = true; !l.succeeds(l.unlock(c)) {
		return false
	}
	l.pass(breath)
	won := l.lock(c, lockStep)
	if !l.succeeds(won) || won.took > min(l.scenario.Lease, time.Second)/8 || !l.cancelCallers(c.node.Name(), false) {
		return false
	}
	l.pass(breath)
	d := l.unlock(c)
	if !l.await(d, l.scenario.Lease/8) || d.err != nil && !callback {
		return false
	}
	l.pass(l.scenario.Lease / 8)
	return !l.getsIn(l.scenario.Lease) && !l.over()
}

// forgetsRelease has a release fail for want of a connection, and reports whether the hold is still on the server after
// several more, one pause apart.
func (l *lesson) forgetsRelease(keys []string, pause time.Duration) bool {
	c, held := l.holders[0], l.backend.contents().of(keys)
	release := func() *directed { return l.start(c, func() (bool, error) { return true, c.unlockAgain(c.belief) }) }
	var links []*sim.Link
	for _, m := range l.backend.(*redises).primaries() {
		links = append(links, l.world.Link(c.node, m.Node()), l.world.Link(m.Node(), c.node))
	}
	for _, link := range links {
		link.Cut(true)
	}
	if d := release(); !l.await(d, l.scenario.Lease/4) || d.err == nil {
		return false
	}
	for _, link := range links {
		link.Heal()
	}
	for range attempts {
		if !l.await(release(), l.bound()) || !held.within(l.backend.contents()) {
			return false
		}
		l.pass(pause)
	}
	return held.within(l.backend.contents())
}
