package zookeeper

import (
	"maps"
	"slices"
	"time"
)

// config says what a Server takes from the machine that it runs on.
type config struct {
	Settings
	// Wall reads the machine's wall clock, which may step, and Elapsed its monotonic clock. Both are required.
	Wall    func() time.Time
	Elapsed func() time.Duration
	// After calls f once the duration has passed on the machine's monotonic clock, unless cancelled before. It is
	// required. f must not run concurrently with any other call of the Server.
	After func(d time.Duration, f func()) (cancel func())
	// OnRequest, when set, sees every executed request, and every session that ends by itself, after its effect.
	OnRequest func(Executed)
}

// Executed is something that the server has carried out. Fired is good during the call only.
type Executed struct {
	Conn    uint64 // 0 when no connection asked for it
	Session int64
	Op      Op
	Path    string
	// Created is the path of the node that a create made, with its number if it is sequential.
	Created string
	Err     Code
	// Unsupported names a feature that the request needs, which ZooKeeper has and this server lacks.
	Unsupported string
	// Fired are the events that it caused, in the order in which they were sent.
	Fired []Event
	// Again says that another server of the ensemble has carried it out before.
	Again bool

	request *request // nil if there is none
	reply   *reply
}

// port is where a connection's bytes go. The sim package's ServiceConn is one.
type port interface {
	// Write sends bytes to the peer. p is used again after the call.
	Write(p []byte)
	// Close ends the connection after what was written.
	Close()
}

// Server is a ZooKeeper server without a network and without goroutines: every call does its work before it returns.
// Calls must not be concurrent.
type Server struct {
	*state
	config config
	conns  map[uint64]*conn
	member *member // nil = it is alone

	cancel  func() // of the timer
	due     int64  // elapsed time for which the timer is set
	output  []byte
	request request

	received, sent int64 // frames, for the four-letter words
}

// newServer makes a server with an empty tree.
func newServer(config config) *Server {
	s := &Server{config: config, conns: map[uint64]*conn{}}
	s.state = newState(config.Settings, s.now())
	return s
}

func (s *Server) now() moment {
	now := momentOf(s.config.Wall(), s.config.Elapsed())
	if s.member != nil && s.member.stamp != 0 {
		now.Wall = s.member.stamp
	}
	return now
}

// connect opens a connection from an IP address. The identity must be unused and not 0.
func (s *Server) connect(id uint64, address string, port port) *conn {
	c := &conn{server: s, port: port, client: newPeer(id, address)}
	s.conns[id] = c
	return c
}

// Restart ends all connections without a word to them, as the end of a process does. The tree and the sessions stay, as
// with a log that lost nothing, and the sessions' time starts anew; or all is gone.
func (s *Server) Restart(empty bool) {
	for _, c := range s.conns { // order-free: nobody hears of it
		c.gone = true
	}
	s.conns = map[uint64]*conn{}
	s.received, s.sent = 0, 0
	s.stopTimer()
	s.state.restart(empty, s.now())
	if s.member != nil {
		s.member.restarted(empty)
	}
	s.wind()
}

// hangUp closes the connections of all clients.
func (s *Server) hangUp() {
	for _, id := range slices.Sorted(maps.Keys(s.conns)) {
		s.conns[id].close()
	}
}

// ExpireSession ends a session at once, as if its time were up. It reports whether there was one.
func (s *Server) ExpireSession(id int64) bool {
	if !s.expire(id) {
		return false
	}
	s.settle(Executed{Session: id, Op: opExpire})
	s.wind()
	return true
}

// Delete removes a childless node, regardless of its ACL and version.
func (s *Server) Delete(path string) Code {
	code := s.force(&request{Op: opDelete, Path: path, Version: -1}, s.now())
	s.settle(Executed{Op: opDelete, Path: path, Err: code})
	return code
}

// sweep removes a container or TTL node, unless it has got children since that was found to be due.
func (s *Server) sweep(path string) {
	if n := s.tree.nodes[path]; n != nil && n.children.size == 0 {
		s.begin()
		s.bury(path)
		s.settle(Executed{Op: opDeleteContainer, Path: path})
	}
}

// MakePath creates a persistent node, and those above it that are missing, as somebody would who is no client of the
// world. It reports whether the node is there now.
func (s *Server) MakePath(path string) bool {
	for i := 1; i <= len(path); i++ {
		if i < len(path) && path[i] != '/' {
			continue
		}
		create := request{Op: opCreate, Path: path[:i], ACL: openACL, TTL: -1}
		if code := s.force(&create, s.now()); code != OK && code != nodeExists {
			return false
		}
		s.settle(Executed{Op: opCreate, Path: path[:i], Created: path[:i]})
	}
	return path != ""
}

// tick is what the timer does.
func (s *Server) tick() {
	s.cancel = nil
	if s.member != nil {
		s.member.proposeDue()
		return
	}
	for {
		done, ok := s.state.advance(s.now())
		switch {
		case !ok:
			s.wind()
			return
		case done.Path != "":
			s.settle(Executed{Op: opDeleteContainer, Path: done.Path})
		default:
			s.settle(Executed{Session: done.Session, Op: opExpire})
		}
	}
}

func (s *Server) expireOverdue() {
	if s.cancel != nil && s.due < s.now().Elapsed {
		s.stopTimer()
		s.tick()
	}
}

// wind sets the timer for what is due next. A timer that is set for an earlier time stays: a session's time is
// prolonged by every request, and the timer then finds nothing to do and is set anew.
func (s *Server) wind() {
	next, ok := s.state.next()
	if !ok || s.member != nil && !s.member.leads || s.cancel != nil && s.due <= next {
		return
	}
	s.stopTimer()
	s.due = next
	wait := time.Duration(next)*time.Millisecond - s.config.Elapsed()
	s.cancel = s.config.After(wait, s.tick)
}

func (s *Server) stopTimer() {
	if s.cancel != nil {
		s.cancel()
		s.cancel = nil
	}
}

// settle tells of something that was carried out, sends the events that it has left, and closes the connections that it
// wants closed.
func (s *Server) settle(e Executed) {
	if s.config.OnRequest != nil {
		e.Fired, e.Again = s.events, s.member != nil && s.member.again
		s.config.OnRequest(e)
	}
	for _, e := range s.events {
		if c := s.conns[e.Conn]; c != nil {
			s.output = appendEvent(s.output[:0], e)
			c.write(s.output)
		}
	}
	for _, id := range s.closing {
		if c := s.conns[id]; c != nil {
			c.close()
		}
	}
}
