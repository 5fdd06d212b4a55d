package redis

import (
	"bytes"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Machine is a Redis server as a machine of a world: it answers at the instant at which a request arrives, and its own
// clock drives TIME, expiry and time-outs.
type Machine struct {
	expiries, rejoins *sim.Routine

	*server
	Protocol

	world   *sim.World
	node    *sim.Node
	options Options

	group   *Group   // nil = it is in none
	address string   // that leads to the machine, whatever it is in its group
	primary *Machine // whose replica it is; nil = nobody's
}

// Options are the choices that a world makes for one machine. Any of the functions may be nil.
type Options struct {
	Name string
	// Seed decides what the random commands answer.
	Seed uint64
	// OnCommand sees every executed command after its effect.
	OnCommand func(Executed)
	// OnBlock is told of the keys on which a connection's command begins to wait, named as by Inspect.
	OnBlock func(conn uint64, keys []string)
	// OnAccept is told who opened each connection.
	OnAccept func(conn uint64, client *sim.Node)
	// OnRestart is told after the machine came back from a crash.
	OnRestart func(*sim.Process)
	// OnUnsupported is told when a client uses a feature that the real server has and this one lacks.
	OnUnsupported func(feature string)
	// Version is the flavour and release to imitate.
	Version Version
	// Processor queues requests; OnCommand tells it their cost. Without one they take no time.
	Processor *sim.Processor
}

var (
	_ sim.Framer    = (*Machine)(nil)
	_ sim.Announcer = (*Machine)(nil)
)

// NewMachine adds a Redis machine to a world. Its server comes from a pool, see Release.
func NewMachine(w *sim.World, options Options) *Machine {
	m := &Machine{world: w, options: options}
	m.node = w.NewNode(sim.NodeConfig{
		Name: options.Name, Service: m, OnRestart: options.OnRestart, Processor: options.Processor,
	})
	m.expiries, m.rejoins = m.node.NewRoutine(expiryCycle), m.node.NewRoutine(time.Second)
	m.server = takeServer(config{
		now: m.node.Wall, after: m.node.After, elapsed: m.node.Monotonic, seed: options.Seed,
		onCommand: options.OnCommand, onBlock: options.OnBlock, onUnsupported: options.OnUnsupported,
		version: options.Version,
	})
	m.machine, m.address = m, options.Name
	return m
}

// Node is the machine's place in the world: its clock, its name, its crashes.
func (m *Machine) Node() *sim.Node { return m.node }

// Release gives the server to the pool once the world is over. The machine must not be used afterwards.
func (m *Machine) Release() {
	releaseServer(m.server)
	m.server = nil
}

// Accept opens a session for a new connection.
func (m *Machine) Accept(conn *sim.ServiceConn) sim.Session {
	if m.options.OnAccept != nil {
		m.options.OnAccept(conn.ID(), conn.Client())
	}
	c := m.connect(conn.ID(), conn)
	if c.address = conn.Client().Name(); m.group != nil {
		c.address = m.group.addressOf(conn.Client())
	}
	return c
}

// Protocol tells apart what a Redis and its clients send each other.
type Protocol struct{}

// Describe names the words of bytes that are exactly one request.
func (Protocol) Describe(request []byte) []string { return describe(request) }

// Frame returns the length of the first request of a stream, see sim.Framer.
func (Protocol) Frame(stream []byte) int {
	if len(stream) == 0 {
		return 0
	}
	_, n, err := cutRequest(stream)
	if err != nil {
		return len(stream)
	}
	return n
}

// Reply returns the length of the first reply of a stream, 0 while it has not arrived in full.
func (Protocol) Reply(stream []byte) int {
	at := 0
	for elements := int64(1); elements > 0; elements-- {
		end := bytes.IndexByte(stream[at:], '\r')
		if end < 1 || at+end+1 == len(stream) {
			return 0
		}
		kind := stream[at]
		size, _ := parseDecimal(stream[at+1 : at+end]) // -1 where there is nothing
		at += end + len("\r\n")
		switch kind {
		case '$', '=', '!':
			if size < 0 {
				continue
			}
			if size > int64(len(stream)-at-len("\r\n")) {
				return 0
			}
			at += int(size) + len("\r\n")
		case '*', '~', '>':
			elements += max(size, 0)
		case '%':
			elements += 2 * max(size, 0)
		case '|': // attributes of what follows
			elements += 2*max(size, 0) + 1
		}
	}
	return at
}

// Unasked reports whether a segment to a client has nothing but messages: of channels, and of keys that have changed.
func (Protocol) Unasked(segment []byte) bool {
	rest := segment
	for len(rest) > 0 {
		isStart := func(start []byte) bool { return bytes.HasPrefix(rest, start) }
		if !slices.ContainsFunc(messageStarts, isStart) {
			return false
		}
		_, rest, _ = decodeReply(rest)
	}
	return len(segment) > 0
}

// messageStarts are the first bytes of messages, in both versions of the protocol.
var messageStarts = [][]byte{
	[]byte(">2\r\n$10\r\ninvalidate\r\n"),
	[]byte("*3\r\n$7\r\nmessage\r\n"), []byte("*4\r\n$8\r\npmessage\r\n"), []byte("*3\r\n$8\r\nsmessage\r\n"),
	[]byte(">3\r\n$7\r\nmessage\r\n"), []byte(">4\r\n$8\r\npmessage\r\n"), []byte(">3\r\n$8\r\nsmessage\r\n"),
}
