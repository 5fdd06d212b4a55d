package defects

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// reentrant keeps its hold count in a hash, and wakes waiters by a message. Its bugs:
//
//	subscribe  a waiter does not try again once it has subscribed
//	forever    a waiter relies on the message alone
//	refresh    a re-acquire moves the deadline, but not the TTL
//	count      an inner release decrements the count, which is not idempotent
type reentrant struct {
	bugs
	client     *redis.Client
	key, token string
	lease      time.Duration
	until      time.Time
	depth      int
}

func newReentrant(on ...string) picklock.Lock {
	return picklock.Lock{Lease: time.Second, Reentrant: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &reentrant{bugs: on, client: m.Redis(), key: m.Key(), lease: m.Lease()}
		return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Until: func() time.Time { return l.until }}, nil
	}}
}

func (l *reentrant) lock(ctx context.Context) error {
	if l.depth > 0 {
		return l.enter(ctx)
	}
	if won, err := l.try(ctx); won || err != nil {
		return err
	}
	messages := l.client.Subscribe(ctx, l.key+":free")
	defer messages.Close()
	defer context.AfterFunc(ctx, func() { messages.Close() })()
	if _, err := messages.ReceiveTimeout(ctx, 2*time.Second); err != nil {
		return errors.Join(ctx.Err(), err)
	}
	for look := !l.has("subscribe"); ; look = true {
		if look {
			if won, err := l.try(ctx); won || err != nil {
				return err
			}
		}
		wait := l.lease
		if l.has("forever") {
			wait = 0
		}
		if _, err := messages.ReceiveTimeout(ctx, wait); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			return errors.Join(ctx.Err(), err)
		}
	}
}

func (l *reentrant) try(ctx context.Context) (bool, error) {
	token, start := rand.Text(), time.Now()
	won, err := l.client.Eval(ctx, `if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 then return 1 end
		if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
		redis.call('HSET', KEYS[1], ARGV[1], 1) redis.call('PEXPIRE', KEYS[1], ARGV[2]) return 1`,
		[]string{l.key}, token, l.lease.Milliseconds()).Bool()
	if err != nil {
		l.free(context.WithoutCancel(ctx), token)
	}
	if won {
		l.token, l.until, l.depth = token, start.Add(safely(l.lease)), 1
	}
	return won, err
}

func (l *reentrant) enter(ctx context.Context) error {
	start, refresh := time.Now(), `redis.call('PEXPIRE', KEYS[1], ARGV[3])`
	if l.has("refresh") {
		refresh = ""
	}
	mine, err := l.client.Eval(ctx, `if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then return 0 end
		redis.call('HSET', KEYS[1], ARGV[1], ARGV[2]) `+refresh+` return 1`,
		[]string{l.key}, l.token, l.depth+1, l.lease.Milliseconds()).Bool()
	if err != nil {
		return err
	} else if !mine {
		return errors.New("the hold is gone")
	}
	l.until, l.depth = start.Add(safely(l.lease)), l.depth+1
	return nil
}

func (l *reentrant) unlock(ctx context.Context) error {
	if l.depth = max(l.depth-1, 0); l.depth == 0 {
		return l.free(ctx, l.token)
	}
	change := `redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])`
	if l.has("count") {
		change = `if redis.call('HINCRBY', KEYS[1], ARGV[1], -1) < 1 then
			redis.call('DEL', KEYS[1]) redis.call('PUBLISH', KEYS[1] .. ':free', '') end`
	}
	l.client.Eval(ctx, `if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 then `+change+` end return 1`,
		[]string{l.key}, l.token, l.depth)
	return nil
}

func (l *reentrant) free(ctx context.Context, token string) error {
	return l.client.Eval(ctx, `if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 then
		redis.call('DEL', KEYS[1]) redis.call('PUBLISH', KEYS[1] .. ':free', '') end return 1`, []string{l.key}, token).Err()
}
