package zookeeper

import (
	"crypto/subtle"
	"encoding/binary"
	"slices"
)

// session is a client's standing with the server. It outlives connections.
type session struct {
	SessionInfo // but for the ephemeral nodes
	ephemerals  hashSet

	// What the leader of an ensemble knows: the server whose requests count (nil = whichever comes first), and that it
	// has begun to end the session.
	owner   *member
	closing bool
}

// SessionInfo describes a session.
type SessionInfo struct {
	ID      int64
	Timeout int64 // milliseconds, as negotiated when it began
	// Expiry is the elapsed time in milliseconds at which the session ends if nothing is heard. It lies on a multiple of
	// the tick: after the time-out since the last sign of life is over, and not more than a tick later.
	Expiry   int64
	Conn     uint64 // the connection that spoke for it last
	Attached bool   // that connection is still there
	// Ephemerals are the paths of its ephemeral nodes, sorted.
	Ephemerals []string
}

// Time-outs that a client may have, in ticks.
const (
	minTicks = 2
	maxTicks = 20
)

// firstSession is the id of the first session of a server that starts now: its own number in the top byte, below it the
// time, and a count.
func firstSession(number, elapsed int64) int64 {
	return int64(uint64(elapsed)<<24>>8) | number<<56
}

// grant is the time-out that a client gets who asks for one, in milliseconds.
func (s *state) grant(timeout int32) int64 {
	return min(max(int64(timeout), minTicks*s.tick), s.maxTimeout)
}

// bucket is the end of the tick that the elapsed time at falls into.
func (s *state) bucket(at int64) int64 { return (at/s.tick + 1) * s.tick }

// connectReply answers a connectRequest. A zero session tells the client that its session is over.
type connectReply struct {
	Timeout  int64 // milliseconds
	Session  int64
	Password [16]byte
}

// connect attaches a connection to a new session or to the one that the request names. refused means that the
// connection is to be closed without an answer, since its client has seen transactions that are not here.
//
// Whoever names a session takes it from the connection that spoke for it, which is closed, also if the password turns
// out to be wrong: so does ZooKeeper.
func (s *state) connect(c *peer, r *connectRequest, now moment) (reply connectReply, refused bool) {
	s.begin()
	if r.LastZxid > s.zxid {
		return reply, true
	}
	c.timeout = s.grant(r.Timeout)
	c.Session = r.Session
	if r.Session == 0 {
		s.zxid++
		if c.Session = r.assigned; c.Session == 0 {
			c.Session = s.nextSession
			s.nextSession++
		}
		place, _ := slices.BinarySearch(s.order, c.Session)
		s.order = slices.Insert(s.order, place, c.Session)
		s.sessions[c.Session] = &session{SessionInfo: SessionInfo{ID: c.Session, Timeout: c.timeout}}
	} else {
		if old := s.sessions[r.Session]; old != nil && old.Attached {
			s.closing = append(s.closing, old.Conn)
			old.Attached = false
		}
		password := passwordOf(r.Session)
		if subtle.ConstantTimeCompare(r.Password, password[:]) != 1 {
			return reply, false
		}
	}
	if r.over || !s.touch(c, now) {
		return reply, false
	}
	session := s.sessions[c.Session]
	session.Conn, session.Attached = c.Conn, true
	return connectReply{c.timeout, c.Session, passwordOf(c.Session)}, false
}

// touch notes a sign of life of a connection's session, and reports whether the session is there.
func (s *state) touch(c *peer, now moment) bool {
	session := s.sessions[c.Session]
	if session == nil {
		return false
	}
	session.Expiry = s.bucket(now.Elapsed + c.timeout)
	return true
}

// expire ends a session before its time, as if the server had not heard of it for too long.
func (s *state) expire(id int64) bool {
	s.begin()
	if s.sessions[id] == nil {
		return false
	}
	s.end(id)
	return true
}

// end removes a session with its ephemeral nodes in one transaction and closes the connection that speaks for it.
func (s *state) end(id int64) {
	session := s.sessions[id]
	s.zxid++
	for _, path := range session.ephemerals.listClone(nil) {
		parent, _ := parentOf(path)
		s.removeNode(parent, path)
	}
	if session.Attached {
		s.closing = append(s.closing, session.Conn)
	}
	delete(s.sessions, id)
	if i, found := slices.BinarySearch(s.order, id); found {
		s.order = slices.Delete(s.order, i, i+1)
	}
}

// passwordOf is the password of a session: sixteen bytes of Java's generator, seeded with the id and a constant. It
// guards against mistakes, not against malice.
func passwordOf(session int64) (password [16]byte) {
	const (
		secret     = 0xb3415c00
		multiplier = 0x5deece66d
		mask       = 1<<48 - 1
	)
	seed := (uint64(session) ^ secret ^ multiplier) & mask
	for i := 0; i < len(password); i += 4 {
		seed = (seed*multiplier + 0xb) & mask
		binary.LittleEndian.PutUint32(password[i:], uint32(seed>>16))
	}
	return password
}

// Sessions lists the sessions in order of their ids.
func (s *state) Sessions() []SessionInfo {
	list := make([]SessionInfo, 0, len(s.order))
	for _, id := range s.order {
		info := s.sessions[id].SessionInfo
		info.Ephemerals = s.sessions[id].ephemerals.list(nil)
		slices.Sort(info.Ephemerals)
		list = append(list, info)
	}
	return list
}
