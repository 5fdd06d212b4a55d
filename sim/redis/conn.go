package redis

import (
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2"
	miniserver "github.com/alicebob/miniredis/v2/server"
)

// conn is one client's connection, a sim.Session. It is used either with Command (the direct transport) or with Bytes
// (the wire transport), not with both.
type conn struct {
	server   *server
	id       uint64
	clientID int64 // as CLIENT ID tells it
	port     port
	peer     *miniserver.Peer // what the store knows of the connection: its database and what it watches
	peerDB   int

	out     []byte     // replies that were not sent yet
	input   []byte     // requests that arrived while the connection waited, or in part
	queued  [][]string // the same of the direct transport
	pushed  [][]byte   // messages for a direct subscriber that were not sent yet
	direct  bool
	isDirty bool
	closing bool // to be closed once out is sent
	gone    bool

	db       int
	resp3    bool
	name     string
	scripted bool // executes for a script

	transaction *transaction // between MULTI and EXEC
	executing   bool         // inside EXEC
	watched     []keyOf

	waiting       *waiter // a blocking command that found nothing
	subscriptions subscriptions
	failure       *scriptFailure // of the next script that gets so far

	effect               effect // of the running command
	unavailable          bool   // of the running command, see Executed
	asking, readsReplica bool   // ASKING and READONLY, in a cluster

	toSentinel bool     // it has asked for the primary
	latest     *command // that it has sent

	address string // of its client's machine
	wrote   int64  // how far the stream to the replicas went when its latest command had been executed
	heard   int64  // of a replica: how far it has said that it has heard

	tracking tracking
	caching  bool            // CLIENT CACHING was called before this command
	cached   map[string]bool // the keys that the client may have in a cache of its own
	invalid  [][]string      // what to tell it after the reply to its command, see invalidate
}

// database returns the selected database.
func (c *conn) database() *miniredis.RedisDB { return c.server.db(c.db) }

// Command executes one request of the direct transport and returns the reply, decoded and as bytes. The bytes are
// valid until the next call. later means that the connection waits and that the reply comes through port.Reply.
// The caller may use the slice of arguments again.
func (c *conn) Command(args []string) (reply any, raw []byte, later bool) {
	switch {
	case c.gone:
		return ReplyError("ERR connection closed"), nil, false
	case len(args) == 0:
		return ReplyError("ERR empty command"), []byte("-ERR empty command\r\n"), false
	}
	c.direct = true
	if c.waiting != nil {
		c.queued = append(c.queued, slices.Clone(args))
		return nil, nil, true
	}
	c.server.tick()
	c.out = c.out[:0]
	c.execute(args)
	raw, later = c.out, c.waiting != nil
	c.out = nil // others may go on now, and none of them writes into this buffer
	c.endIteration()
	c.server.settle()
	c.out = raw
	if later {
		return nil, nil, true
	}
	return decode(raw), raw, false
}

// Listens implements sim.Listener. Invalidations of tracked keys count as a subscription.
func (c *conn) Listens() bool {
	return c.waiting != nil || c.subscriptions.count() > 0 || c.tracking.on
}

// decode turns a reply of this server into a value.
func decode(raw []byte) any {
	value, _, err := decodeReply(raw)
	if err != nil {
		return ReplyError("ERR " + err.Error())
	}
	return value
}

// Bytes takes what arrived over the wire transport. All replies to one call go out as one segment.
func (c *conn) Bytes(p []byte) {
	if c.gone || c.closing {
		return
	}
	c.server.tick()
	if len(c.input) > 0 {
		p = append(c.input, p...)
	}
	c.input = p
	c.serveInput()
	c.input = slices.Clone(c.input) // the caller uses its slice again
	c.endIteration()
	c.server.settle()
}

// serveInput executes the complete requests that have arrived, until one of them has to wait.
func (c *conn) serveInput() {
	for c.waiting == nil && !c.closing {
		args, err := nextRequest(&c.input)
		if err != nil {
			c.writeError("ERR Protocol error: " + err.Error())
			c.closing = true
		}
		if args == nil {
			break
		}
		c.execute(args)
	}
	if len(c.out) > 0 || c.closing {
		c.markDirty()
	}
}

