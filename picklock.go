package picklock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/internal/base/declared"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

// Lock is a distributed lock to test: how to make one, and what it guarantees beyond mutual exclusion. It is held to
// what it guarantees.
type Lock struct {
	// New makes the lock as a program on machine m would. Each thread of each machine has one of its own. It may
	// connect.
	New func(m *Machine) (Mutex, error)
	// Lease is how long a hold lasts that nobody renews; on ZooKeeper it is the session's time-out. 10 s when zero.
	Lease time.Duration
	// Recovery is how long the client may need to work again after a fault, such as the time for which its circuit breaker
	// stays open. Errors in that time are no violation, and waiters get that much longer.
	Recovery time.Duration
	// Servers is how many independent Redis servers keep the lock, for one that counts a majority; 1 when zero.
	Servers int
	// ZooKeeper says that the lock is kept there and not on Redis.
	ZooKeeper bool
	// Cluster says that the lock is kept on a Redis Cluster of three shards. See [Machine.Cluster].
	Cluster bool
	// ServerVersion is the flavour and release of Redis, such as "redis 7.2", "redis 8.8" or "valkey 9.1". When it is
	// empty, the server accepts the commands of all releases and reports Redis 7.0.15.
	// A release of ZooKeeper, such as "zookeeper 3.8", only decides whether a sequence counter wraps or stays at its end.
	ServerVersion string

	Renews    bool // a hold is extended until its unlock, for as long as its holder lives
	Reentrant bool // a holder may lock again, and as many unlocks free the lock
	Fair      bool // waiters acquire in the order of their requests
	CleansUp  bool // an acquire that was cancelled leaves nothing behind for others to wait for
	// Replicated says that a replica has heard of each hold before its holder is told, as by WAIT, so that the hold
	// survives when that takes the place of a server. Then each server has a replica in all scenarios of the suite. On
	// ZooKeeper that is always so; it has all of them run on an ensemble.
	Replicated bool
	// SharedHandle says that goroutines may contend through one Mutex, as through a sync.Mutex. Some scenarios then call
	// New once for each machine, and its functions from several goroutines.
	SharedHandle bool

	// ReadWrite says that the Mutex has RLock and RUnlock, Extends that it has Extend.
	ReadWrite, Extends bool
	// Permits makes the lock a semaphore that so many clients may hold at once. New takes it from [Machine.Permits].
	Permits int
	// Keys is the most keys that one hold takes. With 1, clients also use different values of [Machine.Key], which must
	// not disturb each other. With more, Lock takes all of [Machine.Keys] or none.
	Keys int

	// Queries says that the Mutex has IsLocked, IsHeld or both.
	Queries bool
	// Downgrades says that the writer of a ReadWrite lock may also call RLock, and release the two in either order.
	Downgrades bool
	// These say which parts of a [Request] an acquire may state for itself. The Mutex then has With. With KeyPerCall a
	// thread may hold several keys at once.
	LeasePerCall, PermitsPerCall, KeyPerCall bool

	// Strict names the warnings that fail the test, such as "ignores-context", or "all". See docs/reference/verdicts.md.
	Strict []string
	// Known lists the defects and warnings that are accepted for now. Any other fails the test. See
	// docs/guides/defects.md.
	Known []Defect

	// Unconfined lets the code under test change real files and open real connections. Without it, Linux refuses such
	// connections, and changes outside t.TempDir, os.TempDir and Writable. On any system, the instrumented build refuses
	// writes to connections that were opened before. A refusal makes the result unknown.
	Unconfined bool
	// Confined states the default, and overrides Unconfined.
	Confined bool
	// Writable lists further files and directories that confined code may change.
	Writable []string
}

