package redislock

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// The errors of a Locker, for errors.Is. Package zklock has the same values.
var (
	// ErrTaken means that the lock has another holder, or that a waiter is about to get it. See also ErrGracePeriod.
	ErrTaken = locker.ErrTaken
	// ErrLost means that a hold ended before its release, so a rival may have entered.
	ErrLost = impl.ErrLost
	// ErrReleased is the cause of the context of a hold that was released.
	ErrReleased = locker.ErrReleased
	// ErrClosed is the error of calls, and the cause of contexts, that Close has ended.
	ErrClosed = locker.ErrClosed
)

// ErrGracePeriod means that a call has found the lock free, but that a former holder may still be at work; see
// [Locker] and [WithGrace]. Nobody need be doing the work, so it does not match [ErrTaken]. The error says how long the
// wait still takes; repeat the call then.
var ErrGracePeriod = locker.ErrGracePeriod

// Locker provides named locks on one Redis server, behind Sentinel, or on a Redis Cluster. The locks are fair, renewed,
// fenced, and reentrant through the context. A Locker is safe for concurrent use; a program needs only one.
//
// A server may have lost a holder's key when it has started, been promoted or replaced another, or by a flush or an
// eviction. A free lock is then not granted for up to one lease, and TryAcquire returns ErrGracePeriod. Evictions of
// other keys cost nothing, except in cluster mode: there a shard grants no free lock while it keeps evicting.
//
// A paused holder, or a former primary that goes on, can still let two holders overlap. Send the fencing token with
// each write, and have the resource reject tokens below the highest that it has seen.
type Locker struct {
	core    *locker.Locker
	backend *checkedBackend
}

// Status is the result of [Locker.Inspect].
type Status = impl.Status

// Option configures a Locker.
type Option func(*config)

type config struct {
	backend.Config
	options locker.Options
}

const (
	defaultLease, minLease, maxLease = 10 * time.Second, 100 * time.Millisecond, 24 * time.Hour

	defaultPrefix = "picklock:"
)

// WithLease sets how long a crashed holder keeps the lock: 100 ms to 24 h, by default 10 s. A hold is renewed after
// each third of the lease, and survives an outage of about half of it.
func WithLease(lease time.Duration) Option { return func(c *config) { c.Lease = lease } }

// WithReplicas makes each grant and renewal wait until n replicas have it, so that a hold survives the promotion of one
// of those. Nobody can hold a lock while fewer are reachable. The default is 0.
func WithReplicas(n int) Option { return func(c *config) { c.Replicas = n } }

// WithGrace makes the next holder wait for grace, on its own clock, whenever Redis cannot prove that the last one has
// released the lock: after a crash of that holder, an eviction, a step of the server's clock, a restart or a failover,
// and at the first use of a server. TryAcquire returns ErrGracePeriod meanwhile. It replaces the recovery wait,
// which the default of 0 leaves in place.
//
// All Lockers with the same prefix need the option, and grace must be at least the longest of their leases. With
// automatic failover they also need WithReplicas, such that the primary and those replicas are a majority. The server
// must allow INFO in scripts, and must not be part of a Cluster.
//
// It does not cover a failback to a former primary that has not been a replica in between, which Sentinel can cause.
func WithGrace(grace time.Duration) Option { return func(c *config) { c.Grace = grace } }

// WithoutRecoveryWait grants a free lock at once, even if the server may just have lost its key. A restart, a
// failover, a flush or an eviction can then admit a second holder. It is meant for tests with a new or flushed server.
// It does not affect WithGrace.
func WithoutRecoveryWait() Option { return func(c *config) { c.NoRecoveryWait = true } }

// WithPrefix sets the prefix of all keys and channels, by default "picklock:". Only Lockers with the same prefix
// exclude each other.
func WithPrefix(prefix string) Option { return func(c *config) { c.Prefix = prefix } }

// WithLogger reports failed renewals and releases, lost holds, waits and retries as warnings. Without it, slog.Default
// gets one warning for each kind of refusal that no holder explains, and one if the server lacks INFO in scripts.
func WithLogger(logger *slog.Logger) Option { return func(c *config) { c.options.Logger = logger } }

// WithoutReentry makes a call that has the context of a hold wait like any other. Goroutines that share that context
// then exclude each other, and a nested call waits for itself until its context ends.
func WithoutReentry() Option { return func(c *config) { c.options.NoReentry = true } }