// Closed tells that the connection is gone.
func (c *conn) Closed() {
	if !c.gone {
		c.forget()
		c.endIteration()
		c.server.settle()
	}
}

// forget removes all traces of a connection.
func (c *conn) forget() {
	s := c.server
	c.gone = true
	s.conns = without(s.conns, c)
	if c.waiting != nil {
		s.unblock(c.waiting)
	}
	s.topics.dropAll(c)
	if s.replication != nil {
		s.replication.copies = without(s.replication.copies, c)
	}
	s.monitors = without(s.monitors, c)
}

func without[T comparable](all []T, one T) []T {
	return slices.DeleteFunc(all, func(other T) bool { return other == one })
}

// execute carries out one request and appends its reply, unless the connection has to wait for it.
func (c *conn) execute(args []string) {
	start := len(c.out)
	cmd, refusal, redirected := c.admit(args)
	switch {
	case redirected && cmd.name == "exec":
		c.endTransaction()
		c.writeError(refusal)
	case refusal != "" && cmd != nil && cmd.name == "exec":
		c.abort(refusal)
	case refusal != "":
		if c.transaction != nil {
			c.transaction.spoiled = true
		}
		c.writeError(refusal)
	case c.transaction != nil && !runsInsideMulti[cmd.name]:
		c.queue(cmd, args)
		return
	case c.subscriptions.count() > 0 && !c.resp3 && !allowedWhileSubscribed[cmd.name]:
		c.writeError("ERR Can't execute '" + cmd.name + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / " +
			"RESET are allowed in this context")
	default:
		c.server.current, c.latest = c, cmd
		c.performCall(cmd, args)
	}
	if c.waiting == nil {
		c.observe(args, start)
	}
	c.asking = c.asking && (c.transaction != nil || cmd != nil && cmd.name == "asking")
	if c.server.tracked {
		c.server.current = nil
		c.finishTracked(cmd)
	}
	if c.server.replication != nil && (cmd == nil || cmd.name != "wait" && cmd.name != "waitaof") {
		c.server.gather()
		c.wrote = c.server.replication.offset
	}
	c.server.serveReady() // before the next command of a pipeline, which must not find what others waited for
}

// admit finds the command of a request and the error that keeps it from running, if any.
func (c *conn) admit(args []string) (cmd *command, refusal string, redirected bool) {
	if cmd, refusal = c.resolve(args); cmd == nil {
		return nil, refusal, false
	}
	if !cmd.arityFits(len(args)) || cmd.name == "zrank" && len(args) > 3 && !c.version().has(702, 702) {
		return cmd, c.checkRefusal(cmd, args, errArity(cmd.name)), false
	}
	if !c.server.usage.accessedData && c.port != nil {
		c.server.usage.accessedData = cmd.spec.first > 0 || cmd.runsScript()
	}
	if c.server.shard != nil {
		if refusal = c.route(cmd, args); refusal != "" {
			return cmd, refusal, true
		}
	}
	if cmd.is(flagWrite) && c.server.follows() {
		return cmd, c.cannotServe(errReadOnly), false
	}
	if c.server.pressure.conditions != [conditionCount]int{} {
		refusal = c.cannotServe(c.underPressure(cmd))
	}
	return cmd, refusal, false
}

// cannotServe records that the server's state is the reason for a refusal, if there is one, and returns it.
func (c *conn) cannotServe(refusal string) string {
	c.unavailable = c.unavailable || refusal != ""
	return refusal
}

// performCall is perform for a command of a client or its script. Unlike one that restores data, it counts in INFO.
func (c *conn) performCall(cmd *command, args []string) {
	start := len(c.out)
	c.perform(cmd, args)
	if c.failedSince(start) {
		refusal, _, _ := strings.Cut(string(c.out[start+1:]), "\r\n")
		checked := c.checkRefusal(cmd, args, refusal)
		if checked != refusal {
			c.out = c.out[:start]
			c.writeError(checked)
		}
	}
	life := &c.server.life
	if life.calls == nil {
		life.calls = map[*command]int64{}
	}
	life.calls[cmd]++
}

