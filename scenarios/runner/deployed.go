package runner

import (
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
)

func assumeNothing(*client, bool) time.Time { return time.Time{} }

// connectsItself reports whether a built-in lock gets no connection, and opens the one that its users have.
func (c *testCase) connectsItself() bool { return c.rules.ownConnections && c.entry.CanConnect }

// progress is until when the steps that the clients have begun can last by themselves.
type progress struct{ until atomic.Int64 }

func (p *progress) note(now time.Duration, step scenarios.Step) {
	end := int64(now + max(step.For.Max, 0))
	for done := false; !done; {
		known := p.until.Load()
		done = known >= end || p.until.CompareAndSwap(known, end)
	}
}

// awaitClients runs the world until the clients have finished, or have waited for the grace with nothing else going on.
// A fixed end could cut a late wait short, and a stuck lock would then look like one that works.
func (r *run) awaitClients(done func() bool, grace func() time.Duration) {
	patience := func() time.Duration { // the further lease covers clocks that have drifted
		return r.due(max(time.Duration(r.progress.until.Load()), r.scenario.Heal), grace()+r.scenario.Lease)
	}
	for end := time.Duration(0); !done() && end < patience(); {
		end = patience()
		r.world.RunUntil(end, done)
	}
}
