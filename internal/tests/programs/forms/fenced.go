package forms

import (
	"context"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newFenced makes a lock that numbers its holds, so that what it protects can refuse the writes of a former holder.
// The counter has no lease: it must outlive the record. It is never behind the time of day, since a replica that takes
// the place of the server may not have heard of the latest number.
func newFenced(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	var fence int64
	mutex := c.mutex(func(ctx context.Context, token string) (bool, error) {
		if lacks(countAtOnce) || lacks(countOnServer) {
			next := m.Clock().Now().UnixMilli()
			if lacks(countAtOnce) {
				var err error
				if next, err = c.redis.Incr(ctx, c.key+":fence").Result(); err != nil {
					return false, err
				}
			}
			won, err := c.setString(ctx, token)
			if won {
				fence = next
			}
			return won, err
		}
		n, err := setFenced.Run(ctx, c.redis, []string{c.key, c.key + ":fence"}, token, c.lease.Milliseconds()).Int64()
		if n > 0 {
			fence = n
		}
		return n > 0, err
	}, c.deleteString)
	mutex.Token = func() int64 { return fence }
	return mutex
}

var setFenced = redis.NewScript(`
if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
	local time = redis.call('TIME')
	local next = math.max(time[1] * 1000000 + time[2], (redis.call('GET', KEYS[2]) or 0) + 1)
	redis.call('SET', KEYS[2], next)
	return next
end
return 0`)
