package runner

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
)

// requestsOfAcquire is a lock that makes them, and then fails.
type requestsOfAcquire func(ctx context.Context) error

func (ask requestsOfAcquire) Lock(ctx context.Context) error {
	return errors.Join(errors.New("no lock"), ask(ctx))
}

func (ask requestsOfAcquire) TryLock(ctx context.Context) (bool, error) { return false, ask.Lock(ctx) }

func (ask requestsOfAcquire) TryLockFor(ctx context.Context, _ time.Duration) (bool, error) {
	return ask.TryLock(ctx)
}

func (requestsOfAcquire) Unlock(context.Context) error { return nil }

func createsNode(path string, acl []zk.ACL) func(impl.Environment) error {
	return func(env impl.Environment) error {
		_, err := env.ZooKeeper.Create(path, nil, 0, acl)
		return err
	}
}

func readsTime(env impl.Environment) error {
	conn, err := env.Dial(env.Context, "tcp", env.TimeServer)
	if err != nil {
		return err
	}
	_, writeErr := conn.Write([]byte("time"))
	_, readErr := conn.Read(make([]byte, 64))
	return errors.Join(writeErr, readErr, conn.Close())
}

func TestOnlyAnAnswerOfTheLocksServerIsContention(t *testing.T) {
	chance.Prepare(t)
	for _, c := range []struct {
		name, server string
		ask          func(impl.Environment) error
		want         bool
	}{
		{"node-exists", scenarios.ZooKeeperMachine, createsNode("/zookeeper", zk.WorldACL(zk.PermAll)), true},
		{"invalid-acl", scenarios.ZooKeeperMachine, createsNode("/lock", nil), false},
		{"only-the-time", scenarios.RedisMachine, readsTime, false},
	} {
		Register(impl.Entry{
			Name: c.name, Backend: c.server, Library: true,
			New: func(env impl.Environment, _ impl.Settings) (impl.Lock, error) {
				return requestsOfAcquire(func(context.Context) error { return c.ask(env) }), nil
			},
		})
		s, err := scenarios.Parse("s.yaml", []byte("name: s\nclients: 1\nuntil: 2s\nserver: "+c.server+
			"\nprogram: {c1: [wait 100ms, lock, unlock]}"))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := Finish(t, Setup{Scenario: s, Implementation: c.name, Seed: 1, WorkloadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		events := outcome.Timeline.Events
		failed := slices.IndexFunc(events, func(e history.Event) bool { return e.F == history.Acquire && e.Error != "" })
		if failed < 0 {
			t.Fatalf("%s: no acquire has failed", c.name)
		}
		t.Log(events[failed].Error)
		if events[failed].Contended != c.want {
			t.Errorf("%s: contended is %v after %q", c.name, !c.want, events[failed].Error)
		}
	}
}
