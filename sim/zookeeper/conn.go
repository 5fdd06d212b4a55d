package zookeeper

import (
	"encoding/binary"
	"errors"
)

// conn is one connection to a server: bytes come in through Bytes and leave through its port, one frame at a time.
type conn struct {
	server *Server
	port   port
	client *peer

	buffer    []byte // what has arrived of a frame that is not complete
	connected bool   // the first frame was answered
	gone      bool
	queue     [][]byte // in an ensemble: frames that are not answered yet
}

// Command refuses the direct transport: ZooKeeper speaks without being asked.
func (c *conn) Command([]string) (reply any, raw []byte, later bool) { return errNoDirect, nil, false }

var errNoDirect = errors.New("ZooKeeper has no direct transport: dial its machine")

// Bytes takes what arrived, which may be any part of one or more frames. p is only valid during the call. What cannot
// be read as a frame or as the header of a request closes this connection.
func (c *conn) Bytes(p []byte) {
	if len(c.buffer) > 0 {
		c.buffer = append(c.buffer, p...)
		p = c.buffer
	}
	for !c.gone {
		frame, rest, ok := c.nextFrame(p)
		if !ok {
			break
		}
		p = rest
		c.server.received++
		if m := c.server.member; m != nil {
			m.take(c, frame)
		} else {
			c.handle(frame)
		}
	}
	if c.gone {
		c.buffer = nil
		return
	}
	c.buffer = append(c.buffer[:0], p...)
}

// nextFrame cuts off one whole frame.
func (c *conn) nextFrame(p []byte) (frame, rest []byte, ok bool) {
	if len(p) < 4 {
		return nil, p, false
	}
	if !c.connected && c.fourLetters(p[:4]) {
		return nil, p, false
	}
	length := binary.BigEndian.Uint32(p)
	if length > maxFrame {
		c.close()
		return nil, p, false
	}
	if end := 4 + int(length); len(p) >= end {
		return p[4:end], p[end:], true
	}
	return nil, p, false
}

func (c *conn) handle(frame []byte) {
	if !c.connected {
		c.connect(frame)
		return
	}
	s := c.server
	r := &s.request
	if !decodeRequest(frame, r) {
		c.close()
		return
	}
	p := s.state.execute(c.client, r, s.now())
	if p == nil {
		return
	}
	s.settle(c.executed(r, p))
	if !p.Silent {
		s.output = appendReply(s.output[:0], p)
		c.write(s.output)
	}
	if p.Close {
		c.close()
	}
	if sweep, ok := s.state.nextSweep(); ok && (s.cancel == nil || sweep < s.due) {
		s.wind()
	}
}

// executed describes a request that was carried out.
func (c *conn) executed(r *request, p *reply) Executed {
	e := Executed{Conn: c.client.Conn, Session: c.client.Session, Op: r.Op, Path: r.Path, Err: p.Err, request: r, reply: p}
	e.Unsupported = r.unsupported()
	if r.Op.creates() && p.Err == OK {
		e.Created = p.Path
	}
	return e
}

// connect answers a connection's first frame.
func (c *conn) connect(frame []byte) {
	var r connectRequest
	if !decodeConnect(frame, &r) {
		c.close()
		return
	}
	c.attach(&r)
}

// attach connects the client to its session, or to a new one.
func (c *conn) attach(r *connectRequest) {
	s := c.server
	reply, refused := s.state.connect(c.client, r, s.now())
	executed := Executed{Conn: c.client.Conn, Session: reply.Session, Op: opConnect}
	if reply.Session == 0 {
		executed.Session, executed.Err = r.Session, sessionExpired
	}
	s.settle(executed)
	if refused {
		c.close()
		return
	}
	c.connected = true
	s.output = appendConnectReply(s.output[:0], &reply, r.modern)
	c.write(s.output)
	if reply.Session == 0 {
		c.close()
		return
	}
	s.wind()
}

func (c *conn) write(p []byte) {
	c.server.sent++
	c.port.Write(p)
}

// close ends the connection from this side.
func (c *conn) close() {
	if c.gone {
		return
	}
	c.forget()
	c.port.Close()
}

// Closed tells that the connection is gone. Its session lives on.
func (c *conn) Closed() {
	if !c.gone {
		c.forget()
	}
}

func (c *conn) forget() {
	c.gone = true
	delete(c.server.conns, c.client.Conn)
	c.server.state.disconnect(c.client)
}
