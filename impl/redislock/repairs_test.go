package redislock

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

var singleOwnerLocks = []string{"redis/setnx-px", "redis/pubsub", "redis/getset-repaired", "redis/redlock"}

// handle returns a lock with a lease of 3 s, which renews if it can. The server has its scripts.
func (l *link) handle(name string, maxRetries int) impl.Lock {
	entry, err := impl.NewCatalogue(Entries()...).Lookup(name)
	succeed(l.t, err)
	settings := impl.Settings{Name: "job", Lease: 3 * time.Second}
	if !entry.Guarantees.Reentrant {
		settings.Knobs = map[string]string{"renew": "on"}
	}
	lock, err := entry.New(environment(FromGoRedis(l.client(maxRetries)), clockwork.NewRealClock()), settings)
	succeed(l.t, err)
	succeed(l.t, lock.Lock(l.t.Context()), lock.Unlock(l.t.Context()))
	return lock
}

// TestRepairs has faults that real servers showed. All four locks must survive each, and its mutant must not.
func TestRepairs(t *testing.T) {
	for mutant, survives := range map[string]func(context.Context, *link, string) bool{
		"redis/setnx-px!" + refusedUnlockKeepsHold: func(ctx context.Context, l *link, name string) bool {
			lock := l.handle(name, -1)
			for _, reply := range []string{"NOREPLICAS Not enough good replicas to write.", "ERR of an unknown kind"} {
				succeed(l.t, lock.Lock(ctx))
				l.SetError(reply)
				err := lock.Unlock(ctx)
				l.SetError("")
				if time.Sleep(time.Second); l.Exists("job") || err == nil || lock.Unlock(ctx) != nil {
					return false
				}
			}
			return true
		},
		"redis/getset-repaired!" + failedUnlockKeepsLevel: func(ctx context.Context, l *link, name string) bool {
			lock := l.handle(name, -1)
			succeed(l.t, lock.Lock(ctx))
			nested := lock.Lock(ctx) == nil
			l.dropReply.Store(true)
			if _ = lock.Unlock(ctx); nested {
				_ = lock.Unlock(ctx)
			}
			time.Sleep(time.Minute)
			return lock.Lock(ctx) == nil
		},
		"redis/getset-repaired!" + resentReleaseLost: func(ctx context.Context, l *link, name string) bool {
			lock := l.handle(name, 3)
			succeed(l.t, lock.Lock(ctx))
			l.dropReply.Store(true)
			return lock.Unlock(ctx) == nil && !l.Exists("job")
		},
		"redis/setnx-px!" + renewalNotRetried: func(ctx context.Context, l *link, name string) bool {
			lock := l.handle(name, -1)
			if succeed(l.t, lock.Lock(ctx)); name != "redis/getset-repaired" { // which does not renew
				l.dropRequest.Store(true)
				time.Sleep(10 * time.Second)
			}
			return lock.Unlock(ctx) == nil
		},
		"redis/setnx-px!" + contextIgnored: func(ctx context.Context, l *link, name string) bool {
			lock, began := l.handle(name, -1), time.Now()
			ctx, cancel := context.WithTimeout(ctx, 10*time.Millisecond)
			defer cancel()
			l.delayRequest.Store(true)
			inTime := errors.Is(lock.Lock(ctx), context.DeadlineExceeded) && time.Since(began) == 10*time.Millisecond
			time.Sleep(requestDelay)
			return inTime && !l.Exists("job")
		},
		"redis/redlock!" + errorIsTaken: func(ctx context.Context, l *link, name string) bool {
			lock := l.handle(name, -1)
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			l.SetError("WRONGPASS invalid username-password pair")
			refusedAtOnce := goredis.Replied(lock.Lock(ctx), "WRONGPASS") && ctx.Err() == nil
			l.SetError("LOADING Redis is loading the dataset in memory")
			_, once := lock.TryLock(ctx)
			_, timed := lock.TryLockFor(ctx, time.Second)
			return refusedAtOnce && goredis.Replied(once, "LOADING") && goredis.Replied(timed, "LOADING")
		},
	} {
		for _, name := range append([]string{mutant}, singleOwnerLocks...) {
			t.Run(strings.ReplaceAll(mutant+" "+name, "redis/", ""), func(t *testing.T) {
				withLink(t, func(t *testing.T, l *link) {
					if got := survives(t.Context(), l, name); got != (name != mutant) {
						t.Errorf("survives: %v", got)
					}
				})
			})
		}
	}
}

