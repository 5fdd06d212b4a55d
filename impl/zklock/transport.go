package zklock

import (
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"
)

// transport is the zk.HostProvider, dialer and logger of a Locker's connection. It replaces three habits of the client
// library: resolving host names only once, waiting almost seven session timeouts for the handshake of a frozen server,
// and leaving the socket of an expired session open.
type transport struct {
	dial      zk.Dialer
	clock     clockwork.Clock
	handshake time.Duration // the limit for one
	failure   atomic.Pointer[string]

	// Only the library's connection loop uses these.
	servers     []string
	next, tried int
	conn        net.Conn
	abort       clockwork.Timer
}

// Init receives the servers in random order.
func (t *transport) Init(servers []string) error {
	t.servers = servers
	return nil
}

func (t *transport) Len() int { return len(t.servers) }

// Next makes the library pause for a second whenever all servers have failed.
func (t *transport) Next() (server string, pause bool) {
	if t.conn != nil {
		t.abort.Stop()
		_ = t.conn.Close()
		t.conn = nil
	}
	server, pause = t.servers[t.next], t.tried > 0 && t.tried%len(t.servers) == 0
	t.next, t.tried = (t.next+1)%len(t.servers), t.tried+1
	return server, pause
}

// Connected is called after a successful handshake.
func (t *transport) Connected() {
	t.abort.Stop()
	t.tried = 0
}

func (t *transport) open(network, address string, timeout time.Duration) (net.Conn, error) {
	conn, err := t.dial(network, address, timeout)
	if err == nil {
		t.conn, t.abort = conn, t.clock.AfterFunc(t.handshake, func() { _ = conn.Close() })
	}
	return conn, err
}

// Printf keeps the library's latest complaint, for the error of Connect.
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
