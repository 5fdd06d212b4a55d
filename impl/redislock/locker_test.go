package redislock

import (
	"context"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// newLocker turns the recovery wait off, since the tests' servers are new.
func newLocker(t *testing.T, client redis.UniversalClient, options ...Option) *Locker {
	t.Helper()
	locks, err := New(client, append([]Option{WithoutRecoveryWait()}, options...)...)
	succeed(t, err)
	t.Cleanup(func() { _ = locks.Close() })
	return locks
}

func mustAcquire(t *testing.T, locks *Locker, name string) impl.Hold {
	t.Helper()
	hold, err := locks.Acquire(t.Context(), name)
	succeed(t, err)
	return hold
}

// queueAndCrash leaves a place in the queue for 3 s, and reports whether that waiter was told to poll.
func queueAndCrash(t *testing.T, client *redis.Client, name string) (poll bool) {
	keys := backend.Keys(defaultPrefix + "{" + name + "}")
	reply, err := client.Eval(t.Context(), backend.AcquireScript, keys[:],
		"crashed", 60000, 10000, 3000, 3000, 1, defaultPrefix, "off").Int64Slice()
	succeed(t, err)
	return reply[2] == 1
}

func noWork(context.Context, int64) error { return nil }

// handOver queues waiters behind a holder, and returns the time from its release until all have had their turn.
func handOver(t *testing.T, locks *Locker, waiters int) time.Duration {
	hold, entered := mustAcquire(t, locks, "job"), make(chan int, waiters)
	var all sync.WaitGroup
	for i := range waiters {
		all.Go(func() {
			err := locks.Do(t.Context(), "job", func(context.Context, int64) error { entered <- i; return nil })
			if err != nil {
				t.Error(err)
			}
		})
		time.Sleep(33 * time.Millisecond)
	}
	released := time.Now()
	succeed(t, hold.Release(t.Context()))
	all.Wait()
	for want := range len(entered) {
		if got := <-entered; got != want {
			t.Errorf("waiter %d had turn %d", got, want)
		}
	}
	return time.Since(released)
}

func TestLockerHandsOverWithoutARequest(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0))
		if succeed(t, locks.Do(t.Context(), "job", noWork)); l.scripts.Swap(0) != 2 || l.subscriptions.Load() != 0 {
			t.Error("a grant without contention takes more than two requests")
		}
		// The first waiter asks once more when the subscription stands.
		if took := handOver(t, locks, 16); took != 0 || l.scripts.Load() != 2+16*2+1 || l.subscriptions.Load() != 1 {
			t.Errorf("took %v, %d scripts and %d subscriptions", took, l.scripts.Load(), l.subscriptions.Load())
		}
	})
}

func TestLockerReplacesASilentSubscription(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0))
		l.dropMessages.Store(true)
		if first, second := handOver(t, locks, 1), handOver(t, locks, 3); first == 0 || first > time.Second || second != 0 {
			t.Errorf("the handovers took %v and %v", first, second)
		}
	})
}

func TestLockerToleratesLostMessages(t *testing.T) {
	for _, maxRetries := range []int{0, -1} {
		withLink(t, func(t *testing.T, l *link) {
			locks := newLocker(t, l.client(maxRetries), WithLease(3*time.Second))
			succeed(t, locks.Do(t.Context(), "job", noWork))
			l.dropReply.Store(true)
			succeed(t, locks.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
				l.dropRequest.Store(true)
				time.Sleep(10500 * time.Millisecond)
				l.dropReply.Store(true)
				return context.Cause(ctx)
			}), locks.Close())
			if l.Exists("picklock:{job}") {
				t.Error("the lock is still taken")
			}
		})
	}
}

