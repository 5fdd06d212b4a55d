package story_test

import (
	"context"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// brokenLock has one bug, chosen by name. A comment "blame: NAME" marks the line that its counterexample must point at.
type brokenLock struct {
	bug, key, token string
	env             impl.Environment
	servers         []*redis.Client
}

func registerBroken(bug, backend string) {
	runner.Register(impl.Entry{
		Name: bug, Backend: backend, Library: true, Servers: true, Guarantees: impl.Guarantees{Leased: true},
		New: func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
			l := &brokenLock{bug: bug, key: settings.Name, token: "token-" + env.Machine, env: env}
			for i := 0; i < len(env.Servers) && env.ZooKeeper == nil; i++ {
				client := redis.NewClient(redisclient.Options(env.Context, env.Dial, env.Servers[i]))
				context.AfterFunc(env.Context, func() { _ = client.Close() })
				l.servers = append(l.servers, client)
			}
			return l, nil
		},
	})
}

func (l *brokenLock) Lock(ctx context.Context) error {
	for {
		if won, err := l.TryLock(ctx); won || err != nil {
			return err
		}
		pause := 100 * time.Millisecond
		if l.bug == "sleeps" {
			pause = time.Hour
		}
		if err := impl.Sleep(ctx, l.env.Clock, pause); err != nil {
			return err
		}
	}
}

func (l *brokenLock) TryLockFor(ctx context.Context, _ time.Duration) (bool, error) {
	return l.TryLock(ctx)
}

func (l *brokenLock) TryLock(ctx context.Context) (bool, error) {
	if z := l.env.ZooKeeper; z != nil {
		flags := int32(zk.FlagEphemeral)
		if l.bug == "no-queue" {
			flags |= zk.FlagSequence
		}
		_, err := z.Create(l.key, nil, flags, zk.WorldACL(zk.PermAll)) // blame: no-queue
		return err == nil, nil
	}
	r := l.servers[0]
	switch l.bug {
	case "overwrites":
		return true, r.Set(ctx, l.key, l.token, time.Second).Err() // blame: overwrites
	case "no-ttl":
		return r.SetNX(ctx, l.key, l.token, 0).Result() // blame: no-ttl
	case "short-ttl":
		return r.SetNX(ctx, l.key, l.token, 50*time.Millisecond).Result() // blame: short-ttl
	case "own-key":
		return r.SetNX(ctx, l.token, 1, time.Second).Result() // blame: own-key
	case "counter":
		return true, r.Incr(ctx, "fence").Err() // blame: counter
	case "fan-out":
		done := make(chan error)
		go func() { done <- r.Set(ctx, l.key, l.token, time.Second).Err() }() // blame: fan-out
		return true, <-done
	case "panics":
		panic(fmt.Sprint("got ", r.Incr(ctx, l.key).Val())) // blame: panics
	}
	for _, r := range l.servers {
		won, err := r.SetNX(ctx, l.key, l.token, time.Second).Result() // blame: sleeps ignores-reply minority
		if won || err != nil || l.bug == "ignores-reply" {
			return err == nil, err
		}
	}
	return false, nil
}

func (l *brokenLock) Unlock(ctx context.Context) error {
	if z := l.env.ZooKeeper; z != nil {
		return z.Delete(l.key+"-typo", -1) // blame: wrong-node
	}
	return l.servers[0].Del(ctx, l.key).Err() // blame: no-owner-check
}
