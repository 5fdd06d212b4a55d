package backend

import (
	"bufio"
	"encoding/binary"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// conn is a connection to one server. It reads the heads of the frames that pass, for what the client library does not
// expose. All numbers are big-endian:
//
//	connect request    length:4  version:4  last zxid:8 ...
//	connect response   length:4  version:4  timeout:4 ...
//	any other reply    length:4  xid:4      zxid:8 ...
//
// A server accepts a session only if it has the last zxid that the client has seen, so reads never go back in time.
// The library keeps that zxid in a field that it reads and writes without synchronization. Hence conn hides the zxids
// from the library, and puts the last one into the connect request itself. As a side effect, every watch fires after
// a reconnect, which only makes its waiter list the queue again.
type conn struct {
	net.Conn
	transport *transport
	server    string
	opened    time.Time                 // before its handshake
	heard     atomic.Pointer[time.Time] // the latest reply; nil before the connect response

	// The library has one reader and one writer at a time.
	reader  *bufio.Reader
	unread  int  // bytes of the current frame
	expired bool // by the connect response
	written time.Time
}

const (
	lengthBytes = 4
	fieldOffset = 8 // of the timeout and of both zxids
	headBytes   = 16
	eventXid    = -1
)

func newConn(t *transport, c net.Conn, server string) *conn {
	return &conn{Conn: c, transport: t, server: server, opened: t.runtime.Clock.Now(), reader: bufio.NewReader(c)}
}

// Write reports no error, because the library would answer the request twice. It closes the connection instead, and
// the library's reader then fails all pending requests.
func (c *conn) Write(p []byte) (int, error) {
	t := c.transport
	if c.written.IsZero() {
		p = slices.Clone(p)
		binary.BigEndian.PutUint64(p[fieldOffset:], uint64(t.zxid.Load()))
	} else if t.runtime.Since(c.written) > t.timing.Silence() {
		// The process was paused, and the session may be about to expire. A reconnect makes the leader renew or end it.
		_ = c.Close()
		return len(p), nil
	}
	c.written = t.runtime.Clock.Now()
	if _, err := c.Conn.Write(p); err != nil {
		_ = c.Close()
	}
	return len(p), nil
}

func (c *conn) Read(p []byte) (int, error) {
	if c.unread == 0 {
		head, err := c.reader.Peek(headBytes)
		if err != nil {
			return 0, err
		}
		c.unread = lengthBytes + int(binary.BigEndian.Uint32(head))
		c.inspect(head)
	}
	n, err := c.reader.Read(p[:min(len(p), c.unread)])
	c.unread -= n
	return n, err
}

// inspect reads the head of a frame, and clears its zxid.
func (c *conn) inspect(head []byte) {
	t, now, field := c.transport, c.transport.runtime.Clock.Now(), head[fieldOffset:]
	if c.heard.Load() != nil {
		xid, zxid := int32(binary.BigEndian.Uint32(head[lengthBytes:])), int64(binary.BigEndian.Uint64(field))
		if clear(field); xid >= 0 && zxid > 0 { // events and pings have negative xids
			t.zxid.Store(zxid)
		}
		if xid != eventXid { // an event does not show that the server hears the client
			c.heard.Store(&now)
		}
		return
	}
	c.heard.Store(&now)
	millis := int32(binary.BigEndian.Uint32(field))
	if c.expired = millis <= 0; c.expired {
		t.zxid.Store(0)
	} else {
		t.granted.Store(int64(time.Duration(millis) * time.Millisecond))
	}
}

// silence is the time since the latest reply, and zero if there is no established connection.
func (c *conn) silence() time.Duration {
	if c == nil || c.heard.Load() == nil {
		return 0
	}
	return c.transport.runtime.Clock.Since(*c.heard.Load())
}

// expiredSession returns a connection that answers the handshake as a server does whose session has expired. That is
// the only way to make the library start a new one.
func expiredSession(r *locker.Runtime) net.Conn {
	const responseBytes = 36
	client, server := net.Pipe()
	r.Go(func() {
		defer server.Close()
		if _, err := server.Read(make([]byte, 256)); err == nil {
			response := make([]byte, lengthBytes+responseBytes)
			binary.BigEndian.PutUint32(response, responseBytes)
			_, _ = server.Write(response)
		}
	})
	return client
}
