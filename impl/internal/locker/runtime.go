package locker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
)

// Runtime is the clock and the background work of one Locker and its Backend.
type Runtime struct {
	Clock clockwork.Clock
	Go    func(func())
	// Context ends at the end of Close, or when a simulated machine crashes. Every wait must end with it.
	Context context.Context

	stop      context.CancelFunc
	ablations []string

	mutex   sync.Mutex // never held across a wait
	pending int
	idle    chan struct{} // closed when pending falls to zero
}

// NewRuntime returns a Runtime on the Clock, Go and optional Context of env. ablations are nil in production.
func NewRuntime(env impl.Environment, ablations []string) *Runtime {
	r := &Runtime{Clock: env.Clock, Go: env.Go, ablations: ablations}
	r.Context, r.stop = context.WithCancel(cmp.Or(env.Context, context.Background()))
	return r
}

// Off reports whether this is a mutant that lacks the safeguard.
func (r *Runtime) Off(ablation string) bool { return slices.Contains(r.ablations, ablation) }

// Track makes Close wait, for a limited time, until done is called.
func (r *Runtime) Track() (done func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.pending++; r.pending == 1 {
		r.idle = make(chan struct{})
	}
	return func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if r.pending--; r.pending == 0 {
			close(r.idle)
		}
	}
}

// drain reports whether the tracked work has finished within limit.
func (r *Runtime) drain(limit time.Duration) bool {
	r.mutex.Lock()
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
	finished := r.Track()
	r.Go(func() {
		defer finished()
		for failures := 1; !attempt(r.Context); failures++ {
			if impl.Sleep(r.Context, r.Clock, Backoff(failures)) != nil {
				return
			}
		}
	})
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
