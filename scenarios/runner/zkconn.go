package runner

import (
	"context"
	"crypto/rand"
	"hash/fnv"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/internal/session"
	"github.com/picklock-dev/picklock/sim"
)

// bufferBytes bounds the two buffers that go-zookeeper makes for each connection, 1.5 MB each if nothing is said.
const bufferBytes = 64 << 10

// zooKeeperLink is a client's connection to the machine.
type zooKeeperLink struct {
	client   *client
	conn     *zk.Conn
	events   *zklock.Session
	sessions *session.Tracker
	replies  *replyTimeout
	shared   bool // an elder thread opens it
}

func (l *zooKeeperLink) open(context.Context) {
	if !l.shared {
		_, _, _ = l.conn.Exists("/")
	}
}

func (l *zooKeeperLink) settle(error) { l.client.settle(callSettles) }

func (l *zooKeeperLink) session() (time.Time, bool) {
	return l.sessions.Until(leaseKept), true
}

func (l *zooKeeperLink) unused(id uint64) bool { return l.sessions.Unused(id) }

// ownSessions is the link of a lock that connects to ZooKeeper by itself.
type ownSessions struct {
	noLink

	sessions *session.Tracker
}

func (l ownSessions) session() (time.Time, bool) { return l.sessions.Until(leaseKept), true }
func (l ownSessions) unused(id uint64) bool      { return l.sessions.Unused(id) }

// followSessions observes all connections of a process to ZooKeeper, whoever dials them.
func (c *client) followSessions() *session.Tracker {
	sessions, ensemble := session.NewTracker(c.process.Clock()), c.run.scenario.Ensemble()
	c.process.WrapConnections(func(machine string, conn net.Conn) net.Conn {
		if !slices.Contains(ensemble, machine) {
			return conn
		}
		return sessions.Follow(conn)
	})
	return sessions
}

// dial connects with an unmodified client library.
func (l *zooKeeperLink) dial() error {
	c, p := l.client, l.client.process
	l.sessions, l.replies = c.followSessions(), &replyTimeout{}
	provider := c.hosts()
	conn, events, err := zk.Connect([]string{scenarios.ZooKeeperMachine}, c.run.scenario.Lease,
		zk.WithDialer(func(network, address string, timeout time.Duration) (net.Conn, error) {
			c.awaitConnectTime()
			ctx, cancel := impl.WithTimeout(p.Context(), p.Clock(), timeout)
			defer cancel()
			if ctx.Err() != nil {
				return nil, ctx.Err() // as with settle
			}
			conn, err := p.Dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return zkConn{Conn: l.replies.wrap(c, conn), process: p}, nil
		}),
		zk.WithHostProvider(provider),
		zk.WithLogger(zkSilence{}), zk.WithLogInfo(false),
		zk.WithMaxBufferSize(bufferBytes), zk.WithMaxConnBufferSize(bufferBytes),
	)
	if err != nil {
		return err
	}
	context.AfterFunc(p.Context(), conn.Close)
	l.conn, l.events = conn, zklock.Watch(c.late(events), func(f func()) { p.Go("events", f) })
	return nil
}

// eventDelay is how long news of the connection take from the library to the locks. When a session is attached again,
// the library sets its watches from a goroutine of its own; a lock that heard of it in the same instant would race with
// that, and which request goes first would be chance.
const eventDelay = 100 * time.Microsecond

// late passes events on after eventDelay.
func (c *client) late(events <-chan zk.Event) <-chan zk.Event {
	out := make(chan zk.Event, cap(events))
	c.process.Go("late events", func() {
		defer close(out)
		for event := range events {
			c.process.Clock().Sleep(eventDelay)
			out <- event
		}
	})
	return out
}

// hosts has a client try the servers in an order of its own, as the library does.
func (c *client) hosts() zk.HostProvider {
	settle := func() {
		if !c.stopped() { // else it would end the library's goroutine, for which others wait
			c.settle(librarySettles)
		}
	}
	return &hosts{names: c.shuffledEnsemble(), next: -1, last: -1, settle: settle, eager: c.run.rules.reconnectsEagerly}
}

func (c *client) shuffledEnsemble() []string {
	names := c.run.scenario.Ensemble()
	for i := len(names) - 1; i > 0; i-- {
		k := c.run.world.Stream("servers/"+c.node.Name()).Between(0, int64(i))
		names[i], names[k] = names[k], names[i]
	}
	return names
}

// hosts is a zk.HostProvider. Servers have their turns as with that of the library: it pauses when it is back at the
// one that it was connected to last, and refuses what waits to be sent. Before that it lets those that have just been
// told of a loss send what they want to.
type hosts struct {
	names      []string
	next, last int
	settle     func()
	// eager redials a lone server at once, where the library waits for a second.
	eager bool
}

func (h *hosts) Init([]string) error { return nil }
func (h *hosts) Len() int            { return len(h.names) }

func (h *hosts) Connected() {
	if h.last = h.next; len(h.names) == 1 && h.eager {
		h.last = -1
	}
}

func (h *hosts) Next() (server string, retryStart bool) {
	h.next = (h.next + 1) % len(h.names)
	if retryStart = h.next == h.last; retryStart {
		h.settle()
	}
	h.last = max(h.last, 0)
	return h.names[h.next] + zooKeeperPort, retryStart
}

