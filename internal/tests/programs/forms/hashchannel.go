package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// hashChannel is a reentrant lock whose record has the owner and his levels. Only the server knows whether a hold is
// over, so a re-entry succeeds for as long as the record is there. Who waits is told on a channel that the lock is
// free, and looks by himself when the lease should be over.
type hashChannel struct {
	*client
	levels  int
	asked   time.Time // when the latest request to enter began
	machine string
}

func newHashChannel(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := &hashChannel{client: newClient(m, lacks), machine: m.Name()}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
}

// newHashRenewing makes the same lock for holds of any length. Its client sends a request again that was not answered.
func newHashRenewing(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := &hashChannel{client: newClient(m, lacks), machine: m.Name()}
	l.redis = m.Redis(func(o *redis.Options) { o.ContextTimeoutEnabled, o.MaxRetries = true, 3 })
	k := &keeper{lease: l.lease, running: l.running, lacks: lacks}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			err := l.lock(ctx)
			if err == nil && l.levels == 1 {
				token := l.token
				k.keep(l.asked, func(ctx context.Context) (bool, error) {
					return l.run(ctx, renewHash, token, l.lease.Milliseconds())
				})
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			if l.levels == 1 && !lacks(levelInRequest) { // without it others may be left
				k.stop()
			}
			return l.unlock(ctx)
		},
		Until: k.Until, Lost: k.Lost,
	}
}

var renewHash = redis.NewScript(`
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then
	return 0
end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)

func (l *hashChannel) lock(ctx context.Context) error {
	switch {
	case l.lacks(threadInName):
		l.token = l.machine
	case l.levels == 0 && !(l.lacks(tokenForEachTry) && l.token != ""):
		l.token = rand.Text()
	}
	left, err := l.enter(ctx)
	if left == 0 || err != nil {
		return err
	}
	subscription := l.redis.Subscribe(ctx, l.key+":free")
	defer subscription.Close()
	free := subscription.ChannelWithSubscriptions() // the first message is that it listens
	for left > 0 && err == nil {
		look := time.After(left)
		if l.lacks(fallback) {
			look = nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-free:
		case <-look:
		}
		left, err = l.enter(ctx)
	}
	return err
}

// enterHash answers nothing to who is in, and to others how long the lease still is. It is told the level and does not
// count, so that a request may come twice.
var enterHash = redis.NewScript(`
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 or (ARGV[2] == '1' and redis.call('EXISTS', KEYS[1]) == 0) then
	redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
	redis.call('PEXPIRE', KEYS[1], ARGV[3])
	return false
end
return redis.call('PTTL', KEYS[1])`)

// enterCounting adds a level for each request that arrives.
var enterCounting = redis.NewScript(`
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 or redis.call('EXISTS', KEYS[1]) == 0 then
	redis.call('HINCRBY', KEYS[1], ARGV[1], 1)
	redis.call('PEXPIRE', KEYS[1], ARGV[3])
	return false
end
return redis.call('PTTL', KEYS[1])`)

// enter asks for the next level, and returns how long to wait before it asks again; 0 when it is in.
func (l *hashChannel) enter(ctx context.Context) (time.Duration, error) {
	args, script := []any{l.token, l.levels + 1, l.lease.Milliseconds()}, enterHash
	if l.lacks(levelInRequest) {
		script = enterCounting
	}
	l.asked = time.Now()
	left, err := script.Run(ctx, l.redis, []string{l.key}, args...).Int64()
	switch {
	case errors.Is(err, redis.Nil):
		l.levels++
		return 0, nil
	case err == nil && l.levels > 0:
		err = errOver
	}
	return max(time.Duration(left)*time.Millisecond, shortPause), err
}

var leaveHash = redis.NewScript(`
if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then
	return 0
elseif ARGV[2] ~= '0' then
	return redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
end
redis.call('DEL', KEYS[1])
return redis.call('PUBLISH', KEYS[1] .. ':free', '')`)

// leaveUnchecked makes a record without a lease if there is none.
var leaveUnchecked = redis.NewScript(`
if redis.call('HINCRBY', KEYS[1], ARGV[1], -1) ~= 0 then
	return 0
end
redis.call('DEL', KEYS[1])
return redis.call('PUBLISH', KEYS[1] .. ':free', '')`)

func (l *hashChannel) unlock(ctx context.Context) error {
	l.levels = max(l.levels-1, 0) // a failed Unlock may be called again
	script, levels := leaveHash, l.levels
	if l.lacks(ownerOnRelease) || l.lacks(levelInRequest) {
		script = leaveUnchecked
	}
	if l.lacks(lastLevelFrees) {
		levels = 0
	}
	_, err := l.run(ctx, script, l.token, levels)
	return err
}