// Mutex is what a test does with a lock. Lock and Unlock must be there; the other fields are for locks that can do
// more. Each is called by one goroutine at a time, unless the Lock has SharedHandle.
type Mutex struct {
	// Lock waits for the lock until ctx ends. A nil error means that it is held. The hold must then outlast ctx,
	// as with a caller's "defer cancel()", or else the lock must close Lost when ctx ends.
	Lock func(ctx context.Context) error
	// Unlock gives one hold back. An error means that the lock may still be there; some scenarios then call it again.
	Unlock func(ctx context.Context) error

	// TryLock makes one attempt, and reports false when somebody else has the lock.
	TryLock func(ctx context.Context) (bool, error)
	// Taken reports whether an error of Lock says that somebody else has the lock. Lock is then called again.
	// Without a fault, any other error before the end of ctx gets the warning undeclared-error.
	Taken func(err error) bool
	// Until is when the present hold ends by itself, as the lock sees it and package time shows it. Without it a hold is
	// relied on for the lease, from the request that won it, or until its unlock if the lock renews.
	Until func() time.Time
	// Lost is closed when the present hold is known to be gone. A lock that renews must close it before another can get
	// in, unless its own machine is paused: a leader that it has elected goes on until then.
	Lost func() <-chan struct{}
	// Token is the fencing token of the present hold.
	Token func() int64

	// RLock, RUnlock and the optional TryRLock are Lock, Unlock and TryLock for a reader. See [Lock.ReadWrite].
	RLock, RUnlock func(ctx context.Context) error
	TryRLock       func(ctx context.Context) (bool, error)
	// RUntil and RLost are Until and Lost of the read hold of a lock that [Lock.Downgrades], which can have both at once.
	RUntil func() time.Time
	RLost  func() <-chan struct{}
	// Extend gives the present hold a full lease from now, and must fail if the hold is gone. See [Lock.Extends].
	Extend func(ctx context.Context) error

	// IsLocked reports whether the lock is taken, so that Lock would have to wait for a release. IsHeld reports whether
	// this Mutex holds it, as a reader or otherwise. See [Lock.Queries].
	IsLocked, IsHeld func(ctx context.Context) (bool, error)

	// With returns the Mutex for one acquire and its release. If it is set, the other fields are not used. It is called
	// before each acquire, also a nested one, and must not connect. See [Lock.LeasePerCall].
	With func(Request) Mutex

	// Section is your own critical section. It runs on a goroutine of its own whenever a holder that is no reader works,
	// and Unlock waits for it. ctx is cancelled when the hold expires or is lost. Report with [Machine.Failf].
	Section func(ctx context.Context)

	ownClock bool // Until is a reading of the machine's clock, not of package time
}

// Machine is where a lock runs: a simulated machine that looks like any other to the code on it.
type Machine struct {
	env       impl.Environment
	settings  impl.Settings
	leaseRead *atomic.Bool
	callback  bool   // its Mutex is made by Callback
	subject   string // "Job" or "Leader"; "" for a lock
}

// Name is the machine's, such as "c1".
func (m *Machine) Name() string { return m.env.Machine }

// Owner is who makes the lock: a thread of a process of this machine. A machine that restarts can be the same again.
func (m *Machine) Owner() impl.Owner { return m.settings.Owner }

// Key is the name of the lock: all machines use the same, but see [Lock.Keys].
// On ZooKeeper it is a path, such as /job.
func (m *Machine) Key() string { return m.settings.Name }

// Lease is the lease to ask for. It is not always that of the Lock: some scenarios need a long one.
func (m *Machine) Lease() time.Duration {
	m.leaseRead.Store(true)
	return m.settings.Lease
}

// Servers are the addresses of the servers that keep the lock, for Dial.
func (m *Machine) Servers() []string { return m.env.Servers }

// Dial opens a connection to a server. It has the signature of net.Dialer.DialContext, so that any client library can
// take it.
func (m *Machine) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return m.env.Dial(ctx, network, address)
}

// Redis connects go-redis to the server that keeps the lock. In the suite's production scenarios it has go-redis's
// default retries, protocol and timeouts; in the others no retries, RESP2 and timeouts of 2 s. Options that change sets
// apply in all of them.
func (m *Machine) Redis(change ...func(*redis.Options)) *redis.Client { return m.Redises(change...)[0] }

// Redises connects go-redis to each of the servers that keep the lock.
func (m *Machine) Redises(change ...func(*redis.Options)) []*redis.Client {
	var clients []*redis.Client
	for _, server := range m.env.Servers {
		options := linkedRedis().Options(m.env, server)
		for _, f := range change {
			f(options)
		}
		client := linkedRedis().New(m.env.Context, options)
		m.Cleanup(func() { _ = client.Close() })
		clients = append(clients, client)
	}
	return clients
}

