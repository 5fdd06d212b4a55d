package redislock

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2/server"

	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

const recoveryKey = defaultPrefix + "recovery"

// withRecoveryWait restores the default that newLocker turns off.
func withRecoveryWait(c *config) { c.NoRecoveryWait = false }

// eventfulLink is a link whose server reports events in INFO. It begins old and healthy.
type eventfulLink struct {
	*link
	started, history, evictions atomic.Int64
	promoted, replica           atomic.Bool
}

func withEventfulLink(t *testing.T, test func(*testing.T, *eventfulLink)) {
	withLink(t, func(t *testing.T, l *link) {
		e := &eventfulLink{link: l}
		succeed(t, l.client(0).Ping(t.Context()).Err()) // starts the server
		l.Server().SetPreHook(func(peer *server.Peer, command string, _ ...string) bool {
			if command == "INFO" {
				peer.WriteBulk(e.info())
			}
			return command == "INFO"
		})
		test(t, e)
	})
}

func (e *eventfulLink) info() string {
	offset, role := -1, "master"
	if e.promoted.Load() {
		offset = 1
	}
	if e.replica.Load() {
		role = "slave"
	}
	return fmt.Sprintf("run_id:%040d\r\nuptime_in_seconds:%d\r\nevicted_keys:%d\r\nrole:%s\r\n"+
		"master_replid:%012d%028d\r\nsecond_repl_offset:%d\r\n",
		e.started.Load(), time.Now().Unix()-e.started.Load(), e.evictions.Load(), role, e.history.Load(), 0, offset)
}

func (e *eventfulLink) restart() {
	e.started.Store(time.Now().Unix())
	e.history.Add(1)
}

func (e *eventfulLink) promote() {
	e.promoted.Store(true)
	e.history.Add(1)
}

func (e *eventfulLink) evict() { e.evictions.Add(1) }

// process returns a Locker with default options and a link of its own.
func (e *eventfulLink) process(options ...Option) (*Locker, *link) {
	own := e.beside()
	return newLocker(e.t, own.client(0), append([]Option{withRecoveryWait}, options...)...), own
}

// tryOnce is a job that starts, tries a name and exits.
func (e *eventfulLink) tryOnce(name string) error {
	locks, _ := e.process()
	hold, err := locks.TryAcquire(e.t.Context(), name)
	if err == nil {
		err = hold.Release(e.t.Context())
	}
	succeed(e.t, locks.Close())
	return err
}

func onEachEvent(t *testing.T, test func(t *testing.T, e *eventfulLink, event func())) {
	for name, event := range map[string]func(*eventfulLink){
		"restart": (*eventfulLink).restart, "promotion": (*eventfulLink).promote, "eviction": (*eventfulLink).evict,
	} {
		t.Run(name, func(t *testing.T) {
			withEventfulLink(t, func(t *testing.T, e *eventfulLink) { test(t, e, func() { event(e) }) })
		})
	}
}

func TestHealthyServerHasNoRecoveryWait(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		locks, own := e.process()
		wantWait(t, locks, "job", 0)
		e.history.Add(1) // as after a backup
		hold := mustAcquire(t, locks, "job")
		_, err := locks.TryAcquire(t.Context(), "job")
		succeed(t, hold.Release(t.Context()))
		if !errors.Is(err, ErrTaken) || errors.Is(err, ErrGracePeriod) || own.scripts.Load() != 5 || e.Exists(recoveryKey) {
			t.Errorf("two grants and the refusal %q took %d requests, and left %v", err, own.scripts.Load(), e.Keys())
		}
		if took := handOver(t, locks, 3); took != 0 || own.scripts.Load() != 5+2+3*2+1 {
			t.Errorf("the handoffs took %v, and there were %d requests", took, own.scripts.Load())
		}
	})
}

func TestRecoveryWaitOutlastsAHolderWhoseKeyIsLost(t *testing.T) {
	onEachEvent(t, func(t *testing.T, e *eventfulLink, event func()) {
		holder, own := e.process()
		rival, _ := e.process()
		wantWait(t, rival, "job", 0)
		for range 2 {
			hold := mustAcquire(t, holder, "job")
			own.begin(droppedPackets)
			e.Del("picklock:{job}")
			event()
			wantWait(t, rival, "job", defaultLease)
			if hold.Context().Err() == nil {
				t.Error("two holders")
			}
			own.begin(noOutage)
		}
		hasty, _ := e.process(WithoutRecoveryWait())
		event()
		wantWait(t, hasty, "job", 0)
	})
}

func TestRecoveryWaitIsPaidOnceForAllNamesAndProcesses(t *testing.T) {
	onEachEvent(t, func(t *testing.T, e *eventfulLink, event func()) {
		event()
		for _, pause := range []time.Duration{defaultLease - time.Millisecond, time.Millisecond} {
			if err := e.tryOnce("first"); !errors.Is(err, ErrGracePeriod) {
				t.Errorf("during the wait: %v", err)
			}
			time.Sleep(pause)
		}
		succeed(t, e.tryOnce("second"))
		e.FastForward(1000 * time.Hour)
		if !e.promoted.Load() {
			e.history.Add(1) // as after a backup
			time.Sleep(time.Second)
		}
		succeed(t, e.tryOnce("third"))
	})
}