// perform runs a command whose number of arguments is right.
func (c *conn) perform(cmd *command, args []string) {
	c.server.life.commands++
	if len(c.server.monitors) > 0 && !unmonitored[cmd.name] {
		c.server.show(c, args)
	}
	if cmd.is(flagWrite) {
		c.record(args)
	}
	if c.server.tracked {
		c.runTracked(cmd, args)
	} else {
		cmd.run(c, args)
	}
	if cmd.is(flagWrite) && len(c.server.blocked) > 0 {
		c.server.collectReady()
	}
}

// observe tells the hook of a command whose reply begins at start.
func (c *conn) observe(args []string, start int) {
	hook := c.server.config.onCommand
	if hook == nil {
		return
	}
	id := c.id
	if c.scripted {
		id = c.server.caller.id
	}
	woken, effect := c.server.woken, c.effect
	unavailable := c.unavailable && c.out[start] == '-' // a script can catch the error
	c.server.woken, c.effect, c.unavailable = 0, asReplied, false
	hook(Executed{
		Conn: id, Args: withoutCredentials(args), Raw: c.out[start:], Nested: c.scripted || c.executing, Woken: woken,
		effect: effect, Unavailable: unavailable,
	})
}

// delegate lets the store answer a command as it was sent.
func delegate(c *conn, args []string) {
	if c.direct || c.scripted {
		args = slices.Clone(args) // the caller uses the slice again, and the store keeps some
	}
	c.dispatch(args...)
}

// dispatch lets the store answer a request.
func (c *conn) dispatch(args ...string) {
	s := c.server
	s.db(c.db) // the store is about to make it
	if c.peerDB != c.db {
		c.peerDB = c.db
		var ignored []byte
		s.sink.out = &ignored
		s.table.Dispatch(c.peer, []string{"SELECT", strconv.Itoa(c.db)})
		_ = s.writer.Flush()
	}
	start := len(c.out)
	scored := args[0][0]|0x20 == 'z'
	c.peer.Resp3 = c.resp3 || scored
	s.sink.out = &c.out
	s.table.Dispatch(c.peer, args)
	_ = s.writer.Flush() // writes to memory
	if scored {
		c.rewriteScores(start, args)
	}
}

// silently lets the store answer and keeps the reply from the client.
func (c *conn) silently(args ...string) string {
	start := len(c.out)
	c.dispatch(args...)
	reply := string(c.out[start:])
	c.out = c.out[:start]
	return reply
}

// markDirty remembers that the connection has something to send.
func (c *conn) markDirty() {
	if !c.isDirty {
		c.isDirty = true
		c.server.dirty = append(c.server.dirty, c)
	}
}

// settle brings a finished command's consequences for other connections about and sends all output, one segment per
// connection, in the order in which the output arose.
func (s *server) settle() {
	for len(s.ready)+len(s.resumed) > 0 {
		s.serveReady()
		resumed := s.resumed
		s.resumed = nil
		for _, c := range resumed {
			c.resume()
		}
	}
	s.broadcast()
	s.stream()
	s.checkpoint()
	for len(s.dirty) > 0 {
		c := s.dirty[0]
		s.dirty = slices.Delete(s.dirty, 0, 1)
		c.isDirty = false
		c.send()
	}
}

// resume goes on with a connection that has stopped waiting.
func (c *conn) resume() {
	if c.gone {
		return
	}
	if !c.direct {
		c.serveInput()
	}
	for len(c.queued) > 0 && c.waiting == nil {
		args := c.queued[0]
		c.queued = c.queued[1:]
		c.out = c.out[:0]
		c.execute(args)
		c.replyLate()
	}
}

// replyLate sends the reply of a direct command that had to wait.
func (c *conn) replyLate() {
	if c.waiting == nil && !c.gone {
		c.port.Reply(decode(c.out), c.out)
	}
}

// send hands the output of a wire connection, or the messages of a direct one, to the network.
func (c *conn) send() {
	if c.gone {
		return
	}
	if c.direct {
		for _, raw := range c.pushed {
			c.port.Push(decode(raw), raw)
		}
		c.pushed = nil
		return
	}
	if out := c.out; len(out) > 0 {
		c.out = nil // a fault that strikes at this segment may cut another connection, which comes back here
		c.port.Write(out)
		if c.out == nil {
			c.out = out[:0]
		}
	}
	if c.closing {
		c.forget()
		c.port.Close()
	}
}
