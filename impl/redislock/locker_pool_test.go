package redislock

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// clientWithPipelinePool has a separate pool for pipelines, and counts its dials.
func (l *link) clientWithPipelinePool(dials *atomic.Int32) *redis.Client {
	client := l.clientWith(redis.Options{
		PipelinePoolSize: 10,
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			dials.Add(1)
			return l.dial(ctx, network, address)
		},
	})
	if client.PoolStats().PipelineStats == nil {
		l.t.Fatal("the client has only one pool")
	}
	return client
}

func TestRenewalsUseTheMainPool(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		var dials atomic.Int32
		client := l.clientWithPipelinePool(&dials)
		hold := mustAcquire(t, newLocker(t, client), "job")
		time.Sleep(2 * defaultLease)
		succeed(t, hold.Release(t.Context()))
		if dials.Load() != 1 || inUse(client) != 0 {
			t.Errorf("%d dials, and %d connections still in use", dials.Load(), inUse(client))
		}
	})
}

func TestRenewalOnTheMainPoolKeepsTheClientsRetries(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		hold := mustAcquire(t, newLocker(t, l.clientWithPipelinePool(new(atomic.Int32))), "job")
		first := hold.Deadline()
		l.dropReply.Store(true)
		time.Sleep(defaultLease/3 + defaultLease/15) // the Locker's own retry comes later
		if !hold.Deadline().After(first) {
			t.Error("a broken connection has failed the renewal")
		}
		succeed(t, hold.Release(t.Context()))
	})
}

// The application's dials to a silent primary have taken the whole pool of a Sentinel client.
func TestHoldSurvivesAPoolOfHangingDials(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		const pool = 2
		client := l.clientWith(redis.Options{
			PoolSize: pool, PoolTimeout: time.Hour, DialTimeout: time.Minute, MaxRetries: -1,
		})
		client.Options().Addr = "FailoverClient" // as NewFailoverClient sets it
		hold := mustAcquire(t, newLocker(t, client), "job")
		l.begin(closedConnections)
		_ = client.Ping(t.Context()) // removes the idle connection
		l.begin(droppedPackets)
		for range pool {
			go client.Ping(t.Context())
		}
		time.Sleep(time.Second)
		l.outage.Store(int32(noOutage))
		time.Sleep(2 * defaultLease)
		succeed(t, context.Cause(hold.Context()))
	})
}

func TestWithoutReentry(t *testing.T) {
	withLink(t, func(t *testing.T, l *link) {
		locks := newLocker(t, l.client(0), WithoutReentry())
		succeed(t, locks.Do(t.Context(), "job", func(ctx context.Context, _ int64) error {
			if _, err := locks.TryAcquire(ctx, "job"); !errors.Is(err, ErrTaken) {
				t.Errorf("a call with the hold's context gets %v", err)
			}
			return nil
		}))
	})
}
