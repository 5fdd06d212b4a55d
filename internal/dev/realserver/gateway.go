package realserver

import (
	"net"
	"sync/atomic"
	"time"
)

// Gateway puts a program on a node although it cannot choose its source address. What it sends to Addr goes from the
// node to one server.
type Gateway struct {
	Addr string

	fault atomic.Pointer[ReplyFault]
}

// ReplyFault delays or loses what a server sends next after a request.
type ReplyFault struct {
	Request func(data []byte) bool
	Delay   time.Duration
	Lose    bool // the connection breaks instead

	injected atomic.Bool
}

// Injected reports whether the server has replied, and the reply was held back.
func (f *ReplyFault) Injected() bool { return f.injected.Load() }

// Gateway opens a gateway to a server.
func (n *Node) Gateway(server *Server) *Gateway {
	listener, err := net.Listen("tcp", n.address(0))
	check(n.network.t, err)
	n.network.t.Cleanup(func() { _ = listener.Close() })
	g := &Gateway{Addr: listener.Addr().String()}
	go n.network.serve(listener, relay{connect: func(accepted net.Conn) (*stream, error) {
		s, err := n.network.open(accepted, n, server.Direct)
		s.dialed = &faultyConn{Conn: s.dialed, gateway: g}
		return s, err
	}})
	return g
}

// Arm applies a fault to the next request that it matches.
func (g *Gateway) Arm(f *ReplyFault) { g.fault.Store(f) }

// faultyConn is a gateway's connection to its server.
type faultyConn struct {
	net.Conn

	gateway *Gateway
	due     atomic.Pointer[ReplyFault]
}

func (c *faultyConn) Write(data []byte) (int, error) {
	if f := c.gateway.fault.Load(); f != nil && f.Request(data) {
		c.due.Store(c.gateway.fault.Swap(nil))
	}
	return c.Conn.Write(data)
}

func (c *faultyConn) Read(data []byte) (int, error) {
	size, err := c.Conn.Read(data)
	f := c.due.Swap(nil)
	if f == nil || err != nil {
		return size, err
	}
	f.injected.Store(true)
	if f.Lose {
		return 0, net.ErrClosed
	}
	time.Sleep(f.Delay)
	return size, nil
}
