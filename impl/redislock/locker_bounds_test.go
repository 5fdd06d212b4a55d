package redislock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
)

// opaque is a wrapper whose methods do not tell which client it has.
type opaque struct{ redis.UniversalClient }

func within(t *testing.T, limit time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}

// silencePool opens connections, and makes them silent. New ones work.
func (l *link) silencePool(client *redis.Client, connections int) {
	for range connections {
		go client.BLPop(l.t.Context(), time.Second, "jobs")
	}
	time.Sleep(2 * time.Second)
	l.begin(droppedPackets)
	l.outage.Store(int32(noOutage))
}

func inUse(client *redis.Client) uint32 {
	return client.PoolStats().TotalConns - client.PoolStats().IdleConns
}

func TestAbandonedRequestsFreeTheirConnections(t *testing.T) {
	bare := func(c *redis.Client) redis.UniversalClient { return c }
	byContext := redis.Options{ReadTimeout: -1, ContextTimeoutEnabled: true}
	for name, test := range map[string]struct {
		options redis.Options
		wrap    func(*redis.Client) redis.UniversalClient
	}{
		"long timeout":       {redis.Options{ReadTimeout: time.Hour, ContextTimeoutEnabled: true}, bare},
		"contexts":           {byContext, bare},
		"contexts, embedded": {byContext, func(c *redis.Client) redis.UniversalClient { return struct{ *redis.Client }{c} }},
		"contexts, opaque":   {byContext, func(c *redis.Client) redis.UniversalClient { return opaque{c} }},
	} {
		withLink(t, func(t *testing.T, l *link) {
			client := l.clientWith(test.options)
			locks := newLocker(t, test.wrap(client))
			hold := mustAcquire(t, locks, "leader")
			l.silencePool(client, 30)
			_, _ = locks.Inspect(t.Context(), "job")
			_ = locks.Do(within(t, time.Second), "job", noWork)
			_ = hold.Release(t.Context())
			time.Sleep(time.Minute)
			if n := inUse(client); n > 0 {
				t.Errorf("%s: %d connections are still in use", name, n)
			}
		})
	}
}

func TestImpatientCallsLeaveConnections(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		const pool = 20
		client := l.clientWith(redis.Options{PoolSize: pool})
		locks := newLocker(t, client)
		l.silencePool(client, pool)
		for range 5 * pool {
			_ = locks.Do(within(t, 10*time.Millisecond), "job", noWork)
			if n := inUse(client); n > pool*3/4 {
				t.Fatalf("abandoned calls and their cleanups use %d of %d connections", n, pool)
			}
		}
	})
}

// deadlineFree is a connection through SSH, for which go-redis has ReadTimeout -2.
type deadlineFree struct{ net.Conn }

func (deadlineFree) SetReadDeadline(time.Time) error { return errors.ErrUnsupported }

func TestConnectionsWithoutDeadlines(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := l.dial(ctx, network, address)
			return deadlineFree{conn}, err
		}
		client := l.clientWith(redis.Options{ReadTimeout: -2, Dialer: dial})
		locks := newLocker(t, client)
		succeed(t, mustAcquire(t, locks, "job").Release(t.Context()))
		hold := mustAcquire(t, locks, "job")
		l.silencePool(client, 50)
		time.Sleep(2 * defaultLease)
		succeed(t, context.Cause(hold.Context()))
	})
}

func TestSpareConnectionsAreBounded(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		var dialing atomic.Int32
		client := l.clientWith(redis.Options{Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			dialing.Add(1)
			defer dialing.Add(-1)
			return l.dial(ctx, network, address)
		}})
		locks := newLocker(t, client)
		var holds []impl.Hold
		for i := range 12 {
			holds = append(holds, mustAcquire(t, locks, fmt.Sprint(i)))
			time.Sleep(defaultLease / 36)
		}
		succeed(t, client.Close()) // all further dials are those of spares
		l.begin(droppedPackets)
		most := int32(0)
		for range 100 {
			time.Sleep(defaultLease * 6 / 1000)
			synctest.Wait()
			most = max(most, dialing.Load())
		}
		l.outage.Store(int32(noOutage))
		time.Sleep(defaultLease)
		if most != 4 {
			t.Errorf("%d spare connections at once, want 4", most)
		}
		for _, hold := range holds {
			succeed(t, context.Cause(hold.Context()))
		}
	})
}

// tenant is a hook that puts a prefix before each key.
type tenant struct{}

func (tenant) rename(commands ...redis.Cmder) {
	for _, command := range commands {
		for i, arg := range command.Args() {
			if key, _ := arg.(string); strings.HasPrefix(key, defaultPrefix+"{") {
				command.Args()[i] = "tenant:" + key
			}
		}
	}
}

