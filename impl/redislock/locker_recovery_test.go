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
)

const recoveryKey, recordKey = defaultPrefix + "recovery", defaultPrefix + "unreleased-holds"

// withRecoveryWait restores the default that newLocker turns off.
func withRecoveryWait(c *config) { c.NoRecoveryWait = false }

// eventfulLink is a link whose server reports events in INFO. It begins old and healthy.
type eventfulLink struct {
	*link
	runID, started, history, evictions atomic.Int64
	promoted, replica, clusterMode     atomic.Bool
	flushes                            atomic.Int64
	refusesInfo, refusesRecord         atomic.Bool
}

func newEventfulLink(l *link) *eventfulLink {
	e := &eventfulLink{link: l}
	succeed(l.t, l.client(0).Ping(l.t.Context()).Err()) // starts the server
	l.Server().SetPreHook(func(peer *server.Peer, command string, args ...string) bool {
		switch {
		case command == "INFO" && e.refusesInfo.Load():
			peer.WriteError("ERR The user executing the script can't run this command or subcommand")
		case command == "INFO":
			peer.WriteBulk(e.info())
		case command == "HELLO":
			peer.WriteError("ERR unknown command 'HELLO'") // so that no script recognizes miniredis
		case e.refusesRecord.Load() && len(args) > 0 && args[0] == recordKey:
			peer.WriteError("ERR script tried accessing undeclared key")
		default:
			return false
		}
		return true
	})
	return e
}

func withEventfulLink(t *testing.T, test func(*testing.T, *eventfulLink)) {
	withLink(t, func(t *testing.T, l *link) { test(t, newEventfulLink(l)) })
}

// inEachMode runs a test on a server that keeps the record of holds, and on one that does not.
func inEachMode(t *testing.T, test func(*testing.T, *eventfulLink)) {
	t.Run("standalone", func(t *testing.T) { withEventfulLink(t, test) })
	t.Run("cluster", func(t *testing.T) { inClusterMode(t, test) })
}

func inClusterMode(t *testing.T, test func(*testing.T, *eventfulLink)) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		e.clusterMode.Store(true)
		test(t, e)
		if e.Exists(recordKey) {
			t.Error("a node of a Cluster keeps the record")
		}
	})
}

func (e *eventfulLink) info() string {
	offset, role, mode := -1, "master", "standalone"
	if e.clusterMode.Load() {
		mode = "cluster"
	}
	if e.promoted.Load() {
		offset = 1
	}
	if e.replica.Load() {
		role = "slave"
	}
	return fmt.Sprintf("redis_mode:%s\r\nrun_id:%012d%028d\r\nuptime_in_seconds:%d\r\nevicted_keys:%d\r\nrole:%s\r\n"+
		"master_replid:%012d%028d\r\nsecond_repl_offset:%d\r\ncmdstat_flushdb:calls=%d,rejected_calls=1\r\n",
		mode, e.runID.Load(), 0, time.Now().Unix()-e.started.Load(), e.evictions.Load(), role,
		e.history.Load(), 0, offset, e.flushes.Load())
}

func (e *eventfulLink) restart() {
	e.started.Store(time.Now().Unix())
	e.runID.Add(1)
	e.history.Add(1)
}

func (e *eventfulLink) promote() {
	e.promoted.Store(true)
	e.history.Add(1)
}

// evict counts an eviction, and deletes the given keys.
func (e *eventfulLink) evict(keys ...string) {
	e.evictions.Add(1)
	for _, key := range keys {
		e.Del(key)
	}
}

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
		"restart": (*eventfulLink).restart, "promotion": (*eventfulLink).promote,
		"eviction": func(e *eventfulLink) { e.evict(recordKey) },
	} {
		t.Run(name, func(t *testing.T) {
			inEachMode(t, func(t *testing.T, e *eventfulLink) { test(t, e, func() { event(e) }) })
		})
	}
}

