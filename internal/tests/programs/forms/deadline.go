package forms

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// deadlineLock has its lease in the record and not in a time to live: the server's clock judges it. A dead record
// stays until somebody replaces it.
type deadlineLock struct {
	*client
	clock clockwork.Clock
}

func newDeadline(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := &deadlineLock{newClient(m, lacks), m.Clock()}
	switch {
	case lacks(serversClock):
		return l.mutex(l.setByOwnClock, l.remove)
	case lacks(winnersRecord):
		return l.mutex(l.exchange, l.remove)
	case lacks(takeOverAtOnce):
		return l.mutex(l.setInSteps, l.remove)
	}
	return l.mutex(l.set, l.remove)
}

// setDeadline takes the time from the server unless it is given as the third argument.
var setDeadline = redis.NewScript(`
local now = tonumber(ARGV[3])
if not now then
	local time = redis.call('TIME')
	now = time[1] * 1000 + math.floor(time[2] / 1000)
end
local record = redis.call('GET', KEYS[1])
if record and tonumber(string.match(record, ' (%d+)$')) > now then
	return 0
end
redis.call('SET', KEYS[1], string.format('%s %d', ARGV[1], now + ARGV[2]))
return 1`)

func (l *deadlineLock) set(ctx context.Context, token string) (bool, error) {
	return l.run(ctx, setDeadline, token, l.lease.Milliseconds())
}

func (l *deadlineLock) setByOwnClock(ctx context.Context, token string) (bool, error) {
	return l.run(ctx, setDeadline, token, l.lease.Milliseconds(), l.clock.Now().UnixMilli())
}

var deleteDeadline = redis.NewScript(`
local record = redis.call('GET', KEYS[1])
if record and string.match(record, '^%S+') == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return 0`)

func (l *deadlineLock) remove(ctx context.Context, token string) (bool, error) {
	return l.run(ctx, deleteDeadline, token)
}

// setInSteps reads the record, judges it and replaces it, each in a request of its own.
func (l *deadlineLock) setInSteps(ctx context.Context, token string) (bool, error) {
	mine, now, err := l.record(ctx, token)
	if err != nil {
		return false, err
	}
	if won, err := l.redis.SetNX(ctx, l.key, mine, 0).Result(); won || err != nil {
		return won, err
	}
	record, err := l.redis.Get(ctx, l.key).Result()
	if err != nil || !dead(record, now) {
		return false, ignoreNil(err)
	}
	return true, l.redis.Set(ctx, l.key, mine, 0).Err()
}

// exchange puts its own record in place of a dead one, and looks afterwards whether that was still dead. Who finds his
// own record takes himself for the holder.
func (l *deadlineLock) exchange(ctx context.Context, token string) (bool, error) {
	mine, now, err := l.record(ctx, token)
	if err != nil {
		return false, err
	}
	if won, err := l.redis.SetNX(ctx, l.key, mine, 0).Result(); won || err != nil {
		return won, err
	}
	record, err := l.redis.Get(ctx, l.key).Result()
	if err != nil || strings.HasPrefix(record, token) || !dead(record, now) {
		return err == nil && strings.HasPrefix(record, token), ignoreNil(err)
	}
	record, err = l.redis.GetSet(ctx, l.key, mine).Result()
	if ignoreNil(err) != nil || dead(record, now) {
		return err == nil, err
	}
	return l.exchange(ctx, token) // it has lost, and finds the record that it has left
}

// record returns what to write for a token, and the server's time.
func (l *deadlineLock) record(ctx context.Context, token string) (string, time.Time, error) {
	now, err := l.redis.Time(ctx).Result()
	return fmt.Sprintf("%s %d", token, now.Add(l.lease).UnixMilli()), now, err
}

func dead(record string, now time.Time) bool {
	_, text, _ := strings.Cut(record, " ")
	deadline, err := strconv.ParseInt(text, 10, 64)
	return err == nil && !now.Before(time.UnixMilli(deadline))
}