func TestWaitersKeepTheirOrderThroughARecoveryWait(t *testing.T) {
	onEachEvent(t, func(t *testing.T, e *eventfulLink, event func()) {
		event()
		began, entered := time.Now(), make(chan int, 3)
		var waiters sync.WaitGroup
		for i := range cap(entered) {
			locks, _ := e.process()
			waiters.Go(func() {
				hold := mustAcquire(t, locks, "job")
				entered <- i
				succeed(t, hold.Release(t.Context()))
			})
			time.Sleep(33 * time.Millisecond)
		}
		if err := e.tryOnce("job"); !errors.Is(err, ErrGracePeriod) {
			t.Errorf("a try behind the waiters: %v", err)
		}
		waiters.Wait()
		order := fmt.Sprint(<-entered, <-entered, <-entered)
		if order != "0 1 2" || time.Since(began) != defaultLease {
			t.Errorf("served %s within %v", order, time.Since(began))
		}
	})
}

// The key of the releasing call stands for one that the promoted replica should no longer have.
func TestNoHandoffDuringARecoveryWait(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		holder, _ := e.process()
		waiter, _ := e.process()
		hold := mustAcquire(t, holder, "job")
		time.AfterFunc(time.Second/2, func() {
			e.promote()
			succeed(t, hold.Release(t.Context()))
		})
		wantWait(t, waiter, "job", time.Second/2+defaultLease)
	})
}

func TestServerThatKeepsEvictingIsAnError(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		evictFor := func(seconds int) {
			e.evict()
			for i := range seconds {
				time.AfterFunc(time.Duration(i)*time.Second+time.Second/2, e.evict)
			}
		}
		for range 2 { // a wait that has ended separates two bursts
			evictFor(9)
			wantWait(t, locks, "job", 9*time.Second+defaultLease)
		}
		evictFor(30)
		err := locks.Do(within(t, defaultLease+time.Second), "job", noWork)
		if !errors.Is(err, goredis.ErrEvicting) || !strings.Contains(err.Error(), "maxmemory-policy") {
			t.Errorf("a waiter gets %v", err)
		}
		time.Sleep(time.Hour)
		if err := e.tryOnce("report"); !errors.Is(err, goredis.ErrEvicting) || errors.Is(err, ErrTaken) {
			t.Errorf("an hourly job gets %v", err)
		}
		time.Sleep(defaultLease)
		succeed(t, e.tryOnce("report"))
	})
}

// With allkeys-lru, the server also evicts what the Lockers have noted about its evictions.
func TestShortCallsOnAnEvictingServerNameTheSetting(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		e.evict()
		for i := range 30 {
			time.AfterFunc(time.Duration(i)*time.Second+time.Second/4, func() {
				e.evict()
				e.Del(recoveryKey)
			})
		}
		for _, err := range []error{e.tryOnce("job"), locks.Do(within(t, time.Second/2), "job", noWork)} {
			if !errors.Is(err, ErrGracePeriod) || !strings.Contains(err.Error(), "maxmemory-policy") {
				t.Errorf("a short call gets %v", err)
			}
		}
		if err := locks.Do(within(t, 2*defaultLease), "job", noWork); !errors.Is(err, goredis.ErrEvicting) {
			t.Errorf("a waiter gets %v", err)
		}
	})
}

func TestWaiterOutlastsAnIsolatedEviction(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		e.evict()
		if err := e.tryOnce("job"); !errors.Is(err, ErrGracePeriod) {
			t.Errorf("a try gets %v", err)
		}
		time.Sleep(time.Hour)
		e.evict()
		wantWait(t, locks, "job", defaultLease)
	})
}

// A replica is old and healthy, and has the replication ID of a primary that need not be.
func TestReplicaDoesNotVouchForItsPrimary(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		e.replica.Store(true)
		wantWait(t, locks, "job", 0) // unlike a real replica, this one accepts writes
		e.replica.Store(false)
		e.promoted.Store(true)
		wantWait(t, locks, "job", defaultLease)
	})
}

func TestRecoveryRecordsAreBounded(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		e.HSet(recoveryKey, "servers", "1000", "gone", "0 1 0")
		e.promote()
		err := e.tryOnce("job")
		if fields, _ := e.HKeys(recoveryKey); !errors.Is(err, ErrGracePeriod) || len(fields) != 2 {
			t.Errorf("got %v, and the fields %v", err, fields)
		}
	})
}

func TestServerWithoutInfoIsLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0), withRecoveryWait)
		wantWait(t, locks, "job", 0)
		wantWait(t, locks, "job", 0)
		succeed(t, locks.Close())
		if l.scripts.Load() != 4 || strings.Count(log.String(), "refuses INFO") != 1 {
			t.Errorf("%d requests, and the log:\n%s", l.scripts.Load(), &log)
		}
	})
}
