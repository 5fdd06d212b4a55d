package runner

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// A thread can have several holds at once: of other keys, or as a reader inside its own write. Each has a slot, and a
// belief of its own. All calls and looks at a hold are about the present one.

// level is one acquire of a hold.
type level struct {
	lock  impl.Lock
	lease time.Duration // 0 = the call did not state one
}

// level is the innermost acquire of the present hold, or the outermost of the one before.
func (c *client) level() level {
	if len(c.levels) == 0 {
		return level{lock: c.lock}
	}
	return c.levels[max(c.depth, 1)-1]
}

// side is the lock for the mode of the present hold.
func (c *client) side() impl.Lock { return c.sideOf(c.level().lock) }

func (c *client) sideOf(lock impl.Lock) impl.Lock {
	if c.reads {
		return lock.(impl.ReadWriter).Reader()
	}
	return lock
}

// prepare makes the next level of the present hold, and returns the lock to acquire.
func (c *client) prepare(step scenarios.Step) impl.Lock {
	if c.depth == 0 {
		c.reads, c.keys = step.Read, cmp.Or(step.Keys, c.program.Keys())
		if !c.holdsAny() {
			c.summonCaller()
		}
	}
	next := level{c.lockFor(c.keys, step), step.Lease}
	c.levels = append(c.levels[:c.depth], next)
	return c.sideOf(next.lock)
}

// requester is a handle that makes a lock for each acquire.
type requester interface {
	Requesting(declared.Request) impl.Lock
}

func (c *client) lockFor(keys string, step scenarios.Step) impl.Lock {
	if !declared.Of(c.lock).PerCall {
		return c.lock
	}
	request := declared.Request{Keys: c.run.keyNames(keys), Lease: step.Lease, Permits: step.Permits}
	return c.lock.(requester).Requesting(request)
}

// turnTo makes the hold in a slot the present one.
func (c *client) turnTo(slot int) {
	if slot == c.slot {
		return
	}
	for len(c.parked) <= max(slot, c.slot) {
		c.parked = append(c.parked, belief{slot: len(c.parked)})
	}
	c.parked[c.slot] = c.belief
	c.belief, c.parked[slot] = c.parked[slot], belief{}
	c.calls.Keep(c.won)
}

func (c *client) holdsAny() bool {
	return c.depth > 0 || slices.ContainsFunc(c.parked, func(b belief) bool { return b.depth > 0 })
}

// forOtherHolds makes each other hold the present one in turn.
func (c *client) forOtherHolds(visit func()) {
	present := c.slot
	for slot := range c.parked {
		if slot != present && c.parked[slot].depth > 0 {
			c.turnTo(slot)
			visit()
		}
	}
	c.turnTo(present)
}

// holdOf finds the open hold of some keys in a mode; nil if there is none.
func (c *client) holdOf(keys string, reads bool) *belief {
	is := func(b belief) bool { return b.depth > 0 && b.keys == keys && b.reads == reads }
	if is(c.belief) {
		return &c.belief
	} else if slot := slices.IndexFunc(c.parked, is); slot >= 0 {
		return &c.parked[slot]
	}
	return nil
}

// enter acquires for a step, as a further level of an open hold or as a new one.
func (c *client) enter(step scenarios.Step) bool {
	c.forOtherHolds(func() { c.believes() })
	keys, slot := cmp.Or(step.Keys, c.program.Keys()), 0
	if open := c.holdOf(keys, step.Read); open != nil {
		c.turnTo(open.slot)
	} else if len(c.entries) > 0 {
		for c.believes(); slices.Contains(c.entries, slot); {
			slot++
		}
		c.turnTo(slot)
		if c.deadline = (time.Time{}); c.holdOf(keys, false) != nil {
			c.deadline = c.holdOf(keys, false).deadline // a read that sends nothing rests on the write
		}
	}
	held := c.acquire(step)
	if held {
		c.entries = append(c.entries, c.slot)
	} else if c.depth == 0 {
		c.deadline = time.Time{}
	}
	c.turnToInnermost()
	return held
}

// leave releases the section at a place among the open ones.
func (c *client) leave(place int, step scenarios.Step) {
	c.forOtherHolds(func() { c.believes() })
	c.turnTo(c.entries[place])
	c.entries = slices.Delete(c.entries, place, place+1)
	_ = c.unlock(step) // errors are in the history
	c.turnToInnermost()
}

func (c *client) turnToInnermost() {
	if len(c.entries) == 0 {
		c.turnTo(0)
	} else {
		c.turnTo(c.entries[len(c.entries)-1])
	}
}

// downgrade makes the innermost section a reader's. It stays a writer's if the read lock is not granted.
func (c *client) downgrade(wait sim.Range) {
	if c.enter(scenarios.Step{Verb: scenarios.Lock, Read: true, Keys: c.keys, For: wait, Timed: wait != sim.Range{}}) {
		c.leave(len(c.entries)-2, scenarios.Step{})
	}
}

// gather tries n keys of the run's pool, works, and releases those that it got in any order.
func (c *client) gather(n int64, span time.Duration) {
	pool, outer := c.run.keyPool(), len(c.entries)
	for ; n > 0 && !c.stopped(); n-- {
		i := int(c.stream.Between(0, int64(len(pool)-1)))
		c.enter(scenarios.Step{Verb: scenarios.Try, Keys: pool[i]})
		pool = slices.Delete(pool, i, i+1)
	}
	if len(c.entries) > outer {
		c.work(span)
	}
	for len(c.entries) > outer && !c.stopped() {
		c.leave(int(c.stream.Between(int64(outer), int64(len(c.entries)-1))), scenarios.Step{})
	}
}

// keyPool has other names in each seed, so that some meet in a lock that hashes its keys.
func (c *testCase) keyPool() (keys []string) {
	for stream := sim.NewStream(c.setup.Seed, "keys"); len(keys) < scenarios.GatheredKeys; {
		if key := "k" + strconv.FormatInt(stream.Between(1, 99_999), 10); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}
