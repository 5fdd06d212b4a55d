package backend

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// This file breaks a Backend on purpose, to show that picklock notices. Only the catalogue calls it. Each mutant
// replaces one rule of the Backend, or wraps its client so that one safeguard has nothing to act on.

// mutant is a Backend under construction, and what the Locker gets in its place.
type mutant struct {
	*Backend
	outer locker.Backend
}

const forever = 1000 * 24 * time.Hour

var mutations = map[string]func(m *mutant){
	"no-recheck": func(m *mutant) { m.Client = &credulousClient{Client: m.Client, after: nil} },
	"absent-predecessor-enters": func(m *mutant) {
		m.Client = &credulousClient{Client: m.Client, after: zk.ErrNoNode}
	},
	"event-before-wait-lost": func(m *mutant) { m.Client = lateWatcher{m.Client, m.runtime} },
	"create-untracked":       func(m *mutant) { m.Client = unsentCreates{m.Client} },
	"foreign-nodes-counted":  func(m *mutant) { m.Client = allEphemeral{m.Client} },
	"stale-search":           func(m *mutant) { m.Client = &staleSearcher{Client: m.Client} },
	"tried-node-stays": func(m *mutant) {
		client := &untidyClient{Client: m.Client}
		m.Client, m.outer = client, untidyBackend{m.outer, client}
	},

	"delete-by-name":  func(m *mutant) { m.nodeName = func(string) string { return m.Prefix } },
	"counter-trusted": func(m *mutant) { m.ordered = func(int32) bool { return true } },
	"string-order":    func(m *mutant) { m.ahead = precedingString },

	"no-deadline": func(m *mutant) {
		m.deadline = func(e *recipe.Evidence) time.Time { return e.Last.Sent.Add(forever) }
	},
	"deadline-from-answer": func(m *mutant) {
		m.deadline = func(e *recipe.Evidence) time.Time { return e.Last.Replied.Add(min(m.Timing.Timeout(), m.Timing.Lease)) }
	},
	"requested-timeout": func(m *mutant) {
		m.deadline = func(e *recipe.Evidence) time.Time { return e.Last.Sent.Add(m.Timing.Usable(m.Timing.Lease)) }
	},
	"whole-timeout": (*mutant).trustWholeTimeout,
	"read-proof": func(m *mutant) {
		m.Client = readingChecker{Client: m.Client}
		m.trustWholeTimeout()
	},
	"sync-proof": func(m *mutant) { m.Client = readingChecker{Client: m.Client, syncs: true} },
	"stall-ignored": func(m *mutant) {
		m.Client = noIdleSyncs{m.Client}
		m.trustOneWrite()
	},
}

// HasMutant reports whether NewMutant knows an ablation.
func HasMutant(ablation string) bool { return mutations[ablation] != nil }

// NewMutant is New without those of the named safeguards that this package has.
func NewMutant(r *locker.Runtime, config Config, ablations []string) locker.Backend {
	return startMutant(newBackend(r, config), ablations)
}

// ConnectMutant is the same for Connect. The connection ends with the runtime.
func ConnectMutant(r *locker.Runtime, config Config, e Ensemble, ablations []string) (locker.Backend, error) {
	e.crashed = r.Context.Done()
	b, err := dialBackend(r, config, e)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(r.Context, b.transport.close)
	return startMutant(b, ablations), nil
}

func startMutant(b *Backend, ablations []string) locker.Backend {
	m := &mutant{b, b}
	for _, name := range ablations {
		if HasMutant(name) {
			mutations[name](m)
		}
	}
	b.start()
	return m.outer
}

// trustOneWrite assumes that the leader has heard the client's pings.
func (b *Backend) trustOneWrite() {
	b.deadline, b.renewable = b.Timing.Deadline, func(*recipe.Evidence) bool { return true }
}

func (m *mutant) trustWholeTimeout() {
	m.deadline = func(e *recipe.Evidence) time.Time { return m.Timing.DeadlineWith(e, m.Timing.Timeout()) }
}

func precedingString(c *contender, names []string) (ahead predecessor, err error) {
	for _, name := range names {
		if name < c.name() && name > ahead.name && !slices.Contains(c.node.ignored, name) {
			ahead.name = name
		}
	}
	return ahead, nil
}

// credulousClient lists only its own latest node after a watch had a certain result, as if nobody else were left.
type credulousClient struct {
	Client
	after   error
	own     atomic.Pointer[string]
	watched atomic.Bool
}

func (c *credulousClient) Create(prefix string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	created, err := c.Client.Create(prefix, data, flags, acl)
	name := path.Base(created)
	c.own.Store(&name)
	c.watched.Store(false)
	return created, err
}

func (c *credulousClient) GetW(node string) ([]byte, *zk.Stat, <-chan zk.Event, error) {
	data, stat, events, err := c.Client.GetW(node)
	c.watched.Store(err == c.after)
	return data, stat, events, err
}

