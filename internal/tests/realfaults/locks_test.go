package realfaults

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// hazard is a kind of fault that some locks do not claim to survive.
type hazard int

const (
	dataLoss     hazard = iota + 1
	failover            // to a Redis replica
	twoPrimaries        // a failover, after which the former primary goes on
	staleServer         // a member of an ensemble answers without a quorum
)

// lock is a configuration that docs/reference/lockers.md recommends, or a mutant of one.
type lock struct {
	label   string // in the manual
	entry   string // in the catalogue
	options map[string]string
	// limits has the anomalies that the guide admits. Any other fails the test.
	limits map[hazard]anomalies
	// needsReplica says that it grants nothing while the primary has no replica.
	needsReplica bool
	connect      func(r *rig, l *lock, from *realserver.Node, name string) acquire
}

type acquire func(context.Context) (hold, error)

// hold is what a client can see of a hold, with either interface.
type hold struct {
	token    int64
	deadline func() time.Time
	lost     <-chan struct{}
	release  func(context.Context) error
}

var (
	renewing    = map[string]string{"renew": "on"}
	clockLimits = map[hazard]anomalies{dataLoss: overlap, failover: overlap, twoPrimaries: overlap}

	counted = &lock{
		label: "setnx-px+counter", entry: "redis/setnx-px", options: map[string]string{"renew": "on", "tokens": "counter"},
		connect: redisHandle,
		limits: map[hazard]anomalies{
			dataLoss: overlap | staleToken, failover: overlap | staleToken, twoPrimaries: overlap | staleToken,
		},
	}
	redlock = &lock{
		label: "redlock", entry: "redis/redlock", options: renewing, connect: redisHandle,
		limits: map[hazard]anomalies{dataLoss: overlap},
	}
	redisLocks = []*lock{
		{label: "locker", entry: "redis/locker", limits: map[hazard]anomalies{twoPrimaries: overlap}, connect: redisLocker()},
		{label: "setnx-px", entry: "redis/setnx-px", options: renewing, limits: clockLimits, connect: redisHandle},
		counted,
		{label: "pubsub", entry: "redis/pubsub", options: renewing, limits: clockLimits, connect: redisHandle},
		{label: "getset-repaired", entry: "redis/getset-repaired", limits: clockLimits, connect: redisHandle},
	}
	replicatedLocks = append([]*lock{{
		label: "locker+replica", entry: "redis/locker", options: map[string]string{"replicas": "1"},
		needsReplica: true, connect: redisLocker(redislock.WithReplicas(1)),
	}}, redisLocks...)

	// readProof has a deadline that any answered read extends.
	readProof = &lock{
		label: "read-proof", entry: "zk/fair-repaired!read-proof", connect: zooKeeperHandle,
		limits: map[hazard]anomalies{staleServer: overlap},
	}
	zooKeeperLocks = []*lock{
		{label: "locker", entry: "zk/locker", connect: zooKeeperLocker},
		{label: "fair-repaired", entry: "zk/fair-repaired", connect: zooKeeperHandle},
		readProof,
		{label: "sync-proof", entry: "zk/fair-repaired!sync-proof", connect: zooKeeperHandle, limits: readProof.limits},
	}
)

func redisLocker(options ...redislock.Option) func(*rig, *lock, *realserver.Node, string) acquire {
	return func(r *rig, _ *lock, from *realserver.Node, name string) acquire {
		locks, err := redislock.New(r.redisClients(from, 0)[0], append(options, redislock.WithLease(r.lease))...)
		r.must(err)
		return fromLocker(r, locks, name)
	}
}

func zooKeeperLocker(r *rig, _ *lock, from *realserver.Node, name string) acquire {
	addresses, dial := r.zooKeeperDialer(from)
	var locks locker
	r.await("a session", func() bool {
		var err error
		locks, err = zklock.Connect(addresses, zklock.WithSessionTimeout(r.lease), zklock.WithDialer(dial))
		if !errors.Is(err, zk.ErrNoServer) { // on a slow machine, Connect can time out
			r.must(err)
		}
		return err == nil
	})
	return fromLocker(r, locks, name)
}

type locker interface {
	Acquire(ctx context.Context, name string) (impl.Hold, error)
	Close() error
}

func fromLocker(r *rig, locks locker, name string) acquire {
	r.t.Cleanup(func() { _ = locks.Close() })
	return func(ctx context.Context) (hold, error) {
		h, err := locks.Acquire(ctx, name)
		if err == nil {
			return hold{h.Token(), h.Deadline, h.Context().Done(), h.Release}, nil
		}
		if ctx.Err() == nil {
			r.t.Errorf("a Locker must wait until the fault has passed, but Acquire returned: %v", err)
		}
		return hold{}, err
	}
}

func redisHandle(r *rig, l *lock, from *realserver.Node, name string) acquire {
	var env impl.Environment
	for _, client := range r.redisClients(from, -1) {
		env.Redis = redislock.FromGoRedis(client)
		env.Redises = append(env.Redises, env.Redis)
	}
	return fromCatalogue(r, l, env, "{"+name+"}")
}

var quiet = log.New(io.Discard, "", 0)

func zooKeeperHandle(r *rig, l *lock, from *realserver.Node, name string) acquire {
	addresses, dial := r.zooKeeperDialer(from)
	dial, granted := zklock.WatchTimeout(dial)
	conn, events, err := zk.Connect(addresses, r.lease, zk.WithDialer(dial), zk.WithLogger(quiet))
	r.must(err)
	r.t.Cleanup(conn.Close)
	return fromCatalogue(r, l, impl.Environment{ZooKeeper: conn, SessionEvents: events, SessionTimeout: granted}, "/"+name)
}

func fromCatalogue(r *rig, l *lock, env impl.Environment, name string) acquire {
	env.Clock, env.Random, env.Go = clockwork.NewRealClock(), rand.Reader, func(f func()) { go f() }
	entry, err := runner.Lookup(l.entry)
	r.must(err)
	handle, err := entry.New(env, impl.Settings{Name: name, Lease: r.lease, Knobs: l.options})
	r.must(err)
	return func(ctx context.Context) (hold, error) {
		if err := handle.Lock(ctx); err != nil {
			return hold{}, err
		}
		h := hold{deadline: handle.(impl.Leased).Deadline, lost: handle.(impl.LossNotifier).Lost(), release: handle.Unlock}
		if entry.Guarantees.Fenced {
			h.token = handle.(impl.Fenced).Token()
		}
		return h, nil
	}
}
