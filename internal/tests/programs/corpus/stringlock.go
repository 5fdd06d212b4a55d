package corpus

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// stringKey is a key with a token and a TTL, which its holder can extend.
var stringKey = &design{
	name: "string-key",
	bugs: []string{
		"fixed-token",    // all clients use one token
		"handle-token",   // all holds of a handle use one token
		"fixed-ttl",      // the TTL is a constant, and not the lease
		"ttl-in-seconds", // the lease's milliseconds are sent as seconds
		"second-ttl",     // an acquire sets the TTL once more, and does not wait long for that
		"try-swaps",      // a try writes first, and then looks at the old value
		"breaks-lock",    // a waiter that is refused deletes the key
		"nil-is-error",   // a waiter takes the reply for a missing key to be an error, and goes on waiting
		"no-timeout",     // requests have no timeout
		"tombstone",      // a release marks the key as released, without checking the token
		"late-tombstone", // a timer marks the key as expired at the end of the lease, even after a release
		"wrong-token",    // a release presents a new token, and ignores the reply
		"release-reply",  // a release expects the reply OK
		"extend-reply",   // Extend expects the reply OK
		"extend-adds",    // Extend adds a lease to the deadline, whereas the server starts the TTL again
		"extend-checks",  // Extend only checks the token
		"extend-deletes", // Extend runs the release script
		"extend-tidies",  // a refused Extend deletes the key
	},
	lock: func(bug string) picklock.Lock {
		return picklock.Lock{Extends: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
			l := newStringLock(m, bug)
			mutex := l.mutex()
			if mutex.Lock, mutex.Extend = l.lock, l.extend; bug == "try-swaps" {
				mutex.TryLock = func(ctx context.Context) (bool, error) { return l.attempt(ctx, l.swap) }
			}
			return mutex, nil
		}}
	},
}

var (
	errNotOwner = errors.New("not the owner")

	deleteIfOwner = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`)

	expireIfOwner = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`)
)

// tokenRequest reports whether it had its effect.
type tokenRequest func(ctx context.Context, token string) (bool, error)

// stringLock is also the base of the other designs on Redis.
type stringLock struct {
	bug   string
	db    redis.UniversalClient
	key   string
	lease time.Duration
	// claim and free are the requests that write and remove a token. Other designs replace them.
	claim, free tokenRequest

	token string
	until time.Time
}

func newStringLock(m *picklock.Machine, bug string) *stringLock {
	return stringLockOn(m, bug, m.Redis(func(o *redis.Options) {
		if o.ContextTimeoutEnabled = true; bug == "no-timeout" {
			o.ContextTimeoutEnabled, o.ReadTimeout = false, -1
		}
	}))
}

func stringLockOn(m *picklock.Machine, bug string, db redis.UniversalClient) *stringLock {
	l := &stringLock{bug: bug, db: db, key: m.Key(), lease: m.Lease()}
	l.claim, l.free = l.write, l.remove
	return l
}

func (l *stringLock) mutex() picklock.Mutex {
	return picklock.Mutex{
		Lock: polling(l.tryLock), TryLock: l.tryLock, Unlock: l.unlock, Until: func() time.Time { return l.until },
	}
}

func (l *stringLock) lock(ctx context.Context) error {
	for {
		if won, err := l.tryLock(ctx); won || err != nil {
			return err
		}
		if l.bug == "breaks-lock" {
			l.breakLock(ctx)
		}
		for free := false; !free; free = l.isFree(ctx) {
			if !sleepUnlessDone(ctx, retryInterval) {
				return ctx.Err()
			}
		}
	}
}

func (l *stringLock) breakLock(ctx context.Context) { l.db.Del(ctx, l.key) }

// isFree spares the server the writes of waiters.
func (l *stringLock) isFree(ctx context.Context) bool {
	owner, err := l.db.Get(ctx, l.key).Result()
	if l.bug == "nil-is-error" {
		return err == nil && owner == ""
	}
	return errors.Is(err, redis.Nil)
}

func (l *stringLock) tryLock(ctx context.Context) (bool, error) { return l.attempt(ctx, l.claim) }

