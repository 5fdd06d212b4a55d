package redislock

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2/server"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

const (
	testGrace = 15 * time.Second // differs from the lease, so that a test can tell them apart
	ledgerKey = defaultPrefix + "ledger"
	// ledgerFields is how many fields of the ledger are not entries.
	ledgerFields = 5
)

// graceLink is a link whose server answers INFO, as miniredis does not.
type graceLink struct {
	*link
	runID, replicationID atomic.Int64
}

func withGraceLink(t *testing.T, test func(*testing.T, *graceLink)) {
	withLink(t, func(t *testing.T, l *link) {
		g := &graceLink{link: l}
		succeed(t, l.client(0).Ping(t.Context()).Err()) // starts the server
		l.Server().SetPreHook(func(peer *server.Peer, command string, _ ...string) bool {
			if command == "INFO" {
				peer.WriteBulk(fmt.Sprintf("#\r\nrun_id:%040d\r\nmaster_replid:%040d\r\n", g.runID.Load(), g.replicationID.Load()))
			}
			return command == "INFO"
		})
		test(t, g)
	})
}

// process returns a Locker with a link of its own.
func (g *graceLink) process(options ...Option) (*Locker, *link) {
	own := g.beside()
	return newLocker(g.t, own.client(0), append(options, WithGrace(testGrace))...), own
}

// warmProcess is process after the server's first grace period.
func (g *graceLink) warmProcess() (*Locker, *link) {
	locks, own := g.process()
	succeed(g.t, locks.Do(within(g.t, time.Hour), "warm-up", noWork))
	return locks, own
}

// cutOffHolder returns a hold that gets no further reply, and so lasts until its deadline.
func (g *graceLink) cutOffHolder(name string) impl.Hold {
	locks, own := g.warmProcess()
	hold := mustAcquire(g.t, locks, name)
	own.begin(droppedPackets)
	return hold
}

func (g *graceLink) entries() int {
	fields, err := g.HKeys(ledgerKey)
	succeed(g.t, err)
	return len(fields) - ledgerFields
}

func wantWait(t *testing.T, locks *Locker, name string, want time.Duration) {
	t.Helper()
	began := time.Now()
	succeed(t, locks.Do(within(t, time.Hour), name, noWork))
	if got := time.Since(began); got != want {
		t.Errorf("%s was granted after %v, want %v", name, got, want)
	}
}

func TestGraceIsPaidOnceForAServer(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		first, _ := g.process()
		wantWait(t, first, "job", testGrace)
		second, _ := g.process()
		wantWait(t, second, "job", 0)
		wantWait(t, second, "other", 0)
		if took := handOver(t, second, 5); took != 0 || g.entries() != 0 {
			t.Errorf("the handoffs took %v, and left %d entries", took, g.entries())
		}
	})
}

func TestGraceOutlastsAHolderWhoseKeyIsLost(t *testing.T) {
	for name, lose := range map[string]func(*graceLink){
		"everything":         func(g *graceLink) { g.FlushAll() },
		"the key":            func(g *graceLink) { g.Del("picklock:{job}") },
		"the key, by expiry": func(g *graceLink) { g.FastForward(time.Hour) },
		"the latest writes, in a restart": func(g *graceLink) {
			g.Del("picklock:{job}")
			g.HDel(ledgerKey, "=picklock:{job}")
			g.runID.Add(1)
		},
		"the latest writes, in a failover": func(g *graceLink) {
			g.Del("picklock:{job}")
			g.HDel(ledgerKey, "=picklock:{job}")
			g.replicationID.Add(1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withGraceLink(t, func(t *testing.T, g *graceLink) {
				g.cutOffHolder("job")
				lose(g)
				rival, _ := g.process()
				wantWait(t, rival, "job", testGrace)
				wantWait(t, rival, "job", 0)
			})
		})
	}
}

func TestReleaseOfALostKeyEndsTheGracePeriod(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks, _ := g.warmProcess()
		hold := mustAcquire(t, locks, "job")
		g.Del("picklock:{job}")
		time.AfterFunc(1500*time.Millisecond, func() { _ = hold.Release(t.Context()) })
		wantWait(t, locks, "job", 2*time.Second) // its next heartbeat
	})
}

