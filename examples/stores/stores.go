// Package stores runs locks of libraries that are not about locks alone, unmodified, in picklock's suite: frameworks and
// stores of keys that have a lock besides. Most connect by themselves and take no dialer, which needs a build with
// machine clocks:
//
//	picklock run --in .
package stores

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	valkeyredis "github.com/kvtools/redis"
	"github.com/kvtools/valkeyrie/store"
	valkeyzk "github.com/kvtools/zookeeper"
	goredis "github.com/redis/go-redis/v9"
	"github.com/samuel/go-zookeeper/zk"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stores/redis"

	"github.com/picklock-dev/picklock"
)

// errTaken says that somebody else has the lock: these locks do not wait.
var errTaken = errors.New("somebody else has the lock")

func isTaken(err error) bool { return errors.Is(err, errTaken) }

// machines counts those that have connected: go-zero shares a client between all who name the same address.
var machines atomic.Int64 //picklock:shared

func init() { logx.Disable() }

// GoZero is the RedisLock of go-zero. It rounds the lease to seconds and adds half a second.
func GoZero(m *picklock.Machine) (picklock.Mutex, error) {
	client := redis.New(fmt.Sprintf("%s-%d:6379", m.Name(), machines.Add(1)), redis.WithHook(dialer{m}))
	var held *redis.RedisLock
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			held = redis.NewRedisLock(client, m.Key())
			held.SetExpire(int(m.Lease() / time.Second))
			won, err := held.AcquireCtx(ctx)
			if err == nil && !won {
				err = errTaken
			}
			return err
		},
		Unlock: func(ctx context.Context) error { _, err := held.ReleaseCtx(ctx); return err },
		Taken:  isTaken,
	}, nil
}

// dialer is a hook of go-redis that connects a machine.
type dialer struct{ machine *picklock.Machine }

func (d dialer) DialHook(goredis.DialHook) goredis.DialHook {
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		return d.machine.Dial(ctx, network, d.machine.Servers()[0])
	}
}

func (dialer) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook { return next }

func (dialer) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}

// ValkeyrieRedis is the lock of Valkeyrie on Redis, with the codec of its tests: with the default one no lock can be given
// back.
func ValkeyrieRedis(m *picklock.Machine) (picklock.Mutex, error) {
	keys, err := valkeyredis.NewWithCodec(context.Background(), m.Servers(), nil, nil)
	if err != nil {
		return picklock.Mutex{}, err
	}
	return valkeyrie(m, keys), nil
}

// ValkeyrieRedisRaw is the same with the default codec.
func ValkeyrieRedisRaw(m *picklock.Machine) (picklock.Mutex, error) {
	keys, err := valkeyredis.New(context.Background(), m.Servers(), nil)
	if err != nil {
		return picklock.Mutex{}, err
	}
	return valkeyrie(m, keys), nil
}

// ValkeyrieZooKeeper is the lock of Valkeyrie on ZooKeeper.
func ValkeyrieZooKeeper(m *picklock.Machine) (picklock.Mutex, error) {
	keys, err := valkeyzk.New(context.Background(), m.Servers(), &valkeyzk.Config{ConnectionTimeout: m.Lease()})
	if err != nil {
		return picklock.Mutex{}, err
	}
	return valkeyrie(m, keys), nil
}

// SamuelZooKeeper is the Lock of the client that many older programs use.
func SamuelZooKeeper(m *picklock.Machine) (picklock.Mutex, error) {
	conn, _, err := zk.Connect(m.Servers(), m.Lease(), zk.WithLogInfo(false))
	if err != nil {
		return picklock.Mutex{}, err
	}
	m.Cleanup(conn.Close)
	lock := zk.NewLock(conn, m.Key(), zk.WorldACL(zk.PermAll))
	return picklock.Mutex{
		Lock:   func(context.Context) error { return lock.Lock() },
		Unlock: func(context.Context) error { return lock.Unlock() },
	}, nil
}

func valkeyrie(m *picklock.Machine, keys store.Store) picklock.Mutex {
	m.Cleanup(func() { _ = keys.Close() })
	var held store.Locker
	var lost <-chan struct{}
	var end context.CancelFunc // of the hold, and of what the lock has started for it
	return picklock.Mutex{
		Lock: func(ctx context.Context) (err error) {
			options := &store.LockOptions{Value: []byte(m.Name()), TTL: m.Lease()}
			if held, err = keys.NewLock(ctx, m.Key(), options); err != nil {
				return err
			}
			var section context.Context
			section, end = context.WithCancel(context.WithoutCancel(ctx)) // the hold outlives the call
			defer context.AfterFunc(ctx, end)()
			lost, err = held.Lock(section)
			return err
		},
		Unlock: func(ctx context.Context) error { defer end(); return held.Unlock(ctx) },
		Lost:   func() <-chan struct{} { return lost },
	}
}
