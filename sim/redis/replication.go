package redis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// replication is what a server keeps for its replicas, or as one. What travels is a stream of requests that give each
// changed key the state that it has on the primary: scripts and blocking commands arrive as their effects, and relative
// times to live as points in time.
type replication struct {
	offset  int64   // bytes of the stream so far: sent by a primary, heard of by a replica
	changed []keyOf // since the stream was written last
	out     []byte  // what was not sent yet
	copies  []*conn // connections of replicas, on which the stream goes
	writes  []write // what is part of the stream, by when it was written
	source  *source // of a replica; nil = it is a primary
	joined  bool    // the replica has got everything that its primary had once
	elapsed func() time.Duration
}

// write is one that ends at an offset of the stream.
type write struct {
	end int64
	at  time.Duration
}

// replicate makes a server one that can have replicas, or be one.
func (s *server) replicate(elapsed func() time.Duration) {
	s.replication, s.tracked = &replication{elapsed: elapsed}, true
	s.life.hasBacklog = true // a group has been running since before the world began
}

// follows reports whether the server is a replica.
func (s *server) follows() bool { return s.replication != nil && s.replication.source != nil }

// leads reports whether there may be replicas that have to hear of everything.
func (s *server) leads() bool { return s.replication != nil && s.replication.source == nil }

// tell notes that replicas have to hear of a key.
func (s *server) tell(key keyOf) {
	if s.leads() && !slices.Contains(s.replication.changed, key) {
		s.replication.changed = append(s.replication.changed, key)
	}
}

// gather writes the keys that have changed into the stream, and then a message, if there is one.
func (s *server) gather(message ...string) {
	if !s.leads() || len(s.replication.changed)+len(message) == 0 {
		return
	}
	r, c := s.replication, s.newConn(0, nil)
	for _, key := range r.changed {
		c.writeState(key, 0)
	}
	r.changed = r.changed[:0]
	if len(message) > 0 {
		c.writeRequest(message...)
	}
	r.add(c.out)
	r.writes = append(r.writes, write{r.offset, r.elapsed()})
}

func (r *replication) add(stream []byte) {
	r.out = append(r.out, stream...)
	r.offset += int64(len(stream))
}

// stream sends the replicas what they have not been sent.
func (s *server) stream() {
	s.gather()
	r := s.replication
	if r == nil || len(r.out) == 0 {
		return
	}
	out := r.out
	r.out = nil
	for _, c := range slices.Clone(r.copies) { // a fault that strikes at one may end another
		c.port.Write(out)
	}
}

func (c *conn) writeRequest(words ...string) {
	c.writeLen('*', len(words))
	c.writeBulk(words...)
}

// psync is PSYNC, with which a replica begins: it gets all that there is, and from then on the stream.
func psync(c *conn, args []string) {
	s := c.server
	if !s.leads() {
		c.writeError(unknownCommand(args))
		return
	}
	if !s.life.hasBacklog {
		s.changeReplicationID("")
	}
	s.stream()
	c.port.Write(s.snapshot())
	s.replication.copies = append(s.replication.copies, c)
}

// snapshot is everything that there is, as a replica takes it.
func (s *server) snapshot() []byte {
	dump := s.dump()
	begin := s.replication.offset - int64(len(dump)) // so that who has taken all of it is where the stream is
	return append(fmt.Appendf(nil, "+FULLRESYNC %s %d\r\n", s.replicationID(), begin), dump...)
}

// replconf is REPLCONF: a replica says how far it has heard.
func replconf(c *conn, args []string) {
	if len(args) < 3 || !strings.EqualFold(args[1], "ACK") {
		c.writeOK()
		return
	}
	c.heard, _ = parseInteger(args[2])
	s := c.server
	for _, w := range slices.Clone(s.blocked) {
		if w.copies > 0 && s.copiesOf(w.conn) >= w.copies {
			s.finish(w, w.onTimeout)
		}
	}
}

// copiesOf counts the replicas that have said that they heard of all that a connection has written.
func (s *server) copiesOf(c *conn) (n int64) {
	if s.replication == nil {
		return 0
	}
	if c.scripted {
		c = s.caller
	}
	for _, replica := range s.replication.copies {
		if replica.heard >= c.wrote {
			n++
		}
	}
	return n
}

func (c *conn) writeCopies() { c.writeInt(c.server.copiesOf(c)) }

const errWaitOnReplica = "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a " +
	"replica is configured to be writable (which is not the default) writes to replicas are just local and are not " +
	"propagated."

// wait is WAIT: it answers how many replicas have the connection's writes, once they are enough or the time is over.
func wait(c *conn, args []string) { c.waitForReplicas(args, (*conn).writeCopies) }

// waitAOF is WAITAOF. Every server has an append-only file and flushes it on demand.
func waitAOF(c *conn, args []string) {
	switch {
	case args[1] != "0" && args[1] != "1":
		c.writeError("ERR value is out of range, value must between 0 and 1")
	case strings.HasPrefix(args[2], "-"):
		c.writeError("ERR value is out of range, must be positive")
	default:
		c.waitForReplicas(args, func(c *conn) {
			if j := c.server.journal; j != nil {
				j.synced = c.server.config.now()
			}
			c.writeValue([]any{1, c.server.copiesOf(c)})
		})
	}
}

