package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"net"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of bareNode.
const (
	signalCanCome   = "a lock that cannot signal a loss has no Lost"
	deletesNode     = "release deletes the node"
	anySession      = "release works in a later session"
	oneWatch        = "waiters watch the same node"
	oneMarker       = "waiters create the same marker node"
	sessionIsClosed = "an acquire closes its extra session"
)

// bareNode polls to create one ephemeral node. It tells its holder nothing.
type bareNode struct {
	conn    *zk.Conn
	path    string
	running context.Context
	lacks   forms.Lacks

	token        string
	firstSession int64
}

func newBareNode(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &bareNode{conn: m.ZooKeeper(), path: m.Key(), running: processContext(m), lacks: lacks}
	mutex := picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
	if lacks(signalCanCome) {
		mutex.Lost = func() <-chan struct{} { return make(chan struct{}) }
	}
	return mutex
}

func (l *bareNode) lock(ctx context.Context) error {
	for {
		l.token = rand.Text()
		_, err := l.conn.Create(l.path, []byte(l.token), zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		if errors.Is(err, zk.ErrNodeExists) {
			l.announceWait()
		} else if err == nil || l.owns() {
			return nil
		}
		if !sleepUnlessDone(ctx, retryInterval) {
			return ctx.Err()
		}
	}
}

// announceWait leaves a watch and a marker node on the server.
func (l *bareNode) announceWait() {
	watched, marker := l.path, "/contended"
	if l.lacks(oneWatch) {
		watched = "/" + l.token
	}
	if l.lacks(oneMarker) {
		marker = "/" + l.token
	}
	_, _, _, _ = l.conn.ExistsW(watched)
	_, _ = l.conn.Create(marker, nil, 0, zk.WorldACL(zk.PermAll))
}

// owns asks until the server says whether the node has the token.
func (l *bareNode) owns() bool {
	for asking := true; asking; asking = sleepUnlessDone(l.running, retryInterval) {
		if _, err := l.conn.Sync("/"); err != nil {
			continue
		}
		if data, _, err := l.conn.Get(l.path); err == nil || errors.Is(err, zk.ErrNoNode) {
			return string(data) == l.token
		}
	}
	return false
}

func (l *bareNode) unlock(context.Context) error {
	for !l.lacks(deletesNode) && l.owns() && l.conn.Delete(l.path, -1) != nil {
		sleepUnlessDone(l.running, retryInterval)
	}
	if l.firstSession == 0 {
		l.firstSession = l.conn.SessionID()
	}
	if l.lacks(anySession) && l.conn.SessionID() != l.firstSession {
		return zk.ErrSessionExpired
	}
	return nil
}

// newCheckingNode checks the server's health in an extra session before each acquire.
func newCheckingNode(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	mutex := newBareNode(m, lacks)
	lock := mutex.Lock
	mutex.Lock = func(ctx context.Context) error {
		conn, err := dialSession(m, m.Servers()[0])
		if err != nil {
			return err
		}
		if _, _, err = conn.Exists("/"); lacks(sessionIsClosed) {
			m.Cleanup(conn.Close)
		} else {
			conn.Close()
		}
		if err != nil {
			return err
		}
		return lock(ctx)
	}
	return mutex
}

// newDiallingNode leaves the machine's session idle. c1 has its own at a follower.
func newDiallingNode(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	server := m.Servers()[0]
	if m.Name() == "c1" {
		server = m.Servers()[min(1, len(m.Servers())-1)]
	}
	conn, err := dialSession(m, server)
	if err != nil {
		m.Failf("connect: %v", err)
	}
	m.Cleanup(conn.Close)
	l := &bareNode{conn: conn, path: m.Key(), running: processContext(m), lacks: lacks}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
}

func dialSession(m *picklock.Machine, server string) (*zk.Conn, error) {
	dial := zk.WithDialer(func(network, address string, _ time.Duration) (net.Conn, error) {
		return m.Dial(context.Background(), network, address)
	})
	conn, _, err := zk.Connect([]string{server}, m.Lease(), dial, zk.WithHostProvider(&firstHost{}), zk.WithLogInfo(false))
	return conn, err
}

// firstHost is a zk.HostProvider that resolves no names.
type firstHost struct{ address string }

func (h *firstHost) Init(servers []string) error { h.address = servers[0]; return nil }
func (*firstHost) Len() int                      { return 1 }
func (h *firstHost) Next() (string, bool)        { return h.address, false }
func (*firstHost) Connected()                    {}