func (tenant) DialHook(next redis.DialHook) redis.DialHook { return next }

func (h tenant) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		h.rename(command)
		return next(ctx, command)
	}
}

func (h tenant) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, commands []redis.Cmder) error {
		h.rename(commands...)
		return next(ctx, commands)
	}
}

func TestRivalSeenOnASpareConnectionEndsTheHold(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		client := l.client(0)
		hold := mustAcquire(t, newLocker(t, client), "job")
		l.silencePool(client, 30)
		succeed(t, l.Set("picklock:{job}", "rival 1"))
		time.Sleep(defaultLease / 3)
		if err := context.Cause(hold.Context()); !errors.Is(err, ErrLost) {
			t.Errorf("after the first retry, the hold has %v", err)
		}
	})
}

func TestKeyUnseenOnASpareConnectionEndsNoHold(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		client := l.client(0)
		locks := newLocker(t, client)
		client.AddHook(tenant{})
		hold := mustAcquire(t, locks, "job")
		l.silencePool(client, 3)
		time.Sleep(2 * defaultLease)
		if !l.Exists("tenant:picklock:{job}") {
			t.Errorf("the keys are %v", l.Keys())
		}
		succeed(t, hold.Release(t.Context()))
	})
}

func TestHandoffOnASlowLink(t *testing.T) {
	for held := 3 * time.Second; held < 6*time.Second; held += 200 * time.Millisecond {
		withLink(t, func(t *testing.T, l *link) {
			first := mustAcquire(t, newLocker(t, l.beside().client(0)), "job")
			time.AfterFunc(time.Second/2, func() { l.latency.Store(int64(1300 * time.Millisecond)) })
			time.AfterFunc(held, func() { _ = first.Release(t.Context()) })
			hold := mustAcquire(t, newLocker(t, l.client(0), WithLease(time.Minute)), "job")
			time.Sleep(10 * time.Second)
			succeed(t, hold.Release(t.Context()))
		})
	}
}

func TestWaiterWithoutRepliesPassesTheLockOn(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		deaf, rival := newLocker(t, l.client(-1)), newLocker(t, l.beside().client(0))
		succeed(t, deaf.Do(t.Context(), "job", noWork))
		l.deaf.Store(true)
		result := make(chan error, 1)
		go func() { result <- deaf.Do(t.Context(), "job", noWork) }()
		time.Sleep(time.Second)
		succeed(t, rival.Do(within(t, 2*defaultLease), "job", noWork))
		l.deaf.Store(false)
		succeed(t, <-result)
	})
}

// Two Lockers with the same ID stand for clones, whose random generators the kernel has seeded anew.
func TestClonesExcludeEachOther(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		for i, want := range []error{nil, ErrTaken} {
			client, env := l.client(0), locker.Production()
			env.Redis, env.Context = FromGoRedis(client), t.Context()
			env.Random = io.MultiReader(bytes.NewReader(make([]byte, 16)), rand.NewChaCha8([32]byte{byte(i)}))
			c := config{Config: backend.Config{Lease: defaultLease, Pool: client}}
			clone, err := backend.New(locker.NewRuntime(env, c.options), env, c.Config, c.key)
			succeed(t, err)
			if _, err := clone.Acquire(t.Context(), "job", false); err != want {
				t.Errorf("clone %d got %v, want %v", i, err, want)
			}
		}
	})
}

// messageCounter counts the lines of a text log that have one message.
type messageCounter struct {
	message string
	atomic.Int32
}

func (c *messageCounter) Write(line []byte) (int, error) {
	c.Add(int32(bytes.Count(line, []byte("msg="+strconv.Quote(c.message)))))
	return len(line), nil
}

func TestEachLossAndFailedReleaseIsLoggedOnce(t *testing.T) {
	for _, test := range []struct {
		message string
		work    func(*link)
	}{
		{"lock lost", func(l *link) { l.FlushAll() }},
		{"lock lost", func(l *link) { l.FlushAll(); time.Sleep(defaultLease / 2) }},
		{"lock release failed", func(l *link) { l.begin(closedConnections) }},
	} {
		withLink(t, func(t *testing.T, l *link) {
			log := &messageCounter{message: test.message}
			locks := newLocker(t, l.client(0), WithLogger(slog.New(slog.NewTextHandler(log, nil))))
			_ = locks.Do(t.Context(), "job", func(context.Context, int64) error { test.work(l); return nil })
			time.Sleep(3 * defaultLease)
			if log.Load() != 1 {
				t.Errorf("%q was logged %d times", test.message, log.Load())
			}
		})
	}
}
