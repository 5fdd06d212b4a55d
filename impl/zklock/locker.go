package zklock

import (
	"context"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/backend"
)

// Errors of a [Locker], and causes of its contexts. Test for them with errors.Is.
var (
	// ErrTaken means that TryAcquire found a holder or a waiter.
	ErrTaken = locker.ErrTaken
	// ErrLost means that a hold ended before its release, so a rival may have entered.
	ErrLost = impl.ErrLost
	// ErrReleased is the cause of the context of a released hold.
	ErrReleased = locker.ErrReleased
	// ErrClosed means that Close was called.
	ErrClosed = locker.ErrClosed
)

// Locker provides named locks on one ZooKeeper session. They are fair, reentrant through the context, renewed and
// fenced. A Locker is safe for concurrent use, and a program needs only one. Create it with [Connect].
//
// A name is a ZooKeeper path, whose leading slash is optional. Missing parts of it are created as container nodes,
// which are removed once they are empty.
//
// Calls are served in the order of their nodes. A Locker keeps at most 16 waiting nodes for one name. Its further calls
// wait in the process, where those of other processes can overtake them.
//
// If the session expires, its holds are lost, and waiting calls join the queue again in a new session.
type Locker struct {
	core    *locker.Locker
	backend *backend.Backend
}

// Status is the result of [Locker.Inspect].
type Status = impl.Status

// Do waits for the lock, calls work, and releases the lock when work returns or panics.
//
// The context of work ends with ctx, and when the hold may be lost. A nested call with that context re-enters the
// lock. Send token with each write, so that the resource can reject a holder that was paused past its deadline.
//
// Do returns the error of work. If the hold was lost, the error also matches [ErrLost].
func (l *Locker) Do(ctx context.Context, name string, work func(ctx context.Context, token int64) error) error {
	return l.core.Do(ctx, canonical(name), work)
}

// Acquire waits until it has the lock, ctx ends or the server refuses a request. It retries after connection errors.
// The hold outlives ctx and must be released.
func (l *Locker) Acquire(ctx context.Context, name string) (impl.Hold, error) {
	return l.core.Acquire(ctx, canonical(name))
}

// TryAcquire is Acquire without waiting for rivals, and without retries. Its error matches [ErrTaken] only
// if the queue was not empty, or if 16 other calls of this Locker were asking for the name.
func (l *Locker) TryAcquire(ctx context.Context, name string) (impl.Hold, error) {
	return l.core.TryAcquire(ctx, canonical(name))
}

// Inspect reports who holds a name and how many wait, for people and monitoring. Waiters counts the nodes behind the
// holder, and the calls that wait inside this Locker. Token is always 0, because only the holder knows it.
func (l *Locker) Inspect(ctx context.Context, name string) (Status, error) {
	return l.core.Inspect(ctx, canonical(name), l.backend.Inspect)
}

// Close ends the waiting calls and the contexts of all holds. It waits until each hold is released or past its current
// deadline, and then closes the session. A Do whose work has not returned by then keeps its lock, and with it the
// session, until the work returns.
func (l *Locker) Close() error { return l.core.Close() }

// canonical drops the optional slash, so that "/a" re-enters "a" instead of waiting for it.
func canonical(name string) string {
	if strings.HasPrefix(name, "//") {
		return name // it must stay invalid
	}
	return strings.TrimPrefix(name, "/")
}
