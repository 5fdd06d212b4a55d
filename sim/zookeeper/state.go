package zookeeper

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// moment is what a machine's clocks show, in milliseconds: the wall clock, which stamps nodes, and the monotonic one,
// which ends sessions.
type moment struct{ Wall, Elapsed int64 }

// momentOf cuts readings to milliseconds, as ZooKeeper does.
func momentOf(wall time.Time, elapsed time.Duration) moment {
	return moment{Wall: wall.UnixMilli(), Elapsed: elapsed.Milliseconds()}
}

// peer is one connection as the state knows it.
type peer struct {
	// Conn identifies the connection among those of the server.
	Conn uint64
	// Session is the session that it speaks for, 0 before it has one.
	Session int64
	timeout int64      // milliseconds, as this connection has negotiated it
	proved  []identity // in order of authentication
	ids     []identity // the same, in the order that ZooKeeper lists them
}

// newPeer returns a connection whose first identity is its IP address.
func newPeer(conn uint64, address string) *peer {
	c := &peer{Conn: conn}
	c.prove(identity{"ip", address})
	return c
}

// Event is what a watch tells its connection.
type Event struct {
	Conn uint64
	Type EventType
	Path string
}

// state is everything that a ZooKeeper server knows, as a pure state machine: connections, requests and the time go in;
// replies, the events of watches, and connections to be closed come out. Nothing happens by itself: advance must be
// called when next says so.
//
// After each call, Events holds what is to be sent before the reply, in order, and Closing the connections that the
// server closes. Both are good until the next call.
type state struct {
	events  []Event
	closing []uint64

	tick        int64 // milliseconds
	maxTimeout  int64 // milliseconds
	sweepEvery  int64 // milliseconds between two looks at container and TTL nodes
	sticks      bool  // Settings.CounterSticks
	tree        tree
	zxid        int64
	data        watches // also of the existence of nodes
	children    watches
	sessions    map[int64]*session
	order       []int64 // ids of the sessions, ascending
	nextSession int64
	number      int64 // of the server in its ensemble, from 1; its sessions begin with it
	start       int64 // elapsed time at the start of the server
	swept       int64 // elapsed time of the last look at container and TTL nodes
	reply       reply
}

// Times that a server goes by, as ZooKeeper has them when it is not told.
const (
	// DefaultTick is the unit of session time-outs: sessions last from two of it to twenty.
	DefaultTick = 2 * time.Second
	// defaultSweep is how often the server looks for container and TTL nodes that are to go.
	defaultSweep = time.Minute
)

// Settings are what an operator can choose.
type Settings struct {
	// Tick is the unit of session time-outs; DefaultTick when it is not at least a millisecond.
	Tick time.Duration
	// MaxSessionTimeout caps the session timeout that clients are granted: 20 ticks if zero, and at least two.
	MaxSessionTimeout time.Duration
	// Sweep is the time between two looks at container and TTL nodes; DefaultSweep when not at least a millisecond.
	Sweep time.Duration
	// CounterSticks decides what follows after the sequential name with the number 2147483647. ZooKeeper up to 3.5, and
	// this server when it is false, goes on with -2147483648. ZooKeeper since 3.6 offers 2147483647 for ever, so that the
	// next create fails with NodeExists.
	CounterSticks bool
}

// newState is the state of a new server whose clocks show now.
func newState(settings Settings, now moment) *state {
	if settings.Tick < time.Millisecond {
		settings.Tick = DefaultTick
	}
	if settings.Sweep < time.Millisecond {
		settings.Sweep = defaultSweep
	}
	s := &state{
		tick: settings.Tick.Milliseconds(), sweepEvery: settings.Sweep.Milliseconds(), sticks: settings.CounterSticks,
		number: 1,
	}
	s.maxTimeout = max(cmp.Or(settings.MaxSessionTimeout.Milliseconds(), maxTicks*s.tick), minTicks*s.tick)
	s.reset(now)
	return s
}

