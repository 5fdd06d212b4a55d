package realload

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/jonboulle/clockwork"
)

// punctualClock is the real clock of one client. Its latest timer fires on time.
type punctualClock struct {
	clockwork.Clock

	alarm *alarm
}

func (c punctualClock) NewTimer(d time.Duration) clockwork.Timer {
	defer c.alarm.set(d)
	return c.Clock.NewTimer(d)
}

func (c punctualClock) After(d time.Duration) <-chan time.Time { return c.NewTimer(d).Chan() }

func (c punctualClock) Sleep(d time.Duration) { <-c.After(d) }

// pacer keeps the mean length of sleeps right, although a thread takes time to wake up.
type pacer struct {
	owed atomic.Int64 // to be taken off the next sleep
}

// mostOwed bounds what one sleep passes on. More is a busy machine, which the result should show.
const mostOwed = 2 * time.Millisecond

func (p *pacer) sleep(ctx context.Context, clock clockwork.Clock, span time.Duration) {
	span -= time.Duration(p.owed.Swap(0))
	start := time.Now()
	if span > 0 {
		select {
		case <-clock.After(span):
		case <-ctx.Done():
		}
	}
	p.owed.Add(int64(min(time.Since(start)-span, mostOwed)))
}