func TestRefusedCallLeavesTheFormerHoldersEntry(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		g.cutOffHolder("job")
		g.Del("picklock:{job}")
		refused, _ := g.process()
		if _, err := refused.TryAcquire(t.Context(), "job"); !errors.Is(err, ErrGracePeriod) {
			t.Errorf("got %v", err)
		}
		succeed(t, refused.Close()) // waits for the cleanup
		rival, _ := g.process()
		wantWait(t, rival, "job", testGrace)
	})
}

// The grace period of another name settles the tick in which the hold began. Only a renewal keeps its entry.
func TestRenewalKeepsTheEntry(t *testing.T) {
	for _, lostLedger := range []bool{false, true} {
		withGraceLink(t, func(t *testing.T, g *graceLink) {
			locks, own := g.warmProcess()
			hold := mustAcquire(t, locks, "job")
			g.cutOffHolder("other")
			g.Del("picklock:{other}")
			if lostLedger {
				g.Del(ledgerKey)
			}
			rival, _ := g.process()
			wantWait(t, rival, "other", testGrace)
			succeed(t, context.Cause(hold.Context()))
			own.begin(droppedPackets)
			g.Del("picklock:{job}")
			wantWait(t, rival, "job", testGrace)
		})
	}
}

// The first grace period ends just after the data is lost, and proves nothing about the new ledger.
func TestGracePeriodCountsOnlyForItsLedger(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		early, _ := g.process()
		_, _ = early.TryAcquire(t.Context(), "other")
		time.Sleep(testGrace - time.Second)
		g.FlushAll()
		late, _ := g.process()
		wantWait(t, late, "job", testGrace)
	})
}

func TestImpatientCallsGetThroughTheGracePeriod(t *testing.T) {
	for name, try := range map[string]func(*testing.T, *Locker) (impl.Hold, error){
		"TryAcquire": func(t *testing.T, l *Locker) (impl.Hold, error) { return l.TryAcquire(t.Context(), "job") },
		"Acquire": func(t *testing.T, l *Locker) (impl.Hold, error) {
			return l.Acquire(within(t, time.Millisecond), "job")
		},
	} {
		t.Run(name, func(t *testing.T) {
			withGraceLink(t, func(t *testing.T, g *graceLink) {
				log := &messageCounter{message: "lock waits for a former holder to stop"}
				locks, _ := g.process(WithLogger(slog.New(slog.NewTextHandler(log, nil))))
				for began := time.Now(); time.Since(began) < testGrace; time.Sleep(700 * time.Millisecond) {
					asked := time.Now()
					_, err := try(t, locks)
					if !errors.Is(err, ErrGracePeriod) || errors.Is(err, ErrTaken) || time.Since(asked) > time.Millisecond {
						t.Fatalf("got %v after %v", err, time.Since(asked))
					}
					wantTimeLeft(t, err, testGrace-asked.Sub(began))
				}
				hold, err := try(t, locks)
				succeed(t, err)
				succeed(t, hold.Release(t.Context()))
				if log.Load() != 1 {
					t.Errorf("the wait was logged %d times", log.Load())
				}
			})
		})
	}
}

func TestRefusalByAHolderIsNoGracePeriod(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks, _ := g.warmProcess()
		hold := mustAcquire(t, locks, "job")
		_, err := locks.TryAcquire(t.Context(), "job")
		if !errors.Is(err, ErrTaken) || errors.Is(err, ErrGracePeriod) {
			t.Errorf("got %v", err)
		}
		succeed(t, hold.Release(t.Context()))
	})
}

func TestCloseEndsTheGracePeriod(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks, _ := g.process()
		began := time.Now()
		time.AfterFunc(time.Second/2, func() { _ = locks.Close() })
		err := locks.Do(t.Context(), "job", noWork)
		succeed(t, locks.Close())
		if !errors.Is(err, ErrClosed) || time.Since(began) != time.Second/2 || g.Exists("picklock:{job}") {
			t.Errorf("got %v after %v, and the keys %v", err, time.Since(began), g.Keys())
		}
	})
}