func (c *credulousClient) Children(dir string) ([]string, *zk.Stat, error) {
	names, stat, err := c.Client.Children(dir)
	if err == nil && c.watched.Swap(false) {
		names = []string{*c.own.Load()}
	}
	return names, stat, err
}

// noIdleSyncs fails the syncs of an idle session, and sends nothing for them.
type noIdleSyncs struct{ Client }

func (c noIdleSyncs) Sync(dir string) (string, error) {
	if dir == idleSyncPath {
		return "", zk.ErrNoServer
	}
	return c.Client.Sync(dir)
}

// lateWatcher loses the event that arrives just after a watch was set.
type lateWatcher struct {
	Client
	runtime *locker.Runtime
}

func (c lateWatcher) GetW(node string) ([]byte, *zk.Stat, <-chan zk.Event, error) {
	data, stat, events, err := c.Client.GetW(node)
	if err == nil {
		if c.runtime.Clock.Sleep(100 * time.Microsecond); len(events) > 0 {
			events = nil
		}
	}
	return data, stat, events, err
}

// unsentCreates reports a create without a reply as one that was never sent.
type unsentCreates struct{ Client }

func (c unsentCreates) Create(prefix string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	created, err := c.Client.Create(prefix, data, flags, acl)
	if !recipe.Settled(err) {
		err = zk.ErrNoServer
	}
	return created, err
}

// allEphemeral gives persistent nodes a session.
type allEphemeral struct{ Client }

func (c allEphemeral) Exists(node string) (bool, *zk.Stat, error) {
	exists, stat, err := c.Client.Exists(node)
	return exists, withOwner(stat), err
}

func (c allEphemeral) GetW(node string) ([]byte, *zk.Stat, <-chan zk.Event, error) {
	data, stat, events, err := c.Client.GetW(node)
	return data, withOwner(stat), events, err
}

func withOwner(stat *zk.Stat) *zk.Stat {
	if stat != nil && stat.EphemeralOwner == 0 {
		stat.EphemeralOwner = -1
	}
	return stat
}

// staleSearcher believes a search on a server that may lag: it skips the sync, and once it has created another node it
// does not recognize the first one as its own.
type staleSearcher struct {
	Client
	created sync.Map // the name of each contender's latest node, by its ID
}

func (c *staleSearcher) Sync(dir string) (string, error) {
	if dir == idleSyncPath {
		return "", zk.ErrNoServer // it would make the server catch up too
	}
	return dir, nil
}

func (c *staleSearcher) Create(prefix string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	created, err := c.Client.Create(prefix, data, flags, acl)
	if id, _, _ := strings.Cut(path.Base(prefix), "-"); err == nil {
		c.created.Store(id, path.Base(created))
	}
	return created, err
}

func (c *staleSearcher) Children(dir string) ([]string, *zk.Stat, error) {
	names, stat, err := c.Client.Children(dir)
	return slices.DeleteFunc(names, func(name string) bool {
		id, _, _ := strings.Cut(name, "-")
		latest, known := c.created.Load(id)
		return known && latest != name
	}), stat, err
}

func (c *staleSearcher) ChildrenW(dir string) ([]string, *zk.Stat, <-chan zk.Event, error) {
	names, stat, err := c.Children(dir)
	return names, stat, nil, err
}

// untidyBackend makes its client skip the deletes that a try sends before it returns.
type untidyBackend struct {
	locker.Backend
	client *untidyClient
}

func (b untidyBackend) Acquire(ctx context.Context, name string, wait bool) (*locker.Grant, error) {
	if !wait {
		b.client.tries.Add(1)
		defer b.client.tries.Add(-1)
	}
	return b.Backend.Acquire(ctx, name, wait)
}

type untidyClient struct {
	Client
	tries atomic.Int32
	tried sync.Map // the paths of the nodes that were created during a try
}

func (c *untidyClient) Create(prefix string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	created, err := c.Client.Create(prefix, data, flags, acl)
	if c.tries.Load() > 0 {
		c.tried.Store(created, true)
	}
	return created, err
}

func (c *untidyClient) Delete(node string, version int32) error {
	if _, tried := c.tried.LoadAndDelete(node); tried && c.tries.Load() > 0 {
		return zk.ErrNoNode
	}
	return c.Client.Delete(node, version)
}

// readingChecker checks nodes with reads, which need no quorum.
type readingChecker struct {
	Client
	syncs bool
}

func (c readingChecker) Multi(ops ...any) (results []zk.MultiResponse, err error) {
	if _, checks := ops[len(ops)-1].(*zk.CheckVersionRequest); !checks {
		return c.Client.Multi(ops...)
	}
	for i := 0; i < len(ops) && err == nil; i++ {
		node := ops[i].(*zk.CheckVersionRequest).Path
		if c.syncs {
			_, err = c.Sync(node)
		}
		if err == nil {
			_, _, err = c.Get(node)
		}
		results = append(results, zk.MultiResponse{Error: err})
	}
	return results, err
}