// New returns a Locker that uses client, which may have go-redis's default options. It does not connect yet. It
// refuses a redis.Ring or MultiDBClient, and any type that embeds one.
//
// A renewal that fails or gets no reply is repeated over a new connection, with the dialer and credentials of client
// but without its hooks. That needs a *redis.Client or a *redis.ClusterClient, or a type that embeds one. Behind
// Sentinel it is done only while all connections of the pool are in use or being dialed.
func New(client redis.UniversalClient, options ...Option) (*Locker, error) {
	var c config
	c.Config = backend.Config{Lease: defaultLease, Prefix: defaultPrefix, Process: locker.Process(), Pool: client}
	for _, option := range options {
		if option != nil {
			option(&c)
		}
	}
	if err := c.check(client); err != nil {
		return nil, fmt.Errorf("redislock: %w", err)
	}
	env := locker.Production()
	env.Redis = goredis.Subscriber{Adapter: goredis.Adapter{Client: client}, Universal: client}
	runtime := locker.NewRuntime(env, c.options)
	b, err := backend.New(runtime, env, c.Config, c.key)
	if err != nil {
		return nil, fmt.Errorf("redislock: %w", err)
	}
	checked := &checkedBackend{Backend: b, client: client}
	return &Locker{locker.New("redislock", runtime, checked), checked}, nil
}

func (c config) check(client redis.UniversalClient) error {
	if err := checkClient(reflect.ValueOf(client), c.Config, 0); err != nil && err != errUnsetClient {
		return err
	}
	switch {
	case c.Lease < minLease || c.Lease > maxLease:
		return fmt.Errorf("WithLease(%v): want 100ms to 24h", c.Lease)
	case c.Grace != 0 && c.Grace < c.Lease:
		return fmt.Errorf("WithGrace(%v): want at least the lease of %v", c.Grace, c.Lease)
	case c.Replicas < 0:
		return fmt.Errorf("WithReplicas(%d): want 0 or more", c.Replicas)
	case strings.ContainsAny(c.Prefix, "{}"):
		return fmt.Errorf("WithPrefix(%q): leave out the braces; the Locker sets its own hash tags", c.Prefix)
	}
	return nil
}

var hashTagEscaper = strings.NewReplacer("%", "%25", "}", "%7D")

// key makes the whole name a hash tag. All keys of a lock are then in one slot, and no two names share a key.
func (c config) key(name string) string { return c.Prefix + "{" + hashTagEscaper.Replace(name) + "}" }

// Do waits for the named lock as Acquire does, runs work, and releases the lock when work returns or panics.
//
// The context of work ends when ctx does, when the hold may be lost, and when the Locker is closed; context.Cause says
// which. A call that passes that context to this Locker with the same name re-enters at once, from any goroutine.
//
// Do returns the error of work. If the hold was lost, the error also matches ErrLost, even if work returned nil. A
// release that Redis does not confirm is no error; it is retried in the background.
func (l *Locker) Do(ctx context.Context, name string, work func(ctx context.Context, token int64) error) error {
	return l.core.Do(ctx, name, work)
}

// Acquire waits for the named lock until ctx ends. ctx only limits the wait: the hold lasts until it is released or
// lost, and the caller must release it in either case.
//
// A hold that had to wait can start with a deadline of 3 s or less. It gets its whole lease 10 ms later.
//
// Acquire retries after network errors, failovers and other transient errors. When ctx ends, the error matches both
// that of ctx and the last of those. Only an error that is known to last, such as a refused password or command, is
// returned at once.
func (l *Locker) Acquire(ctx context.Context, name string) (impl.Hold, error) {
	return l.core.Acquire(ctx, name)
}

// TryAcquire is like Acquire, but does not wait. The error matches ErrTaken only if Redis has said so. A key that a
// failed call or a released hold of this Locker has left does not count: TryAcquire removes it, or returns another
// error. A hold counts as a rival until its Release returns.
//
// The Locker forgets a failed call about two leases later, or sooner if over 1,000 fail. After a longer outage the
// network can still deliver that call's request, and its key then gives ErrTaken for one lease.
func (l *Locker) TryAcquire(ctx context.Context, name string) (impl.Hold, error) {
	return l.core.TryAcquire(ctx, name)
}

// Inspect reports who holds the named lock, how many calls wait for it, and for how long it gives ErrGracePeriod. It
// changes nothing. It makes one request, and in cluster mode a second one for the time of a recovery wait.
func (l *Locker) Inspect(ctx context.Context, name string) (Status, error) {
	return l.core.Inspect(ctx, name, l.backend.Inspect)
}

// Close ends all waiting calls and the contexts of all holds. It then waits until each hold is released or past its
// present deadline, and up to 2 s for Redis to confirm the releases. It does not close the client; do that afterwards.
//
// A Do whose work is still running keeps its lock until the work returns, even after Close has returned. A hold from
// Acquire is no longer renewed.
func (l *Locker) Close() error { return l.core.Close() }
