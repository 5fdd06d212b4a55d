package impl

import (
	"context"
	"time"
)

// Hold is one acquisition from a redislock.Locker or a zklock.Locker. It is renewed until it is released or lost, and
// it must be released in either case. Its methods are safe for concurrent use.
type Hold interface {
	// Context ends when the hold may be lost, when it is released, and when its Locker is closed; context.Cause says
	// which. It has the values of the context given to Acquire, but not its deadline or cancellation.
	//
	// The context carries the hold: a call that passes it to the same Locker with the same name re-enters at once,
	// from any goroutine. The lock is freed when all those holds are released.
	Context() context.Context
	// Token is the fencing token. It is higher than that of each earlier holder. A re-entry has the same token.
	Token() int64
	// Deadline is when the hold is lost unless it is renewed before. Each renewal moves it.
	Deadline() time.Time
	// Release ends the hold, whatever it returns, and may be called again. ctx only limits the wait for the server.
	//
	// An error that matches ErrLost means that the hold had been lost, so the work may have overlapped with a rival's.
	// Any other error means that the server has not confirmed the release, which is then retried in the background.
	Release(ctx context.Context) error
}

// Status is what the server said of a lock at one moment. It is for monitoring, and may be out of date when it arrives.
type Status struct {
	// Held reports whether the lock has a holder. A crashed holder counts until its lease or session expires.
	Held bool
	// Holder is the host name and process ID of the holder, as "host:pid". It is empty if the holder did not record them.
	Holder string
	// Token is the holder's fencing token, or 0.
	Token int64
	// Waiters is the number of calls in the server's queue, without the holder.
	Waiters int
	// Wait is for how long a Redis Locker still refuses the lock although nobody holds it, at most. If no acquire has
	// started that wait yet, it is the whole length. It is always 0 on ZooKeeper.
	Wait time.Duration
}
