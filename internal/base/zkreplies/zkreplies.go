// Package zkreplies ends a connection to ZooKeeper on which the server has not replied for too long.
//
// go-zookeeper reconnects after a silence of 2/3 of the session timeout, but a watch event also ends that silence. An
// event does not show that the server hears the client. So a ping can arrive just before the session expires, and the
// next write can commit although the session is about to end. After a reconnect the leader has renewed or rejected it.
package zkreplies

import (
	"encoding/binary"
	"errors"
	"net"
	"time"
)

// ErrOverdue is the error of a read that has ended the connection.
var ErrOverdue = errors.New("ZooKeeper has sent only watch events for 2/3 of the session timeout")

const (
	lengthBytes = 4
	eventXid    = -1
)

// Enabler is a simulated client. A lock cannot give it a dialer, and so asks it to use a Conn.
type Enabler interface{ EnableReplyTimeout() }

// Conn fails the first read of a frame that comes too long after the latest reply. It allows one reader at a time.
type Conn struct {
	net.Conn
	Now     func() time.Time
	Timeout func() time.Duration // of the session; with 0 no read fails

	head    []byte // of the current frame, as far as it was read: its length and its xid
	unread  int    // bytes after a complete head
	replied time.Time
	masked  bool // an event has come since; otherwise the library notices the silence itself
}

func (c *Conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 && c.masked && c.isOverdue() {
		_ = c.Close()
		return 0, ErrOverdue
	}
	c.follow(p[:n])
	return n, err
}

func (c *Conn) isOverdue() bool {
	timeout := c.Timeout()
	return timeout > 0 && c.Now().Sub(c.replied) > timeout*2/3
}

// follow finds the heads of the frames. The connect response has its version, 0, in place of an xid.
func (c *Conn) follow(data []byte) {
	const xidBytes = 4
	for len(data) > 0 {
		if c.unread > 0 {
			skipped := min(c.unread, len(data))
			c.unread, data = c.unread-skipped, data[skipped:]
			continue
		}
		c.head, data = append(c.head, data[0]), data[1:]
		if len(c.head) < lengthBytes+xidBytes {
			continue
		}
		c.masked = int32(binary.BigEndian.Uint32(c.head[lengthBytes:])) == eventXid
		if !c.masked {
			c.replied = c.Now()
		}
		c.unread, c.head = int(binary.BigEndian.Uint32(c.head))-xidBytes, c.head[:0]
	}
}
