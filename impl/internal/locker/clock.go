package locker

import (
	"context"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
)

// Go's monotonic clock and its timers stand still while the machine is suspended, but the server's lease runs on. The
// wall clock counts that time. It also jumps when it is set, which must not cost a hold. So the wall clock counts only
// after the operating system has reported a suspension.

// suspender is a clock that knows whether the machine has been suspended since the clock was made.
type suspender interface{ Suspended() bool }

// wakeCheck is how long after a suspension the context of an expired hold ends, if nobody calls its Err.
const wakeCheck = time.Second

// systemClock is the real clock.
type systemClock struct {
	clockwork.Clock
	asleep time.Duration // an upper bound of the time for which the machine had been suspended before
}

func newSystemClock() systemClock {
	awake := timeAwake()
	return systemClock{clockwork.NewRealClock(), timeSinceBoot() - awake} //nolint:forbidigo // only for Production
}

// Suspended reads the two clocks in the other order than newSystemClock, so a delay between them is no suspension.
func (c systemClock) Suspended() bool { return timeSinceBoot()-timeAwake() > c.asleep+time.Millisecond }

// Until is Clock.Until, but counts the time for which the machine was suspended. t must stem from Clock.Now.
func (r *Runtime) Until(t time.Time) time.Duration {
	now := r.Clock.Now()
	left := t.Sub(now)
	if r.suspender != nil {
		// Round(0) drops the monotonic reading. The margin saves the system calls while the two clocks agree.
		if byWall := t.Round(0).Sub(now); byWall < left-time.Millisecond && r.suspender.Suspended() {
			return byWall
		}
	}
	return left
}

// Since is the negative of Until.
func (r *Runtime) Since(t time.Time) time.Duration { return -r.Until(t) }

// nextCheck returns the duration of a timer that watches a deadline.
func (r *Runtime) nextCheck(deadline time.Time) time.Duration {
	pause := max(r.Until(deadline), time.Microsecond)
	if r.suspender != nil {
		return min(pause, wakeCheck)
	}
	return pause
}

// timeoutKey finds the end of a timeout on the Runtime's clock, which impl.WithTimeout does not state as a deadline.
type timeoutKey struct{}

func (r *Runtime) withTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return impl.WithTimeout(context.WithValue(ctx, timeoutKey{}, r.Clock.Now().Add(limit)), r.Clock, limit)
}

// TimeLeft returns how long the caller with ctx will still wait, or false if it has set no limit.
func (r *Runtime) TimeLeft(ctx context.Context) (left time.Duration, limited bool) {
	if end, has := ctx.Value(timeoutKey{}).(time.Time); has {
		return r.Clock.Until(end), true
	}
	if end, has := ctx.Deadline(); has {
		return time.Until(end), true //nolint:forbidigo // package context uses this clock
	}
	return 0, false
}
