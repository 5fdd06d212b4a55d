package redislock

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// failureCounter is a Limiter that counts what a circuit breaker would.
type failureCounter struct {
	openLimiter
	failures atomic.Int64
}

func (c *failureCounter) ReportResult(err error) {
	if _, isReply := errors.AsType[redis.Error](err); err != nil && !isReply {
		c.failures.Add(1)
	}
}

// The primary closes all connections, which go-redis cannot see through TLS. The settings are those of the guide.
func TestHoldSurvivesABrokenPoolWithTheGuidesSettings(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	servers := realserver.NewNetwork(t).Sentinel(time.Minute)
	servers.Primary.Do("ACL", "SETUSER", testUser, "on", ">"+testPassword, "~*", "&*", "+@all")
	counter := new(failureCounter)
	direct := redis.Options{Username: testUser, Password: testPassword, PoolSize: 2, MaxRetries: -1, Limiter: counter}
	terminateTLS(t, servers.Primary.Direct)(&direct)
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == servers.Primary.Addr {
			return (&tls.Dialer{Config: direct.TLSConfig}).DialContext(ctx, network, direct.Addr)
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	clients := map[string]*redis.Client{"a Limiter without retries": redis.NewClient(&direct)}
	for name, o := range map[string]redis.FailoverOptions{
		"few idle connections":           {PoolSize: 80, MaxIdleConns: 8},
		"many retries without a backoff": {PoolSize: 30, MaxRetries: 10, MaxRetryBackoff: -1},
		"no retries":                     {PoolSize: 20, MaxIdleConns: 8, MaxRetries: -1},
	} {
		o.SentinelAddrs, o.MasterName, o.Dialer = servers.Addrs, realserver.PrimaryName, dial
		o.Username, o.Password = testUser, testPassword
		clients[name] = redis.NewFailoverClient(&o)
	}
	for _, client := range clients {
		t.Cleanup(func() { _ = client.Close() })
		fillPool(t, client)
	}
	holds := map[string]impl.Hold{}
	for name, client := range clients {
		holds[name] = mustAcquire(t, newLocker(t, client), name)
	}
	servers.Primary.Do("CLIENT", "KILL", "USER", testUser)
	unrenewed := time.Now().Add(defaultLease)
	for name, hold := range holds {
		realserver.Await(t, "a renewal with "+name, func() bool {
			return hold.Deadline().After(unrenewed) || hold.Context().Err() != nil
		})
		if err := context.Cause(hold.Context()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		_ = hold.Release(t.Context())
	}
	if n := counter.failures.Load(); n == 0 || n > int64(direct.PoolSize) {
		t.Errorf("the Limiter has counted %d failures, want at most one for each of %d connections", n, direct.PoolSize)
	}
}
