package corpus

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The designs of this file fit bareLock to a feature or a deployment of Redis.

// Their safeguards.
const (
	conditionalDelete = "DELEX has a condition"
	scriptAsFallback  = "an older server gets the release script"
	eventTimeout      = "a waiter does not rely on the expiry event"
	followsRedirects  = "the client follows redirections"
	majorityIsEnough  = "a majority of the servers is enough"
)

// newBareNative releases with the compare-and-delete command of the server, if it has one.
func newBareNative(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	mutex := l.mutex()
	mutex.Unlock = func(ctx context.Context) error {
		commands := [][]any{{"DELEX", l.key, "IFEQ", l.token}, {"DELIFEQ", l.key, l.token}}
		if lacks(conditionalDelete) {
			commands[0] = []any{"DELEX", l.key}
		}
		if lacks(scriptAsFallback) {
			commands = append(commands, []any{"DEL", l.key})
		}
		for _, command := range commands {
			if err := l.db.Do(ctx, command...).Err(); !redis.HasErrorPrefix(err, "unknown command") {
				return err
			}
		}
		return l.unlock(ctx)
	}
	return mutex
}

// newBareKeyspace waits for keyspace notifications instead of polling.
func newBareKeyspace(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	mutex, timeout := l.mutex(), l.lease/2
	if lacks(eventTimeout) {
		timeout = time.Hour
	}
	mutex.Lock = func(ctx context.Context) error {
		l.db.ConfigSet(ctx, "notify-keyspace-events", "Kgx")
		events := l.db.Subscribe(ctx, "__keyspace@0__:"+l.key)
		defer events.Close()
		for {
			if won, err := l.try(ctx); won || err != nil {
				return err
			}
			_, _ = events.ReceiveTimeout(ctx, timeout)
		}
	}
	return mutex
}

// newBareTagged counts its grants in a second key with the same hash tag, as a Redis Cluster requires.
func newBareTagged(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	if lacks(followsRedirects) {
		return countingGrants(bareLockOn(m, lacks, m.Redis()), "grants:{a}")
	}
	return countingGrants(bareLockOn(m, lacks, m.Cluster()), "grants:{a}")
}

// newBareUntagged counts its grants in a key of another hash slot, which only a single server allows.
func newBareUntagged(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	return countingGrants(newBareLock(m, lacks), "grants")
}

func countingGrants(l *bareLock, counter string) picklock.Mutex {
	l.key = "lock:{a}" // not on the first shard
	return picklock.Mutex{Lock: l.polling(grantCounter{l, counter}.try), Unlock: l.unlock}
}

type grantCounter struct {
	*bareLock

	counter string
}

func (l grantCounter) try(ctx context.Context) (bool, error) {
	const grant = `return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and redis.call('INCR', KEYS[2]) or 0`
	l.begin()
	return l.db.Eval(ctx, grant, []string{l.key, l.counter}, l.token, l.lease.Milliseconds()).Bool()
}

// newBareSentinel asks a Sentinel for the primary, and waits until a replica has the hold.
func newBareSentinel(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	db := redis.NewFailoverClient(m.Failover())
	m.Cleanup(func() { _ = db.Close() })
	l := bareLockOn(m, lacks, db)
	mutex := l.mutex()
	mutex.Lock = l.polling(func(ctx context.Context) (bool, error) {
		l.begin()
		pipe := db.Pipeline() // WAIT is about the writes of its own connection
		won, copies := pipe.SetNX(ctx, l.key, l.token, l.lease), pipe.Do(ctx, "WAIT", 1, 100)
		_, err := pipe.Exec(ctx)
		return err == nil && won.Val() && copies.Val() == int64(1), err
	})
	return mutex
}

// newBareQuorum asks several servers in turn, until it has a majority.
func newBareQuorum(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	var servers []*bareLock
	for _, db := range m.Redises(func(o *redis.Options) { o.DialTimeout, o.ReadTimeout = m.Lease()/10, m.Lease()/10 }) {
		servers = append(servers, bareLockOn(m, lacks, db))
	}
	needed := len(servers)/2 + 1
	if lacks(majorityIsEnough) {
		needed = len(servers)
	}
	// agree reports whether enough servers say yes.
	agree := func(ask func(*bareLock) bool) bool {
		yes := 0
		for _, server := range servers {
			if ask(server) {
				yes++
			}
		}
		return yes >= needed
	}
	unlock := func(ctx context.Context) error {
		if !agree(func(l *bareLock) bool { return l.unlock(ctx) == nil }) {
			return errors.New("too few servers have replied")
		}
		return nil
	}
	try := func(ctx context.Context) (bool, error) {
		won := agree(func(l *bareLock) bool { won, _ := l.try(ctx); return won })
		if !won {
			_ = unlock(ctx)
		}
		return won, nil
	}
	return picklock.Mutex{Lock: servers[0].polling(try), TryLock: try, Unlock: unlock}
}