func TestLockerResendsTheReleaseOfABusyLock(t *testing.T) {
	for _, maxRetries := range []int{0, -1} {
		withLink(t, func(t *testing.T, l *link) {
			locks := newLocker(t, l.client(maxRetries))
			succeed(t, locks.Do(t.Context(), "job", noWork))
			hold, first := mustAcquire(t, locks, "job"), make(chan error)
			l.dropReply.Store(true)
			go func() { first <- hold.Release(t.Context()) }()
			for range 10 { // before the retry
				time.Sleep(time.Microsecond)
				succeed(t, locks.Do(t.Context(), "job", noWork))
			}
			<-first
			succeed(t, hold.Release(t.Context()))
		})
	}
}

func TestLockerReportsADeletedKey(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0))
		for _, work := range []time.Duration{0, defaultLease / 2} { // noticed by the release, and by a renewal
			err := locks.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
				l.FlushAll()
				if time.Sleep(work); errors.Is(context.Cause(ctx), ErrLost) != (work > 0) {
					t.Errorf("after %v the cause is %v", work, context.Cause(ctx))
				}
				return nil
			})
			if !errors.Is(err, ErrLost) {
				t.Errorf("got %v", err)
			}
		}
	})
}

// A copy of an acquire arrives when its hold is gone and a rival has been inside.
func TestLockerIsNotRevivedByALateAcquire(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		client := l.client(0)
		locks := newLocker(t, client)
		hold := mustAcquire(t, locks, "job")
		keys := backend.Keys("picklock:{job}")
		id, _, _ := strings.Cut(client.GetDel(t.Context(), "picklock:{job}").Val(), " ")
		succeed(t, locks.Do(t.Context(), "job", noWork),
			client.Eval(t.Context(), backend.AcquireScript, keys[:], id, 60000, 10000, 0, 0, 1, defaultPrefix, "off").Err())
		time.Sleep(defaultLease / 2)
		if err := hold.Release(t.Context()); !errors.Is(err, ErrLost) || l.Exists("picklock:{job}") {
			t.Errorf("got %v and the keys %v", err, l.Keys())
		}
	})
}

func TestLockerOutwaitsTransientErrors(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(-1))
		for _, reply := range []string{
			"LOADING Redis is loading", "CLUSTERDOWN The cluster is down", "ERR max number of clients reached",
			"ERR Attempted to access a non local key in a cluster node", "NEWCODE of a later server",
			"ERR Error running script (call to f_1): @user_script:9: -OOM command not allowed",
		} {
			l.SetError(reply)
			time.AfterFunc(3*time.Second, func() { l.SetError("") })
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, tried := locks.TryAcquire(ctx, "job")
			_, waited := locks.Acquire(ctx, "job")
			cancel()
			if goredis.ErrorReply(tried) != reply || goredis.ErrorReply(waited) != reply || !errors.Is(waited, ctx.Err()) {
				t.Errorf("got %v and %v", tried, waited)
			}
			succeed(t, locks.Do(t.Context(), "job", noWork))
		}
	})
}

func TestLockerReturnsKnownRefusalsAtOnce(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(-1))
		for _, reply := range []string{
			"NOAUTH Authentication required.", "ERR invalid password", "ERR unknown command 'EVALSHA'",
			"ERR ACL failure in script: User a has no permissions to run the 'time' command", "ERR max requests limit exceeded",
		} {
			l.SetError(reply)
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			if _, err := locks.Acquire(ctx, "job"); goredis.ErrorReply(err) != reply || ctx.Err() != nil {
				t.Errorf("got %v, want %s at once", err, reply)
			}
			cancel()
		}
	})
}

// An acquire arrives after its call has given up. Its tombstone refuses it, or else its reply has it released.
func TestLateAcquireWinsForNobody(t *testing.T) {
	for _, test := range []struct{ tombstone, reply bool }{{true, false}, {false, true}, {false, false}} {
		withLink(t, func(t *testing.T, l *link) {
			locks := newLocker(t, l.client(-1))
			succeed(t, locks.Do(t.Context(), "job", noWork))
			l.delayRequest.Store(true)
			l.dropReply.Store(!test.reply)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if locks.Do(ctx, "job", noWork) == nil {
				t.Fatal("the request was not delayed")
			}
			if time.Sleep(time.Millisecond); !test.tombstone {
				l.Del("picklock:{job}:ended")
			}
			if time.Sleep(requestDelay); l.Exists("picklock:{job}") == (test.tombstone || test.reply) {
				t.Errorf("%+v: the keys are %v", test, l.Keys())
			}
		})
	}
}

