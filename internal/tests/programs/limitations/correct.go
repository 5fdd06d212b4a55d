package limitations

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// renamed prepares its key under another name, so its lease begins before the request that wins.
func renamed(m *picklock.Machine, _ bool) picklock.Mutex {
	l := onRedis(m)
	l.acquire = func(ctx context.Context, h *hold) (bool, error) {
		draft := l.key + ":" + m.Owner().String()
		if err := l.db.Set(ctx, draft, h.token, l.lease).Err(); err != nil {
			return false, err
		}
		return l.db.Eval(ctx, ownerOnly+`return redis.call('RENAMENX', KEYS[1], KEYS[2])`,
			[]string{draft, l.key}, h.token).Bool()
	}
	return l.mutex()
}

// sticky keeps its key for 10 ms after a release. An acquire in that time sends nothing.
func sticky(m *picklock.Machine, _ bool) picklock.Mutex {
	l, reuse := onRedis(m), func() bool { return false }
	l.acquire = func(ctx context.Context, h *hold) (bool, error) {
		if l.held != nil && time.Until(l.held.until) > l.lease/2 && reuse() {
			h.token, h.until = l.held.token, l.held.until
			return true, nil
		}
		return l.set(ctx, h)
	}
	l.release = func(_ context.Context, h *hold) (bool, error) {
		reuse = time.AfterFunc(10*time.Millisecond, func() { _, _ = l.script(releaseScript)(l.running, h) }).Stop
		return true, nil
	}
	return l.withUntil()
}

// thrifty reads its TTL often, and renews only when less than half of it is left.
func thrifty(m *picklock.Machine, _ bool) picklock.Mutex {
	l := onRedis(m)
	l.keep = func(ctx context.Context, h *hold) {
		for more := true; more; more = sleep(ctx, l.lease/8) {
			if left, err := l.db.PTTL(ctx, l.key).Result(); err == nil && left < l.lease/2 {
				if kept, err := l.renew(ctx, h); err == nil && !kept {
					return
				}
			}
		}
	}
	return l.mutex()
}

// absolute reads the server's clock, and then sets the time at which its key expires.
func absolute(m *picklock.Machine, _ bool) picklock.Mutex { return byServerTime(m, false).withUntil() }

// byServerTime reads the clock for each attempt or, if it is stale, not after a refusal.
func byServerTime(m *picklock.Machine, stale bool) *base {
	l, now, refused := onRedis(m), time.Time{}, false
	l.acquire = func(ctx context.Context, h *hold) (_ bool, err error) {
		if !stale || !refused {
			if now, err = l.db.Time(ctx).Result(); err != nil {
				return false, err
			}
		}
		err = l.db.Do(ctx, "SET", l.key, h.token, "NX", "PXAT", now.Add(l.lease).UnixMilli()).Err()
		if refused = errors.Is(err, redis.Nil); refused {
			return false, nil
		}
		return err == nil, err
	}
	return l
}

// hedged sends each renewal through two clients, and takes the first reply.
func hedged(m *picklock.Machine, _ bool) picklock.Mutex {
	l := onRedis(m).signalling()
	paths := []step{l.renew, onRedis(m).renew}
	type result struct {
		kept bool
		err  error
	}
	l.renew = func(ctx context.Context, h *hold) (bool, error) {
		results := make(chan result, len(paths))
		for _, renew := range paths {
			go func() {
				kept, err := renew(ctx, h)
				results <- result{kept, err}
			}()
		}
		first := <-results
		return first.kept, first.err
	}
	return l.withLost()
}

// otherDatabase keeps its key in database 3.
func otherDatabase(m *picklock.Machine, _ bool) picklock.Mutex {
	l := onRedis(m).renewing()
	l.db = m.Redis(func(o *redis.Options) { o.DB = 3 })
	return l.mutex()
}

// tombstone never deletes its key: a release marks it as free, and the next holder overwrites it.
func tombstone(m *picklock.Machine, _ bool) picklock.Mutex {
	l := onRedis(m).renewing()
	l.acquire = l.script(`if (redis.call('GET', KEYS[1]) or 'free') ~= 'free' then return 0 end ` + setKey)
	l.release = l.script(ownerOnly + `redis.call('SET', KEYS[1], 'free', 'KEEPTTL') return 1`)
	return l.mutex()
}

// resuming takes an expired key again, but only if a second key shows that nobody has acquired since.
func resuming(m *picklock.Machine, _ bool) picklock.Mutex {
	const (
		latest = `local latest = KEYS[1]..':latest' `
		mine   = latest + `if redis.call('GET', latest) ~= ARGV[1] then return 0 end `
		note   = `redis.call('SET', latest, ARGV[1], 'PX', 10 * ARGV[2]) `
	)
	l := onRedis(m).renewing()
	l.acquire = l.script(latest + `if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end ` + note + setKey)
	l.renew = l.script(mine + note + setKey)
	l.release = l.script(mine + `return redis.call('DEL', KEYS[1], latest)`)
	return l.withUntil()
}

// growing starts with a quarter of the lease, and renews to half of it and then to the whole.
func growing(m *picklock.Machine, _ bool) picklock.Mutex {
	l := onRedis(m)
	l.acquire = func(ctx context.Context, h *hold) (bool, error) {
		return l.db.SetNX(ctx, l.key, h.token, l.lease/4).Result()
	}
	l.keep = func(ctx context.Context, h *hold) {
		for ttl, pause := l.lease/2, l.lease/16; sleep(ctx, pause); {
			switch kept, err := l.db.Eval(ctx, renewScript, []string{l.key}, h.token, ttl.Milliseconds()).Bool(); {
			case err != nil:
				pause = l.retry
			case !kept:
				return
			default:
				ttl, pause = l.lease, ttl/4
			}
		}
	}
	return l.mutex()
}
