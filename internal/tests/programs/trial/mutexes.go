package trial

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// onRedis completes the declarations of a port.
func onRedis(declared picklock.Lock, build func(m *picklock.Machine) picklock.Mutex) picklock.Lock {
	if declared.Lease == 0 {
		declared.Lease = time.Second
	}
	declared.New = func(m *picklock.Machine) (picklock.Mutex, error) { return build(m), nil }
	return declared
}

func noExpiry(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		if broken {
			l.take = func(ctx context.Context, token string) (bool, error) {
				return l.client.SetNX(ctx, l.key, token, 0).Result()
			}
		}
		return l.mutex()
	})
}

func swapAfterRelease(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		take := l.take
		l.take = func(ctx context.Context, token string) (bool, error) {
			if ok, err := take(ctx, token); ok || err != nil {
				return ok, err
			}
			if err := l.client.Get(ctx, l.key).Err(); !errors.Is(err, redis.Nil) {
				return false, err
			}
			if !broken {
				return take(ctx, token)
			}
			// The missing key is taken for an expired one, and swapped.
			err := l.client.SetArgs(ctx, l.key, token, redis.SetArgs{TTL: l.lease, Get: true}).Err()
			if errors.Is(err, redis.Nil) {
				return true, nil
			}
			return false, err
		}
		return l.mutex()
	})
}

var dropAndPublishScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('PUBLISH', KEYS[1], '')
return redis.call('DEL', KEYS[1])`)

func lateSubscription(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		l.drop = l.script(dropAndPublishScript)
		mutex := l.mutex()
		mutex.Lock = func(ctx context.Context) error {
			var released <-chan *redis.Message
			for {
				if ok, err := l.try(ctx); ok || err != nil {
					return err
				}
				left, err := l.client.PTTL(ctx, l.key).Result()
				if err != nil {
					return err
				}
				if released == nil {
					sub := l.client.Subscribe(ctx, l.key)
					defer sub.Close()
					if _, err := sub.ReceiveTimeout(ctx, l.lease); err != nil {
						return err
					}
					released = sub.Channel()
					if !broken {
						continue // a release before the subscription was not heard
					}
				}
				select {
				case <-released:
				case <-time.After(min(left, l.lease) + time.Millisecond):
				case <-ctx.Done():
					return ctx.Err()
				}
			}
		}
		return mutex
	})
}

var (
	standScript = redis.NewScript(purge + `
redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
return 1`)
	// The candidate leaves the election, and takes the lock if it has won.
	settleScript = redis.NewScript(`
redis.call('ZREM', KEYS[2], ARGV[1])
if ARGV[3] == '1' then redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) end
return redis.call('GET', KEYS[1]) == ARGV[1] and 1 or 0`)
)

func refusedWinner(broken bool) picklock.Lock {
	return onRedis(picklock.Lock{}, func(m *picklock.Machine) picklock.Mutex {
		l := newLeased(m)
		keys := []string{l.key, l.key + ":candidates"}
		elect := func(waits bool) step {
			return func(ctx context.Context, token string) (ok bool, err error) {
				defer func() {
					if err != nil {
						l.undo(ctx, l.scriptOn(keys, settleScript, false), token)
					}
				}()
				if _, err := l.scriptOn(keys[1:], standScript)(ctx, token); err != nil {
					return false, err
				}
				candidates, err := l.client.ZRange(ctx, keys[1], 0, -1).Result()
				if err != nil {
					return false, err
				}
				won := token == slices.Min(append(candidates, token))
				if broken && !waits && len(candidates) > 1 {
					won = false
				}
				return l.scriptOn(keys, settleScript, won)(ctx, token)
			}
		}
		l.take = elect(true)
		mutex := l.mutex()
		mutex.TryLock = func(ctx context.Context) (bool, error) { return l.attempt(ctx, elect(false)) }
		return mutex
	})
}

// A thread counts its holds in local locks, and leaves the key in Redis until the last release of that local lock.
func sharedBucket(broken bool) picklock.Lock {
	localLock := func(key string) any {
		if !broken {
			return key
		}
		var bucket byte // one of 256, by Java's hash of a string
		for _, c := range []byte(key) {
			bucket = 31*bucket + c
		}
		return bucket
	}
	return onRedis(picklock.Lock{KeyPerCall: true}, func(m *picklock.Machine) picklock.Mutex {
		client, holds := connect(m), map[any]int{}
		return picklock.Mutex{With: func(r picklock.Request) picklock.Mutex {
			l, local, counted := leasedOn(client, r.Key, m.Lease()), localLock(r.Key), false
			try := func(ctx context.Context) (ok bool, err error) {
				if counted, err = l.try(ctx); counted {
					holds[local]++
				}
				return counted, err
			}
			mutex := l.mutex()
			mutex.Lock, mutex.TryLock = l.poll(try), try
			mutex.Unlock = func(ctx context.Context) error {
				if counted {
					counted = false
					if holds[local]--; holds[local] > 0 {
						return nil
					}
				}
				return l.unlock(ctx)
			}
			return mutex
		}}
	})
}
