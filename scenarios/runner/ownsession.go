package runner

import (
	"context"
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
)

// ownSessions is the link of a lock that connects to ZooKeeper by itself. It reads from the wire what the machine can
// know about its sessions.
type ownSessions struct {
	noLink
	clock    clockwork.Clock
	mutex    sync.Mutex
	sessions []*ownSession
}

type ownSession struct {
	id       uint64
	timeout  time.Duration // as granted
	answered time.Time     // when the latest answered request left
	conn     *sessionConn  // the latest
}

// followOwnSessions gives a client a dialer whose connections are observed.
func followOwnSessions(c *client, environment *impl.Environment, elder []*client) link {
	l := &ownSessions{clock: c.process.Clock()}
	if len(elder) > 0 {
		l = elder[0].link.(*ownSessions)
	}
	for _, name := range c.run.scenario.Ensemble() {
		environment.Servers = append(environment.Servers, name+zooKeeperPort)
	}
	environment.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := c.process.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &sessionConn{Conn: conn, link: l}, nil
	}
	return l
}

// session is the earliest end among the machine's sessions, since nothing says which of them a hold depends on.
func (l *ownSessions) session() (until time.Time, has bool) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, s := range l.sessions {
		if end := s.answered.Add(leaseKept(s.timeout)); until.IsZero() || end.Before(until) {
			until = end
		}
	}
	return until, true
}

// attach finds a session. A new one takes the place of one that has lost its connection.
func (l *ownSessions) attach(id uint64) *ownSession {
	if i := slices.IndexFunc(l.sessions, func(s *ownSession) bool { return s.id == id }); i >= 0 {
		return l.sessions[i]
	}
	if i := slices.IndexFunc(l.sessions, func(s *ownSession) bool { return s.conn.closed }); i >= 0 {
		l.sessions = slices.Delete(l.sessions, i, i+1)
	}
	l.sessions = append(l.sessions, &ownSession{id: id})
	return l.sessions[len(l.sessions)-1]
}

// sessionConn pairs the replies of a connection with its requests, which ZooKeeper answers in order.
type sessionConn struct {
	net.Conn
	link    *ownSessions
	session *ownSession // nil before the handshake
	sent    []time.Time // the unanswered requests
	in, out []byte      // incomplete frames
	closed  bool
}

func (c *sessionConn) Write(p []byte) (int, error) {
	c.link.mutex.Lock()
	c.out = eachFrame(append(c.out, p...), c.request)
	c.link.mutex.Unlock()
	return c.Conn.Write(p)
}

func (c *sessionConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.link.mutex.Lock()
	defer c.link.mutex.Unlock()
	c.in, c.closed = eachFrame(append(c.in, p[:n]...), c.reply), err != nil
	return n, err
}

func (c *sessionConn) request(frame []byte) {
	const closeSession = -11
	c.sent = append(c.sent, c.link.clock.Now())
	if len(frame) == 8 && int32(binary.BigEndian.Uint32(frame[4:])) == closeSession {
		c.link.sessions = slices.DeleteFunc(c.link.sessions, func(s *ownSession) bool { return s == c.session })
	}
}

// reply reads a handshake (version, timeout, session) or a header (xid, zxid, error). Both take 16 bytes.
func (c *sessionConn) reply(frame []byte) {
	const watchEvent, sessionExpired = -1, -112
	field := func(offset int) int32 { return int32(binary.BigEndian.Uint32(frame[offset:])) }
	if len(frame) < 16 || len(c.sent) == 0 || field(0) == watchEvent {
		return
	}
	sent := c.sent[0]
	c.sent = c.sent[1:]
	if c.session == nil && field(4) > 0 {
		c.session = c.link.attach(binary.BigEndian.Uint64(frame[8:]))
		c.session.timeout, c.session.conn = time.Duration(field(4))*time.Millisecond, c
	} else if c.session == nil || field(12) == sessionExpired {
		return
	}
	c.session.answered = sent
}

// eachFrame visits the complete length-prefixed frames of data, and returns the rest.
func eachFrame(data []byte, visit func(frame []byte)) []byte {
	for len(data) >= 4 && uint64(len(data)-4) >= uint64(binary.BigEndian.Uint32(data)) {
		end := 4 + binary.BigEndian.Uint32(data)
		visit(data[4:end])
		data = data[end:]
	}
	return data
}