func (l *stringLock) attempt(ctx context.Context, claim tokenRequest) (bool, error) {
	token, until := rand.Text(), safeUntil(time.Now(), l.lease)
	switch l.bug {
	case "fixed-token":
		token = "locked"
	case "handle-token":
		token = cmp.Or(l.token, token)
	}
	won, err := claim(ctx, token)
	if err != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), l.lease/4)
		defer cancel()
		_, _ = l.free(ctx, token) // the write may have taken effect; if this fails too, the key expires
		return false, err
	}
	if won {
		l.token, l.until = token, until
	}
	if won && l.bug == "second-ttl" {
		ctx, cancel := context.WithTimeout(ctx, l.lease/10)
		defer cancel()
		l.db.PExpire(ctx, l.key, l.lease)
	}
	if won && l.bug == "late-tombstone" {
		time.AfterFunc(l.lease, l.markExpired)
	}
	return won, nil
}

func (l *stringLock) markExpired() {
	l.db.Set(context.Background(), l.key, "expired", 10*time.Millisecond)
}

func (l *stringLock) write(ctx context.Context, token string) (bool, error) {
	ttl := l.lease
	switch l.bug {
	case "fixed-ttl":
		ttl = 400 * time.Millisecond
	case "ttl-in-seconds":
		ttl *= 1000
	}
	return l.db.SetNX(ctx, l.key, token, ttl).Result()
}

func (l *stringLock) swap(ctx context.Context, token string) (bool, error) {
	err := l.db.SetArgs(ctx, l.key, token, redis.SetArgs{TTL: l.lease, Get: true}).Err()
	if errors.Is(err, redis.Nil) {
		return true, nil
	}
	return false, err
}

func (l *stringLock) remove(ctx context.Context, token string) (bool, error) {
	return deleteIfOwner.Run(ctx, l.db, []string{l.key}, token).Bool()
}

func (l *stringLock) unlock(ctx context.Context) error {
	switch l.bug {
	case "tombstone":
		return l.db.Set(ctx, l.key, "released", 10*time.Millisecond).Err()
	case "wrong-token":
		_, err := l.free(ctx, rand.Text())
		return err
	case "release-reply":
		return expectOK(deleteIfOwner.Run(ctx, l.db, []string{l.key}, l.token))
	}
	return asOwner(l.free(ctx, l.token))
}

func (l *stringLock) extend(ctx context.Context) error {
	until := safeUntil(time.Now(), l.lease)
	script := expireIfOwner
	switch l.bug {
	case "extend-checks":
		owner, err := l.db.Get(ctx, l.key).Result()
		return asOwner(owner == l.token, err)
	case "extend-adds":
		until = l.until.Add(l.lease)
	case "extend-deletes":
		script = deleteIfOwner
	}
	reply := script.Run(ctx, l.db, []string{l.key}, l.token, l.lease.Milliseconds())
	err := asOwner(reply.Bool())
	switch {
	case l.bug == "extend-reply":
		return expectOK(reply)
	case l.bug == "extend-tidies" && errors.Is(err, errNotOwner):
		l.breakLock(ctx)
	case err == nil:
		l.until = until
	}
	return err
}

// asOwner turns the reply of a request that checks the token into an error.
func asOwner(owner bool, err error) error {
	if err == nil && !owner {
		return errNotOwner
	}
	return err
}

func expectOK(reply *redis.Cmd) error { return asOwner(reply.Val() == "OK", reply.Err()) }

// safeUntil leaves two per cent of a lease for clock drift.
func safeUntil(start time.Time, lease time.Duration) time.Time { return start.Add(lease - lease/50) }

const retryInterval = 50 * time.Millisecond

// polling makes a Lock of a TryLock.
func polling(try func(context.Context) (bool, error)) func(context.Context) error {
	return func(ctx context.Context) error {
		for {
			if won, err := try(ctx); won || err != nil {
				return err
			}
			if !sleepUnlessDone(ctx, retryInterval) {
				return ctx.Err()
			}
		}
	}
}

// sleepUnlessDone reports whether ctx is still live afterwards.
func sleepUnlessDone(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// processContext ends with the machine's process.
func processContext(m *picklock.Machine) context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	m.Cleanup(cancel)
	return ctx
}
