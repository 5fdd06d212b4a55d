package corpus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The designs of this file are the string lock with another acquire or release, and each has one bug.

// quarantined grants nothing for a lease after the server has started empty. With "trusts-server" it does not wait.
var quarantined = &design{name: "quarantined", lock: func(bug string) picklock.Lock {
	return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := newStringLock(m, "")
		if bug != "trusts-server" {
			l.claim = l.setAfterQuarantine
		}
		return l.mutex(), nil
	}}
}}

var setAfterQuarantine = redis.NewScript(`
if redis.call('SETNX', KEYS[2], 1) == 1 then redis.call('SET', KEYS[1], 'quarantine', 'PX', ARGV[2]) end
return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0`)

func (l *stringLock) setAfterQuarantine(ctx context.Context, token string) (bool, error) {
	return setAfterQuarantine.Run(ctx, l.db, []string{l.key, l.key + ":started"}, token, l.lease.Milliseconds()).Bool()
}

// replicatedRelease repeats its release until a replica has it. With "release-once" it does not.
var replicatedRelease = &design{name: "replicated-release", lock: func(bug string) picklock.Lock {
	return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := newStringLock(m, "")
		if bug != "release-once" {
			l.free = l.removeEverywhere
		}
		return l.mutex(), nil
	}}
}}

func (l *stringLock) removeEverywhere(ctx context.Context, token string) (removed bool, err error) {
	for end := time.Now().Add(l.lease); time.Now().Before(end) && ctx.Err() == nil; {
		pipeline := l.db.Pipeline() // WAIT is about the writes of its own connection
		deleted := deleteIfOwner.Eval(ctx, pipeline, []string{l.key}, token)
		replicas := pipeline.Do(ctx, "WAIT", 1, retryInterval.Milliseconds())
		if _, err = pipeline.Exec(ctx); err != nil {
			sleepUnlessDone(ctx, retryInterval)
		}
		if removed = removed || deleted.Val() == int64(1); replicas.Val() == int64(1) {
			break
		}
	}
	return removed, err
}

// countedFence counts a fencing token in the script that wins. With "counter-expires" the counter has the key's TTL,
// and "counter-expired-apart" gives it that in a second request.
var countedFence = &design{name: "counted-fence", lock: func(bug string) picklock.Lock {
	return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &fencedLock{stringLock: newStringLock(m, bug)}
		l.claim = l.setAndCount
		mutex := l.mutex()
		mutex.Token = func() int64 { return l.fence }
		return mutex, nil
	}}
}}

type fencedLock struct {
	*stringLock

	fence int64
}

var setAndCount = redis.NewScript(`
if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
local fence = redis.call('INCR', KEYS[2])
if ARGV[3] == '1' then redis.call('PEXPIRE', KEYS[2], ARGV[2]) end
return fence`)

func (l *fencedLock) setAndCount(ctx context.Context, token string) (won bool, err error) {
	keys := []string{l.key, l.key + ":fence"}
	l.fence, err = setAndCount.Run(ctx, l.db, keys, token, l.lease.Milliseconds(), l.bug == "counter-expires").Int64()
	if l.fence > 0 && l.bug == "counter-expired-apart" {
		_ = l.db.PExpire(ctx, keys[1], l.lease).Err()
	}
	return l.fence > 0, err
}

// datedValue keeps the deadline in the value, and replaces an expired value only if it is still there. With "getset"
// the loser of a takeover reports its failure, but has replaced the winner's value.
var datedValue = &design{name: "dated-value", lock: func(bug string) picklock.Lock {
	return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &datedLock{stringLock: newStringLock(m, bug)}
		l.claim, l.free = l.setOrTakeOver, l.removeValue
		return l.mutex(), nil
	}}
}}

// replicatedDatedValue is datedValue with a grant that waits for a replica, except with "no-wait".
var replicatedDatedValue = &design{name: "replicated-dated-value", lock: func(bug string) picklock.Lock {
	return picklock.Lock{Replicated: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &datedLock{stringLock: newStringLock(m, bug)}
		l.free = l.removeValue
		l.claim = func(ctx context.Context, token string) (bool, error) {
			won, err := l.setOrTakeOver(ctx, token)
			if !won || err != nil || bug == "no-wait" {
				return won, err
			}
			copies, err := l.db.Do(ctx, "WAIT", 1, 100).Int()
			return copies > 0, err
		}
		return l.mutex(), nil
	}}
}}

