package limitations

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// In all scripts ARGV[1] is the token and ARGV[2] the lease.
const (
	ownerOnly     = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end `
	renewScript   = ownerOnly + `return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	releaseScript = ownerOnly + `return redis.call('DEL', KEYS[1])`
	setKey        = `redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
	restoreScript = `if (redis.call('GET', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end ` + setKey
)

var errLost = errors.New("the hold is lost")

// step is one operation on the server for a hold. It returns false if the server refuses.
type step func(context.Context, *hold) (bool, error)

// hold is the state of one attempt, and of the hold if the attempt wins.
type hold struct {
	token string
	until time.Time
	lost  context.Context
	lose  func()
	stop  func() // ends the renewals
}

// base is the textbook lock, with steps that a design can replace.
type base struct {
	db      *redis.Client
	key     string
	lease   time.Duration
	running context.Context // ends with the process
	held    *hold

	acquire, renew, release step
	// keep runs beside a hold, if the lock renews.
	keep func(context.Context, *hold)
	// retry is the pause after a renewal that has failed.
	retry time.Duration
}

func newBase(m *picklock.Machine) *base {
	running, stop := context.WithCancel(context.Background())
	m.Cleanup(stop)
	return &base{key: m.Key(), lease: m.Lease(), running: running, retry: m.Lease() / 20}
}

func onRedis(m *picklock.Machine) *base {
	l := newBase(m)
	l.db = m.Redis()
	l.acquire, l.renew, l.release = l.set, l.script(renewScript), l.script(releaseScript)
	return l
}

func (l *base) set(ctx context.Context, h *hold) (bool, error) {
	return l.db.SetNX(ctx, l.key, h.token, l.lease).Result()
}

func (l *base) script(lua string) step {
	return func(ctx context.Context, h *hold) (bool, error) { return l.run(ctx, h, lua) }
}

func (l *base) run(ctx context.Context, h *hold, lua string) (bool, error) {
	return l.db.Eval(ctx, lua, []string{l.key}, h.token, l.lease.Milliseconds()).Bool()
}

// deadline is that of a lease which is requested now.
func (l *base) deadline() time.Time { return time.Now().Add(l.lease * 95 / 100) }

func (l *base) try(ctx context.Context) (bool, error) {
	h := &hold{token: rand.Text(), until: l.deadline()}
	if won, err := l.acquire(ctx, h); !won || err != nil {
		return false, err
	}
	h.lost, h.lose = context.WithCancel(context.Background())
	ctx, h.stop = context.WithCancel(l.running)
	if l.held = h; time.Until(h.until) <= 0 {
		h.lose()
	}
	if l.keep != nil {
		go l.keep(ctx, h)
	}
	return true, nil
}

func (l *base) lock(ctx context.Context) error {
	for {
		if won, err := l.try(ctx); won || err != nil {
			return err
		}
		if !sleep(ctx, 50*time.Millisecond) {
			return ctx.Err()
		}
	}
}

func (l *base) unlock(ctx context.Context) error {
	l.held.stop()
	_, err := l.release(ctx, l.held)
	return err
}

// watchdog renews four times in a lease, until the server refuses. It calls renewed after each success.
func (l *base) watchdog(ctx context.Context, h *hold, renewed func()) {
	for pause := time.Until(h.until) - l.lease*7/10; sleep(ctx, pause); {
		until := l.deadline()
		switch kept, err := l.renew(ctx, h); {
		case ctx.Err() != nil:
		case err != nil:
			pause = l.retry
		case !kept:
			h.lose()
			return
		default:
			h.until, pause = until, time.Until(until)-l.lease*7/10
			renewed()
		}
	}
}

func (l *base) renewing() *base {
	l.keep = func(ctx context.Context, h *hold) { l.watchdog(ctx, h, func() {}) }
	return l
}

// signalling also reports a loss when the deadline passes.
func (l *base) signalling() *base {
	l.keep = func(ctx context.Context, h *hold) {
		alarm := time.AfterFunc(time.Until(h.until), h.lose)
		context.AfterFunc(ctx, func() { alarm.Stop() })
		l.watchdog(ctx, h, func() { alarm.Reset(time.Until(h.until)) })
	}
	return l
}

// mutex gives its holder neither a deadline nor a loss signal.
func (l *base) mutex() picklock.Mutex {
	return picklock.Mutex{Lock: l.lock, TryLock: l.try, Unlock: l.unlock}
}

func (l *base) withUntil() picklock.Mutex {
	mutex := l.mutex()
	mutex.Until = func() time.Time { return l.held.until }
	return mutex
}

func (l *base) withLost() picklock.Mutex {
	mutex := l.mutex()
	mutex.Lost = func() <-chan struct{} { return l.held.lost.Done() }
	return mutex
}

// sleep reports whether the context has outlasted the pause.
func sleep(ctx context.Context, pause time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(pause):
	}
	return ctx.Err() == nil
}