// Failover is what go-redis needs to ask a Redis Sentinel for the primary instead, see [redis.NewFailoverClient]. Any
// other client finds a Sentinel at port 26379 of each server, and the name of the primary there is that of the server.
func (m *Machine) Failover() *redis.FailoverOptions {
	server, _, _ := strings.Cut(m.env.Servers[0], ":")
	o := linkedRedis().Options(m.env, "")
	return &redis.FailoverOptions{
		MasterName: server, SentinelAddrs: []string{server + ":26379"}, Dialer: m.env.Dial,
		Protocol: o.Protocol, DisableIdentity: true, PoolSize: o.PoolSize, DialerRetries: o.DialerRetries,
		MaxRetries: o.MaxRetries, MinRetryBackoff: max(o.MinRetryBackoff, 0), MaxRetryBackoff: max(o.MaxRetryBackoff, 0),
		ReadTimeout: o.ReadTimeout, WriteTimeout: o.WriteTimeout, DialTimeout: o.DialTimeout,
		PipelinePoolSize: o.PipelinePoolSize,
	}
}

// ZooKeeper is the machine's connection to ZooKeeper. All threads of the machine share its session.
func (m *Machine) ZooKeeper() *zk.Conn {
	if m.env.ZooKeeper == nil {
		panic("there is no ZooKeeper: set ZooKeeper in the Lock")
	}
	return m.env.ZooKeeper.(interface{ Library() *zk.Conn }).Library()
}

// Clock is the machine's clock, which may be wrong and may jump. In the instrumented build package time shows it too.
func (m *Machine) Clock() clockwork.Clock { return m.env.Clock }

// Random is where to take the bytes of unique tokens from. Package crypto/rand serves as well.
func (m *Machine) Random() io.Reader { return m.env.Random }

// Cleanup has f called when the machine ends. f sees the variables of the process that has ended.
func (m *Machine) Cleanup(f func()) { context.AfterFunc(m.env.Context, linked().Inherit(f)) }

// Environment is what the locks of this module ask of a machine, see Of.
func (m *Machine) Environment() impl.Environment {
	env := m.env
	if env.ZooKeeper != nil {
		return env
	}
	for _, client := range m.Redises() {
		env.Redises = append(env.Redises, linkedRedis().FromGoRedis(client))
	}
	if len(env.Redises) == 1 {
		env.Redis = env.Redises[0]
	}
	return env
}

// check reports what no scenario can be made for.
func (l Lock) check() error {
	if err := l.checkRedis("Lock"); err != nil {
		return err
	}
	switch {
	case l.New == nil:
		return errors.New("the Lock has no New, which makes the lock on a machine")
	case l.Lease < time.Millisecond || l.Lease > time.Hour:
		return fmt.Errorf("the Lock has a Lease of %v: want 1ms to 1h", l.Lease)
	case l.Recovery < 0 || l.Recovery > time.Hour:
		return fmt.Errorf("the Lock has a Recovery of %v: want 0 to 1h", l.Recovery)
	case l.ZooKeeper && l.Extends:
		return errors.New("the Lock has ZooKeeper and Extends, but a session has no lease to extend: leave Extends out")
	case l.ZooKeeper && l.LeasePerCall:
		return errors.New("the Lock has ZooKeeper and LeasePerCall, but a session has one timeout: leave LeasePerCall out")
	}
	if err := l.entry("").Guarantees.Check(); err != nil {
		return fmt.Errorf("the Lock has %w", err)
	}
	return nil
}

