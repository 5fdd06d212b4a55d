package campaign

import (
	"time"

	"github.com/jonboulle/clockwork"
)

// tickPeriod is how often a campaign tells its progress, also while no run ends.
const tickPeriod = 200 * time.Millisecond

// ticks is all that workers know of the time. Without a clock none passes.
type ticks struct {
	clock clockwork.Clock
	each  func()
}

func (c *Campaign) ticks(each func()) ticks { return ticks{c.Clock, each} }

func (t ticks) start() (due <-chan time.Time, stop func()) {
	if t.clock == nil {
		return nil, func() {}
	}
	ticker := t.clock.NewTicker(tickPeriod)
	return ticker.Chan(), ticker.Stop
}

func (t ticks) stopwatch() (elapsed func() time.Duration) {
	if t.clock == nil {
		return func() time.Duration { return 0 }
	}
	began := t.clock.Now()
	return func() time.Duration { return t.clock.Since(began) }
}
