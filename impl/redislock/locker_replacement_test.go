package redislock

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/server"
	"github.com/redis/go-redis/v9"
)

// replace stands for an address that moves to an empty server, which is old and healthy.
func (e *eventfulLink) replace() {
	e.FlushAll()
	e.runID.Add(1)
	e.history.Add(1)
}

// sibling returns a further old and healthy server.
func (e *eventfulLink) sibling() *eventfulLink {
	l := &link{Miniredis: miniredis.NewMiniRedis(), t: e.t}
	e.t.Cleanup(l.Close)
	other := newEventfulLink(l)
	other.runID.Store(1000)
	other.history.Store(1000)
	other.clusterMode.Store(e.clusterMode.Load())
	return other
}

// router is a hook that chooses the server of each script by its first key, as a proxy does.
type router func(key string) *redis.Client

func (router) DialHook(next redis.DialHook) redis.DialHook { return next }

func (router) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (r router) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		if !strings.HasPrefix(command.Name(), "eval") {
			return next(ctx, command)
		}
		return r(fmt.Sprint(command.Args()[3])).Process(ctx, command)
	}
}

func (e *eventfulLink) processBehind(route func(key string) *eventfulLink) *Locker {
	client := e.beside().client(0)
	client.AddHook(router(func(key string) *redis.Client { return route(key).beside().client(0) }))
	return newLocker(e.t, client, withRecoveryWait)
}

func TestReplacementIsAnEvent(t *testing.T) {
	for name, learn := range map[string]func(t *testing.T, rival *Locker){
		"known by a grant": func(t *testing.T, rival *Locker) { wantWait(t, rival, "other", 0) },
		"known by a refusal": func(t *testing.T, rival *Locker) {
			if _, err := rival.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrTaken) {
				t.Errorf("a try of a held lock: %v", err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			inEachMode(t, func(t *testing.T, e *eventfulLink) {
				holder, own := e.process()
				rival, _ := e.process()
				hold := mustAcquire(t, holder, "job")
				learn(t, rival)
				own.begin(droppedPackets)
				e.replace()
				succeed(t, e.tryOnce("third")) // a new process cannot know, and must not vouch for the server
				wantWait(t, rival, "job", defaultLease)
				if hold.Context().Err() == nil {
					t.Error("two holders")
				}
				e.history.Add(1) // as after a backup
				wantWait(t, rival, "job", 0)
			})
		})
	}
}

func TestReplacementCostsOneWaitForAllLockers(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		var lockers [3]*Locker
		for i := range lockers {
			lockers[i], _ = e.process()
			wantWait(t, lockers[i], "job", 0)
		}
		time.Sleep(time.Minute)
		e.replace()
		if _, err := lockers[0].TryAcquire(t.Context(), "job"); !errors.Is(err, ErrGracePeriod) {
			t.Errorf("the first try: %v", err)
		}
		time.Sleep(time.Second)
		if err := e.tryOnce("other"); !e.clusterMode.Load() && !errors.Is(err, ErrGracePeriod) {
			t.Errorf("a new process: %v", err)
		}
		wantWait(t, lockers[1], "job", defaultLease-time.Second)
		wantWait(t, lockers[2], "job", 0)
	})
}

// A node that restarts and takes its slots back is both new and promoted.
func TestNewProcessDoesNotRepeatTheWaitForAReplacement(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		wantWait(t, locks, "job", 0)
		time.Sleep(time.Minute)
		e.restart()
		e.promote()
		wantWait(t, locks, "job", defaultLease)
		succeed(t, e.tryOnce("other"))
	})
}

// Each server still has its own record when the address returns to it.
func TestAddressThatMovesBackAndForth(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		present, other := e, e.sibling()
		locks := e.processBehind(func(string) *eventfulLink { return present })
		wantWait(t, locks, "job", 0)
		for range 4 {
			present, other = other, present
			wantWait(t, locks, "job", defaultLease)
		}
	})
}

func TestAnotherShardIsNoReplacement(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		second := e.sibling()
		locks := e.processBehind(func(key string) *eventfulLink {
			if strings.Contains(key, "{b") {
				return second
			}
			return e
		})
		for _, name := range []string{"a1", "b1", "a2", "b2"} {
			wantWait(t, locks, name, 0)
		}
		second.replace()
		wantWait(t, locks, "a3", 0)
		wantWait(t, locks, "b3", defaultLease)
	})
}

func TestLockersThatKnewDifferentServersShareOneWait(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		var lockers [2]*Locker
		for i := range lockers {
			lockers[i], _ = e.process()
			wantWait(t, lockers[i], "job", 0)
			time.Sleep(time.Minute)
			e.replace()
		}
		wantWait(t, lockers[0], "job", defaultLease)
		wantWait(t, lockers[1], "job", 0)
	})
}

func TestShardThatIsDownCostsAnotherOneWait(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		second := e.sibling()
		locks := e.processBehind(func(key string) *eventfulLink {
			if strings.Contains(key, "{b") {
				return second
			}
			return e
		})
		wantWait(t, locks, "a", 0)
		e.Server().SetPreHook(func(peer *server.Peer, _ string, _ ...string) bool {
			peer.WriteError("LOADING Redis is loading the dataset in memory")
			return true
		})
		ctx, cancel := context.WithTimeout(t.Context(), 2*defaultLease)
		defer cancel()
		began := time.Now()
		succeed(t, locks.Do(ctx, "b", func(context.Context, int64) error { return nil }))
		if waited := time.Since(began); waited < defaultLease {
			t.Errorf("the lock was granted after %v, although its server may have replaced the other", waited)
		}
	})
}

func TestReplacementEndsWithoutTheRecoveryHash(t *testing.T) {
	inClusterMode(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		wantWait(t, locks, "job", 0)
		e.replace()
		succeed(t, e.Set(recoveryKey, "no hash, so that the recovery script fails"))
		if _, err := locks.TryAcquire(t.Context(), "job"); err == nil {
			t.Error("the lock was granted right after the replacement")
		}
		time.Sleep(defaultLease + time.Second)
		wantWait(t, locks, "job", 0)
	})
}
