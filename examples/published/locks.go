package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
)

// The calls return the errors that go-redis would log.
func init() { logging.Disable() }

type design struct {
	name, key string
	connect   func(*impl.Environment) error
	construct constructor
}

type constructor func(impl.Environment, impl.Settings) (impl.Lock, error)

func constructorOf[L impl.Lock](construct func(impl.Environment, impl.Settings) (L, error)) constructor {
	return func(env impl.Environment, settings impl.Settings) (impl.Lock, error) { return construct(env, settings) }
}

// locks lists the designs whose servers were given.
func (o options) locks() []design {
	var locks []design
	if o.redis != "" {
		locks = append(locks,
			//nolint:staticcheck // the example shows its bugs
			design{"redis/getset", "picklock-getset", o.connectRedis, constructorOf(redislock.NewGetSet)},
			design{"redis/getset-repaired", "picklock-repaired", o.connectRedis, constructorOf(redislock.NewRepaired)})
	}
	if o.zooKeeper != "" {
		locks = append(locks,
			//nolint:staticcheck // the example shows its bugs
			design{"zk/fair", "/picklock-fair", o.connectZooKeeper, constructorOf(zklock.NewFair)},
			//nolint:staticcheck // the example compares the two
			design{"zk/fair-repaired", "/picklock-repaired", o.connectZooKeeper, constructorOf(zklock.NewRepaired)})
	}
	return locks
}

// open makes the handle of one worker. It has its own connections, which close when ctx ends.
func (d design) open(ctx context.Context, o options, thread int64) (impl.Lock, error) {
	owner, err := impl.LocalOwner(thread)
	if err != nil {
		return nil, err
	}
	env := impl.Environment{
		Context: ctx, Clock: clockwork.NewRealClock(), Random: rand.Reader, Go: func(f func()) { go f() },
	}
	if err := d.connect(&env); err != nil {
		return nil, err
	}
	return d.construct(env, impl.Settings{Name: d.key, Owner: owner, Lease: o.lease})
}

func (o options) connectRedis(env *impl.Environment) error {
	client := redis.NewClient(&redis.Options{Addr: o.redis})
	context.AfterFunc(env.Context, func() { _ = client.Close() })
	env.Redis = redislock.FromGoRedis(client)
	env.TimeServer = o.timeServer
	env.Dial = new(net.Dialer).DialContext
	return nil
}

func (o options) connectZooKeeper(env *impl.Environment) error {
	dial, grantedTimeout := zklock.WatchTimeout(net.DialTimeout)
	quiet := zk.WithLogger(log.New(io.Discard, "", 0))
	connection, events, err := zk.Connect([]string{o.zooKeeper}, o.lease, zk.WithDialer(dial), quiet)
	if err != nil {
		return err
	}
	context.AfterFunc(env.Context, connection.Close)
	// zk/fair hides its errors, so a wrong address would look like a lock that is always taken.
	if _, _, err := connection.Exists("/"); err != nil {
		return fmt.Errorf("-zookeeper %s: %w", o.zooKeeper, err)
	}
	env.ZooKeeper = connection
	env.SessionEvents = zklock.Watch(events, env.Go).Events()
	env.SessionTimeout = grantedTimeout
	return nil
}