func TestHealthyServerHasNoRecoveryWait(t *testing.T) {
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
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
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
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

func TestWaiterOutlastsABurstOfEvictionsOnACluster(t *testing.T) {
	inClusterMode(t, func(t *testing.T, e *eventfulLink) {
		log := captureDefaultLog(t)
		locks, _ := e.process()
		for _, seconds := range []time.Duration{9, 9, 40} {
			e.evict()
			for i := range seconds {
				time.AfterFunc(i*time.Second+time.Second/2, func() { e.evict() })
			}
			wantWait(t, locks, "job", seconds*time.Second+defaultLease)
		}
		succeed(t, locks.Close())
		wantLog(t, log, "evicted no key for one lease")
	})
}

func TestShortCallsOnAnEvictingClusterSayWhy(t *testing.T) {
	inClusterMode(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		e.evict()
		for _, err := range []error{e.tryOnce("job"), locks.Do(within(t, time.Second/2), "job", noWork)} {
			if !errors.Is(err, ErrGracePeriod) || !strings.Contains(err.Error(), "maxmemory-policy") {
				t.Errorf("a short call gets %v", err)
			}
		}
		time.Sleep(time.Hour)
		e.evict()
		if err := e.tryOnce("report"); errors.Is(err, ErrGracePeriod) || errors.Is(err, ErrTaken) ||
			!strings.Contains(fmt.Sprint(err), "keeps evicting") {
			t.Errorf("an hourly job gets %v", err)
		}
		time.Sleep(defaultLease)
		succeed(t, e.tryOnce("report"))
	})
}

func TestWaiterOutlastsAnIsolatedEviction(t *testing.T) {
	inClusterMode(t, func(t *testing.T, e *eventfulLink) {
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
	inEachMode(t, func(t *testing.T, e *eventfulLink) {
		locks, _ := e.process()
		e.replica.Store(true)
		wantWait(t, locks, "job", 0) // unlike a real replica, this one accepts writes
		e.replica.Store(false)
		e.promoted.Store(true)
		wantWait(t, locks, "job", defaultLease)
	})
}

func TestRecoveryRecordsAreBounded(t *testing.T) {
	inClusterMode(t, func(t *testing.T, e *eventfulLink) {
		e.HSet(recoveryKey, "servers", "1000", "gone", "0 1 0")
		e.promote()
		err := e.tryOnce("job")
		if fields, _ := e.HKeys(recoveryKey); !errors.Is(err, ErrGracePeriod) || len(fields) != 2 {
			t.Errorf("got %v, and the fields %v", err, fields)
		}
	})
}

func captureDefaultLog(t *testing.T) *bytes.Buffer {
	log, previous := new(bytes.Buffer), slog.Default()
	t.Cleanup(func() { slog.SetDefault(previous) })
	slog.SetDefault(slog.New(slog.NewTextHandler(log, nil)))
	return log
}

// wantLog requires a log of one line. Close the Lockers first, since they log in the background.
func wantLog(t *testing.T, log *bytes.Buffer, text string) {
	t.Helper()
	if strings.Count(log.String(), "\n") != 1 || !strings.Contains(log.String(), text) {
		t.Errorf("want one line with %q, got:\n%s", text, log)
	}
}

func TestMiniredisHasNoRecoveryWait(t *testing.T) {
	for want, info := range map[string]string{
		"refuses INFO":             "", // as miniredis does
		"field=second_repl_offset": "run_id:1\r\nuptime_in_seconds:1\r\nevicted_keys:0\r\nmaster_replid:2\r\n",
		"field=master_replid":      "# Server\r\n",
	} {
		withLink(t, func(t *testing.T, l *link) {
			log := captureDefaultLog(t)
			succeed(t, l.client(0).Ping(t.Context()).Err()) // starts the server
			l.Server().SetPreHook(func(peer *server.Peer, command string, _ ...string) bool {
				answers := command == "INFO" && info != ""
				if answers {
					peer.WriteBulk(info)
				}
				return answers
			})
			locks := newLocker(t, l.client(0), withRecoveryWait)
			mustAcquire(t, locks, "job")
			l.FastForward(defaultLease) // as a user's test lets a key expire
			wantWait(t, locks, "job", 0)
			if l.scripts.Load() != 3 || l.Exists(recordKey) {
				t.Errorf("%d requests have left %v", l.scripts.Load(), l.Keys())
			}
			succeed(t, locks.Close())
			wantLog(t, log, want)
		})
	}
}

func TestRefusalsWithoutAHolderAreLoggedOnce(t *testing.T) {
	onEachEvent(t, func(t *testing.T, e *eventfulLink, event func()) {
		log := captureDefaultLog(t)
		locks, _ := e.process()
		for range 2 {
			event()
			wantWait(t, locks, "job", defaultLease)
		}
		succeed(t, locks.Close())
		wantLog(t, log, "free locks wait")
	})
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		log := captureDefaultLog(t)
		locks, _ := e.process()
		wantWait(t, locks, "job", 0)
		e.Server().SetPreHook(func(peer *server.Peer, _ string, _ ...string) bool {
			peer.WriteError("OOM command not allowed when used memory > 'maxmemory'.")
			return true
		})
		for range 2 {
			_ = locks.Do(within(t, time.Second), "job", noWork)
		}
		_ = locks.Close() // the cleanups are refused too
		wantLog(t, log, "OOM")
	})
}
