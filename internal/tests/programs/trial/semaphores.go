package trial

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// Parts of scripts. KEYS[1] is a sorted set of holders, each scored with its expiry on the server's clock.
const (
	clock = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)`
	purge = clock + `
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)`
	refuseIfFull = purge + `
if redis.call('ZSCORE', KEYS[1], ARGV[1]) then return 1 end
if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[3]) then return 0 end`
	join = `
redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])`
	outliveHolders = `
local last = redis.call('ZRANGE', KEYS[1], -1, -1, 'WITHSCORES')[2]
redis.call('PEXPIREAT', KEYS[1], last)`
	succeed = `
return 1`
)

var (
	enterScript = redis.NewScript(refuseIfFull + join + outliveHolders + succeed)
	leaveScript = redis.NewScript(purge + `
return redis.call('ZREM', KEYS[1], ARGV[1])`)
	countScript      = redis.NewScript(refuseIfFull + succeed)
	joinScript       = redis.NewScript(clock + join + outliveHolders + succeed)
	enterShortScript = redis.NewScript(refuseIfFull + join + `
redis.call('EXPIRE', KEYS[1], redis.call('TTL', KEYS[1]) + 10)` + succeed)
)

func newSemaphore(m *picklock.Machine) *leased {
	l := newLeased(m)
	l.take, l.drop = l.script(enterScript, m.Permits()), l.script(leaveScript)
	return l
}

// both runs the second step if the first had its effect.
func both(first, second step) step {
	return func(ctx context.Context, token string) (bool, error) {
		if ok, err := first(ctx, token); !ok {
			return false, err
		}
		return second(ctx, token)
	}
}

func countThenJoin(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Permits: 2}, func(m *picklock.Machine) picklock.Mutex {
		l := newSemaphore(m)
		if broken {
			l.take = both(l.script(countScript, m.Permits()), l.script(joinScript))
		}
		return l.mutex()
	})
}

// The bug needs a lease of more than 9 s. This one is the library's default.
func shortLivedSet(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Permits: 2, Lease: 5 * time.Minute}, func(m *picklock.Machine) picklock.Mutex {
		l := newSemaphore(m)
		if broken {
			l.take = l.script(enterShortScript, m.Permits())
		}
		return l.mutex()
	})
}

// A pool is a hash of the free permits and of each holder's expiry. An expired holder's permit is put back.
const (
	popPermit = clock + `
redis.call('HSETNX', KEYS[1], 'free', ARGV[3])
local fields = redis.call('HGETALL', KEYS[1])
for i = 1, #fields, 2 do
  if fields[i] ~= 'free' and tonumber(fields[i + 1]) <= now then
    redis.call('HDEL', KEYS[1], fields[i])
    redis.call('HINCRBY', KEYS[1], 'free', 1)
  end
end
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 then return 1 end
if redis.call('HGET', KEYS[1], 'free') == '0' then return 0 end
redis.call('HINCRBY', KEYS[1], 'free', -1)`
	recordHolder = `
redis.call('HSET', KEYS[1], ARGV[1], now + ARGV[2])`
)

var (
	grabScript    = redis.NewScript(popPermit + recordHolder + succeed)
	popScript     = redis.NewScript(popPermit + succeed)
	recordScript  = redis.NewScript(clock + recordHolder + succeed)
	putBackScript = redis.NewScript(`
if redis.call('HDEL', KEYS[1], ARGV[1]) == 0 then return 0 end
redis.call('HINCRBY', KEYS[1], 'free', 1)` + succeed)
)

func newPool(m *picklock.Machine) *leased {
	l := newLeased(m)
	l.take, l.drop = l.script(grabScript, m.Permits()), l.script(putBackScript)
	return l
}

func popThenRecord(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Permits: 2}, func(m *picklock.Machine) picklock.Mutex {
		l := newPool(m)
		if broken {
			l.take = both(l.script(popScript, m.Permits()), l.script(recordScript))
		}
		return l.mutex()
	})
}

func resetByConstructor(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{Permits: 2}, func(m *picklock.Machine) picklock.Mutex {
		l := newPool(m)
		if broken {
			l.client.Del(context.Background(), l.key) // the next acquire finds a full pool
		}
		return l.mutex()
	})
}