// waitForReplicas serves a request that ends with a number of replicas and a timeout.
func (c *conn) waitForReplicas(args []string, answer func(*conn)) {
	replicas, isCount := parseInteger(args[len(args)-2])
	millis, isTime := parseInteger(args[len(args)-1])
	switch {
	case c.server.follows():
		c.writeError(c.cannotServe(errWaitOnReplica))
	case !isCount:
		c.writeError(errNotInteger)
	case !isTime:
		c.writeError("ERR timeout is not an integer or out of range")
	case millis < 0:
		c.writeError("ERR timeout is negative")
	case c.server.copiesOf(c) >= replicas || !c.mayWait():
		answer(c)
	default:
		if r := c.server.replication; r != nil {
			r.add(requestOf("REPLCONF", "GETACK", "*"))
		}
		w := &waiter{args: args, copies: replicas, onTimeout: answer}
		c.wait(w, time.Duration(min(millis, maxMillis))*time.Millisecond)
	}
}

// source is a replica's connection to its primary, a sim.Session.
type source struct {
	server *server
	port   port
	conn   *conn // carries out what comes
	input  []byte
	synced bool
	closed func()
	// address is the primary's, as ROLE tells it.
	address string
}

// state is how ROLE tells where the replica is with its connection.
func (l *source) state() string {
	if l.synced {
		return "connected"
	}
	return "connect"
}

// follow makes the server a replica that hears over a connection, and hangs up on its clients, but not on those of
// Sentinel. Who was a replica before goes on with what it has until it gets everything anew.
func (s *server) follow(l *source) {
	l.server, l.conn = s, s.newConn(0, nil)
	if !s.follows() {
		s.replication.copies, s.replication.changed, s.replication.out = nil, nil, nil
		for _, c := range slices.Clone(s.conns) {
			if !c.toSentinel && !slices.Contains(c.subscriptions[channels], switched) {
				c.forget()
				c.port.Close()
			}
		}
	}
	s.replication.source = l
}

// lead makes a replica a primary. From now on its own clock ends leases.
func (s *server) lead() {
	r := s.replication
	r.source, r.joined, r.writes = nil, false, nil
	s.changeReplicationID(s.replicationID())
	s.tick()
	s.rebase()
	s.cycle()
}

// Command is never used: the stream has no direct transport.
func (l *source) Command([]string) (reply any, raw []byte, later bool) { return nil, nil, true }

// Closed tells that the connection to the primary is gone.
func (l *source) Closed() {
	if l.server.replication != nil && l.server.replication.source == l {
		l.closed()
	}
}

// Bytes takes a part of the stream.
func (l *source) Bytes(p []byte) {
	s := l.server
	if s.replication.source != l {
		return
	}
	s.tick()
	l.input = append(l.input, p...)
	if !l.synced {
		if !l.begins() {
			return
		}
		defer l.acknowledge()
	}
	for {
		before := len(l.input)
		words, err := nextRequest(&l.input)
		if err != nil || words == nil {
			break
		}
		if words[0] == "REPLCONF" {
			l.acknowledge()
		} else {
			l.conn.apply(words)
		}
		s.replication.offset += int64(before - len(l.input)) // an answer to GETACK is about what came before
	}
	s.settle()
}

// begins reads how far the stream was when it began here.
func (l *source) begins() bool {
	line, n, err := cutLine(l.input, "")
	if n == 0 || err != nil {
		return false
	}
	words := strings.Fields(string(line)) // +FULLRESYNC id offset
	l.input = l.input[n:]
	l.server.replication.offset, _ = parseInteger(words[len(words)-1])
	l.synced, l.server.replication.joined, l.server.libraries = true, true, nil
	life := &l.server.life
	life.replicationID, life.formerReplicationID, life.hasBacklog = words[1], "", true
	return true
}

func (l *source) acknowledge() {
	l.port.Write(requestOf("REPLCONF", "ACK", strconv.FormatInt(l.server.replication.offset, 10)))
}

// requestOf makes the bytes of a request.
func requestOf(words ...string) []byte {
	var c conn
	c.writeRequest(words...)
	return c.out
}

// hiding runs a read. On a replica it finds no key that is over by the clock there, although the key stays until the
// primary deletes it.
func (s *server) hiding(cmd *command, read func()) {
	if !s.follows() || !cmd.is(flagReadOnly) || s.clock.millis <= s.clock.earliest {
		read()
		return
	}
	c := s.newConn(0, nil)
	var hidden []keyOf
	for i, db := range s.dbs[:databases] {
		if db == nil {
			continue
		}
		for _, key := range db.Keys() {
			if deadline, expires := s.deadline(db, key); expires && s.clock.millis > deadline {
				hidden = append(hidden, keyOf{i, key})
				c.db = i
				c.silently("MOVE", key, strconv.Itoa(databases+i))
			}
		}
	}
	read()
	for _, key := range hidden {
		c.db = databases + key.db
		c.silently("MOVE", key.key, strconv.Itoa(key.db))
	}
}

// unheard is for how long a replica that has heard so much of the stream has heard of no writes; 0 = it knows of all.
func (r *replication) unheard(offset int64) time.Duration {
	for _, w := range r.writes {
		if w.end > offset {
			return max(r.elapsed()-w.at, 1)
		}
	}
	return 0
}
