package zklock

import (
	"encoding/binary"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
)

// WatchTimeout wraps a dialer to learn the session timeout that the server grants, which may be shorter than requested
// and which go-zookeeper does not expose. Pass the returned dialer to zk.WithDialer, and granted to
// impl.Environment.SessionTimeout. granted returns zero before the first handshake. With TLS, wrap the TLS dialer.
func WatchTimeout(dial zk.Dialer) (watched zk.Dialer, granted func() time.Duration) {
	millis := new(atomic.Int32)
	watched = func(network, address string, timeout time.Duration) (net.Conn, error) {
		conn, err := dial(network, address, timeout)
		if err != nil {
			return nil, err
		}
		return &handshakeConn{Conn: conn, millis: millis}, nil
	}
	return watched, func() time.Duration { return time.Duration(millis.Load()) * time.Millisecond }
}

// handshakeConn reads the timeout from the connect response, the first frame that a server sends.
type handshakeConn struct {
	net.Conn
	millis *atomic.Int32
	head   [12]byte // frame length, protocol version, timeout
	filled int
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
