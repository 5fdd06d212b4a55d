package sim

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Dial opens a wire connection from this incarnation to host:port, where host is a machine's name. It has the
// signature of net.Dialer.DialContext, so client libraries take it as their dialer.
func (p *Process) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	var c *wireConn
	err := p.dial(address, func(e *end) {
		c = newWireConn(e, address)
		e.wire = c
	})
	if err != nil {
		return nil, opError("dial", address, err)
	}
	if err := c.await(ctx); err != nil {
		return nil, opError("dial", address, err)
	}
	if wrap := p.wrapConn.Load(); wrap != nil {
		return (*wrap)(c.end.peer.node.name, c), nil
	}
	return c, nil
}

// WrapConnections has Dial return what wrap makes of each connection to a machine, also when a library dials by itself.
func (p *Process) WrapConnections(wrap func(machine string, c net.Conn) net.Conn) {
	p.wrapConn.Store(&wrap)
}

type address string

func (a address) Network() string { return "tcp" }
func (a address) String() string  { return string(a) }

func opError(op, where string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Addr: address(where), Err: err}
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// wireConn is one side of a wire connection, a net.Conn with deadlines. Bytes wait in a buffer that the
// engine fills; a reader waits for the one-slot channel.
type wireConn struct {
	end     *end
	address string
	wake    chan struct{} // something may have changed for a reader or dialler

	mutex   sync.Mutex
	inbox   []byte // inbox[taken:] has arrived and was not read
	taken   int
	pending []byte // written and not yet taken by the engine
	eof     bool
	err     error // the connection is gone
	isOpen  bool
	closed  bool // by this side
	read    timeLimit
	write   timeLimit
	late    bool        // the read deadline has passed
	readers int         // goroutines that wait in Read
	told    atomic.Bool // a reader was told of the crash, which does not count as a call after it

	deadline deadline // of reading; engine's
	acks     acknowledgements
}

// timeLimit is a deadline as it was set: on the machine's monotonic clock when it was computed from a reading of the
// machine's clock, else in simulated time, which is the runtime's.
type timeLimit struct {
	set     bool
	machine bool
	at      int64
}