// settledZooKeeper is a connection to ZooKeeper on which a call that the client library refused, because a connection
// is gone, returns a little later: in the same instant the library may still be refusing all that waits to be sent, and
// whether it took a new request for one of these would be chance.
type settledZooKeeper struct {
	*zk.Conn
	*replyTimeout
	client *client
	makers *sync.Map // see queue
}

// Library is the connection of the library, for a lock that is part of it.
func (s settledZooKeeper) Library() *zk.Conn { return s.Conn }

// How long it takes for things to settle: for the library before it refuses what waits, for a call that it refused, and
// what each of several calls that are refused in one instant takes more, lest their timers meet.
const (
	librarySettles = 50 * time.Microsecond
	callSettles    = 110 * time.Microsecond
	settleSpread   = 61 // steps of a microsecond
)

// settle passes a span, or what is left until the end of the machine.
func (c *client) settle(span time.Duration) {
	_ = impl.Sleep(c.process.Context(), c.process.Clock(), span)
}

// settleCall settles after a call that came to an error. What was called decides how long it takes.
func (c *client) settleCall(call string, err error) {
	switch err {
	case zk.ErrNoServer, zk.ErrConnectionClosed, zk.ErrClosing, zk.ErrSessionExpired:
		sum := fnv.New32a()
		_, _ = io.WriteString(sum, call)
		c.settle(callSettles + time.Duration(sum.Sum32()%settleSpread)*time.Microsecond)
	}
}

func (s settledZooKeeper) Create(path string, data []byte, flags int32, acl []zk.ACL) (string, error) {
	if call, ok := sim.Purpose().(*requests.Call); ok && len(data) > 0 {
		s.makers.Store(string(data), call.Thread)
	}
	created, err := s.Conn.Create(path, data, flags, acl)
	s.client.settleCall("create "+path, err)
	return created, err
}

func (s settledZooKeeper) Delete(path string, version int32) error {
	err := s.Conn.Delete(path, version)
	s.client.settleCall("delete "+path, err)
	return err
}

func (s settledZooKeeper) Exists(path string) (bool, *zk.Stat, error) {
	exists, stat, err := s.Conn.Exists(path)
	s.client.settleCall("exists "+path, err)
	return exists, stat, err
}

func (s settledZooKeeper) ExistsW(path string) (bool, *zk.Stat, <-chan zk.Event, error) {
	exists, stat, events, err := s.Conn.ExistsW(path)
	s.client.settleCall("existsw "+path, err)
	return exists, stat, events, err
}

func (s settledZooKeeper) Get(path string) ([]byte, *zk.Stat, error) {
	data, stat, err := s.Conn.Get(path)
	s.client.settleCall("get "+path, err)
	return data, stat, err
}

func (s settledZooKeeper) GetW(path string) ([]byte, *zk.Stat, <-chan zk.Event, error) {
	data, stat, events, err := s.Conn.GetW(path)
	s.client.settleCall("getw "+path, err)
	return data, stat, events, err
}

func (s settledZooKeeper) Children(path string) ([]string, *zk.Stat, error) {
	children, stat, err := s.Conn.Children(path)
	s.client.settleCall("children "+path, err)
	return children, stat, err
}

func (s settledZooKeeper) ChildrenW(path string) ([]string, *zk.Stat, <-chan zk.Event, error) {
	children, stat, events, err := s.Conn.ChildrenW(path)
	s.client.settleCall("childrenw "+path, err)
	return children, stat, events, err
}

func (s settledZooKeeper) Sync(path string) (string, error) {
	path, err := s.Conn.Sync(path)
	s.client.settleCall("sync "+path, err)
	return path, err
}

// zkSilence is a zk.Logger that says nothing.
type zkSilence struct{}

func (zkSilence) Printf(string, ...any) {}

// guids serves the GUIDs that go-zookeeper puts into the names of protected nodes. The library takes them from the
// process-wide reader of crypto/rand, so while a lock of its own runs, that reader is the run's, and only one such run
// goes on in a process. Two clients that ask at the very same instant get theirs in either order.
var guids struct{ busy sync.Mutex }

// seedGUIDs makes the GUIDs of a run a function of its seed, until the returned function is called.
func seedGUIDs(seed uint64) (restore func()) {
	guids.busy.Lock()
	before := rand.Reader
	rand.Reader = &lockedReader{reader: sim.NewStream(seed, "guids")}
	return func() {
		rand.Reader = before
		guids.busy.Unlock()
	}
}

type lockedReader struct {
	mutex  sync.Mutex
	reader io.Reader
}

func (r *lockedReader) Read(p []byte) (int, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.reader.Read(p)
}

// zkConn is a connection of go-zookeeper to the ZooKeeper machine. It makes up for what would leave chance in a run:
// the library has room for two results of a request, the second for a Close at the same moment. A write that fails
// makes a third, and the library's main goroutine would stay blocked for good; so the connection takes what a machine
// writes after its end as if it went out.
type zkConn struct {
	net.Conn
	process *sim.Process
}

func (c zkConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if err != nil && c.process.Context().Err() != nil {
		return len(p), nil
	}
	return n, err
}
