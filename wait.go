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

// limitWait is context.WithTimeout, but lift takes the timeout away in the place of cancelling.
func limitWait(parent context.Context, wait time.Duration) (ctx context.Context, lift func()) {
	if wait <= 0 {
		return context.WithTimeout(parent, wait)
	}
	inner, end := impl.WithEnd(parent)
	c := &waitContext{Context: inner, deadline: time.Now().Add(wait)}
	timer := time.AfterFunc(wait, func() { end(true) })
	return c, func() { c.lifted.Store(timer.Stop()) }
}

func (c *waitContext) Deadline() (time.Time, bool) {
	if c.lifted.Load() {
		return c.Context.Deadline()
	}
	return c.deadline, true
}

// AfterFunc spares each derived context a goroutine.
func (c *waitContext) AfterFunc(f func()) (stop func() bool) { return context.AfterFunc(c.Context, f) }
