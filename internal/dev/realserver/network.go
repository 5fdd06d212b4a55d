package realserver

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"
)

// The ports are below the range that Linux uses for outgoing connections.
const (
	claimPort = 23700 + iota // a listener here reserves a block of addresses
	clientPort
	directPort
	busPort
	directBusPort
	quorumPort
	electionPort
	proxyPort
)

// Network connects the servers and clients of one test.
type Network struct {
	t     testing.TB
	block string // such as "127.5.9."

	mutex   sync.Mutex
	nodes   map[string]*Node // by IP address
	cuts    map[link]bool
	rejects []*Node
	healed  chan struct{} // closed and replaced by Heal
	streams map[*stream]bool
	blocked int
}

// link has the node that connects and the one that accepts.
type link struct{ from, to *Node }

// Node is a machine. A client that does not dial through a node is never partitioned.
type Node struct {
	network *Network
	ip      string
}

// NewNetwork returns a network without nodes.
func NewNetwork(t testing.TB) *Network {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("it needs the loopback addresses of Linux")
	}
	for attempt := 1; ; attempt++ {
		block := fmt.Sprintf("127.%d.%d.", 1+rand.N(250), rand.N(256))
		claim, err := net.Listen("tcp", block+"1:"+strconv.Itoa(claimPort))
		if err == nil {
			t.Cleanup(func() { _ = claim.Close() })
			return &Network{
				t: t, block: block, nodes: map[string]*Node{}, cuts: map[link]bool{},
				healed: make(chan struct{}), streams: map[*stream]bool{},
			}
		} else if attempt == 10 {
			t.Fatalf("reserving loopback addresses: %v", err)
		}
	}
}

// Node adds a machine for clients.
func (n *Network) Node() *Node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	node := &Node{n, n.block + strconv.Itoa(len(n.nodes)+1)}
	n.nodes[node.ip] = node
	return node
}

// Cut stops all traffic between a node and some others. Their connections stay open and silent.
func (n *Network) Cut(node *Node, others ...*Node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, other := range others {
		n.cuts[link{node, other}], n.cuts[link{other, node}] = true, true
	}
}

// Partition cuts the given nodes off from all others.
func (n *Network) Partition(side ...*Node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, other := range n.nodes {
		for _, node := range side {
			if !slices.Contains(side, other) {
				n.cuts[link{node, other}], n.cuts[link{other, node}] = true, true
			}
		}
	}
}

// Reject makes the cuts of a node visible to it, as its firewall might: its connections close, and new ones are
// refused. The other side notices nothing.
func (n *Network) Reject(node *Node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.rejects = append(n.rejects, node)
	for s := range n.streams {
		if n.cuts[s.link] && s.from == node {
			_ = s.accepted.Close()
		} else if n.cuts[s.link] && s.to == node {
			_ = s.dialed.Close()
		}
	}
}

// Heal ends all cuts. What was sent meanwhile arrives now, as after a retransmission.
func (n *Network) Heal() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	clear(n.cuts)
	close(n.healed)
	n.healed, n.rejects = make(chan struct{}), nil
}

// Reconnect ends the cuts of one node for new connections. The connections that have sent something meanwhile stay
// silent until Heal, as if TCP had backed off.
func (n *Network) Reconnect(node *Node) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	maps.DeleteFunc(n.cuts, func(l link, _ bool) bool { return l.from == node || l.to == node })
	n.rejects = slices.DeleteFunc(n.rejects, func(other *Node) bool { return other == node })
}

// Blocked counts the messages and connection attempts that a cut has held back.
func (n *Network) Blocked() int {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.blocked
}

// awaitLink returns nil once the link is not cut.
func (n *Network) awaitLink(ctx context.Context, l link) error {
	n.mutex.Lock()
	cut, healed := n.cuts[l], n.healed
	if cut {
		n.blocked++
	}
	n.mutex.Unlock()
	if !cut {
		return nil
	}
	select {
	case <-healed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// dial hangs while the link is cut, as if its packets were dropped.
func (n *Network) dial(ctx context.Context, dialer *net.Dialer, from *Node, address string) (net.Conn, error) {
	to := n.nodeAt(address)
	if to == nil {
		return nil, fmt.Errorf("dial %s: the address is outside the test's network", address)
	}
	n.mutex.Lock()
	refused := n.cuts[link{from, to}] && slices.Contains(n.rejects, from)
	n.mutex.Unlock()
	if refused {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	}
	if err := n.awaitLink(ctx, link{from, to}); err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	return dialer.DialContext(ctx, "tcp", address)
}

// nodeAt returns nil for an address outside the network.
func (n *Network) nodeAt(address string) *Node {
	ip, _, _ := net.SplitHostPort(address)
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.nodes[ip]
}

func (n *Node) address(port int) string { return net.JoinHostPort(n.ip, strconv.Itoa(port)) }

// Dial connects from this node to a server of its network. It is a dialer for go-redis.
func (n *Node) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second) // as the default dialer of go-redis
	defer cancel()
	return n.network.dial(ctx, &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(n.ip)}}, n, address)
}

// DialTimeout is Dial for go-zookeeper.
func (n *Node) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return n.Dial(ctx, network, address)
}
