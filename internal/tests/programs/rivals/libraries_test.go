package rivals

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log"
	"math"
	"net"
	"slices"
	"sync/atomic"
	"time"

	bsm "github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"

	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
)

const lease = 10 * time.Second

// library makes clients, as a process would.
type library struct {
	name    string
	connect func(s *servers) (client, error)
}

// client makes a contender for a name. Its contenders share its connections.
type client func(name string) contender

// contender runs work under the lock.
type contender func(ctx context.Context, work func()) error

// backends has the libraries for each server, picklock's first.
var backends = [][]library{
	{{"`redislock.New`", redisLocker}, {"redsync", redsyncMutex}, {"bsm/redislock", bsmLock}, {"rueidislock", rueidisLock}},
	{{"`zklock.Connect`", zooKeeperLocker}, {"go-zookeeper", zooKeeperRecipe}},
}

var backendNames = []string{"redis", "zookeeper"}

type locker interface {
	Do(ctx context.Context, name string, work func(context.Context, int64) error) error
	Close() error
}

func fromLocker(s *servers, locks locker) client {
	s.closers = append(s.closers, func() { _ = locks.Close() })
	return func(name string) contender {
		return func(ctx context.Context, work func()) error {
			return locks.Do(ctx, name, func(context.Context, int64) error {
				work()
				return nil
			})
		}
	}
}

func redisLocker(s *servers) (client, error) {
	locks, err := redislock.New(s.goRedis(), redislock.WithLease(lease))
	if err != nil {
		return nil, err
	}
	return fromLocker(s, locks), nil
}

func zooKeeperLocker(s *servers) (client, error) {
	locks, err := zklock.Connect([]string{s.zooKeeper}, zklock.WithSessionTimeout(lease), zklock.WithDialer(s.dialZooKeeper))
	if err != nil {
		return nil, err
	}
	return fromLocker(s, locks), nil
}

// redsyncMutex has the default pauses of 50 to 250 ms, but never gives up.
func redsyncMutex(s *servers) (client, error) {
	pools := redsync.New(goredis.NewPool(s.goRedis()))
	return func(name string) contender {
		mutex := pools.NewMutex(name, redsync.WithExpiry(lease), redsync.WithTries(math.MaxInt))
		return func(ctx context.Context, work func()) error {
			if err := mutex.LockContext(ctx); err != nil {
				return err
			}
			work()
			_, err := mutex.Unlock()
			return err
		}
	}, nil
}

// bsmLock needs a retry strategy, since by default it does not wait.
func bsmLock(s *servers) (client, error) {
	locks := bsm.New(s.goRedis())
	return func(name string) contender {
		return func(ctx context.Context, work func()) error {
			backoff := bsm.ExponentialBackoff(16*time.Millisecond, 128*time.Millisecond)
			lock, err := locks.Obtain(ctx, name, lease, &bsm.Options{RetryStrategy: backoff})
			if err != nil {
				return err
			}
			work()
			return lock.Release(context.Background())
		}
	}, nil
}

// rueidisLock has the options that its README gives for one server. Its timeout of 20 ms for a request is too short for
// 160 contenders on a small machine.
func rueidisLock(s *servers) (client, error) {
	locks, err := rueidislock.NewLocker(rueidislock.LockerOption{
		KeyMajority: 1, NoLoopTracking: true, KeyValidity: lease, TryNextAfter: time.Second,
		ClientOption: rueidis.ClientOption{
			InitAddress: []string{s.redis},
			DialCtxFn: func(ctx context.Context, address string, _ *net.Dialer, _ *tls.Config) (net.Conn, error) {
				return s.dial(ctx, "tcp", address)
			},
		},
	})
	if err != nil {
		return nil, err
	}
	s.closers = append(s.closers, locks.Close)
	return func(name string) contender {
		return func(ctx context.Context, work func()) error {
			_, release, err := locks.WithContext(ctx, name)
			if err == nil {
				work()
				release()
			}
			return err
		}
	}, nil
}

func zooKeeperRecipe(s *servers) (client, error) {
	quiet := zk.WithLogger(log.New(io.Discard, "", 0))
	conn, _, err := zk.Connect([]string{s.zooKeeper}, lease, zk.WithDialer(s.dialZooKeeper), quiet)
	if err != nil {
		return nil, err
	}
	s.closers = append(s.closers, conn.Close)
	return func(name string) contender {
		lock := zk.NewLock(conn, "/"+name, zk.WorldACL(zk.PermAll))
		return func(_ context.Context, work func()) error {
			if err := lock.Lock(); err != nil {
				return err
			}
			work()
			return lock.Unlock()
		}
	}, nil
}

// servers makes connections, and counts their requests, pings included.
type servers struct {
	redis, zooKeeper string
	requests         atomic.Int64
	closers          []func()
}

func (s *servers) goRedis() *redis.Client {
	client := redis.NewClient(&redis.Options{Addr: s.redis, Dialer: s.dial})
	s.closers = append(s.closers, func() { _ = client.Close() })
	return client
}

func (s *servers) closeClients() {
	for _, closeClient := range slices.Backward(s.closers) {
		closeClient()
	}
	s.closers = nil
}

func (s *servers) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return countedConn{conn.(*net.TCPConn), &s.requests}, nil
}

func (s *servers) dialZooKeeper(network, address string, _ time.Duration) (net.Conn, error) {
	return s.dial(context.Background(), network, address)
}

type countedConn struct {
	*net.TCPConn
	requests *atomic.Int64
}

// Write counts each command of a Redis pipeline. go-zookeeper writes one request at a time.
func (c countedConn) Write(p []byte) (int, error) {
	c.requests.Add(int64(1 + bytes.Count(p, []byte("\r\n*"))))
	return c.TCPConn.Write(p)
}