// limit reads a deadline that a program gave to a connection, and reports whether it has passed.
func (p *Process) limit(t time.Time) (l timeLimit, passed bool) {
	if t.IsZero() {
		return timeLimit{}, false
	}
	w := p.node.world
	now := w.sinceStart()
	if !ofMachine(t) && runtimeNow == nil {
		rest := time.Until(t)
		return timeLimit{set: true, at: now + int64(rest)}, rest <= 0
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	c := &p.node.clock
	monotonic := c.readMonotonic(now)
	rest := t.Sub(instant(w.base, time.Duration(monotonic), time.Duration(c.steadyWall(now))))
	return timeLimit{set: true, machine: true, at: monotonic + int64(rest)}, rest <= 0
}

// passed reports whether a deadline has come.
func (p *Process) passed(l timeLimit) bool {
	if !l.set {
		return false
	}
	w := p.node.world
	now := w.sinceStart()
	if !l.machine {
		return now >= l.at
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return p.node.clock.readMonotonic(now) >= l.at
}

func newWireConn(e *end, where string) *wireConn {
	c := &wireConn{end: e, address: where, wake: make(chan struct{}, 1)}
	c.deadline = deadline{conn: c, end: e}
	return c
}

// tell changes what a reader or dialler may wait for.
func (c *wireConn) tell(change func()) {
	c.mutex.Lock()
	change()
	c.mutex.Unlock()
	signal(c.wake)
}

func (c *wireConn) opened() { c.tell(func() { c.isOpen = true }) }

func (c *wireConn) received(p []byte) {
	c.tell(func() {
		if c.taken == len(c.inbox) {
			c.inbox, c.taken = c.inbox[:0], 0
		}
		c.inbox = append(c.inbox, p...)
	})
}

func (c *wireConn) ended() { c.tell(func() { c.eof = true }) }

func (c *wireConn) fail(err error) { c.tell(func() { c.err = cmp.Or(c.err, err) }) }

// await blocks until the peer has granted the connection.
func (c *wireConn) await(ctx context.Context) error {
	for {
		c.mutex.Lock()
		isOpen, err := c.isOpen, c.err
		c.mutex.Unlock()
		if err != nil {
			return err
		}
		if isOpen {
			return nil
		}
		select {
		case <-c.wake:
		case <-ctx.Done():
			c.Close()
			return ctx.Err()
		}
	}
}

// Read returns what has arrived, or waits for more.
func (c *wireConn) Read(p []byte) (int, error) {
	for waited := 0; ; waited = 1 {
		n, more, err := c.tryRead(p, waited)
		if more || err != nil {
			signal(c.wake) // for any other goroutine that waits here
		}
		switch {
		case err != nil:
			return n, c.readError(err)
		case n > 0 || len(p) == 0:
			return n, nil
		}
		<-c.wake
	}
}

// tryRead takes what is there, and reports whether there is more. waited is 1 for a reader that waited before.
func (c *wireConn) tryRead(p []byte, waited int) (n int, more bool, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.readers -= waited
	switch {
	case c.closed:
		return 0, false, net.ErrClosed
	case c.late:
		if len(c.pending) > 0 {
			c.end.noteEarlyTimeout()
		}
		return 0, false, os.ErrDeadlineExceeded
	case c.taken < len(c.inbox):
		n = copy(p, c.inbox[c.taken:])
		c.taken += n
		return n, c.taken < len(c.inbox), nil
	case c.err != nil:
		return 0, false, c.err
	case c.eof:
		return 0, false, io.EOF
	}
	if len(p) > 0 {
		c.readers++ // until it has waited
	}
	return 0, false, nil
}

func (c *wireConn) readError(err error) error {
	if p := c.end.process; p.dead.Load() {
		if err = ErrCrashed; c.told.Swap(true) {
			err = p.alive()
		}
	} else if err == io.EOF {
		return err
	}
	return opError("read", c.address, err)
}

// Write hands p to the network as one segment. It never waits: the network's buffer is as large as it takes.
func (c *wireConn) Write(p []byte) (int, error) {
	c.checkWriter()
	process := c.end.process
	err := process.alive()
	if err == nil {
		err = c.put(p)
	}
	if err != nil {
		return 0, opError("write", c.address, err)
	}
	if len(p) > 0 {
		c.queue(len(p))
	}
	return len(p), nil
}

func (c *wireConn) put(p []byte) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	switch {
	case c.closed:
		return net.ErrClosed
	case c.err != nil:
		c.end.noteFailedWrite()
		return c.err
	case c.end.process.passed(c.write):
		c.end.noteEarlyTimeout()
		return os.ErrDeadlineExceeded
	}
	c.pending = append(c.pending, p...)
	return nil
}

// queue asks the engine to send the next length pending bytes as one segment.
func (c *wireConn) queue(length int) {
	e := c.end
	e.node.world.ask(item{
		class: itemSend, process: e.process, lane: e.lane(), wire: c, length: length, purpose: e.node.world.sender(),
	})
}

// send is the engine's part of queue.
func (c *wireConn) send(length int, purpose any) {
	e := c.end
	w := e.node.world
	m := w.newMessage(e, messageData)
	m.setSender(purpose)
	c.mutex.Lock()
	m.raw = append(m.raw[:0], c.pending[:length]...)
	c.pending = append(c.pending[:0], c.pending[length:]...)
	c.mutex.Unlock()
	c.refuseTLS(m.raw)
	if e.closed {
		w.recycle(m) // a reset came first
		return
	}
	c.acks.unreceived += length
	w.transmit(m)
}

// Close ends the connection. What was written before still travels.
func (c *wireConn) Close() error {
	c.mutex.Lock()
	again := c.closed
	c.closed = true
	c.mutex.Unlock()
	if again {
		return opError("close", c.address, net.ErrClosed)
	}
	e := c.end
	e.node.world.ask(item{class: itemSend, process: e.process, lane: e.lane(), action: e.hangUp})
	signal(c.wake)
	return nil
}

// LocalAddr is the machine and the number of the connection.
func (c *wireConn) LocalAddr() net.Addr {
	return address(fmt.Sprintf("%s:%d", c.end.node.name, c.end.conn.id))
}

// RemoteAddr is what was dialled.
func (c *wireConn) RemoteAddr() net.Addr { return address(c.address) }

// SetDeadline sets both deadlines. A time that was computed from the machine's clock is one of that clock; any other is
// one of the runtime's clock, which shows simulated time (and stands still unless the world has RuntimeTimers).
func (c *wireConn) SetDeadline(t time.Time) error {
	if err := c.SetWriteDeadline(t); err != nil {
		return err
	}
	return c.SetReadDeadline(t)
}

// SetWriteDeadline makes writes after t fail; a write never waits.
func (c *wireConn) SetWriteDeadline(t time.Time) error {
	limit, _ := c.end.process.limit(t)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.closed {
		return opError("set", c.address, net.ErrClosed)
	}
	c.write = limit
	return nil
}

// SetReadDeadline makes reads fail from t on. The deadline is an event of the engine, not a timer of the runtime, so
// that it has its place in the order of events.
func (c *wireConn) SetReadDeadline(t time.Time) error {
	e := c.end
	limit, late := e.process.limit(t)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.closed {
		return opError("set", c.address, net.ErrClosed)
	}
	sooner := limit.set && !late && !(c.read.set && c.read.machine == limit.machine && c.read.at <= limit.at)
	c.read, c.late = limit, late
	if late {
		c.read = timeLimit{}
		signal(c.wake)
	}
	if sooner {
		e.node.world.ask(item{class: itemSend, process: e.process, lane: e.lane(), action: c.deadline.ensure})
	}
	return nil
}

func (c *wireConn) target() int64 {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	switch {
	case !c.read.set:
		return never
	case c.read.machine:
		return c.end.node.clock.when(c.read.at)
	}
	return c.read.at
}

func (c *wireConn) postpone(span int64) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.read.at += span
}

func (c *wireConn) awaited() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.readers > 0
}

func (c *wireConn) timedOut() { c.tell(func() { c.late, c.read = true, timeLimit{} }) }
