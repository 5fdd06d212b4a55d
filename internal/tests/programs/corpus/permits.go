package corpus

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// scoredPermits is a semaphore: a sorted set of tokens, scored by when they expire.
var scoredPermits = &design{
	name: "scored-permits",
	bugs: []string{
		"one-too-many", // the limit is compared with > in place of >=
		"client-clock", // the caller's clock decides which permits have expired
		"first-ttl",    // only the first holder sets the TTL of the set
		"counter",      // a counter takes the place of the set, so no permit expires
	},
	lock: func(bug string) picklock.Lock {
		return picklock.Lock{Permits: 2, New: func(m *picklock.Machine) (picklock.Mutex, error) {
			p := &permitSet{newStringLock(m, bug), m.Permits()}
			if p.claim, p.free = p.add, p.remove; bug == "counter" {
				p.claim, p.free = p.increment, p.decrement
			}
			return p.mutex(), nil
		}}
	},
}

type permitSet struct {
	*stringLock

	permits int
}

// addPermit takes the token, the lease, the limit, the time or "" for the server's, and whether to keep a TTL.
var addPermit = redis.NewScript(`
local now = tonumber(ARGV[4])
if not now then
	local time = redis.call('TIME')
	now = time[1] * 1000 + math.floor(time[2] / 1000)
end
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
local others = redis.call('ZCARD', KEYS[1])
if redis.call('ZSCORE', KEYS[1], ARGV[1]) then return 1 end
if others >= tonumber(ARGV[3]) then return 0 end
redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
if others == 0 or ARGV[5] == '0' then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
return 1`)

// member is no valid text, as a token of random bytes need not be.
func (p *permitSet) member(token string) string { return "\xff " + token }

func (p *permitSet) add(ctx context.Context, token string) (bool, error) {
	limit := p.permits
	var now any = ""
	switch p.bug {
	case "one-too-many":
		limit++
	case "client-clock":
		now = time.Now().UnixMilli()
	}
	args := []any{p.member(token), p.lease.Milliseconds(), limit, now, p.bug == "first-ttl"}
	return addPermit.Run(ctx, p.db, []string{p.key}, args...).Bool()
}

func (p *permitSet) remove(ctx context.Context, token string) (bool, error) {
	n, err := p.db.ZRem(ctx, p.key, p.member(token)).Result()
	return n == 1, err
}

func (p *permitSet) increment(ctx context.Context, token string) (bool, error) {
	n, err := p.db.Incr(ctx, p.key).Result()
	if err != nil || n <= int64(p.permits) {
		return err == nil, err
	}
	_, err = p.decrement(ctx, token)
	return false, err
}

func (p *permitSet) decrement(ctx context.Context, _ string) (bool, error) {
	return true, p.db.Decr(ctx, p.key).Err()
}
