package runner

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/declared"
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