func (s *state) ticks(n int) time.Duration { return time.Duration(int64(n)*s.tick) * time.Millisecond }

func (s *state) reset(now moment) {
	s.tree, s.zxid = newTree(), 0
	s.sessions, s.order = map[int64]*session{}, nil
	s.boot(now)
}

// boot begins a new life of the server's process on the data that is there.
func (s *state) boot(now moment) {
	s.events, s.closing = nil, nil
	s.data, s.children = watches{}, watches{}
	s.start, s.swept = now.Elapsed, now.Elapsed
	s.nextSession = firstSession(s.number, now.Elapsed)
	end, _ := slices.BinarySearch(s.order, firstSession(s.number+1, 0))
	if end > 0 && s.nextSession <= s.order[end-1] {
		s.nextSession = s.order[end-1] + 1
	}
}

// restart ends all connections, as the end of the server's process does, and starts it again: with its data, in which
// case the sessions live on and their time starts anew, or without.
func (s *state) restart(empty bool, now moment) {
	if empty {
		s.reset(now)
		return
	}
	s.boot(now)
	s.renewSessions(now)
}

// renewSessions lets the time of all sessions start anew. Nobody speaks for them yet.
func (s *state) renewSessions(now moment) {
	for _, id := range s.order {
		session := s.sessions[id]
		session.owner, session.Attached, session.closing = nil, false, false
		session.Expiry = s.bucket(now.Elapsed + session.Timeout)
	}
}

// begin empties what the last call left.
func (s *state) begin() {
	s.events, s.closing = s.events[:0], s.closing[:0]
}

// disconnect forgets a connection and its watches. Its session lives on.
func (s *state) disconnect(c *peer) {
	s.data.removeConn(c.Conn)
	s.children.removeConn(c.Conn)
	if session := s.sessions[c.Session]; session != nil && session.Conn == c.Conn {
		session.Attached = false
	}
}

// execute carries out a request and returns its reply, good until the next call. It returns nil when the request gets
// none, because its session is gone.
func (s *state) execute(c *peer, r *request, now moment) *reply {
	s.begin()
	s.reply = reply{
		Op: r.Op, Xid: r.Xid, Children: s.reply.Children[:0], Results: s.reply.Results[:0],
	}
	p := &s.reply
	if r.Op == opAuth {
		s.auth(c, r)
		return p
	}
	if !s.touch(c, now) {
		return nil
	}
	switch {
	case !r.Op.known():
		p.Zxid, p.Err, p.Close = -1, unimplemented, true
		return p
	case !r.isRead():
		s.write(c, r, now)
	case r.Malformed:
		p.Err = marshallingError
	default:
		s.read(c, r)
	}
	p.Zxid = s.zxid
	return p
}

// known reports whether the operation is a client request that this server implements.
func (o Op) known() bool {
	switch o {
	case opConnect, opExpire:
		return false
	}
	return opNames[o] != ""
}

// auth authenticates the connection, or closes it on failure.
func (s *state) auth(c *peer, r *request) {
	if r.Malformed {
		s.reply.Silent, s.reply.Close = true, true
	} else if !c.authenticate(r.Scheme, r.Data) {
		s.reply.Err, s.reply.Close = authFailed, true
	}
}

// fire queues an event for the watchers that may read the node. Debian's 3.8.0 has this check; upstream added it later.
func (s *state) fire(path string, event EventType, told []*peer, acl []grant) {
	for _, c := range told {
		if allowed(acl, permRead, c.ids) {
			s.events = append(s.events, Event{c.Conn, event, path})
		}
	}
}

// next is the elapsed time in milliseconds at which advance has something to do next, if nothing happens before.
func (s *state) next() (elapsed int64, ok bool) {
	for _, id := range s.order {
		if session := s.sessions[id]; !session.closing && (!ok || session.Expiry < elapsed) {
			elapsed, ok = session.Expiry, true
		}
	}
	if at, sweeps := s.nextSweep(); sweeps && (!ok || at < elapsed) {
		elapsed, ok = at, true
	}
	return elapsed, ok
}

