package trial

import (
	"context"
	"errors"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// These ports split one atomic step into two requests.

func setThenExpire(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		if broken {
			l.take = both(l.setForever, func(ctx context.Context, _ string) (bool, error) {
				return true, l.client.PExpire(ctx, l.key, l.lease).Err()
			})
		}
		return l.mutex()
	})
}

func (l *leased) setForever(ctx context.Context, token string) (bool, error) {
	return l.client.SetNX(ctx, l.key, token, 0).Result()
}

func getThenDelete(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Renews: true}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		if broken {
			l.drop = func(ctx context.Context, token string) (bool, error) {
				owner, err := l.client.Get(ctx, l.key).Result()
				if errors.Is(err, redis.Nil) {
					return false, nil
				}
				if owner != token {
					return false, err
				}
				return true, l.client.Del(ctx, l.key).Err()
			}
		}
		return l.renewing(func(h *hold, token string) { l.renew(h, token, l.validFrom) })
	})
}

// KEYS[1] is the receipt, which has the holder's token. KEYS[2] is a counter that admits whoever raises it to 1.
var (
	raiseScript = redis.NewScript(`
if redis.call('INCR', KEYS[2]) > 1 then return 0 end
return redis.call('PEXPIRE', KEYS[2], ARGV[2])`)
	resetScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('DEL', KEYS[1], KEYS[2])` + succeed)
)

func counterThenReceipt(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		if broken {
			keys := []string{l.key + ":token", l.key}
			l.drop = l.scriptOn(keys, resetScript)
			l.take = both(l.scriptOn(keys, raiseScript), func(ctx context.Context, token string) (bool, error) {
				return true, l.client.Set(ctx, keys[0], token, l.lease).Err()
			})
		}
		return l.mutex()
	})
}

// KEYS[1] records when each holder expires. KEYS[2] is the set of taken slots, which are reclaimed by their records.
var reserveScript = redis.NewScript(clock + `
for _, expired in ipairs(redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', now)) do
  redis.call('ZREM', KEYS[1], expired)
  redis.call('SREM', KEYS[2], expired)
end
if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
if redis.call('SCARD', KEYS[2]) >= tonumber(ARGV[3]) then return 0 end
redis.call('SADD', KEYS[2], ARGV[1])` + join + succeed)

func recordBeforeSlot(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Permits: 2}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		records, slots := l.key+":records", l.key
		l.take = l.scriptOn([]string{records, slots}, reserveScript, m.Permits())
		free := func(ctx context.Context, token string) (bool, error) {
			return true, l.client.SRem(ctx, slots, token).Err()
		}
		discard := func(ctx context.Context, token string) (bool, error) {
			return true, l.client.ZRem(ctx, records, token).Err()
		}
		first, second := free, discard
		if broken {
			first, second = discard, free
		}
		l.drop = func(ctx context.Context, token string) (bool, error) {
			if _, err := first(ctx, token); err != nil {
				return false, err
			}
			return second(ctx, token)
		}
		return l.mutex()
	})
}
