package backend

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// transport is the zk.HostProvider, dialer and logger of a Locker's connection. The client library is too patient for
// a hold: it notices a silent server after 2T/3, pauses for a second between rounds of dials, and waits almost 7 T for
// a handshake. It also resolves host names only once, and never gives up a session that the servers refuse.
type transport struct {
	runtime  *locker.Runtime
	timing   recipe.Timing
	dial     zk.Dialer
	urgent   func() bool          // reports whether a hold depends on the connection
	patience func() time.Duration // for how long servers may refuse the session
	crashed  <-chan struct{}      // see Ensemble
	library  *zk.Conn

	current atomic.Pointer[conn]
	granted atomic.Int64 // the session timeout
	zxid    atomic.Int64 // the latest that the session has seen
	failure atomic.Pointer[string]
	closed  atomic.Bool

	// Only the library's connection loop uses these.
	addresses    addresses
	servers      []string
	next, tried  int
	rest         bool      // before the next dial
	dialed       time.Time // when the latest dial began
	abort        clockwork.Timer
	refusals     int // handshakes without a reply, in a row
	refusedSince time.Time
}

// dialsPerTimeout is how often per session timeout an urgent transport dials.
const dialsPerTimeout = 40

func (t *transport) grantedTimeout() time.Duration { return time.Duration(t.granted.Load()) }

// Init receives the servers in random order.
func (t *transport) Init(servers []string) error {
	t.servers = servers
	for _, server := range servers {
		t.addresses.add(server)
	}
	return nil
}

func (t *transport) Len() int { return len(t.addresses.hosts) }

// connection returns the present connection, if there is one. t may be nil.
func (t *transport) connection() *conn {
	if t == nil {
		return nil
	}
	return t.current.Load()
}

// close ends the session, or else lets it expire. The library alone drops its request to close if its queue stays full,
// and then reconnects and pings for good.
func (t *transport) close() {
	t.library.Close()
	t.closed.Store(true)
	if c := t.connection(); c != nil {
		_ = c.Close()
	}
}

// Next is called before each dial. If it asks for a pause, the library fails the requests that wait to be sent, and
// sleeps for a second.
func (t *transport) Next() (server string, pause bool) {
	if c := t.current.Swap(nil); c != nil {
		t.abort.Stop()
		_ = c.Close()
		t.ended(c)
	}
	if t.tried >= len(t.servers) {
		t.tried, t.rest = 0, t.urgent()
		pause = !t.rest
	}
	return t.servers[t.next], pause || t.closed.Load() // a closed library ends at a pause
}

// ended records how a connection has ended.
func (t *transport) ended(c *conn) {
	switch {
	case c.heard.Load() == nil:
		if t.refusals++; t.refusals == 1 {
			t.refusedSince = t.runtime.Clock.Now()
		}
		return
	case c.expired:
		t.runtime.Warn("ZooKeeper session expired")
	default:
		t.runtime.Warn("ZooKeeper connection lost", "server", c.server, "error", t.lastFailure())
	}
	t.tried, t.refusals = 0, 0
}

// Connected is called after a successful handshake.
func (t *transport) Connected() { t.abort.Stop() }

// open is the library's dialer.
func (t *transport) open(network, _ string, timeout time.Duration) (net.Conn, error) {
	d := t.dialOrGiveUp(network, timeout)
	if d.err != nil {
		return nil, d.err
	}
	c := newConn(t, d.conn, d.server)
	t.current.Store(c)
	t.abort = t.runtime.Clock.AfterFunc(t.handshakeLimit(), func() { _ = c.Close() })
	if t.closed.Load() {
		_ = c.Close()
	}
	return c, nil
}

// handshakeLimit lets a hold skip a frozen server. It grows, so that a slow server is not skipped for good.
func (t *transport) handshakeLimit() time.Duration {
	limit := max(t.timing.Timeout()/3, time.Second)
	if t.urgent() {
		return min(t.timing.Period()<<min(t.refusals/len(t.servers), 8), limit)
	}
	return limit
}

// dialed is the result of a dial.
type dialed struct {
	server string
	conn   net.Conn
	err    error
}

