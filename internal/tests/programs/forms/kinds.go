package forms

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The safeguards of the other kinds of locks.
const (
	longestLease   = "a reader never shortens the lease"
	readersShare   = "readers share the lock"
	tokenPerPermit = "each permit of a handle has a token of its own"
	permitsExpire  = "each permit expires by itself"
	soonestPermit  = "a release returns the handle's permit that expires first"
	sortedKeys     = "keys are acquired in sorted order"
	rollBack       = "a failed acquire releases the keys that it got"
	ownKey         = "each key is a lock of its own"
	extendChecked  = "a refused extension is an error"
)

// Kinds are the locks that are no plain mutex.
var Kinds = []Form{
	{Name: "read-write", New: newReadWrite, Lock: picklock.Lock{ReadWrite: true}},
	{Name: "semaphore", New: newSemaphore, Lock: picklock.Lock{Permits: 3, SharedHandle: true}},
	{Name: "keys", New: newKeys, Lock: picklock.Lock{Keys: 2}},
	{Name: "extend", New: newExtend, Lock: picklock.Lock{Extends: true}},
	{Name: "callback", New: newCallback},
	{
		Name: "zk-read-write", New: newZooKeeperReadWrite,
		Lock: picklock.Lock{ZooKeeper: true, Renews: true, ReadWrite: true, Fair: true},
	},
	{Name: "zk-semaphore", New: newZooKeeperShared, Lock: picklock.Lock{ZooKeeper: true, Renews: true, Permits: 2}},
	{Name: "zk-keys", New: newZooKeeperShared, Lock: picklock.Lock{ZooKeeper: true, Renews: true, Keys: 3}},
	{
		Name: "requests", New: newRequests,
		Lock: picklock.Lock{Reentrant: true, Queries: true, LeasePerCall: true, KeyPerCall: true},
	},
	{Name: "weighted", New: newRequests, Lock: picklock.Lock{Permits: 3, PermitsPerCall: true, Queries: true}},
	{
		Name: "downgrading", New: newDowngrading,
		Lock: picklock.Lock{ReadWrite: true, Downgrades: true, Reentrant: true, Queries: true},
	},
	{
		Name: "zk-requests", New: newZooKeeperRequests,
		Lock: picklock.Lock{ZooKeeper: true, Renews: true, Queries: true, KeyPerCall: true},
	},
	{
		Name: "zk-weighted", New: newZooKeeperRequests,
		Lock: picklock.Lock{ZooKeeper: true, Renews: true, Queries: true, Permits: 3, PermitsPerCall: true},
	},
	{
		Name: "zk-downgrading", New: newZooKeeperDowngrading,
		Lock: picklock.Lock{ZooKeeper: true, Renews: true, Queries: true, ReadWrite: true, Downgrades: true},
	},
	{Name: "zk-callback", New: newZooKeeperCallback, Lock: picklock.Lock{ZooKeeper: true, Renews: true}},
}

// scripted runs scripts on one key. Their first arguments are a token and the lease in milliseconds.
type scripted struct {
	db    *redis.Client
	key   string
	lease time.Duration
}

func scriptsOn(m *picklock.Machine) scripted { return scripted{m.Redis(), m.Key(), m.Lease()} }

func (s scripted) run(ctx context.Context, script *redis.Script, token string, args ...any) (bool, error) {
	return script.Run(ctx, s.db, []string{s.key}, append([]any{token, s.lease.Milliseconds()}, args...)...).Bool()
}

func (s scripted) await(ctx context.Context, script *redis.Script, token string, args ...any) error {
	return poll(ctx, func(ctx context.Context) (bool, error) { return s.run(ctx, script, token, args...) })
}

var enterMode = redis.NewScript(`
for _, mode in ipairs(redis.call('HVALS', KEYS[1])) do
	if mode == 'write' or ARGV[3] == 'write' then
		return 0
	end
end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[3])
if ARGV[4] == '1' or redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then
	redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return 1`)

