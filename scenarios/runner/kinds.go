package runner

import (
	"cmp"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
)

// keySeparator joins the name of the lock and a key of a scenario. On ZooKeeper that makes a sibling, which needs no
// parent node of its own.
const keySeparator = "-"

// permits is how many clients may hold the lock at once; 0 for a lock that is no semaphore.
func (c *testCase) permits() int { return cmp.Or(c.scenario.Permits, c.entry.Guarantees.Permits) }

// isMutex reports whether the lock has one holder at a time in every scenario.
func (c *testCase) isMutex() bool {
	g := c.entry.Guarantees
	return g.Permits < 2 && !g.ReadWrite && g.Keys == 0
}

// withKind gives the settings of a client's lock their permits and keys.
func (c *client) withKind(s impl.Settings) impl.Settings {
	s.Permits = c.run.permits()
	s.Keys = c.run.keyNames(c.program.Keys())
	if len(s.Keys) > 0 {
		s.Name = s.Keys[0]
	}
	return s
}

// keyNames are the names on the server of the keys of a step.
func (c *testCase) keyNames(keys string) (names []string) {
	for key := range strings.FieldsSeq(keys) {
		names = append(names, c.scenario.Lock+keySeparator+key)
	}
	return names
}

// describeAccess says in an event which hold it is about, and in that of a call also its mode and keys.
func (c *client) describeAccess(e *history.Event) {
	switch e.F {
	case history.Acquire, history.TryAcquire, history.Release, history.Extend:
		e.Hold, e.Read, e.Keys = c.slot, c.reads, c.keys
	case history.Lost, history.Renew:
		e.Hold = c.slot
	}
}

// extend extends the hold by hand, whether or not it is still valid. After an error the client stops relying on it.
func (c *client) extend() error {
	if c.depth == 0 || c.reads && c.holdOf(c.keys, false) != nil {
		return nil // with a write and a read inside it, Extend could be for either
	}
	c.believes()
	c.invoke(history.Event{F: history.Extend}, nil)
	ctx, end := c.begin(faults.Renewal)
	c.calls.Latest().Lease.Asked(c.process.Clock().Now()) // a success without a request promises a lease too
	err := c.level().lock.(impl.Extender).Extend(ctx)
	end(false)
	if c.stopped() {
		return errStop
	}
	e := history.Event{Type: history.OK, F: history.Extend}
	if err != nil {
		e.Type, e.Error, c.isLost = history.Info, oneLineText(err), true
	} else if !c.isLost {
		c.deadline, c.assumed = c.until(true)
		c.describeDeadline(&e)
	}
	now := c.belief
	c.record(e, func() {
		if c.run.recorder.hold(c, now); now.isLost {
			c.run.recorder.letGo(c, now.slot)
		}
	})
	c.noteLockError(tally.InExtend, err)
	c.settled(err)
	return err
}
