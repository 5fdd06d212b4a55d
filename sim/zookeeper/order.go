package zookeeper

import (
	"fmt"
	"slices"
	"strings"
)

// This file is what a server of an ensemble does with requests: reads it answers by itself, as far as it has heard, and
// everything else goes through the leader.

// take takes a frame of a client. It waits until those before it are answered.
func (m *member) take(c *conn, frame []byte) {
	c.queue = append(c.queue, slices.Clone(frame))
	if len(c.queue) == 1 {
		m.goOn(c)
	}
}

// goOn answers what waits, up to what the leader has to be asked for.
func (m *member) goOn(c *conn) {
	for len(c.queue) > 0 && !c.gone {
		frame := c.queue[0]
		switch {
		case !m.serving:
			c.close()
			return
		case c.connected && m.isPending(c.client.Session):
			m.stalled = append(m.stalled, c)
			return
		case c.connected && m.refer(c, frame), !c.connected && m.referConnect(c, frame):
			return
		}
		c.queue = c.queue[1:]
		c.handle(frame)
	}
}

// isPending reports whether the server has something on record for a session that is still to be carried out. What the
// session asks next waits for it, also if that comes over another connection. The leader sees what comes by way of any
// server, the others only what has come by way of them.
func (m *member) isPending(session int64) bool {
	return slices.ContainsFunc(m.log[m.applied:], func(t transaction) bool {
		return t.by != nil && t.by.client.Session == session && (m.leads || t.by.server == m.Server)
	})
}

// answered goes on behind a request that the leader was asked for.
func (c *conn) answered() {
	if !c.gone {
		c.queue = c.queue[1:]
		c.server.member.goOn(c)
	}
}

// refer hands a request to the leader, and reports whether that was necessary.
func (m *member) refer(c *conn, frame []byte) bool {
	var r request
	if !decodeRequest(frame, &r) {
		return false
	}
	if !m.leads && !slices.ContainsFunc(m.touched, func(p peer) bool { return p.Conn == c.client.Conn }) {
		m.touched = append(m.touched, *c.client)
	}
	if r.isRead() && (r.Op != opSync || m.leads) {
		return false
	}
	text := "sync"
	if r.Op != opSync {
		text = forward + strings.Join(r.words(), " ")
	}
	handshakes := m.handshakes[c.client.Session]
	m.ask(text, func(leader *member, answer func(text string, do func())) {
		session := leader.sessions[c.client.Session]
		if session != nil && session.owner == nil {
			session.owner = m
		}
		// A handshake gives the session to its server, even if the client has abandoned it (Leader.revalidateSession).
		// A follower sends it at once but queues writes, so it can overtake them, as after a pause. Here it always does.
		overtaken := m.handshakes[c.client.Session] != handshakes
		switch {
		case r.Op == opSync:
			leader.syncs = append(leader.syncs, await{len(leader.log), func() {
				answer("synced", func() {
					c.handle(frame)
					c.answered()
				})
			}})
			leader.commit(leader.applied)
		case session != nil && session.owner != m && !overtaken:
			answer("session moved", c.close)
		default:
			// A server that applies the write late must not see identities that the client has added since.
			ids := c.client.ids
			leader.propose(c, func(s *Server) {
				forwarded := s.member.leads && s != c.server
				if session := s.sessions[c.client.Session]; session != nil && forwarded {
					// Only the ping replies of a follower renew its sessions.
					defer func(expiry int64) { session.Expiry = expiry }(session.Expiry)
				}
				replica := c.on(s)
				current := replica.client.ids
				replica.client.ids = ids
				replica.handle(frame)
				replica.client.ids = current
			})
		}
	})
	return true
}

// referConnect asks the leader for a new session, or whether there is the one that a client names. Who has seen more
// than this server is refused here.
func (m *member) referConnect(c *conn, frame []byte) bool {
	var r connectRequest
	if !decodeConnect(frame, &r) || r.LastZxid > m.zxid {
		return false
	}
	if r.Session == 0 {
		r.assigned = m.nextSession
		m.nextSession++
		m.ask("new session", func(leader *member, _ func(string, func())) {
			leader.propose(c, func(s *Server) { c.on(s).attach(&r) })
		})
		return true
	}
	m.handshakes[r.Session]++
	m.ask(fmt.Sprintf("session %x", r.Session), func(leader *member, answer func(text string, do func())) {
		session := leader.sessions[r.Session]
		if r.over = session == nil || session.closing; !r.over {
			session.owner = m
			leader.touch(&peer{Session: r.Session, timeout: leader.grant(r.Timeout)}, leader.now())
		}
		answer(fmt.Sprintf("session %x, over %v", r.Session, r.over), func() {
			if !c.gone {
				c.attach(&r)
				c.answered()
			}
		})
	})
	return true
}

// ask has the leader do something, and answer if that is wanted.
func (m *member) ask(text string, do func(leader *member, answer func(text string, do func()))) {
	if m.leads {
		do(m, func(_ string, do func()) { do() })
		return
	}
	at := m.leader.other
	m.leader.tell(text, func() { do(at.of, at.tell) })
}

// on is a connection as each server of the ensemble has it. But for the server that the client is connected to, nobody
// hears what it says.
func (c *conn) on(s *Server) *conn {
	if s == c.server && !c.gone {
		return c
	}
	client := *c.client
	return &conn{server: s, port: nobody{}, client: &client, connected: c.connected}
}

type nobody struct{}

func (nobody) Write([]byte) {}
func (nobody) Close()       {}

// proposeDue has the servers do what is due by the clock of the leader.
func (m *member) proposeDue() {
	now := m.now()
	for _, id := range m.order {
		if session := m.sessions[id]; !session.closing && session.Expiry <= now.Elapsed {
			session.closing = true
			m.propose(nil, func(s *Server) { s.ExpireSession(id) })
		}
	}
	if now.Elapsed-m.swept >= m.sweepEvery {
		for _, path := range m.faded(now) {
			m.propose(nil, func(s *Server) { s.sweep(path) })
		}
		m.swept = m.lastSweep(now)
	}
	m.wind()
}
