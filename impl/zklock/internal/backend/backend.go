package backend

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// Config is what a Backend runs on.
type Config struct {
	Client          Client
	Events          <-chan zk.Event // of the client's session; closed with the connection
	Dialed          time.Time       // see impl.Environment; zero if Connect opens the connection
	Random          io.Reader
	Timing          recipe.Timing
	ACL             []zk.ACL
	Prefix          string // of a node's name, between its ID and its number
	Holder          string // describes this process to Inspect
	Retry, RetryMax time.Duration
}

// limits bound what one Locker asks of the server.
type limits struct {
	// nameBytes keeps requests far below the size at which ZooKeeper drops the connection that all locks share.
	nameBytes int
	// nodesPerName bounds the waiting nodes of one name, and with them the listings that each handoff needs.
	nodesPerName int
	// longQueue is the least number of nodes that can show an overload.
	longQueue int
	// sessionBytes bounds the paths of all nodes. The server logs them in one transaction when the session ends, and
	// cannot start again if that exceeds jute.maxbuffer (ZOOKEEPER-4306).
	sessionBytes int
	// requests bounds the requests in flight, behind which a renewal has to wait.
	requests int
	// renewalBytes bounds the paths that one renewal checks.
	renewalBytes int
	// directories bounds the directories that are left for the server to remove, which manages 10,000 a minute.
	directories int
	// orphans bounds the ended contenders whose nodes may still appear. A lost connection adds at most its requests.
	orphans int
}

var defaultLimits = limits{
	nameBytes: 4096, nodesPerName: 16, sessionBytes: 1_000_000, requests: 128, renewalBytes: 32 << 10, directories: 1000,
	orphans: 4096, longQueue: 8,
}

// Backend implements locker.Backend.
type Backend struct {
	Config
	limits    limits
	runtime   *locker.Runtime
	client    *meteredClient
	transport *transport // nil if the connection belongs to the caller
	renewals  *locker.Renewals[*hold]
	watches   watches
	orphans   orphans
	latency   atomic.Int64 // of a write, in nanoseconds
	closed    atomic.Bool  // the connection was closed

	// The rules for deadlines, names and order.
	deadline  func(*recipe.Evidence) time.Time
	renewable func(*recipe.Evidence) bool
	nodeName  func(id string) string // without the number
	ordered   func(number int32) bool
	ahead     func(c *contender, names []string) (predecessor, error)

	nextCheck int // the index of the hold that the next renewal checks first; only renew uses it

	mutex       sync.Mutex // never held across a wait
	current     *session
	queues      map[string]*queue    // by directory; only names with calls or waiting nodes
	overloads   map[string]*overload // by directory
	pathBytes   int
	directories []string // that this Locker has created, the oldest first
}

// New returns a Backend on a connection that the caller keeps open.
func New(r *locker.Runtime, config Config) *Backend {
	b := newBackend(r, config)
	b.start()
	return b
}

func newBackend(r *locker.Runtime, config Config) *Backend {
	b := &Backend{Config: config, limits: defaultLimits, runtime: r, queues: map[string]*queue{}}
	b.deadline, b.renewable = config.Timing.ReportedDeadline, config.Timing.Renewable
	b.ordered, b.ahead = recipe.Ordered, (*contender).findPredecessor
	b.nodeName = func(id string) string { return id + "-" + config.Prefix }
	b.renewals = locker.NewRenewals(r, b.renew)
	b.orphans = orphans{backend: b, watches: map[string]watch{}}
	b.overloads = map[string]*overload{}
	b.current = &session{backend: b, dialed: config.Dialed}
	return b
}

func (b *Backend) start() {
	b.client = &meteredClient{backend: b, slots: make(chan struct{}, b.limits.requests)}
	b.runtime.Go(b.followSession)
	b.runtime.Go(b.syncWhileIdle)
}

// Close closes the connection, if it is the Backend's own. That ends the session and deletes its nodes.
func (b *Backend) Close() error {
	if b.transport != nil {
		b.transport.close()
	}
	return nil
}

// Acquire implements locker.Backend.
func (b *Backend) Acquire(ctx context.Context, name string, wait bool) (*locker.Grant, error) {
	dir, err := b.directory(name)
	if err != nil {
		return nil, err
	}
	c := b.newCall(ctx)
	b.await(ctx, dir, c, wait)
	if c.err == errHopeless {
		// A call waits until its context ends. One whose context outlives its deadline queues again.
		if impl.Sleep(ctx, b.runtime.Clock, b.runtime.Clock.Until(c.deadline)+b.RetryMax) != nil {
			return nil, locker.ErrTaken
		}
		c = b.newCall(context.Background())
		b.await(ctx, dir, c, wait)
	}
	return c.grant, withAdvice(c.err)
}

// await returns when the call has been answered.
func (b *Backend) await(ctx context.Context, dir string, c *call, wait bool) {
	q := b.enter(dir, c, wait)
	// ranked: leave does nothing if the call has been answered
	select {
	case <-c.done:
	case <-ctx.Done():
		q.leave(c, ctx.Err())
		<-c.done
	}
}

func (b *Backend) directory(name string) (string, error) {
	switch {
	case len(name) > b.limits.nameBytes:
		return "", fmt.Errorf("the name has %d bytes; the limit is %d", len(name), b.limits.nameBytes)
	case name[0] == '/':
		return name, nil
	}
	return "/" + name, nil
}

func withAdvice(err error) error {
	switch err {
	case nil:
		return nil
	case zk.ErrNoAuth:
		return fmt.Errorf("%w; check the credentials of WithAuth against the ACL of this path", err)
	case zk.ErrInvalidACL:
		return fmt.Errorf("%w; check WithACL, whose scheme \"auth\" also needs WithAuth", err)
	case zk.ErrInvalidPath, zk.ErrBadArguments:
		return fmt.Errorf("%w; use a ZooKeeper path such as locks/orders, and url.PathEscape for arbitrary text", err)
	}
	if explanation := recipe.Explain(err); explanation != "" {
		return fmt.Errorf("%w: %s", err, explanation)
	}
	return err
}

// backoff is the pause after the given number of failures in a row.
func (b *Backend) backoff(failures int) time.Duration {
	return min(b.Retry<<min(failures-1, 16), b.RetryMax)
}
