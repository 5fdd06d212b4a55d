package guest

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/sim"
)

// conn is a simulated connection that the guest has dialed.
type conn struct {
	machine   *machine
	id        int64
	abandon   context.CancelFunc // ends the dial
	wire      net.Conn           // nil until it is open
	keepAlive time.Duration
	probe     clockwork.Timer
	probeDue  time.Duration // in simulated time
	// unansweredSince is the time of the first write since anything has arrived; zero if there was none.
	unansweredSince time.Duration
}

// retransmissionLimit is when Linux gives up on unacknowledged data, with the default tcp_retries2. It sends no
// keep-alive probe meanwhile.
const retransmissionLimit = 925 * time.Second

func (m *machine) dial(a *action) {
	port, from := decimal(a.number), m.dialer
	m.dialer, m.hasDialed = action{}, true
	host, isServer := m.process.Route(net.JoinHostPort(strings.Trim(a.text, "[]"), port))
	address := net.JoinHostPort(host, port)
	if !m.process.Resolves(host) {
		advice := from.text
		if advice == "" || isServer {
			advice = "connect to the machine's servers (" + strings.Join(m.on.Servers(), ", ") + ")"
		}
		m.refuse(fmt.Sprintf("the host of %s is not simulated: %s", address, advice), from.detail)
		return
	}
	ctx, abandon := context.WithCancel(m.process.Context())
	c := &conn{machine: m, id: a.id, abandon: abandon}
	m.conns[c.id] = c
	m.process.Go("guest connection", func() { c.serve(ctx, address) })
}

// readSize is that of Node. A smaller one would split INFO, and ioredis joins the parts of a reply
// in a global buffer with a timer, which carries state from one run into the next.
const readSize = 64 << 10

// serve dials, and delivers all that arrives.
func (c *conn) serve(ctx context.Context, address string) {
	wire, err := c.machine.on.Dial(ctx, "tcp", address)
	if err != nil {
		c.deliver(nil, "closed", "refused")
		return
	}
	c.deliver(wire, "open")
	buffer := make([]byte, readSize)
	for err == nil {
		var n int
		n, err = wire.Read(buffer)
		switch {
		case err == nil:
			c.deliver(wire, "data", hex.EncodeToString(buffer[:n]))
		case errors.Is(err, io.EOF):
			c.deliver(wire, "closed", "eof")
		case !errors.Is(err, net.ErrClosed):
			c.deliver(wire, "closed", "reset")
		}
	}
}

func (c *conn) deliver(wire net.Conn, verb string, fields ...string) {
	m := c.machine
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if c.wire = wire; m.conns[c.id] == nil {
		c.close() // the guest gave up during the dial
		return
	}
	c.unansweredSince = 0
	c.restartProbe()
	m.stepLocked(newEvent(verb, c.id, fields...))
}

func (c *conn) perform(a *action) {
	switch a.verb {
	case "write":
		c.write(a)
	case "keepalive":
		c.keepAlive = micros(a.number)
		c.restartProbe()
	case "close":
		c.close()
	}
}

func (c *conn) write(a *action) {
	if c.wire == nil {
		return
	}
	var purpose any
	if call := c.machine.callNumbered(a.number); call != nil {
		purpose = call.purpose
	}
	defer c.machine.process.Work(purpose)()
	if c.machine.process.Traced() {
		defer sim.SentFrom(c.machine.framesOf(a.detail))()
	}
	_, _ = c.wire.Write([]byte(a.text)) // an error shows in the read
	c.unansweredSince = cmp.Or(c.unansweredSince, max(c.machine.process.Elapsed(), 1))
}

// wroteInVain takes the action broken.
func (m *machine) wroteInVain(conn int64) {
	first, failedBefore := m.broken[conn]
	if now := m.process.Elapsed(); !failedBefore {
		m.broken[conn] = now
	} else if now > first {
		m.process.NoteDeadWrite()
	}
}

func (c *conn) close() {
	delete(c.machine.conns, c.id)
	c.abandon()
	c.keepAlive = 0
	c.restartProbe()
	if c.wire != nil {
		_ = c.wire.Close()
	}
}

// restartProbe begins a new keep-alive period.
func (c *conn) restartProbe() {
	switch off := c.keepAlive <= 0 || c.wire == nil || c.machine.process.Context().Err() != nil; {
	case off && c.probe != nil:
		c.probe.Stop()
	case off:
	default:
		c.probeAfter(c.keepAlive)
	}
}

func (c *conn) probeAfter(span time.Duration) {
	c.probeDue = c.machine.process.Node().TrueTime(span)
	if c.probe == nil {
		c.probe = c.machine.clock.AfterFunc(span, c.probed)
	} else {
		c.probe.Reset(span)
	}
}

// keepAliveEnd is the latest time at which keep-alive has ended a wait, or is going to. A connection that the
// program has closed first, as at its own timeout, does not count.
func (m *machine) keepAliveEnd() time.Duration {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	latest := m.keepAliveEnded
	for _, c := range m.conns { // order-free: a maximum
		if c.endsWaitSoon() && m.process.HalfOpen(c.wire.LocalAddr()) && m.process.Context().Err() == nil {
			latest = max(latest, c.probeDue)
		}
	}
	return latest
}

// endsWaitSoon reports whether the program waits on the connection, and keep-alive would end that, if it is half-open,
// within a time that a run waits for.
func (c *conn) endsWaitSoon() bool {
	return c.wire != nil && 0 < c.keepAlive && c.keepAlive <= maxTimeout && !c.retransmits() &&
		c.machine.process.Awaits(c.wire.LocalAddr())
}

func (c *conn) retransmits() bool {
	return c.unansweredSince != 0 && c.machine.process.Retransmits(c.wire.LocalAddr())
}

// probed ends a connection whose peer has answered no keep-alive probe.
func (c *conn) probed() {
	m := c.machine
	if m.process.Context().Err() != nil {
		return
	}
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if !m.process.HalfOpen(c.wire.LocalAddr()) {
		c.restartProbe()
		return
	}
	rest := c.unansweredSince + retransmissionLimit - m.process.Elapsed()
	if rest > 0 && c.retransmits() {
		c.probeAfter(rest)
		return
	}
	if c.endsWaitSoon() {
		m.keepAliveEnded = m.process.Elapsed()
	}
	c.close()
	m.stepLocked(newEvent("closed", c.id, "timeout"))
}
