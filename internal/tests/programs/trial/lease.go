package trial

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

var errNotHeld = errors.New("not held")

var (
	takeScript = redis.NewScript(`
if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) or redis.call('GET', KEYS[1]) == ARGV[1] then return 1 end
return 0`)
	dropScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`)
	prolongScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)
)

// A step acts on Redis for the hold with the given token, and reports whether it had its effect.
type step func(ctx context.Context, token string) (bool, error)

// leased is the correct Redis lock that the ports start from: a fresh token for each attempt, a TTL and owner checks.
// A port replaces its steps.
type leased struct {
	client              *redis.Client
	key                 string
	lease               time.Duration
	take, drop, prolong step

	token string
	until time.Time
}

func connect(m *picklock.Machine) *redis.Client {
	return m.Redis(func(o *redis.Options) { o.ContextTimeoutEnabled = true })
}

func newLeased(m *picklock.Machine) *leased { return leasedOn(connect(m), m.Key(), m.Lease()) }

func leasedOn(client *redis.Client, key string, lease time.Duration) *leased {
	l := &leased{client: client, key: key, lease: lease}
	l.take, l.drop, l.prolong = l.script(takeScript), l.script(dropScript), l.script(prolongScript)
	return l
}

// script makes a step of a script whose arguments are the token, the lease in milliseconds and then args.
func (l *leased) script(s *redis.Script, args ...any) step {
	return l.scriptOn([]string{l.key}, s, args...)
}

func (l *leased) scriptOn(keys []string, s *redis.Script, args ...any) step {
	return func(ctx context.Context, token string) (bool, error) {
		return s.Run(ctx, l.client, keys, append([]any{token, l.lease.Milliseconds()}, args...)...).Bool()
	}
}

// validFrom leaves two per cent of the lease for clock drift.
func (l *leased) validFrom(start time.Time) time.Time { return start.Add(l.lease - l.lease/50) }

func (l *leased) try(ctx context.Context) (bool, error) { return l.attempt(ctx, l.take) }

func (l *leased) attempt(ctx context.Context, take step) (bool, error) {
	token, until := rand.Text(), l.validFrom(time.Now())
	ok, err := take(ctx, token)
	if err != nil || ok && !time.Now().Before(until) {
		l.undo(ctx, l.drop, token)
		return false, err
	}
	if ok {
		l.token, l.until = token, until
	}
	return ok, nil
}

// undo gives back what an attempt may have taken. If that fails, the lease ends it.
func (l *leased) undo(ctx context.Context, drop step, token string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), l.lease/4)
	defer cancel()
	_, _ = drop(ctx, token)
}

func (l *leased) unlock(ctx context.Context) error {
	ok, err := l.drop(ctx, l.token)
	if err == nil && !ok {
		return errNotHeld
	}
	return err
}

func (l *leased) poll(try func(context.Context) (bool, error)) func(context.Context) error {
	return func(ctx context.Context) error {
		for {
			if ok, err := try(ctx); ok || err != nil {
				return err
			}
			if !sleep(ctx, l.lease/40) {
				return ctx.Err()
			}
		}
	}
}

func (l *leased) mutex() picklock.Mutex {
	return picklock.Mutex{
		Lock: l.poll(l.try), TryLock: l.try, Unlock: l.unlock,
		Until: func() time.Time { return l.until },
	}
}

// renewing makes a Mutex with a loss signal. loop runs for each hold.
func (l *leased) renewing(loop func(h *hold, token string)) picklock.Mutex {
	var h *hold
	try := func(ctx context.Context) (bool, error) {
		ok, err := l.try(ctx)
		if ok {
			h = newHold(l.until)
			go loop(h, l.token)
		}
		return ok, err
	}
	return picklock.Mutex{
		Lock: l.poll(try), TryLock: try,
		Unlock: func(ctx context.Context) error { h.end(); return l.unlock(ctx) },
		Lost:   func() <-chan struct{} { return h.ctx.Done() },
	}
}

// renew prolongs a hold until it ends. deadline gives the end of a hold that was prolonged at the given time.
func (l *leased) renew(h *hold, token string, deadline func(time.Time) time.Time) {
	h.keep(l.lease, deadline, func() (bool, error) {
		ctx, cancel := context.WithTimeout(h.ctx, l.lease/4)
		defer cancel()
		return l.prolong(ctx, token)
	})
}