type datedLock struct {
	*stringLock

	value string // of the latest attempt
}

func (l *datedLock) setOrTakeOver(ctx context.Context, token string) (bool, error) {
	now, err := l.db.Time(ctx).Result()
	if err != nil {
		return false, err
	}
	l.value = fmt.Sprint(now.Add(l.lease).UnixMilli()+1, " ", token)
	if won, err := l.db.SetNX(ctx, l.key, l.value, 0).Result(); won || err != nil {
		return won, err
	}
	seen, err := l.db.Get(ctx, l.key).Result()
	if errors.Is(err, redis.Nil) {
		return false, nil
	}
	var end int64
	if _, _ = fmt.Sscan(seen, &end); err != nil || end >= now.UnixMilli() {
		return false, err
	}
	return l.takeOver(ctx, seen)
}

var replaceIfSame = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1`)

func (l *datedLock) takeOver(ctx context.Context, seen string) (bool, error) {
	if l.bug != "getset" {
		return replaceIfSame.Run(ctx, l.db, []string{l.key}, seen, l.value).Bool()
	}
	old, err := l.db.GetSet(ctx, l.key, l.value).Result()
	if errors.Is(err, redis.Nil) {
		return true, nil
	}
	return old == seen, err
}

func (l *datedLock) removeValue(ctx context.Context, _ string) (bool, error) {
	return deleteIfOwner.Run(ctx, l.db, []string{l.key}, l.value).Bool()
}

// taggedKey is on a Redis Cluster. Its key has a hash tag, and its release publishes to a channel in the same slot.
// With "tags-twice" the channel's name wraps the key in braces again, which selects another slot.
var taggedKey = &design{name: "tagged-key", lock: func(bug string) picklock.Lock {
	return picklock.Lock{Cluster: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := stringLockOn(m, bug, m.Cluster(func(o *redis.ClusterOptions) { o.ContextTimeoutEnabled = true }))
		l.key, l.free = "{"+l.key+"}:entry", l.removeAndPublish
		return l.mutex(), nil
	}}
}}

var deleteAndPublish = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('PUBLISH', KEYS[2], 'free')
return redis.call('DEL', KEYS[1])`)

func (l *stringLock) removeAndPublish(ctx context.Context, token string) (bool, error) {
	channel := "free:" + l.key
	if l.bug == "tags-twice" || !strings.Contains(l.key, "{") {
		channel = "free:{" + l.key + "}"
	}
	return deleteAndPublish.Run(ctx, l.db, []string{l.key, channel}, token).Bool()
}

// doorbell wakes a waiter through a list. With "clears-bell" the release deletes that list with its next request, so a
// waiter between its SET and its BLPOP sleeps for a lease.
var doorbell = &design{name: "doorbell", lock: func(bug string) picklock.Lock {
	return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := newStringLock(m, bug)
		l.free = l.removeAndRing
		mutex := l.mutex()
		mutex.Lock = l.waitForBell
		return mutex, nil
	}}
}}

func (l *stringLock) waitForBell(ctx context.Context) error {
	for {
		if won, err := l.tryLock(ctx); won || err != nil {
			return err
		}
		if err := l.db.BLPop(ctx, l.lease, l.key+":bell").Err(); err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
}

const deleteAndRing = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('DEL', KEYS[1], KEYS[2])
redis.call('RPUSH', KEYS[2], 'free')
return redis.call('PEXPIRE', KEYS[2], ARGV[2])`

func (l *stringLock) removeAndRing(ctx context.Context, token string) (bool, error) {
	bell := l.key + ":bell"
	owner, err := l.db.Eval(ctx, deleteAndRing, []string{l.key, bell}, token, l.lease.Milliseconds()).Bool()
	if l.bug == "clears-bell" {
		l.db.Del(ctx, bell)
	}
	return owner, err
}
