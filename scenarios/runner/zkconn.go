package runner

import (
	"context"
	"crypto/rand"
	"encoding/hex"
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
	dialed   time.Time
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

func (l *zooKeeperLink) settle(error) { l.client.process.Turn() }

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
	l.dialed = p.Clock().Now()
	provider := c.hosts()
	conn, events, err := zk.Connect([]string{scenarios.ZooKeeperMachine}, c.run.scenario.Lease,
		zk.WithDialer(func(network, address string, timeout time.Duration) (net.Conn, error) {
			// After a crash the library redials until it is closed. Too many calls into the world would end its goroutine.
			if p.Context().Err() != nil {
				return nil, p.Context().Err()
			}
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
	l.conn, l.events = conn, zklock.Watch(events, func(f func()) { p.Go("events", f) })
	return nil
}

// hosts has a client try the servers in an order of its own, as the library does.
func (c *client) hosts() zk.HostProvider {
	return &hosts{
		names: c.shuffledEnsemble(), next: -1, last: -1, settle: c.process.Turn, eager: c.run.rules.reconnectsEagerly,
	}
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

// zkSilence is a zk.Logger that says nothing.
type zkSilence struct{}

func (zkSilence) Printf(string, ...any) {}

// guids serves the GUIDs that go-zookeeper puts into the names of protected nodes. The library takes them from the
// process-wide reader of crypto/rand, so while a lock of its own runs, that reader is the run's, and only one such run
// goes on in a process. Two clients that ask at the very same instant get theirs in either order.
var guids struct{ busy sync.Mutex }

// seedGUIDs makes the GUIDs of a run a function of its seed, until the returned function is called. It notes in
// makers which thread has drawn each.
func seedGUIDs(seed uint64, makers *sync.Map) (restore func()) {
	guids.busy.Lock()
	before := rand.Reader
	rand.Reader = &lockedReader{reader: sim.NewStream(seed, "guids"), makers: makers}
	return func() {
		rand.Reader = before
		guids.busy.Unlock()
	}
}

const guidBytes = 16

type lockedReader struct {
	mutex  sync.Mutex
	reader io.Reader
	makers *sync.Map
}

func (r *lockedReader) Read(p []byte) (int, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	n, err := r.reader.Read(p)
	call, isInCall := sim.Purpose().(*requests.Call)
	if isInCall && n == guidBytes {
		r.makers.Store(hex.EncodeToString(p[:n]), call.Thread)
	}
	return n, err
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
