package declared

import (
	"context"
	"errors"
	"runtime"
	"time"
)

// ErrWork is the failure of a piece of work.
var ErrWork = errors.New("picklock: the work has failed")

// Function calls a job or a leader loop. An entry's constructor returns a lock, so it has a lock's methods too, which
// refuse.
type Function func(ctx context.Context) error

var errNoLock = errors.New("a job or a leader loop has no lock to call: use the step run or loop")

// Lock implements impl.Lock.
func (Function) Lock(context.Context) error { return errNoLock }

// TryLock implements impl.Lock.
func (Function) TryLock(context.Context) (bool, error) { return false, errNoLock }

// TryLockFor implements impl.Lock.
func (Function) TryLockFor(context.Context, time.Duration) (bool, error) { return false, errNoLock }

// Unlock implements impl.Lock.
func (Function) Unlock(context.Context) error { return errNoLock }

// StandIn takes the place of what a job or a leader loop protects.
type StandIn interface {
	Work(ctx context.Context) error
	Duty(ctx context.Context) error
	// Store returns the value that the key had before the access.
	Store(ctx context.Context, a Access) string
	// LockKeys declares patterns for the keys of the lock.
	LockKeys(patterns []string)
}

type standInKey struct{}

// WithStandIn gives the context of a machine its stand-in.
func WithStandIn(machine context.Context, s StandIn) context.Context {
	return context.WithValue(machine, standInKey{}, s)
}

// StandInOf returns the stand-in of a machine.
func StandInOf(machine context.Context) StandIn {
	s, _ := machine.Value(standInKey{}).(StandIn)
	return s
}

type stackKey struct{}

// WithStack says from where code in another language enters a stand-in. The innermost frame comes first.
func WithStack(ctx context.Context, stack []runtime.Frame) context.Context {
	return context.WithValue(ctx, stackKey{}, stack)
}

// Stack returns what WithStack was given.
func Stack(ctx context.Context) (stack []runtime.Frame, given bool) {
	stack, given = ctx.Value(stackKey{}).([]runtime.Frame)
	return stack, given
}

type writeKey struct{}

// WriteTime is how long a single write takes.
const WriteTime = time.Millisecond

// AsWrite marks a piece of work as a single write. It needs the lock like any other, but is short and never fails.
func AsWrite(ctx context.Context) context.Context { return context.WithValue(ctx, writeKey{}, true) }

// IsWrite reports whether AsWrite has made ctx.
func IsWrite(ctx context.Context) bool { return ctx.Value(writeKey{}) != nil }

// SignalSink is a StandIn that is told when the signal of a work is set, and Stops is neither true nor false.
type SignalSink interface{ SignalIgnored() }

// LoopSink is a StandIn that is told while code blocks an event loop that has other tasks or timers.
type LoopSink interface {
	LoopBlocked(at runtime.Frame)
	LoopResumed()
}
