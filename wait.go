package picklock

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// waitContext limits the wait for a lock and not the hold, which some libraries tie to the context of Lock.
type waitContext struct {
	context.Context
	deadline time.Time
	lifted   atomic.Bool
}

// limitWait is context.WithTimeout, but done lifts the timeout instead of cancelling if the lock is held.
func limitWait(parent context.Context, wait time.Duration) (ctx context.Context, done func(held bool)) {
	inner, end := impl.WithEnd(parent)
	c := &waitContext{Context: inner, deadline: time.Now().Add(wait)}
	if wait <= 0 {
		end(true)
		return c, func(bool) {}
	}
	timer := time.AfterFunc(wait, func() { end(true) })
	return c, func(held bool) {
		if c.lifted.Store(timer.Stop() && held); !held {
			end(false)
		}
	}
}

func (c *waitContext) Deadline() (time.Time, bool) {
	if c.lifted.Load() {
		return c.Context.Deadline()
	}
	return c.deadline, true
}

// AfterFunc spares each derived context a goroutine.
func (c *waitContext) AfterFunc(f func()) (stop func() bool) { return context.AfterFunc(c.Context, f) }

// pauseAfterRefusal keeps a lock that refuses at once from being asked for ever within one instant. It returns the
// length of the pause.
func (h *handle) pauseAfterRefusal(ctx context.Context, previous, took time.Duration) time.Duration {
	pause, longer := h.pacer.PauseAfterRefusal(previous, took)
	if !longer {
		h.clock.Sleep(h.pause)
		return h.pause
	}
	timer := h.clock.NewTimer(pause)
	defer timer.Stop()
	// ranked: both lead to the next attempt
	select {
	case <-timer.Chan():
	case <-ctx.Done():
	}
	return pause
}
