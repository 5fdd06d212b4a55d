package runner

import (
	"cmp"
	"fmt"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/declared"
	"github.com/picklock-dev/picklock/scenarios"
)

// query asks what the lock can be asked about some keys. The answers change nothing that the client does.
func (c *client) query(keys string) {
	traits := declared.Of(c.lock)
	if traits.IsHeld {
		_, _ = c.ask(keys, true) // errors are in the history
	}
	if traits.IsLocked && !c.stopped() {
		_, _ = c.ask(keys, false)
	}
}

// ask makes one query, through the lock that has acquired the keys if there is one.
func (c *client) ask(keys string, mine bool) (bool, error) {
	c.turnTo(cmp.Or(c.holdOf(keys, false), c.holdOf(keys, true), &c.belief).slot)
	defer c.turnToInnermost()
	lock, e := c.level().lock, history.Event{F: history.IsLocked, Keys: keys}
	if c.keys != keys {
		lock = c.lockFor(keys, scenarios.Step{})
	}
	if mine {
		e.F = history.IsHeld
	}
	c.lookAtHolds()
	c.invoke(e, nil)
	ctx, end := c.begin(faults.Query)
	yes, err := lock.(declared.Querier).Query(ctx, mine)
	if end(false); c.stopped() {
		return false, errStop
	}
	if e.Type, e.Answer = history.OK, yes && err == nil; err != nil {
		e.Type, e.Error = history.Info, oneLineText(err)
	}
	c.record(e, nil)
	c.lookAtHolds()
	c.settled(err)
	return e.Answer, err
}

func (c *client) lookAtHolds() {
	if c.depth > 0 {
		c.believes()
	}
	c.forOtherHolds(func() { c.believes() })
}

// queries is the trial of the recovery check in which a handle is asked during its hold, and after the release.
func (k *recovery) queries(c *client) *failure {
	if !k.prompt(c) {
		return nil
	}
	if _, f := k.acquire(c, lockStep); f != nil {
		return f
	}
	k.pass(breath)
	if f := worse(k.answers(c, true), k.release(c)); f != nil {
		return f
	}
	k.pass(5 * breath)
	k.note(history.ProbeQuery)
	return k.answers(c, false)
}

func (k *recovery) answers(c *client, holds bool) *failure {
	traits, when := declared.Of(c.lock), "after its release"
	if holds {
		when = "during its hold"
	}
	for _, q := range []struct {
		name            string
		has, mine, want bool
	}{{"IsHeld", traits.IsHeld, true, holds}, {"IsLocked", traits.IsLocked, false, holds && k.permits() < 2}} {
		if !q.has {
			continue
		}
		d := k.start(c, func() (bool, error) { return c.ask(c.program.Keys(), q.mine) })
		switch f := k.finish(d); {
		case f != nil:
			return f
		case d.err != nil:
			return d.fails(history.ProbeAcquire, "could not query the lock")
		case d.ok != q.want && (!holds || d.valid):
			return d.fails(history.ProbeQuery, fmt.Sprintf("was told %t by %s %s", d.ok, q.name, when))
		}
	}
	return nil
}
