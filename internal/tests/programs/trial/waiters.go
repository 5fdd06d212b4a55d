package trial

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// KEYS[2] is the queue, and KEYS[3] has the time until which each waiter counts as alive. A free lock goes to the
// first live waiter. With ARGV[3] the caller joins the queue.
var (
	handOverScript = redis.NewScript(clock + `
if ARGV[3] == '1' and redis.call('GET', KEYS[1]) ~= ARGV[1] then
  redis.call('ZADD', KEYS[2], 'NX', now, ARGV[1])
  redis.call('HSET', KEYS[3], ARGV[1], now + ARGV[2])
  redis.call('PEXPIRE', KEYS[2], ARGV[2])
  redis.call('PEXPIRE', KEYS[3], ARGV[2])
end
while redis.call('EXISTS', KEYS[1]) == 0 do
  local head = redis.call('ZPOPMIN', KEYS[2])[1] or ARGV[1]
  if head == ARGV[1] or tonumber(redis.call('HGET', KEYS[3], head) or 0) > now then
    redis.call('SET', KEYS[1], head, 'PX', ARGV[2])
  end
  redis.call('HDEL', KEYS[3], head)
end
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)
	withdrawScript = redis.NewScript(`
redis.call('ZREM', KEYS[2], ARGV[1])
redis.call('HDEL', KEYS[3], ARGV[1])
if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end` + succeed)
)

func abandonedTicket(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{CleansUp: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		keys := []string{l.key, l.key + ":queue", l.key + ":alive"}
		l.take = l.scriptOn(keys, handOverScript, false)
		mutex := l.mutex()
		mutex.Lock = func(ctx context.Context) error {
			token := rand.Text()
			err := l.poll(func(ctx context.Context) (bool, error) {
				l.token, l.until = token, l.validFrom(time.Now())
				ok, err := l.scriptOn(keys, handOverScript, true)(ctx, token)
				return ok && time.Now().Before(l.until), err
			})(ctx)
			if timedOut := ctx.Err() != nil; err != nil && (!timedOut || !broken) {
				l.undo(ctx, l.scriptOn(keys, withdrawScript), token)
			}
			return err
		}
		return mutex
	})
}

var dropAndSignalScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('DEL', KEYS[1], KEYS[2])
redis.call('LPUSH', KEYS[2], 1)
return redis.call('PEXPIRE', KEYS[2], ARGV[2])`)

// With renewal switched on, the expiry that the key and the wait are given is zero, which means none.
func zeroExpiry(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		signal := l.key + ":signal"
		l.drop = l.scriptOn([]string{l.key, signal}, dropAndSignalScript)
		wait := func(ctx context.Context) error {
			return l.client.Do(ctx, "BLPOP", signal, min(l.lease/10, time.Second).Seconds()).Err()
		}
		if broken {
			l.take = l.setForever
			wait = func(ctx context.Context) error { return l.client.BLPop(ctx, 0, signal).Err() }
		}
		mutex := l.renewing(func(h *hold, token string) { l.renew(h, token, l.validFrom) })
		mutex.Lock = func(ctx context.Context) error {
			for {
				if ok, err := mutex.TryLock(ctx); ok || err != nil {
					return err
				}
				if err := wait(ctx); err != nil && !errors.Is(err, redis.Nil) {
					return err
				}
			}
		}
		return mutex
	})
}
