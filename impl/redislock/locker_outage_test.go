package redislock

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// survives begins an outage, and reports whether the hold outlasts it.
func (l *link) survives(hold impl.Hold, kind outage, length time.Duration) bool {
	l.begin(kind)
	time.Sleep(length)
	l.outage.Store(int32(noOutage))
	time.Sleep(defaultLease)
	return hold.Release(l.t.Context()) == nil
}

// The guide promises half of the lease. The worst outage begins just before a renewal.
func TestHoldSurvivesAnOutageOfHalfTheLease(t *testing.T) {
	const worst = defaultLease/3 - time.Millisecond
	for _, kind := range []outage{closedConnections, droppedPackets} {
		for _, test := range []struct {
			after, length time.Duration
			want          bool
		}{
			{0, defaultLease / 2, true},
			{worst / 2, defaultLease / 2, true},
			{worst, defaultLease / 2, true},
			{worst, defaultLease * 6 / 10, true},
			{worst, defaultLease * 62 / 100, false},
		} {
			withLink(t, func(t *testing.T, l *link) {
				hold := mustAcquire(t, newLocker(t, l.client(0)), "job")
				if time.Sleep(test.after); l.survives(hold, kind, test.length) != test.want {
					t.Errorf("outage of kind %d: %+v", kind, test)
				}
			})
		}
	}
}

// Until it is confirmed, a hold that was handed over is short. The guide promises half a second.
func TestHandoffSurvivesAShortOutage(t *testing.T) {
	for _, kind := range []outage{closedConnections, droppedPackets} {
		for waited := 50 * time.Millisecond; waited <= time.Second; waited += 50 * time.Millisecond {
			withLink(t, func(t *testing.T, l *link) {
				locks := newLocker(t, l.client(0))
				first := mustAcquire(t, locks, "job")
				time.AfterFunc(waited-time.Millisecond, func() { _ = first.Release(t.Context()) })
				if !l.survives(mustAcquire(t, locks, "job"), kind, 500*time.Millisecond) {
					t.Errorf("outage of kind %d after a wait of %v", kind, waited)
				}
			})
		}
	}
}

// knowingThePool(false) removes the safeguards that depend on go-redis's pool.
func knowingThePool(known bool) Option {
	return func(c *config) {
		if !known {
			c.Pool = nil
		}
	}
}

// A firewall forgets the pool's connections. Without new ones, each retry would go to another of those.
func TestHoldSurvivesSilentConnections(t *testing.T) {
	for _, spare := range []bool{true, false} {
		withLink(t, func(t *testing.T, l *link) {
			client := l.client(0)
			hold := mustAcquire(t, newLocker(t, client, knowingThePool(spare)), "job")
			for range 50 {
				go client.BLPop(t.Context(), time.Second, "jobs")
			}
			time.Sleep(2 * time.Second)
			l.begin(droppedPackets)
			l.outage.Store(int32(noOutage))
			if time.Sleep(2 * defaultLease); (hold.Context().Err() == nil) != spare {
				t.Errorf("with new connections: %v; the hold: %v", spare, context.Cause(hold.Context()))
			}
		})
	}
}

func TestManyHoldsShareTheirRenewals(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0))
		var holds []impl.Hold
		for i := range 12 { // a longer pipeline would block on the unbuffered link
			holds = append(holds, mustAcquire(t, locks, fmt.Sprint("shard:", i)))
			time.Sleep(defaultLease / 360)
		}
		l.scripts.Store(0)
		if time.Sleep(defaultLease); l.scripts.Load() > 4 {
			t.Errorf("%d pipelines in one lease", l.scripts.Load())
		}
		l.Del("picklock:{shard:7}")
		time.Sleep(defaultLease / 2)
		for i, hold := range holds {
			if err := context.Cause(hold.Context()); errors.Is(err, ErrLost) != (i == 7) {
				t.Errorf("hold %d: %v", i, err)
			}
		}
	})
}

func TestDoKeepsItsLockAfterTheClientIsClosed(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		client := l.client(0)
		locks := newLocker(t, client)
		succeed(t, locks.Do(t.Context(), "job", func(context.Context, int64) error {
			succeed(t, locks.Close(), client.Close())
			time.Sleep(3 * defaultLease)
			return nil
		}))
	})
}