// entry describes the lock to the scenarios.
func (l Lock) entry(name string) *impl.Entry {
	pause := min(max(l.Lease/1000, time.Millisecond), 10*time.Millisecond)
	e := &impl.Entry{
		Name: name, Backend: "redis", Library: true, Servers: l.Servers > 1, ServerVersion: l.ServerVersion,
		Lease: l.Lease, Recovery: l.Recovery, Confined: l.Confined || !l.Unconfined, Writable: l.Writable,
		Guarantees: impl.Guarantees{
			Leased: true, Reentrant: l.Reentrant, Fair: l.Fair, Renewed: l.Renews, CleansUp: l.CleansUp,
			Replicated: l.Replicated, Cluster: l.Cluster, SharedHandle: l.SharedHandle,
			ReadWrite: l.ReadWrite, Extends: l.Extends, Permits: l.Permits, Keys: l.Keys,
			Queries: l.Queries, Downgrades: l.Downgrades,
			LeasePerCall: l.LeasePerCall, PermitsPerCall: l.PermitsPerCall, KeyPerCall: l.KeyPerCall,
		},
		New: func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
			m := &Machine{env: env, settings: settings, leaseRead: new(atomic.Bool)}
			mutex, err := l.New(m)
			if err != nil {
				return nil, err
			}
			with := mutex.With
			if err := l.checkWith(mutex); err != nil {
				return nil, err
			} else if with != nil {
				mutex = with(m.request(declared.Request{}))
			}
			if err := l.checkMutex(mutex); err != nil {
				return nil, err
			}
			return &handle{
				Mutex: mutex, with: with, machine: m, clock: env.Clock, never: make(chan struct{}),
				pause: pause, pacer: declared.PacerOf(env.Context),
			}, nil
		},
	}
	if l.KeyPerCall {
		e.Guarantees.Keys = cmp.Or(l.Keys, 1)
	}
	if l.ZooKeeper {
		e.Backend = "zookeeper"
	}
	return e
}

// handle makes a lock for scenarios out of a Mutex.
type handle struct {
	Mutex
	with  func(Request) Mutex
	clock clockwork.Clock
	pause time.Duration // until a lock that has refused is asked again
	pacer declared.Pacer

	machine *Machine
	never   chan struct{} // is not closed
}

func (h *handle) Traits() declared.Traits {
	return declared.Traits{
		TryLock: h.Mutex.TryLock != nil, Token: h.Mutex.Token != nil, Callback: h.machine.callback,
		IsLocked: h.IsLocked != nil, IsHeld: h.IsHeld != nil, PerCall: h.with != nil,
		IgnoresLease: !h.machine.leaseRead.Load(), Taken: h.Taken != nil,
	}
}

func (h *handle) IsRefusal(err error) bool { return err != nil && h.Taken != nil && h.Taken(err) }

func (h *handle) Lock(ctx context.Context) error {
	for pause := h.pause; ; {
		began := h.pacer.Elapsed()
		err := h.Mutex.Lock(ctx)
		if ctx.Err() != nil || !h.IsRefusal(err) {
			return err
		}
		pause = h.pauseAfterRefusal(ctx, pause, h.pacer.Elapsed()-began)
	}
}

func (h *handle) TryLock(ctx context.Context) (bool, error) {
	if h.Mutex.TryLock != nil {
		return h.Mutex.TryLock(ctx)
	}
	return h.TryLockFor(ctx, declared.TryTimeout)
}

func (h *handle) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	limited, done := limitWait(ctx, wait)
	err := h.Lock(limited)
	defer done(err == nil)
	if h.IsRefusal(err) || limited.Err() != nil && ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded) {
		return false, nil // it has waited in vain
	}
	return err == nil, err
}

func (h *handle) Unlock(ctx context.Context) error { return h.Mutex.Unlock(ctx) }

// Deadline is when the hold ends, on the clock of the machine. What the lock says is a reading of package time.
func (h *handle) Deadline() time.Time {
	if h.Until == nil {
		return time.Time{}
	}
	until := h.Until()
	if until.IsZero() || h.ownClock {
		return until
	}
	return h.clock.Now().Add(time.Until(until))
}

func (h *handle) Lost() <-chan struct{} {
	if h.Mutex.Lost == nil {
		return nil
	}
	if lost := h.Mutex.Lost(); lost != nil || h.machine.callback {
		return lost
	}
	return h.never // to an application a nil channel is a signal that never comes
}

func (h *handle) CriticalSection() func(context.Context) { return h.Section }

func (h *handle) Token() int64 {
	if h.Mutex.Token == nil {
		return 0
	}
	return h.Mutex.Token()
}

// Of makes a Mutex of a lock that implements impl.Lock, such as those of this module. They take what they need from
// Machine.Environment.
func Of(lock impl.Lock) Mutex {
	m := Mutex{Lock: lock.Lock, Unlock: lock.Unlock, TryLock: lock.TryLock, ownClock: true}
	if l, ok := lock.(impl.Leased); ok {
		m.Until = l.Deadline
	}
	if l, ok := lock.(impl.LossNotifier); ok {
		m.Lost = l.Lost
	}
	if l, ok := lock.(impl.Fenced); ok {
		m.Token = l.Token
	}
	return m
}
