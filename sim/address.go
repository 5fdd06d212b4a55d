package sim

import (
	"bytes"
	"net"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

const redisPort, sentinelPort = "6379", "26379"

// SetLocalServer makes the process's loopback addresses lead to the server at host:port, if they have its port or that
// of its Sentinel. That is where clients look by default.
func (p *Process) SetLocalServer(address string) { p.localServer.Store(&address) }

// Route returns the host that an address stands for, and whether its port is one of the local server.
func (p *Process) Route(address string) (host string, serverPort bool) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		host, _, _ = strings.Cut(address, ":")
	}
	local := p.localServer.Load()
	if local == nil {
		return host, false
	}
	server, own, _ := net.SplitHostPort(*local)
	serverPort = port == own || port == sentinelPort && own == redisPort
	if serverPort && isLoopback(host) {
		host = server
	}
	return host, serverPort
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "" || strings.EqualFold(host, "localhost") || ip.IsLoopback() || ip.IsUnspecified()
}

// maxUnreachable bounds Result.Unreachable.
const maxUnreachable = 5

func (w *World) noteUnreachable(address string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if i, known := slices.BinarySearch(w.unreachable, address); !known && len(w.unreachable) < maxUnreachable {
		w.unreachable = slices.Insert(w.unreachable, i, address)
	}
}

// tlsHandshake begins the first record of every TLS version, and no request to Redis or ZooKeeper.
const tlsHandshake = "\x16\x03"

// refuseTLS ends the run at a client's handshake. The server would hang up, and the code under test get the blame.
func (c *wireConn) refuseTLS(segment []byte) {
	if e := c.end; !e.conn.begun && e.node.world.config.Contain && bytes.HasPrefix(segment, []byte(tlsHandshake)) {
		Proxy{e.process}.Abort(lockcode.Unsupported, "the client speaks TLS to "+c.address+", which is not simulated: in "+
			"the test, switch off the client's TLS option, or use redis:// instead of rediss://", "")
	}
}