func TestInspect(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0))
		want := func(want Status) {
			t.Helper()
			if got, err := locks.Inspect(t.Context(), "job"); got != want || err != nil {
				t.Errorf("got %+v and %v, want %+v", got, err, want)
			}
		}
		want(Status{})
		hold := mustAcquire(t, locks, "job")
		go locks.Do(t.Context(), "job", noWork)
		queueAndCrash(t, l.client(0), "job")
		host, _ := os.Hostname()
		held := Status{Held: true, Holder: fmt.Sprint(host, ":", os.Getpid()), Token: hold.Token(), Waiters: 2}
		time.Sleep(time.Millisecond)
		want(held)
		time.Sleep(3 * time.Second)
		held.Waiters = 1
		want(held)
		succeed(t, hold.Release(t.Context()))
		time.Sleep(time.Millisecond)
		succeed(t, l.Set("picklock:{job}", "0123456789abcdef0123456789abcdef1 7")) // of an earlier release
		want(Status{Held: true, Token: 7})
	})
}

func TestLockerRefusesBadOptions(t *testing.T) {
	client := new(redis.Client)
	for _, test := range []struct {
		client redis.UniversalClient
		option Option
		want   string
	}{
		{nil, nil, "nil"},
		{(*redis.Client)(nil), nil, "nil"},
		{new(redis.Ring), nil, "Ring"},
		{struct{ *redis.Ring }{new(redis.Ring)}, nil, "Ring"},
		{new(struct{ redis.Ring }), nil, "Ring"},
		{&struct{ opaque }{opaque{opaque{new(redis.Ring)}}}, nil, "Ring"},
		{struct{ *redis.Client }{}, nil, "nil"},
		{client, WithLease(30), "WithLease(30ns)"},
		{client, WithReplicas(-1), "WithReplicas(-1)"},
		{client, WithPrefix("{app}"), "WithPrefix"},
		{struct{ redis.UniversalClient }{client}, WithReplicas(1), "replicas"},
	} {
		if _, err := New(test.client, test.option); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want an error about %s", err, test.want)
		}
	}
}

func TestWrapperGetsItsClientLater(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		wrapper := &struct{ *redis.Client }{}
		locks := newLocker(t, wrapper)
		_, inspected := locks.Inspect(t.Context(), "job")
		for _, err := range []error{inspected, locks.Do(t.Context(), "job", noWork)} {
			if !errors.Is(err, errUnsetClient) {
				t.Errorf("without a client: %v", err)
			}
		}
		wrapper.Client = l.client(0)
		succeed(t, locks.Do(t.Context(), "job", noWork))

		hidden := new(opaque)
		locks = newLocker(t, hidden)
		hidden.UniversalClient = new(redis.Ring)
		if err := locks.Do(t.Context(), "job", noWork); err == nil || !strings.Contains(err.Error(), "Ring") {
			t.Errorf("with a Ring: %v", err)
		}
	})
}

// A Conn stands for the clients that later versions of go-redis add, such as MultiDBClient.
func TestOnlyKnownClientsAreAccepted(t *testing.T) {
	if checkClient(reflect.ValueOf(new(redis.Conn)), backend.Config{}, 0) == nil {
		t.Error("an unknown client is accepted")
	}
	pipeliner, err := connect(t, redis.UniversalOptions{Addrs: []string{"127.0.0.1:1"}}).AutoPipeline()
	succeed(t, err)
	newLocker(t, pipeliner)
}