func TestEndOfAGracePeriodSurvivesAnOutage(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks, own := g.process()
		_, _ = locks.TryAcquire(t.Context(), "job")
		time.Sleep(testGrace - time.Second)
		own.begin(closedConnections)
		time.Sleep(5 * time.Second)
		own.outage.Store(int32(noOutage))
		time.Sleep(5 * time.Second)
		wantWait(t, locks, "job", 0)
	})
}

// A former primary can give out tokens after the key was won. They come from the clock.
func TestTokenIsDrawnAfterTheGracePeriod(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks, _ := g.process()
		hold := mustAcquire(t, locks, "job")
		if age := time.Since(time.UnixMicro(hold.Token())); age > time.Millisecond {
			t.Errorf("the token is %v old", age)
		}
		succeed(t, hold.Release(t.Context()))
	})
}

func TestLedgerForgetsCrashedHolders(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		survivor, _ := g.warmProcess()
		leader := mustAcquire(t, survivor, "leader")
		for i := range 20 {
			g.cutOffHolder(fmt.Sprint("order:", i))
		}
		if g.entries() != 21 {
			t.Fatalf("%d entries for 21 holds", g.entries())
		}
		time.Sleep(time.Minute)
		wantWait(t, survivor, "job", 0)
		time.Sleep(testGrace + time.Second)
		if g.entries() != 1 || g.HGet(ledgerKey, "=picklock:{leader}") == "" {
			t.Errorf("%d entries are left, want only the leader's", g.entries())
		}
		succeed(t, leader.Release(t.Context()))
	})
}

func TestGraceRefusesWhatCannotBeSafe(t *testing.T) {
	single := connect(t, redis.UniversalOptions{Addrs: []string{"127.0.0.1:1"}})
	cluster := connect(t, redis.UniversalOptions{Addrs: []string{"127.0.0.1:1", "127.0.0.1:2"}})
	sentinel := connect(t, redis.UniversalOptions{Addrs: []string{"127.0.0.1:1"}})
	sentinel.(*redis.Client).Options().Addr = "FailoverClient" // NewFailoverClient would look that up in the DNS
	pipeliner, err := sentinel.AutoPipeline()
	succeed(t, err)
	for client, want := range map[redis.UniversalClient]error{
		single: nil, opaque{single}: nil,
		cluster: goredis.ErrGraceOnCluster, opaque{cluster}: goredis.ErrGraceOnCluster,
		sentinel: errGraceWithoutReplicas, opaque{sentinel}: errGraceWithoutReplicas, pipeliner: errGraceWithoutReplicas,
	} {
		if _, err := New(client, WithGrace(defaultLease)); !errors.Is(err, want) {
			t.Errorf("%T: got %v, want %v", client, err, want)
		}
	}
	newLocker(t, sentinel, WithGrace(defaultLease), WithReplicas(1))
	for _, grace := range []time.Duration{-time.Second, defaultLease - 1} {
		if _, err := New(single, WithGrace(grace)); err == nil || !strings.Contains(err.Error(), "at least the lease") {
			t.Errorf("a grace of %v: %v", grace, err)
		}
	}
	late := new(opaque)
	locks := newLocker(t, late, WithGrace(defaultLease))
	late.UniversalClient = cluster
	if err := locks.Do(t.Context(), "job", noWork); !errors.Is(err, goredis.ErrGraceOnCluster) {
		t.Errorf("a wrapper that gets a Cluster later: %v", err)
	}
}

func TestGraceRefusesAServerWithoutInfo(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0), WithGrace(defaultLease))
		err := locks.Do(within(t, time.Millisecond), "job", noWork)
		succeed(t, locks.Close())
		if !errors.Is(err, goredis.ErrNoInfo) || errors.Is(err, context.DeadlineExceeded) || l.Exists("picklock:{job}") {
			t.Errorf("got %v, and the keys %v", err, l.Keys())
		}
	})
}
