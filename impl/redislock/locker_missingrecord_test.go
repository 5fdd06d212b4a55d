package redislock

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// flush is FLUSHDB, which INFO counts.
func (e *eventfulLink) flush() {
	e.FlushAll()
	e.flushes.Add(1)
}

// cutOffHolder takes a lock whose holder gets no further reply. The result checks that this holder has stopped.
func (e *eventfulLink) cutOffHolder() (wantStopped func()) {
	holder, own := e.process()
	hold := mustAcquire(e.t, holder, "job")
	own.begin(droppedPackets)
	return func() {
		e.t.Helper()
		if hold.Context().Err() == nil {
			e.t.Error("two holders")
		}
	}
}

func TestMissingRecordCostsALease(t *testing.T) {
	for name, test := range map[string]struct {
		rivalIsNew bool
		lose       func(*eventfulLink)
	}{
		"flush":                  {false, (*eventfulLink).flush},
		"flush, and a new rival": {true, (*eventfulLink).flush},
		"deletion":               {false, func(e *eventfulLink) { e.FlushAll() }},
		"deletion and a backup":  {false, func(e *eventfulLink) { e.FlushAll(); e.history.Add(1) }},
		"deletion, a renewal of another lock, and a new rival": {true, func(e *eventfulLink) {
			e.FlushAll()
			_, err := e.ZAdd(recordKey, float64(time.Now().Add(defaultLease).UnixMilli()), defaultPrefix+"{other}")
			succeed(e.t, err)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
				wantStopped := e.cutOffHolder()
				rival, _ := e.process()
				if !test.rivalIsNew {
					wantWait(t, rival, "other", 0)
				}
				test.lose(e)
				wantWait(t, rival, "job", defaultLease)
				wantStopped()
				succeed(t, e.tryOnce("other")) // the wait is paid once
			})
		})
	}
}

func TestRecordIsKeptWithoutInfo(t *testing.T) {
	for name, lose := range map[string]func(*eventfulLink){
		"the key":    func(e *eventfulLink) { e.evict(jobKey) },
		"everything": func(e *eventfulLink) { e.FlushAll() },
	} {
		t.Run(name, func(t *testing.T) {
			withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
				e.refusesInfo.Store(true)
				log := captureDefaultLog(t)
				rival, _ := e.process()
				wantWait(t, rival, "job", defaultLease) // nothing shows that this is a first use
				if took := handOver(t, rival, 3); took != 0 || e.recordedHolds() != 0 {
					t.Errorf("the handoffs took %v, and left %d holds", took, e.recordedHolds())
				}
				succeed(t, rival.Close())
				if strings.Count(log.String(), "so a failover or a restart from an old snapshot can admit") != 1 {
					t.Errorf("the log is:\n%s", log)
				}
				rival, _ = e.process()
				wantStopped := e.cutOffHolder()
				lose(e)
				wantWait(t, rival, "job", defaultLease)
				wantStopped()
			})
		})
	}
}

func TestLockersWithAndWithoutInfoShareOneWait(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		wantStopped := e.cutOffHolder()
		e.FlushAll()
		uninformed, _ := e.process()
		e.refusesInfo.Store(true)
		_, err := uninformed.TryAcquire(t.Context(), "other")
		wantTimeLeft(t, err, defaultLease)
		e.refusesInfo.Store(false)
		time.Sleep(time.Second)
		informed, _ := e.process()
		wantWait(t, informed, "job", defaultLease-time.Second)
		wantStopped()
		for range 2 {
			wantWait(t, uninformed, "job", 0)
			wantWait(t, informed, "job", 0)
		}
	})
}

func TestServiceThatRefusesUndeclaredKeys(t *testing.T) {
	for refusesInfo, afterRestart := range map[bool]time.Duration{false: defaultLease, true: 0} {
		withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
			e.refusesRecord.Store(true)
			e.refusesInfo.Store(refusesInfo)
			locks, _ := e.process()
			wantWait(t, locks, "job", 0)
			e.restart()
			wantWait(t, locks, "job", afterRestart)
		})
	}
}

