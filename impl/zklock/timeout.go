package zklock

import (
	"encoding/binary"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
	"github.com/picklock-dev/picklock/internal/base/zkreplies"
)

// WatchTimeout wraps a dialer to learn the session timeout that the server grants, which may be shorter than requested
// and which go-zookeeper does not expose. Pass the returned dialer to zk.WithDialer, and granted to
// impl.Environment.SessionTimeout. granted returns zero before the first handshake. With TLS, wrap the TLS dialer.
//
// A connection on which nothing was sent for 5/12 of the timeout is closed at its next write. That happens after a
// pause of the process, when the session may be about to expire; the reconnect makes the leader renew or reject it.
// So is a connection that has brought only watch events, and no reply, for 2/3 of the timeout.
func WatchTimeout(dial zk.Dialer) (watched zk.Dialer, granted func() time.Duration) {
	millis := new(atomic.Int32)
	granted = func() time.Duration { return time.Duration(millis.Load()) * time.Millisecond }
	watched = func(network, address string, timeout time.Duration) (net.Conn, error) {
		conn, err := dial(network, address, timeout)
		if err != nil {
			return nil, err
		}
		clock := locker.Production().Clock
		conn = &zkreplies.Conn{Conn: conn, Now: clock.Now, Timeout: granted}
		return &handshakeConn{Conn: conn, millis: millis, clock: clock}, nil
	}
	return watched, granted
}

// handshakeConn reads the timeout from the connect response, the first frame that a server sends.
type handshakeConn struct {
	net.Conn
	millis  *atomic.Int32
	head    [12]byte // frame length, protocol version, timeout
	filled  int
	clock   clockwork.Clock
	written time.Time // the library has one writer at a time
}

func (c *handshakeConn) Write(p []byte) (int, error) {
	now, timeout := c.clock.Now(), time.Duration(c.millis.Load())*time.Millisecond
	if !c.written.IsZero() && timeout > 0 && now.Sub(c.written) > (recipe.Timing{Lease: timeout}).Silence() {
		// The library's reader then fails the pending requests with zk.ErrConnectionClosed.
		_ = c.Close()
		return len(p), nil
	}
	c.written = now
	return c.Conn.Write(p)
}

func (c *handshakeConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.filled < len(c.head) {
		c.filled += copy(c.head[c.filled:], p[:n])
		// A timeout of zero reports an expired session and grants nothing.
		if timeout := int32(binary.BigEndian.Uint32(c.head[8:])); c.filled == len(c.head) && timeout > 0 {
			c.millis.Store(timeout)
		}
	}
	return n, err
}
