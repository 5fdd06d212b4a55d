package redislock

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/polling"
)

// classic is the usual recipe on SETNX, GET and GETSET. The key holds only an expiry time in Unix milliseconds, which
// every client writes and checks with its own wall clock. FAULTS.md lists what breaks it; it is here to be studied.
//
// Where the recipe's variants differ, this one takes the safer choice: a nil reply to GETSET counts as a success, the
// reply is checked against a clock reading from before the request, and DEL is sent only once and only before the
// lease has ended.
type classic struct {
	redis   impl.Redis
	clock   clockwork.Clock
	key     string
	lease   time.Duration
	polling polling.Policy

	expires int64 // what the current hold wrote; 0 = nothing is held
}

var classicPolling = polling.Options{
	Retry: "5ms", RetryMax: "0s", Jitter: "0%", Shortest: time.Microsecond, Longest: time.Hour,
}

func classicEntry() impl.Entry {
	return impl.Entry{
		Name:    "redis/getset-classic",
		Backend: "redis",
		About:   "the usual SETNX, GET and GETSET recipe: the key holds an expiry time from the client's own clock",
		Knobs:   classicPolling.Knobs(),
		New:     newClassic,
	}
}

func newClassic(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
	entry := classicEntry()
	if err := checkSettings(entry, env, settings); err != nil {
		return nil, err
	}
	policy, err := classicPolling.Read(entry, env, settings)
	if err != nil {
		return nil, err
	}
	return &classic{redis: env.Redis, clock: env.Clock, key: settings.Name, lease: settings.Lease, polling: policy}, nil
}

// Lock tries until the lock is held, ctx ends or a request fails.
func (l *classic) Lock(ctx context.Context) error {
	_, err := l.poll(ctx, false, 0)
	return err
}

// TryLock makes one attempt.
func (l *classic) TryLock(ctx context.Context) (bool, error) { return l.poll(ctx, true, 0) }

// TryLockFor tries until wait is over, and then once more.
func (l *classic) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	return l.poll(ctx, true, wait)
}

func (l *classic) poll(ctx context.Context, limited bool, wait time.Duration) (bool, error) {
	if l.expires != 0 {
		return false, fmt.Errorf("redislock: lock %q: %w", l.key, impl.ErrHeld)
	}
	end := impl.End(l.clock, limited, wait)
	for pause := l.polling.First; ; pause = l.polling.After(pause) {
		mine, won, err := l.attempt(ctx)
		if err != nil {
			return false, fmt.Errorf("redislock: lock %q: %w", l.key, err)
		} else if won {
			l.expires = mine
			return true, nil
		}
		drawn, err := l.polling.Draw(pause)
		if err != nil {
			return false, fmt.Errorf("redislock: lock %q: %w", l.key, err)
		}
		due, err := impl.Rest(ctx, l.clock, drawn, end)
		if !due || err != nil {
			return false, err
		}
	}
}

// attempt is one round of the recipe. It returns the expiry time that it wrote.
func (l *classic) attempt(ctx context.Context) (mine int64, won bool, err error) {
	mine = l.now() + l.lease.Milliseconds() + 1
	if set, err := l.redis.Do(ctx, "SETNX", l.key, strconv.FormatInt(mine, 10)); err != nil || set == int64(1) {
		return mine, err == nil, err
	}
	current, present, err := expiryOf(l.redis.Do(ctx, "GET", l.key))
	now := l.now()
	if err != nil || !present || current >= now {
		return 0, false, err
	}
	mine = now + l.lease.Milliseconds() + 1
	replaced, present, err := expiryOf(l.redis.Do(ctx, "GETSET", l.key, strconv.FormatInt(mine, 10)))
	return mine, err == nil && (!present || replaced < now), err
}

// Unlock deletes the key, whoever wrote it last. After the lease it deletes nothing, and the error wraps impl.ErrLost.
func (l *classic) Unlock(ctx context.Context) error {
	expires := l.expires
	l.expires = 0
	var err error
	switch {
	case expires == 0:
		err = impl.ErrNotOwner
	case expires < l.now():
		err = impl.ErrLost
	default:
		_, err = l.redis.Do(ctx, "DEL", l.key)
	}
	if err != nil {
		return fmt.Errorf("redislock: unlock %q: %w", l.key, err)
	}
	return nil
}

func (l *classic) now() int64 { return l.clock.Now().UnixMilli() }

// expiryOf reads a reply that is an expiry time or nil.
func expiryOf(reply any, err error) (millis int64, present bool, _ error) {
	if err != nil || reply == nil {
		return 0, false, err
	}
	value, _ := reply.(string)
	if millis, err = strconv.ParseInt(value, 10, 64); err != nil {
		return 0, false, fmt.Errorf("the key holds %.60q, which is no time in Unix milliseconds", fmt.Sprint(reply))
	}
	return millis, true, nil
}
