package libraries

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/redis/rueidis"

	"github.com/picklock-dev/picklock"
)

// TestClusterGoRedis runs bsm/redislock through go-redis's ClusterClient.
func TestClusterGoRedis(t *testing.T) {
	picklock.Test(t, picklock.Lock{
		Lease: time.Second, Cluster: true, ServerVersion: "redis 8.8",
		New: func(m *picklock.Machine) (picklock.Mutex, error) {
			client := redislock.New(m.Cluster())
			var held *redislock.Lock
			return picklock.Mutex{
				Lock: func(ctx context.Context) (err error) {
					retry := redislock.LinearBackoff(m.Lease() / 20)
					held, err = client.Obtain(ctx, m.Key(), m.Lease(), &redislock.Options{RetryStrategy: retry})
					return err
				},
				Unlock: func(ctx context.Context) error { return held.Release(ctx) },
				Taken: func(err error) bool {
					return errors.Is(err, redislock.ErrNotObtained) || errors.Is(err, context.DeadlineExceeded)
				},
			}, nil
		},
	})
}

// TestClusterRueidis runs a SET NX and DELIFEQ lock through rueidis, which detects the cluster by itself.
func TestClusterRueidis(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, Cluster: true, ServerVersion: "valkey 9.1", New: valkeyLock})
}

func valkeyLock(m *picklock.Machine) (picklock.Mutex, error) {
	client, err := rueidis.NewClient(rueidis.ClientOption{
		InitAddress: m.Servers(), ConnWriteTimeout: time.Second,
		DialCtxFn: func(ctx context.Context, address string, _ *net.Dialer, _ *tls.Config) (net.Conn, error) {
			return m.Dial(ctx, "tcp", address)
		},
	})
	if err != nil {
		return picklock.Mutex{}, err
	}
	m.Cleanup(client.Close)
	do := func(ctx context.Context, command rueidis.Completed) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return client.Do(ctx, command).Error()
	}
	var token string
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			for ; ; time.Sleep(m.Lease() / 20) {
				token = rand.Text()
				set := client.B().Set().Key(m.Key()).Value(token).Nx().Px(m.Lease()).Build()
				if err := do(ctx, set); !rueidis.IsRedisNil(err) {
					return err
				}
			}
		},
		Unlock: func(ctx context.Context) error {
			return do(ctx, client.B().Arbitrary("DELIFEQ").Keys(m.Key()).Args(token).Build())
		},
	}, nil
}
