package runner

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// keySeparator joins the name of the lock and a key of a scenario. On ZooKeeper that makes a sibling, which needs no
// parent node of its own.
const keySeparator = "-"

// permits is how many clients may hold the lock at once; 0 for a lock that is no semaphore.
func (r *run) permits() int { return cmp.Or(r.scenario.Permits, r.entry.Guarantees.Permits) }

// isMutex reports whether the lock has one holder at a time in every scenario.
func (r *run) isMutex() bool {
	g := r.entry.Guarantees
	return g.Permits < 2 && !g.ReadWrite && g.Keys == 0
}

// withKind gives the settings of a client's lock their permits and keys.
func (c *client) withKind(s impl.Settings) impl.Settings {
	s.Permits = c.run.permits()
	for key := range strings.FieldsSeq(c.program.Keys()) {
		s.Keys = append(s.Keys, s.Name+keySeparator+key)
	}
	if len(s.Keys) > 0 {
		s.Name = s.Keys[0]
	}
	return s
}

// side is the lock for the mode of the present hold.
func (c *client) side() impl.Lock {
	if c.reads {
		return c.lock.(impl.ReadWriter).Reader()
	}
	return c.lock
}

// describeAccess puts mode and keys into the event of a call on the lock.
func (c *client) describeAccess(e *history.Event) {
	switch e.F {
	case history.Acquire, history.TryAcquire, history.Release, history.Extend:
		e.Read, e.Keys = c.reads, c.program.Keys()
	}
}

// extend extends the hold by hand, whether or not it is still valid. After an error the client stops relying on it.
func (c *client) extend() {
	if c.depth == 0 {
		return
	}
	c.believes()
	var index int64
	c.record(history.Event{Type: history.Invoke, F: history.Extend}, func() {
		index = int64(len(c.run.recorder.history.Events))
	})
	ctx, end := c.begin(faults.Renewal)
	p, called := c.purpose.Load(), c.process.Clock().Now()
	p.sent.Store(&called) // a success without a request promises a lease too
	c.do(func() { p.index = index })
	err := c.lock.(impl.Extender).Extend(ctx)
	end(false)
	if c.stopped() {
		return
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
			c.run.recorder.letGo(c)
		}
	})
	c.settled(err)
}

// checkKind refuses a scenario for another kind of lock.
func checkKind(s *scenarios.Scenario, entry *impl.Entry) error {
	if lacks := s.Lacks(entry.Guarantees); lacks != "" {
		return fmt.Errorf("scenario %s needs a lock that declares %s, and %s does not", s.Name, lacks, entry.Name)
	}
	return nil
}
