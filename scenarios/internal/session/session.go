// Package session reads from the wire what a machine can know about its ZooKeeper sessions: each lasts for its granted
// timeout from when the latest request left that was answered.
package session

import (
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

// Tracker follows the sessions of one machine.
type Tracker struct {
	clock    clockwork.Clock
	mutex    sync.Mutex
	sessions []*session
}

type session struct {
	id       uint64
	timeout  time.Duration // as granted
	answered time.Time     // when the latest answered request left
	conn     *conn         // the latest
	creates  bool          // it has asked to create a node
}

// NewTracker makes the tracker of a machine with this clock.
func NewTracker(clock clockwork.Clock) *Tracker { return &Tracker{clock: clock} }

// Follow returns a connection to use in place of c.
func (t *Tracker) Follow(c net.Conn) net.Conn { return &conn{Conn: c, tracker: t} }

// Until is the earliest end among the sessions that a hold can depend on; zero if there is none. Those are the ones
// that have created nodes, or else all. kept is the part of a timeout that can be relied on.
func (t *Tracker) Until(kept func(timeout time.Duration) time.Duration) (until time.Time) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, s := range t.sessions {
		if end := s.answered.Add(kept(s.timeout)); !t.unused(s) && (until.IsZero() || end.Before(until)) {
			until = end
		}
	}
	return until
}

// Unused reports whether no hold can depend on a session, because only others have created nodes.
func (t *Tracker) Unused(id uint64) bool {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return slices.ContainsFunc(t.sessions, func(s *session) bool { return s.id == id && t.unused(s) })
}

func (t *Tracker) unused(s *session) bool {
	return !s.creates && slices.ContainsFunc(t.sessions, func(other *session) bool { return other.creates })
}

// attach finds a session. A new one takes the place of one that has lost its connection.
func (t *Tracker) attach(id uint64) *session {
	if i := slices.IndexFunc(t.sessions, func(s *session) bool { return s.id == id }); i >= 0 {
		return t.sessions[i]
	}
	if i := slices.IndexFunc(t.sessions, func(s *session) bool { return s.conn.closed }); i >= 0 {
		t.sessions = slices.Delete(t.sessions, i, i+1)
	}
	t.sessions = append(t.sessions, &session{id: id})
	return t.sessions[len(t.sessions)-1]
}

// conn pairs the replies of a connection with its requests, which ZooKeeper answers in order.
type conn struct {
	net.Conn
	tracker *Tracker
	session *session    // nil before the handshake
	sent    []time.Time // the unanswered requests
	in, out []byte      // incomplete frames
	closed  bool
}

func (c *conn) Write(p []byte) (int, error) {
	c.tracker.mutex.Lock()
	c.out = eachFrame(append(c.out, p...), c.request)
	c.tracker.mutex.Unlock()
	return c.Conn.Write(p)
}

func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.tracker.mutex.Lock()
	defer c.tracker.mutex.Unlock()
	c.in, c.closed = eachFrame(append(c.in, p[:n]...), c.reply), err != nil
	return n, err
}

func (c *conn) request(frame []byte) {
	const closeSession, create, multi, create2 = -11, 1, 14, 15
	if c.sent = append(c.sent, c.tracker.clock.Now()); len(frame) < 8 || c.session == nil {
		return
	}
	switch int32(binary.BigEndian.Uint32(frame[4:])) {
	case closeSession:
		c.tracker.sessions = slices.DeleteFunc(c.tracker.sessions, func(s *session) bool { return s == c.session })
	case create, multi, create2:
		c.session.creates = true
	}
}

// reply reads a handshake (version, timeout, session) or a header (xid, zxid, error). Both take 16 bytes.
func (c *conn) reply(frame []byte) {
	const watchEvent, sessionExpired = -1, -112
	field := func(offset int) int32 { return int32(binary.BigEndian.Uint32(frame[offset:])) }
	if len(frame) < 16 || len(c.sent) == 0 || field(0) == watchEvent {
		return
	}
	sent := c.sent[0]
	c.sent = c.sent[1:]
	if c.session == nil && field(4) > 0 {
		c.session = c.tracker.attach(binary.BigEndian.Uint64(frame[8:]))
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