// newReadWrite keeps the holders in a hash that lives as long as their longest lease.
func newReadWrite(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	s, token := scriptsOn(m), ""
	lock := func(mode string) func(context.Context) error {
		if lacks(readersShare) {
			mode = "write"
		}
		return func(ctx context.Context) error {
			token = rand.Text()
			return s.await(ctx, enterMode, token, mode, lacks(longestLease))
		}
	}
	unlock := func(ctx context.Context) error { return s.db.HDel(ctx, s.key, token).Err() }
	return picklock.Mutex{Lock: lock("write"), Unlock: unlock, RLock: lock("read"), RUnlock: unlock}
}

var takePermit = redis.NewScript(`
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
if ARGV[4] == '0' then
	redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
end
if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[3]) then
	return 0
end
redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
return 1`)

// newSemaphore keeps the permits in a sorted set, by when they expire on the server's clock. A handle cannot tell which
// goroutine releases, so it keeps the permits that last longest.
func newSemaphore(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	s, handle := scriptsOn(m), rand.Text()
	var mu sync.Mutex
	type permit struct {
		token string
		asked time.Time
	}
	var permits []permit
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			p := permit{token: rand.Text()}
			if lacks(tokenPerPermit) {
				p.token = handle
			}
			if err := poll(ctx, func(ctx context.Context) (bool, error) {
				p.asked = time.Now()
				return s.run(ctx, takePermit, p.token, m.Permits(), lacks(permitsExpire))
			}); err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			if permits = append(permits, p); !lacks(soonestPermit) {
				slices.SortStableFunc(permits, func(a, b permit) int { return a.asked.Compare(b.asked) })
			}
			return nil
		},
		Unlock: func(ctx context.Context) error {
			mu.Lock()
			oldest := ""
			if len(permits) > 0 {
				oldest, permits = permits[0].token, permits[1:]
			}
			mu.Unlock()
			return s.db.ZRem(ctx, s.key, oldest).Err()
		},
	}
}

var takeKey = redis.NewScript(`
local owner = redis.call('GET', KEYS[1])
if owner and owner ~= ARGV[1] then
	return 0
end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return 1`)

var freeKeys = redis.NewScript(`
for _, key in ipairs(KEYS) do
	if redis.call('GET', key) == ARGV[1] then
		redis.call('DEL', key)
	end
end
return 1`)

// newKeys takes its keys one by one, and keeps those that it has while it waits for the next.
func newKeys(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	s, keys, token := scriptsOn(m), m.Keys(), ""
	var until time.Time
	if lacks(ownKey) {
		keys = []string{"global"}
	}
	if !lacks(sortedKeys) {
		slices.Sort(keys)
	}
	unlock := func(ctx context.Context) error { return freeKeys.Run(ctx, s.db, keys, token).Err() }
	try := func(ctx context.Context) (bool, error) {
		until = time.Now().Add(safely(s.lease))
		for _, s.key = range keys {
			if won, err := s.run(ctx, takeKey, token); !won {
				return false, err
			}
		}
		return true, nil
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			token = rand.Text()
			err := poll(ctx, try)
			if err != nil && !lacks(rollBack) {
				_ = unlock(context.WithoutCancel(ctx))
			}
			return err
		},
		Unlock: unlock, Until: func() time.Time { return until },
	}
}

var extendKey = redis.NewScript(`
if redis.call('GET', KEYS[1]) ~= ARGV[1] then
	return 0
end
redis.call('PEXPIRE', KEYS[1], ARGV[2])
return 1`)

var errNotHeld = errors.New("the lock is not held")

// newExtend makes a lock whose holder extends it by hand.
func newExtend(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	s, token := scriptsOn(m), ""
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			token = rand.Text()
			return s.await(ctx, takeKey, token)
		},
		Unlock: func(ctx context.Context) error { _, err := s.run(ctx, freeKeys, token); return err },
		Extend: func(ctx context.Context) error {
			held, err := s.run(ctx, extendKey, token)
			if !held && !lacks(extendChecked) {
				return cmp.Or(err, errNotHeld)
			}
			return err
		},
	}
}

// newCallback makes a lock that runs a function while it is held.
func newCallback(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	s := scriptsOn(m)
	return picklock.Callback(m, func(ctx context.Context, section func(context.Context)) error {
		token := rand.Text()
		if err := s.await(ctx, takeKey, token); err != nil {
			return err
		}
		section(ctx)
		if !lacks(ownContext) {
			ctx = context.WithoutCancel(ctx)
		}
		_, err := s.run(ctx, freeKeys, token)
		return err
	})
}