func TestResentRenewalDoesNotReviveAHold(t *testing.T) {
	for _, name := range []string{"redis/setnx-px", "redis/redlock"} {
		withLink(t, func(t *testing.T, l *link) {
			lock := l.handle(name, 3)
			succeed(t, lock.Lock(t.Context()))
			time.Sleep(1500 * time.Millisecond)
			l.Del("job")
			l.dropReply.Store(true)
			time.Sleep(10 * time.Second)
			if err := lock.Unlock(t.Context()); !errors.Is(err, impl.ErrLost) {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}

func TestLockOutwaitsASlotMigration(t *testing.T) {
	for _, name := range singleOwnerLocks {
		withLink(t, func(t *testing.T, l *link) {
			lock := l.handle(name, -1)
			l.SetError("TRYAGAIN Multiple keys request during rehashing of slot")
			time.AfterFunc(time.Second, func() { l.SetError("") })
			succeed(t, lock.Lock(t.Context()), lock.Unlock(t.Context()))
		})
	}
}

func TestConcurrentCallsOfOneHandle(t *testing.T) {
	for _, name := range singleOwnerLocks {
		withLink(t, func(t *testing.T, l *link) {
			holder, shared, first := l.handle(name, -1), l.handle(name, -1), make(chan error)
			succeed(t, holder.Lock(t.Context()))
			go func() { first <- shared.Lock(t.Context()) }()
			synctest.Wait()
			if _, err := shared.TryLock(t.Context()); !errors.Is(err, errSharedHandle) {
				t.Errorf("%s: the second goroutine gets %v", name, err)
			}
			succeed(t, holder.Unlock(t.Context()), <-first, shared.Unlock(t.Context()))
		})
	}
}

func TestNameOfACounter(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		l.handle("redis/setnx-px", -1)
		lock, err := NewSetNX(environment(FromGoRedis(l.client(-1)), clockwork.NewRealClock()),
			impl.Settings{Name: "job:token", Lease: time.Second})
		succeed(t, err)
		if _, err := lock.TryLock(t.Context()); !errors.Is(err, errCounterName) {
			t.Errorf("got %v", err)
		}
	})
}

func TestIncompleteEnvironment(t *testing.T) {
	for _, entry := range Entries() {
		_, err := entry.New(impl.Environment{}, impl.Settings{Name: "job", Lease: time.Second})
		if err == nil || !strings.Contains(err.Error(), "Clock") || !strings.Contains(err.Error(), "Redis") {
			t.Errorf("%s: %v", entry.Name, err)
		}
	}
}

// TestRollingUpgrade lets a released build and one with the default options take turns. The digests are those of
// 2dcf3828, so a handle with tokens=counter stands for that release.
func TestRollingUpgrade(t *testing.T) {
	intact := func(string) bool { return false }
	setNX, repaired, redlock := composeSetNX(intact, false), composeScripts(intact, false), composeRedlock(intact)
	digests := ""
	for _, s := range []*goredis.Script{
		setNX.acquire, setNX.release, setNX.extend, goredis.NewScript("", pubSubRelease), redlock.acquire, redlock.restore,
		repaired.acquire, repaired.enter, repaired.lower, repaired.release,
	} {
		digests += fmt.Sprintf("%.8s ", s.SHA)
	}
	if digests != "b09fafcc f31f9622 3961d673 378e867f 75860d7f 3a68c5ef 5b9d7ad5 7968b171 637eb88b 747f9488 " {
		t.Errorf("the released scripts have changed: %s", digests)
	}
	onEachLeased(t, func(t *testing.T, entry impl.Entry, client *redis.Client) {
		holder := newLeased(t, entry, FromGoRedis(client), impl.Settings{Knobs: map[string]string{"tokens": "counter"}})
		rival := newLeased(t, entry, FromGoRedis(client), impl.Settings{})
		var last int64
		for turn := range 4 {
			if turn == 3 {
				succeed(t, client.Del(t.Context(), "job:token").Err()) // as after a failover
			}
			succeed(t, holder.Lock(t.Context()))
			if won, err := rival.TryLock(t.Context()); won || err != nil || holder.Token() <= last {
				t.Errorf("turn %d: the rival gets %v, %v; token %d follows %d", turn, won, err, holder.Token(), last)
			}
			last = holder.Token()
			succeed(t, holder.Unlock(t.Context()))
			holder, rival = rival, holder
		}
	})
}
