package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The safeguards that only a condition of the crossed cases makes necessary; see Variants.
const (
	beyondProcess   = "a token tells apart more than processes"
	beyondHost      = "a token tells apart more than hosts"
	tokenPerHold    = "each hold has a token of its own"
	countReplicas   = "the result of WAIT is checked"
	closeOnError    = "a connection goes back to the pool on every path"
	randomBackOff   = "clients that have collided pause for random times"
	compareSessions = "a holder checks that its session is the same one"
	parentAgain     = "a parent that is gone is made again"
	spareServer     = "a holder has one server more than a majority"
)

// newNamed makes a lock whose tokens are an identity, the thread and a counter.
func newNamed(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c, identity, calls := newClient(m, lacks), rand.Text(), 0
	if lacks(beyondProcess) {
		identity = fmt.Sprint(os.Getpid())
	} else if lacks(beyondHost) {
		identity, _ = os.Hostname()
	}
	return plainMutex(c, func() string {
		calls++
		return fmt.Sprint(identity, "/", m.Owner().Thread, "/", calls)
	})
}

// plainMutex polls with one token for each call, and cleans up nothing.
func plainMutex(c *client, newToken func() string) picklock.Mutex {
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			c.token = newToken()
			return poll(ctx, func(ctx context.Context) (bool, error) { return c.setString(ctx, c.token) })
		},
		Unlock: func(ctx context.Context) error {
			_, err := c.deleteString(ctx, c.token)
			return err
		},
	}
}

// newBackingOff makes a lock whose client pauses after a timeout, as redis-py does before it retries.
func newBackingOff(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c, token := newClient(m, lacks), rand.Text()
	c.redis = m.Redis(func(o *redis.Options) {
		o.ReadTimeout, o.MaxRetries, o.MinRetryBackoff, o.MaxRetryBackoff = 2*time.Second, 1, time.Second, time.Second
	})
	return plainMutex(c, func() string {
		if lacks(tokenPerHold) {
			return token
		}
		return rand.Text()
	})
}

func newWaiting(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	if c := newClient(m, lacks); lacks(countReplicas) {
		return c.mutex(func(ctx context.Context, token string) (bool, error) {
			won, err := c.setString(ctx, token)
			if won {
				err = c.redis.Wait(ctx, 1, 100*time.Millisecond).Err()
			}
			return won, err
		}, c.deleteString)
	}
	return newReplicated(m, lacks)
}

// newDedicated makes a lock that waits on a connection of its own.
func newDedicated(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	mutex := plainMutex(c, rand.Text)
	mutex.Lock = func(ctx context.Context) error {
		conn := c.redis.Conn()
		c.token = rand.Text()
		err := poll(ctx, func(ctx context.Context) (bool, error) { return conn.SetNX(ctx, c.key, c.token, c.lease).Result() })
		if ctx.Err() == nil || !lacks(closeOnError) {
			_ = conn.Close()
		}
		return err
	}
	return mutex
}

// newAnnouncing makes a lock that each client announces itself for, and has if it then finds nobody else.
func newAnnouncing(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	withdraw := func(ctx context.Context, token string) (bool, error) {
		n, err := c.redis.Del(ctx, c.key+":"+token).Result()
		return n > 0, err
	}
	announce := func(ctx context.Context, token string) (bool, error) {
		if err := c.redis.Set(ctx, c.key+":"+token, 1, c.lease).Err(); err != nil {
			return false, err
		}
		all, err := c.redis.Keys(ctx, c.key+":*").Result()
		if err != nil || len(all) == 1 && all[0] == c.key+":"+token {
			return err == nil, err
		}
		pause := c.lease / 20
		if !lacks(randomBackOff) {
			pause += randomPause() / 4
		}
		if _, err = withdraw(ctx, token); err != nil {
			return false, err
		}
		return false, sleep(ctx, pause)
	}
	return c.mutex(announce, withdraw)
}

// newWatchful makes a lock on ZooKeeper that learns of a loss by looking at its connection now and then.
func newWatchful(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	conn, inner := m.ZooKeeper(), newZooKeeperNode(m, lacks)
	hold, end := context.WithCancel(running(m))
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			if err := inner.Lock(ctx); err != nil {
				return err
			}
			hold, end = context.WithCancel(running(m))
			go func(hold context.Context, end func(), session int64) {
				defer end()
				for conn.State() == zk.StateHasSession && (lacks(compareSessions) || conn.SessionID() == session) &&
					sleep(hold, m.SessionTimeout()/10) == nil {
				}
			}(hold, end, conn.SessionID())
			return nil
		},
		Unlock: func(ctx context.Context) error { end(); return inner.Unlock(ctx) },
		Lost:   func() <-chan struct{} { return hold.Done() },
	}
}

// newCautiousRedlock makes a lock on three servers that must win on all.
func newCautiousRedlock(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	mutex := newRedlock(m, lacks)
	if lacks(spareServer) {
		return mutex
	}
	servers := m.Redises()
	try := func(ctx context.Context) (bool, error) {
		won, err := mutex.TryLock(ctx)
		values := map[string]bool{}
		for i := 0; won && i < len(servers); i++ {
			values[servers[i].Get(ctx, m.Key()).Val()] = true
		}
		if won && (len(values) > 1 || values[""]) {
			won, err = false, mutex.Unlock(ctx)
		}
		if !won {
			_ = sleep(ctx, randomPause())
		}
		return won, err
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error { return poll(ctx, try) }, Unlock: mutex.Unlock, Until: mutex.Until,
	}
}

// newZooKeeperTidy makes a lock that creates its parent node before each acquire, and removes it after each release.
func newZooKeeperTidy(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	conn, inner := m.ZooKeeper(), newZooKeeperQueue(m, lacks)
	mutex := inner
	mutex.Lock = func(ctx context.Context) error {
		_, _ = conn.Create(m.Key(), nil, 0, zk.WorldACL(zk.PermAll))
		if _, _, err := conn.Children(m.Key()); errors.Is(err, zk.ErrNoNode) && lacks(parentAgain) {
			return err
		}
		return inner.Lock(ctx)
	}
	mutex.Unlock = func(ctx context.Context) error {
		err := inner.Unlock(ctx)
		_ = conn.Delete(m.Key(), -1) // it fails if there is a waiter
		return err
	}
	return mutex
}
