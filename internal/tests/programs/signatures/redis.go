package signatures

import (
	"context"
	"crypto/rand"
	"errors"
	random "math/rand/v2"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// polling is what the two Redis locks share. Its harmless changes:
//
//	faster   it retries every 10 ms instead of every 50 ms
//	slower   it retries every 120 ms
//	jitter   it retries after 25 to 75 ms
//	ping     each attempt starts with PING
//	read     each attempt starts with EXISTS
//	counter  a release is followed by an INCR of another key
//	synonym  it sends SETNX for SET NX, and UNLINK for DEL
//	try      it gains a TryLock that shares the code of Lock
//	option   the client honours the deadline of a context
//	lease    the lease is 2 s instead of 1 s
type polling struct {
	change     string
	client     *redis.Client
	key, token string
	lease      time.Duration
	take       func(ctx context.Context, waited bool) (bool, error)
	free       func(ctx context.Context) error
}

// onRedis makes a lock whose take and free are set by complete, which may also return a TryLock.
func onRedis(change string, complete func(*polling) tryLock) picklock.Lock {
	lease := time.Second
	if change == "lease" {
		lease = 2 * time.Second
	}
	return picklock.Lock{Lease: lease, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		client := m.Redis(func(o *redis.Options) { o.ContextTimeoutEnabled = change == "option" })
		l := &polling{change: change, client: client, key: m.Key(), lease: m.Lease()}
		mutex := picklock.Mutex{Lock: l.lock, Unlock: l.unlock, TryLock: complete(l)}
		if change == "try" {
			mutex.TryLock = func(ctx context.Context) (bool, error) { return l.attempt(ctx, false) }
		}
		return mutex, nil
	}}
}

const release = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])`

type tryLock = func(context.Context) (bool, error)

func (l *polling) lock(ctx context.Context) error {
	for waited := false; ; waited = true {
		if won, err := l.attempt(ctx, waited); won || err != nil {
			return err
		}
		pause := 50 * time.Millisecond
		switch l.change {
		case "faster":
			pause = 10 * time.Millisecond
		case "slower":
			pause = 120 * time.Millisecond
		case "jitter":
			pause = pause/2 + random.N(pause)
		}
		if err := sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func (l *polling) attempt(ctx context.Context, waited bool) (bool, error) {
	switch l.change {
	case "ping":
		if err := l.client.Ping(ctx).Err(); err != nil {
			return false, err
		}
	case "read":
		if n, err := l.client.Exists(ctx, l.key).Result(); n > 0 || err != nil {
			return false, err
		}
	}
	return l.take(ctx, waited)
}

func (l *polling) unlock(ctx context.Context) error {
	err := l.free(ctx)
	if err == nil && l.change == "counter" {
		l.client.Incr(ctx, "releases")
	}
	return err
}

func (l *polling) delete(ctx context.Context) error {
	if l.change == "synonym" {
		return l.client.Unlink(ctx, l.key).Err()
	}
	return l.client.Del(ctx, l.key).Err()
}

// twoStep is the lock of docs/tutorials/lock.md: it sets the TTL in a second request, and releases without a check. Its
// further bugs:
//
//	try-no-ttl        a TryLock with code of its own never sets the TTL
//	try-skips-ttl     a TryLock that shares the code of Lock never sets the TTL
//	waiter-skips-ttl  a Lock that had to wait never sets the TTL
//	clears-ttl        Lock writes its owner into the key afterwards, which clears the TTL
//
// The change "final" is the lock with which that page ends, whose release checks a token.
func twoStep(change string) picklock.Lock {
	return onRedis(change, func(l *polling) tryLock {
		set := func(ctx context.Context) (bool, error) {
			if change == "synonym" {
				return l.client.Do(ctx, "SETNX", l.key, "locked").Bool()
			}
			if l.token = "locked"; change == "final" {
				l.token = rand.Text()
			}
			return l.client.SetNX(ctx, l.key, l.token, 0).Result()
		}
		if l.free = l.delete; change == "final" {
			l.free = func(ctx context.Context) error { return l.client.Eval(ctx, release, []string{l.key}, l.token).Err() }
		}
		l.take = func(ctx context.Context, waited bool) (bool, error) {
			won, err := set(ctx)
			if won && (!waited || change != "waiter-skips-ttl") {
				err = l.client.PExpire(ctx, l.key, l.lease).Err()
			}
			if won && err == nil && change == "clears-ttl" {
				err = l.client.SetXX(ctx, l.key, rand.Text(), 0).Err()
			}
			return won && err == nil, err
		}
		switch change {
		case "try-no-ttl":
			return func(ctx context.Context) (bool, error) { return l.client.SetNX(ctx, l.key, "locked", 0).Result() }
		case "try-skips-ttl":
			return set
		}
		return nil
	})
}

// getDel checks the owner with GET, and deletes the key in a second request. Its further bugs:
//
//	no-check          Unlock deletes the key without the GET
//	deletes-on-error  it also deletes the key if the GET fails
//	deletes-absent    it also deletes the key if the GET finds none
//	getdel            it checks the owner with GETDEL, when the key is already gone
func getDel(change string) picklock.Lock {
	return onRedis(change, func(l *polling) tryLock {
		l.take = func(ctx context.Context, _ bool) (bool, error) {
			l.token = rand.Text()
			return l.client.SetNX(ctx, l.key, l.token, l.lease).Result()
		}
		l.free = func(ctx context.Context) error {
			var owner string
			var err error
			switch change {
			case "no-check":
				owner = l.token
			case "getdel":
				_, err = l.client.GetDel(ctx, l.key).Result()
			default:
				owner, err = l.client.Get(ctx, l.key).Result()
			}
			absent := errors.Is(err, redis.Nil)
			switch {
			case owner == l.token, absent && change == "deletes-absent", err != nil && !absent && change == "deletes-on-error":
				return l.delete(ctx)
			case absent:
				return nil
			}
			return err
		}
		return nil
	})
}