func TestServiceWithoutInfoWhoseOtherShardLacksTheRecord(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		other := e.sibling()
		e.refusesInfo.Store(true)
		other.refusesInfo.Store(true)
		other.refusesRecord.Store(true)
		locks := e.processBehind(func(key string) *eventfulLink {
			if strings.Contains(key, "{b") {
				return other
			}
			return e
		})
		wantWait(t, locks, "a", defaultLease)
		for _, name := range []string{"b", "a", "b"} {
			wantWait(t, locks, name, 0)
		}
	})
}

func TestFlushOfMiniredisCostsNoWait(t *testing.T) {
	server := miniredis.RunT(t)
	server.RequireAuth("secret")
	locks := newLocker(t, connect(t, redis.UniversalOptions{Addrs: []string{server.Addr()}, Password: "secret"}),
		withRecoveryWait)
	for range 2 {
		hold, err := locks.TryAcquire(t.Context(), "job")
		succeed(t, err)
		succeed(t, hold.Release(t.Context()))
		server.FlushAll()
	}
}

func TestLostRecordOnRealServers(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	const withoutInfo = "user default on nopass ~* &* +@all -info"
	flush := func(server *realserver.Redis) { server.Do("FLUSHDB") }
	for name, test := range map[string]struct {
		config []string
		lose   func(*realserver.Redis)
	}{
		"FLUSHDB":                  {nil, flush},
		"FLUSHDB, without INFO":    {[]string{withoutInfo}, flush},
		"a deletion, without INFO": {[]string{withoutInfo}, func(server *realserver.Redis) { server.Do("DEL", jobKey) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := &takeover{t, realserver.NewNetwork(t), []Option{WithLease(takeoverLease), withRecoveryWait}}
			if o.onOneServer(o.network.Redis(test.config...), test.lose) {
				t.Error("two holders")
			}
		})
	}
}

func TestForbiddenRecordIsNamed(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	allowed := newLocker(t, server.Admin, WithLease(time.Second), withRecoveryWait)
	succeed(t, allowed.Do(t.Context(), "free", noWork))
	hold := mustAcquire(t, newLocker(t, server.Admin, patientLease), "held")
	defer func() { succeed(t, hold.Release(t.Context())) }()
	rules := [][]any{{}, {"-info"}}
	if !strings.HasPrefix(server.Info("redis_version"), "6.") {
		rules = append(rules, []any{"%R~" + recordKey}, []any{"%W~" + recordKey})
	}
	for _, rule := range rules {
		server.Do(append([]any{"ACL", "SETUSER", "app", "reset", "on", ">secret", "~picklock:{*", "&*", "+@all"}, rule...)...)
		client := connect(t, redis.UniversalOptions{Addrs: []string{server.Direct}, Username: "app", Password: "secret"})
		for _, name := range []string{"free", "held"} {
			locks := newLocker(t, client, WithLease(time.Second), withRecoveryWait)
			err := locks.Do(within(t, time.Minute), name, noWork)
			if err == nil || errors.Is(err, ErrTaken) || !strings.Contains(err.Error(), "forbids the key "+recordKey) {
				t.Errorf("%v, on a %s lock: %v", rule, name, err)
			}
			if server.Do("EXISTS", defaultPrefix+"{free}", defaultPrefix+"{held}:queue") != int64(0) {
				t.Errorf("%v, on a %s lock: the call has left a key or a place", rule, name)
			}
		}
	}
}

// One shard has the slot of the record, so a script can reach it there.
func TestClusterWithoutInfoKeepsNoRecord(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Cluster(time.Minute, realserver.Slots/3)
	for _, primary := range servers.Primaries {
		primary.Do("ACL", "SETUSER", "default", "-info")
	}
	client := struct{ redis.UniversalClient }{connect(t, redis.UniversalOptions{Addrs: servers.Addrs})}
	names := []string{"b", "c", "a"} // in the slots 3300, 7365 and 15495
	for _, first := range names {
		locks := newLocker(t, client, withRecoveryWait)
		for _, name := range append([]string{first}, names...) {
			hold, err := locks.TryAcquire(t.Context(), name)
			succeed(t, err)
			succeed(t, hold.Release(t.Context()))
		}
	}
	if client.Exists(t.Context(), recordKey).Val() != 0 {
		t.Error("a node of a Cluster keeps the record")
	}
}
