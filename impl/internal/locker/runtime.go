package locker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
)

// Runtime is the clock and the background work of one Locker and its Backend.
type Runtime struct {
	Clock clockwork.Clock
	Go    func(func())
	// Context ends once the Locker is closed and its last Do has returned, or when a simulated machine crashes. Every
	// wait must end with it.
	Context context.Context

	options   Options
	stop      context.CancelFunc
	suspender suspender // nil if the Clock cannot tell
	warned    sync.Map  // has each message that the default logger has got

	mutex   sync.Mutex // never held across a wait
	pending int
	idle    chan struct{} // made by drain, and closed when pending falls to zero
}

// Options are the options that both Lockers have.
type Options struct {
	Logger    *slog.Logger // nil for none; see WarnByDefault
	Silent    bool         // the default logger gets nothing either
	NoReentry bool
}

// NewRuntime returns a Runtime on the Clock, Go and optional Context of env.
func NewRuntime(env impl.Environment, options Options) *Runtime {
	r := &Runtime{Clock: env.Clock, Go: env.Go, options: options}
	r.suspender, _ = env.Clock.(suspender)
	r.Context, r.stop = context.WithCancel(cmp.Or(env.Context, context.Background()))
	return r
}

// Warn logs in the background, so that a slow handler delays no renewal and may call the Locker.
func (r *Runtime) Warn(message string, args ...any) { r.warn(r.options.Logger, message, args...) }

// WarnByDefault is Warn for a missing safeguard, or a refusal that no holder explains. Without a logger, the default
// one gets each message once.
func (r *Runtime) WarnByDefault(message string, args ...any) {
	logger := r.options.Logger
	if logger == nil && !r.options.Silent {
		_, repeated := r.warned.LoadOrStore(message, nil)
		if !repeated {
			logger = slog.Default()
		}
	}
	r.warn(logger, message, args...)
}

func (r *Runtime) warn(logger *slog.Logger, message string, args ...any) {
	if logger != nil {
		done := r.Track()
		r.Go(func() {
			defer done()
			logger.Warn(message, args...)
		})
	}
}

// Retrying logs that an acquire goes on after an error.
func (r *Runtime) Retrying(name string, err error) {
	r.Warn("lock acquire failed, retrying", "lock", name, "error", err)
}

// CleanupFailed logs that a call has ended, and that what it had on the server may still block the lock.
func (r *Runtime) CleanupFailed(name string, err error) {
	r.Warn("lock cleanup failed", "lock", name, "error", err)
}

// Track makes Close wait, for a limited time, until done is called.
func (r *Runtime) Track() (done func()) {
	r.begin()
	return r.end
}

func (r *Runtime) begin() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.pending++
}

func (r *Runtime) end() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.pending--; r.pending == 0 && r.idle != nil {
		close(r.idle)
		r.idle = nil
	}
}

// drain reports whether the tracked work has finished within limit.
func (r *Runtime) drain(limit time.Duration) bool {
	r.mutex.Lock()
	if r.pending > 0 && r.idle == nil {
		r.idle = make(chan struct{})
	}
	idle := r.idle
	r.mutex.Unlock()
	return idle == nil || r.Await(r.Context, idle, limit)
}

// Await waits until it can receive from signal, and reports false if limit passes or ctx ends first.
func (r *Runtime) Await(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool {
	timer := r.Clock.NewTimer(limit)
	defer timer.Stop()
	// ranked: the signal wins, below
	select {
	case <-signal:
		return true
	case <-timer.Chan():
	case <-ctx.Done():
	}
	select {
	case <-signal:
		return true
	default:
		return false
	}
}

// Backoff is the pause after the given number of failures in a row: 10 ms, doubling up to 640 ms.
func Backoff(failures int) time.Duration { return 10 * time.Millisecond << min(max(failures-1, 0), 6) }

// Retry calls attempt in the background until it reports that it is done or the Runtime ends. Close waits for it.
func (r *Runtime) Retry(attempt func(ctx context.Context) (done bool)) {
	r.begin()
	r.Go(func() {
		defer r.end()
		if !attempt(r.Context) {
			r.repeat(attempt)
		}
	})
}

// repeat calls an attempt that has failed once, with growing pauses.
func (r *Runtime) repeat(attempt func(ctx context.Context) (done bool)) {
	for failures := 1; impl.Sleep(r.Context, r.Clock, Backoff(failures)) == nil && !attempt(r.Context); {
		failures++
	}
}

// growStack gives a new goroutine the stack that a client library needs. Growing it later, with the library's frames on
// it, takes a seventh of the CPU time of a grant.
//
//go:noinline
func growStack(i int) byte {
	var frame [12 << 10]byte
	return frame[i]
}

// ErrNoReply is the error of a Call that ran out of time.
var ErrNoReply = errors.New("no reply from the server")

// Call runs request on another goroutine, and waits until it returns, ctx ends or limit passes. The client libraries do
// not interrupt a request when its context ends, so an abandoned request may still take effect. If late is not nil, it
// gets the result of an abandoned request, and can undo it.
func Call[T any](
	ctx context.Context, r *Runtime, limit time.Duration, request func() (T, error), late func(T, error),
) (T, error) {
	var (
		result, zero T
		err          error
		decided      sync.Once
	)
	first := func() (is bool) {
		decided.Do(func() { is = true })
		return is
	}
	done := make(chan struct{})
	r.Go(func() {
		growStack(0)
		if result, err = request(); first() {
			close(done)
		} else if late != nil {
			late(result, err)
		}
	})
	if r.Await(ctx, done, limit) || !first() {
		return result, err
	}
	return zero, cmp.Or(ctx.Err(), fmt.Errorf("%w within %v", ErrNoReply, limit))
}
