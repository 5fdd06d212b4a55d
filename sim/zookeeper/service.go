package zookeeper

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Machine is a Server as a machine of a world: it answers at the instant at which a request arrives. Its wall clock
// stamps nodes, its monotonic clock ends sessions.
type Machine struct {
	*Server
	world   *sim.World
	node    *sim.Node
	options Options
	clients map[uint64]*sim.Node // by connection
}

// Options are the choices that a world makes for one machine.
type Options struct {
	Name string
	Settings
	// Phase is how far into a tick the machine is when the world begins. Sessions expire at the end of a tick.
	Phase time.Duration
	// ClientIP is the address of every client, for "ip" ACLs. If empty, the n-th machine of the world is 10.0.0.n.
	ClientIP string
	// OnRequest, when set, sees every executed request, and every session that ends by itself, after its effect and before
	// its events and its reply leave.
	OnRequest func(Executed)
	// OnAccept, when set, is told who opened each connection.
	OnAccept func(conn uint64, client *sim.Node)
	// OnBytes, when set, sees all bytes in the order in which they come and leave. They are good for the call.
	OnBytes func(conn uint64, leave bool, bytes []byte)
	// Processor queues requests; OnRequest tells it their cost. Without one they take no time.
	Processor *sim.Processor
}

var (
	_ sim.Framer    = (*Machine)(nil)
	_ sim.Announcer = (*Machine)(nil)
	_ sim.Greeter   = (*Machine)(nil)
	_ sim.Redactor  = (*Machine)(nil)
)

// NewMachine adds a ZooKeeper machine with an empty tree to a world.
func NewMachine(w *sim.World, options Options) *Machine {
	m := &Machine{world: w, options: options, clients: map[uint64]*sim.Node{}}
	m.node = w.NewNode(sim.NodeConfig{Name: options.Name, Service: m, Processor: options.Processor})
	m.Server = newServer(config{
		Settings: options.Settings,
		Wall:     m.node.Wall, Elapsed: m.Elapsed, After: m.node.After, OnRequest: options.OnRequest,
	})
	m.node.OnResume(m.resume)
	return m
}

// Node is the machine's place in the world: its clock, its name, its crashes.
func (m *Machine) Node() *sim.Node { return m.node }

// Mode is what the server says that it is: "standalone", "leader" or "follower", and nothing while it serves nobody.
func (m *Machine) Mode() string {
	if m.member != nil && m.node.Crashed() {
		return ""
	}
	return m.mode()
}

// SessionsOf lists the sessions that a client's connections have spoken for last, in order of their ids. It is how a
// fault finds the session to expire.
func (m *Machine) SessionsOf(client *sim.Node) []SessionInfo {
	return slices.DeleteFunc(m.Sessions(), func(s SessionInfo) bool { return m.clients[s.Conn] != client })
}

// uptime is how long the machine has been up when the world begins, or a little less: a world may begin before true
// time 0, and a monotonic clock is not negative. It is a multiple of all usual ticks.
const uptime = time.Hour

// Data reads what a node holds, without any effect.
func (m *Machine) Data(path string) (data []byte, known bool) {
	data, _, known = m.state.Peek(path)
	return data, known
}

// Elapsed is how long the machine has been up: what the Expiry of a session is to be compared with.
func (m *Machine) Elapsed() time.Duration { return m.node.Monotonic() + uptime + m.options.Phase }

// Accept opens a session for a new connection.
func (m *Machine) Accept(conn *sim.ServiceConn) sim.Session {
	if m.member != nil {
		if server := m.member.reached(conn); server != nil {
			return server
		}
	}
	client := conn.Client()
	m.clients[conn.ID()] = client
	if m.options.OnAccept != nil {
		m.options.OnAccept(conn.ID(), client)
	}
	address := m.addressOf(client)
	if hear := m.options.OnBytes; hear != nil {
		session := m.connect(conn.ID(), address, heardPort{conn, func(p []byte) { hear(conn.ID(), true, p) }})
		return heardSession{session, func(p []byte) { hear(conn.ID(), false, p) }}
	}
	return m.connect(conn.ID(), address, conn)
}

// addressOf returns the address that "ip" ACLs match a client against.
func (m *Machine) addressOf(client *sim.Node) string {
	if m.options.ClientIP != "" {
		return m.options.ClientIP
	}
	n := slices.Index(m.world.Nodes(), client) + 1
	return fmt.Sprintf("10.0.%d.%d", n>>8&0xff, n&0xff)
}

// heardPort and heardSession let somebody else see the bytes of a connection.
type heardPort struct {
	port
	hear func(p []byte)
}

func (h heardPort) Write(p []byte) {
	h.hear(p)
	h.port.Write(p)
}

type heardSession struct {
	sim.Session
	hear func(p []byte)
}

func (h heardSession) Bytes(p []byte) {
	h.hear(p)
	h.Session.Bytes(p)
}

// Describe names the words of bytes that are exactly one request.
func (m *Machine) Describe(request []byte) []string {
	if word := bytes.TrimSpace(request); isFourLetterWord(word) {
		return []string{string(word)}
	}
	if m.member != nil && len(request) > 0 && request[0] >= 'a' { // no frame is so long
		if change, forwarded := strings.CutPrefix(string(request), forward); forwarded {
			return []string{"FORWARD", change}
		}
		return []string{"QUORUM", string(request)}
	}
	return describe(request)
}

// DescribeFirst names a connection's first frame, which is the handshake whatever it looks like.
func (m *Machine) DescribeFirst(request []byte) []string {
	d := decoder{rest: request}
	if n := d.int32(); !d.failed && int(n) == len(d.rest) {
		return describeConnect(d.rest)
	}
	return m.Describe(request)
}

// forward begins what a server tells its leader of a change that a client asks for.
const forward = "forward "

// Frame returns the length of the first request of a stream, see sim.Framer.
func (m *Machine) Frame(stream []byte) int {
	const header = 4
	if len(stream) < header {
		return 0
	}
	length := binary.BigEndian.Uint32(stream)
	switch {
	case length > maxFrame:
		return len(stream)
	case len(stream) < header+int(length):
		return 0
	}
	return header + int(length)
}

// Unasked tells the events of watches from replies. They go out in frames of their own, ahead of any reply.
func (m *Machine) Unasked(segment []byte) bool {
	return len(segment) >= 8 && string(segment[4:8]) == "\xff\xff\xff\xff"
}
