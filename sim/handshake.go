package sim

// A client library may connect at its first command, and so after the Preparation. An application would have done
// that long before it is measured. Such a connection can therefore get the terms of the Preparation for its handshake:
// its messages take no time, draw no random number, and are never dropped.

// GrantHandshake makes the handshake of one more connection to a server free. The next dial uses that up, also one in
// the Preparation. The handshake ends with the first message that is no greeting. Call it on the engine's goroutine.
func (p *Process) GrantHandshake(server *Node, isGreeting func(request []string) bool) {
	p.handshakes = append(p.handshakes, handshake{server, isGreeting})
}

type handshake struct {
	server     *Node
	isGreeting func(request []string) bool
}

// takeHandshake uses up a grant of the connection's process, if it has one.
func (c *conn) takeHandshake() {
	p := c.client.process
	for i, h := range p.handshakes {
		if h.server == c.server.node {
			c.isGreeting, p.handshakes = h.isGreeting, append(p.handshakes[:i], p.handshakes[i+1:]...)
			return
		}
	}
}

// followHandshake notes whether a new message is part of a free handshake.
func (c *conn) followHandshake(m *Message) {
	if c.isGreeting == nil {
		return
	}
	if !m.Reply && m.kind != messageOpen && !c.onlyGreets(m) || m.kind == messageFin || m.kind == messageReset {
		c.isGreeting = nil
		return
	}
	m.free = true
}

func (c *conn) onlyGreets(m *Message) bool {
	requests := m.Requests()
	for _, request := range requests {
		if !c.isGreeting(request) {
			return false
		}
	}
	return len(requests) > 0
}

// IsFree reports whether the message is part of a handshake that Process.GrantHandshake has made free.
func (m *Message) IsFree() bool { return m.free }