// nextSweep is the elapsed time of the next look at container and TTL nodes, if there are any.
func (s *state) nextSweep() (elapsed int64, ok bool) {
	return s.swept + s.sweepEvery, len(s.tree.fading) > 0
}

// due is something that happened because its time had come: a session ended, or a node was removed that nobody needs.
type due struct {
	Session int64
	Path    string
}

// advance does one thing whose time has come: it ends a session that was silent for too long or deletes a container or
// TTL node. It is to be called until it finds nothing more to do.
func (s *state) advance(now moment) (done due, ok bool) {
	s.begin()
	for _, id := range s.order {
		if s.sessions[id].Expiry <= now.Elapsed {
			s.end(id)
			return due{Session: id}, true
		}
	}
	if now.Elapsed-s.swept < s.sweepEvery {
		return due{}, false
	}
	if paths := s.faded(now); len(paths) > 0 {
		s.bury(paths[0])
		return due{Path: paths[0]}, true
	}
	s.swept = s.lastSweep(now)
	return due{}, false
}

// lastSweep is the time of the last sweep that a server makes that sweeps whether there is anything to do or not.
func (s *state) lastSweep(now moment) int64 { return now.Elapsed - (now.Elapsed-s.start)%s.sweepEvery }

// bury removes a node that nobody needs, in a transaction of its own.
func (s *state) bury(path string) {
	s.zxid++
	parent, _ := parentOf(path)
	s.removeNode(parent, path)
}

// faded finds the nodes that are to go, in order of their paths: containers that had children and have none, and
// childless TTL nodes that were not changed for their time.
func (s *state) faded(now moment) (paths []string) {
	for _, path := range slices.Sorted(maps.Keys(s.tree.fading)) {
		n := s.tree.nodes[path]
		isOver := n.creates > 0
		if isTTL(n.owner) {
			isOver = now.Wall-n.Mtime > n.owner&^ttlMask
		}
		if isOver && n.children.size == 0 {
			paths = append(paths, path)
		}
	}
	return paths
}

// force applies one write as a superuser outside any session. It takes a transaction only if it succeeds.
func (s *state) force(r *request, now moment) Code {
	s.begin()
	check := preparation{state: s, client: &peer{ids: []identity{super}}}
	change, code := check.prepare(r)
	if code == OK {
		s.zxid++
		s.apply(&change, &s.reply, now)
	}
	return code
}

// SetCounter presets the number of the next sequential child of a node.
func (s *state) SetCounter(path string, number int32) bool {
	n := s.tree.nodes[path]
	if n != nil {
		n.creates = number
	}
	return n != nil
}

// Peek reads a node without any effect.
func (s *state) Peek(path string) (data []byte, stat Stat, ok bool) {
	n := s.tree.nodes[path]
	if n == nil {
		return nil, Stat{}, false
	}
	return n.data, n.stat(), true
}

// SessionExpiry is the Expiry of one of the Sessions.
func (s *state) SessionExpiry(id int64) (expiry int64, exists bool) {
	if session := s.sessions[id]; session != nil {
		return session.Expiry, true
	}
	return 0, false
}

// Removals is a comparable value that stays the same for as long as no node disappears.
type Removals struct {
	root  *node // tells the trees of machines and restarts apart
	count int
}

// Removals lets a caller skip a search for nodes that are gone.
func (s *state) Removals() Removals { return Removals{s.tree.nodes["/"], s.tree.removals} }

// Children lists the children of a node, sorted, without any effect.
func (s *state) Children(path string) []string {
	n := s.tree.nodes[path]
	if n == nil {
		return nil
	}
	names := n.children.list(nil)
	slices.Sort(names)
	return names
}
