package runner

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
)

// sectioned is a lock that may come with the user's own critical section.
type sectioned interface {
	CriticalSection() func(context.Context)
}

// inSection is the purpose of the requests of that section. They count as writes to the resource.
type inSection struct{}

// runSection heeds the hold until end, and for as long as the user's critical section runs beside it.
func (c *client) runSection(end time.Time) {
	var cued <-chan struct{}
	if c.run.hasCues {
		given, stop := c.workCue.listen()
		defer stop()
		cued = given
	}
	lock, has := c.level().lock.(sectioned)
	if !has || lock.CriticalSection() == nil || c.depth == 0 || c.reads || !c.believes() {
		c.heed(end, cued)
		return
	}
	ctx, cancel := context.WithCancel(c.process.Context())
	done := make(chan struct{})
	c.process.Go("section", func() {
		defer close(done)
		defer c.process.Work(inSection{})()
		lock.CriticalSection()(ctx)
	})
	c.heed(end, cued)
	c.heed(end.Add(scenarios.MaxSpan), done)
	cancel()
	// ranked: the caller looks at the machine again
	select {
	case <-done:
	case <-c.process.Context().Done():
	}
}