// dialOrGiveUp gives up the session if servers have refused it for a whole timeout, by when its holds are lost. A
// server that has lost its data refuses for good, because the client has seen a later transaction than it has.
func (t *transport) dialOrGiveUp(network string, timeout time.Duration) dialed {
	if t.refusals > 1 && t.zxid.Load() != 0 && t.runtime.Since(t.refusedSince) >= t.patience() {
		t.runtime.Warn("ZooKeeper refuses the session, starting a new one; if it has lost its data, tokens start again")
		return dialed{server: t.servers[t.next], conn: expiredSession(t.runtime)}
	}
	if t.rest {
		t.rest = false
		if pause := t.timing.Timeout()/dialsPerTimeout - t.runtime.Clock.Since(t.dialed); pause > 0 {
			_ = impl.Sleep(t.runtime.Context, t.runtime.Clock, pause)
		}
	}
	if t.tried == 0 {
		t.resolve(timeout)
	}
	return t.dialAny(network, timeout)
}

// resolve updates the servers, and puts new addresses first. A hold does not wait for DNS.
func (t *transport) resolve(limit time.Duration) {
	if t.addresses.lookup == nil {
		return
	}
	if t.urgent() {
		limit = 0
	}
	t.addresses.refresh(limit)
	t.servers, t.next = t.addresses.inTurn(slices.Concat(t.servers[t.next:], t.servers[:t.next])), 0
}

// dialAny dials the next server. For a hold it starts further dials meanwhile and takes the first that succeeds,
// because TCP repeats a dropped packet only after a second.
func (t *transport) dialAny(network string, timeout time.Duration) dialed {
	results, decided := make(chan dialed), make(chan struct{})
	defer close(decided)
	t.startDial(network, timeout, results, decided)
	ticker := t.runtime.Clock.NewTicker(t.timing.Timeout() / dialsPerTimeout)
	defer ticker.Stop()
	end := t.runtime.Clock.Now().Add(timeout + max(t.timing.Timeout()/3, timeout))
	for pending := 1; ; {
		// ranked: a dial that was started in vain is closed
		select {
		case <-ticker.Chan():
			if t.urgent() {
				t.resolve(0) // this loop does not end while the known addresses are silent
				pending++
				t.startDial(network, timeout, results, decided)
			} else if t.runtime.Clock.Until(end) <= 0 {
				return dialed{err: locker.ErrNoReply} // the dialer ignores its timeout, perhaps in a TLS handshake
			}
		case <-t.crashed:
			t.closed.Store(true)
			return dialed{err: net.ErrClosed}
		case d := <-results:
			if d.err == nil {
				t.next = (slices.Index(t.servers, d.server) + 1) % len(t.servers)
			}
			if pending--; d.err == nil || pending == 0 {
				return d
			}
		}
	}
}

func (t *transport) startDial(network string, timeout time.Duration, results chan<- dialed, decided <-chan struct{}) {
	d := dialed{server: t.servers[t.next]}
	t.next, t.tried = (t.next+1)%len(t.servers), t.tried+1
	t.dialed = t.runtime.Clock.Now()
	t.runtime.Go(func() {
		d.conn, d.err = t.dial(network, d.server, timeout)
		// ranked: nobody receives once decided is closed
		select {
		case results <- d:
		case <-decided:
			if d.err == nil {
				_ = d.conn.Close()
			}
		}
	})
}

// expectReply closes any connection that is silent for limit, until stop is called. The library then reconnects.
func (t *transport) expectReply(limit time.Duration) (stop func()) {
	r := t.runtime
	ctx, stop := context.WithCancel(r.Context)
	r.Go(func() {
		for silent := time.Duration(0); impl.Sleep(ctx, r.Clock, limit-silent) == nil; {
			c := t.current.Load()
			if silent = c.silence(); silent >= limit {
				r.Warn("ZooKeeper does not reply, reconnecting", "server", c.server, "silence", silent)
				_ = c.Close()
				silent = 0
			}
		}
	})
	return stop
}

// Printf keeps the library's latest complaint.
func (t *transport) Printf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	t.failure.Store(&text)
}

func (t *transport) lastFailure() string {
	if text := t.failure.Load(); text != nil {
		return *text
	}
	return "no reply"
}
