package sim

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
)

// Errors of connections.
var (
	// ErrReset: the peer or the network cut the connection. What was sent last may or may not have been executed.
	ErrReset = errors.New("connection reset by peer")
	// ErrRefused: nothing listens at the address, or its machine is down.
	ErrRefused = errors.New("connection refused")
	// errNoMachine: the address names no machine of the world.
	errNoMachine = errors.New("no such machine")
)

// messageKind says what a message is to the transport.
type messageKind uint8

const (
	messageOpen   messageKind = iota + 1 // asks for a connection
	messageOpened                        // grants it
	messageData                          // bytes, wire transport
	messageCall                          // a request, direct transport
	messageReply                         // its reply
	messageFin                           // the sender will send no more
	messageReset                         // the connection is gone
)

var messageNames = [...]string{"", "open", "opened", "data", "call", "reply", "end", "reset"}

// Message is one request or reply on its way, as a Tap sees it.
type Message struct {
	kind  messageKind
	from  *end
	raw   []byte   // data: the bytes; reply: what a wire client would read
	words []string // backing of Args, when it is the message's own
	reply any

	// Args names the request: its command and arguments. For a reply it is the request that is answered. Empty when the
	// bytes are not one whole request. The slice is good for the duration of the call, its strings for ever.
	Args []string
	// Reply tells that the message travels from server to client.
	Reply bool
	// Unasked tells of a message to a client that it answers nothing: see Announcer.
	Unasked bool
	// Number counts the requests, or the replies, of one connection from 1. What opens and ends a connection has none.
	Number uint64
	// Purpose is what the goroutine works for that sent the request, see Process.Work; nil when nobody has said.
	Purpose any

	origin    *Origin
	delay     time.Duration
	lost      bool
	reset     bool
	vanished  bool   // see Vanish
	free      bool   // see IsFree
	abandoned bool   // its sender lost its power before resendAt
	first     bool   // it begins the requests of its connection
	numbered  bool   // Args, Reply and Number are set
	asked     bool   // the taps have been asked at the point where it is
	heldSince int64  // simulated time at which it was held back by a pause
	cutSince  int64  // simulated time at which it was held back by a cut
	resendAt  int64  // simulated time at which its sender resends it after that cut
	cause     uint64 // entry of the trace
	said      uint64 // see sum; 0 = not asked yet
	command   string // see Command; "" = not asked yet
	scheduled scheduled
}

// From is the machine that sent the message.
func (m *Message) From() *Node { return m.from.node }

// To is the machine that it goes to.
func (m *Message) To() *Node { return m.from.peer.node }

// Client is the machine that opened the connection.
func (m *Message) Client() *Node { return m.from.conn.client.node }

// Server is the other one.
func (m *Message) Server() *Node { return m.from.conn.server.node }

// Conn is the connection's number.
func (m *Message) Conn() uint64 { return m.from.conn.id }

// Command is the first of Args in upper case, empty when there is none.
func (m *Message) Command() string {
	if m.command == "" && len(m.Args) > 0 {
		m.command = strings.ToUpper(m.Args[0])
	}
	return m.command
}

// Delay makes the message travel d longer than the network would let it. Later messages of its connection wait for it.
func (m *Message) Delay(d time.Duration) { m.delay += max(d, 0) }

// Lose ends the message here, and with it its connection, since bytes of one connection are never missing in the
// middle. With reset both ends notice; without, the connection is half-open: whatever follows is lost as well.
func (m *Message) Lose(reset bool) { m.lost, m.reset = true, reset }

// Point is a moment in the life of a request.
type Point uint8

// The points at which a Tap is asked.
const (
	// PointSend: a request is about to leave its machine. The machine may still be paused or crashed: the request then
	// stays inside or is never sent.
	PointSend Point = iota + 1
	// PointArrive: a request is about to be executed.
	PointArrive
	// PointReply: a request has been executed and its reply is about to leave the server.
	PointReply
)

// Tap is asked at each point of each request, on the engine's goroutine. It may use Message.Delay (not at PointArrive),
// Message.Lose, and everything that bends, pauses or crashes machines. It is asked once per message and point, also
// when the message is held back by a pause.
type Tap func(point Point, m *Message)

// Link is one direction of the network between two machines.
type Link struct {
	from, to *Node
	stream   Stream
	number   uint32 // stream number of its arrivals
	sequence uint64
	latency  Range
	extra    time.Duration
	cut      bool
	reset    bool
	held     []*Message // sent while cut without a reset; goes on when healed, as TCP would resend
	drops    *Stream    // nil until the link has had packet loss
	handed   int64      // when the last message was delivered
}

// Link returns one direction of the network between two machines.
func (w *World) Link(from, to *Node) *Link {
	if to.number >= len(from.links) {
		links := make([]*Link, len(w.nodes)+1)
		copy(links, from.links)
		from.links = links
	}
	l := from.links[to.number]
	if l == nil {
		l = &Link{
			from: from, to: to, latency: w.config.Latency, number: w.newStreamNumber(), handed: never,
			stream: streamOf(w.config.Seed, "link/", from.name, ">", to.name),
		}
		from.links[to.number] = l
		w.order = append(w.order, l)
		w.keyed = append(w.keyed, &l.stream)
	}
	return l
}

// Slow adds d to every message from now on; a negative d takes it away again.
func (l *Link) Slow(d time.Duration) {
	l.extra += d
	l.from.world.traceNode(l.from, fmt.Sprintf("link to %s slower by %v", l.to.name, d))
}

// Cut stops the link. With reset its connections are reset at both ends and new ones are refused. Without, what is
// sent is held until Heal, and nobody is told. What is on its way already still arrives. A link that is cut without
// reset can be cut with reset on top, which ends what was held.
func (l *Link) Cut(reset bool) {
	if l.cut && (l.reset || !reset) {
		l.from.world.tell(FateCut, l.held...)
		return
	}
	l.cut, l.reset = true, reset
	w := l.from.world
	w.traceNode(l.from, fmt.Sprintf("link to %s cut, reset %v", l.to.name, reset))
	if !reset {
		return
	}
	for _, e := range slices.Clone(l.from.ends) {
		if e.peer.node == l.to {
			e.resetBoth()
		}
	}
	l.release()
}

// Heal ends a Cut. What the cut has held back leaves with the next retransmission of its connection.
func (l *Link) Heal() {
	if !l.cut {
		return
	}
	l.cut = false
	l.from.world.traceNode(l.from, fmt.Sprintf("link to %s healed", l.to.name))
	l.release()
}

// release sends what was held on its way anew.
func (l *Link) release() {
	held := l.held
	l.held = nil
	if !l.cut {
		awaitRetransmission(held)
	}
	for _, m := range held {
		l.from.world.travel(l, m)
	}
}

// HealLinks ends every Cut and takes away what Slow added.
func (w *World) HealLinks() {
	for _, l := range w.order {
		l.Heal()
		if l.extra != 0 {
			l.Slow(-l.extra)
		}
	}
}

// conn is a connection; each end is one side of it.
type conn struct {
	unanswered bool // the server has not replied since the client's latest request
	listens    bool // what a Listener said when it last read or wrote

	id             uint64
	host           string // the name that was dialed, if any
	client, server end
	request        []string // the last request that was executed: what the next reply answers
	begun          bool     // the client has written to it

	isGreeting func(request []string) bool // nil unless a free handshake is under way
}

// end is one side of a connection, on one incarnation of a machine.
type end struct {
	conn    *conn
	node    *Node
	process *Process
	peer    *end
	link    *Link // towards the peer
	sent    uint64
	taken   uint64 // the number of the last segment that has arrived here
	arrival int64  // of the last message sent from here: the next one arrives later
	closed  bool   // cut: nothing leaves from here any more
	broken  bool   // what leaves from here gets lost: half-open
	gone    bool   // nothing is taken here any more: closed by its side, or cut
	opened  bool   // the peer has granted the connection

	// With a Scheduler: messages that were queued, the turn of the last one that was delivered, and those that came up
	// before their turn.
	turns, turn uint64
	behind      []event

	segments []*segment // see DropPackets

	session Session   // service machines, at either side
	wire    *wireConn // wire transport
	direct  *directConn
	unread  []byte // has arrived, and its reader does not know yet; see Config.CoalesceReads
}

func (w *World) newMessage(from *end, kind messageKind) *Message {
	if last := len(w.free) - 1; last >= 0 {
		m := w.free[last]
		w.free = w.free[:last]
		m.from, m.kind = from, kind
		return m
	}
	return &Message{from: from, kind: kind}
}

// recycle makes a delivered or lost message free for the next one. Its buffers stay.
func (w *World) recycle(m *Message) {
	*m = Message{raw: m.raw[:0], words: m.words[:0]}
	w.free = append(w.free, m)
}

// transmit sends a message from its end, if the machine and the connection can.
func (w *World) transmit(m *Message) {
	if w.mayLeave(m) {
		m.asked = false
		m.cause = w.traceMessage(KindSend, m, w.trace.current)
		w.sendPacket(m)
	}
}

// mayLeave asks the taps, once, and reports whether the message leaves its machine now. If not, it was held or dropped.
func (w *World) mayLeave(m *Message) bool {
	e := m.from
	if e.process.dead.Load() {
		w.recycle(m) // unwinding code of a crashed incarnation has no effect, not even in the trace
		return false
	}
	w.identify(m)
	if !e.closed && !e.node.paused && !m.asked {
		m.asked = true
		if m.Number > 0 {
			w.tapSend(m)
		}
	}
	switch {
	case e.process.dead.Load():
		w.drop(m, "its sender crashed")
	case e.closed:
		w.drop(m, "its connection is gone")
	case e.node.paused:
		m.heldSince = w.now.Load()
		e.node.held = append(e.node.held, m)
		w.tell(FateSenderPaused, m)
	default:
		return true
	}
	return false
}

// identify finds out what a message says.
func (w *World) identify(m *Message) {
	if m.numbered {
		return
	}
	m.numbered = true
	c := m.from.conn
	m.Reply = m.from == &c.server
	if m.Reply {
		m.Args = c.request
		if announcer, ok := c.server.node.service.(Announcer); ok && m.kind == messageData {
			m.Unasked = announcer.Unasked(m.raw)
		}
	} else if m.kind == messageData {
		m.words = append(m.words[:0], describe(c.server.node.service, m.raw, !c.begun)...)
		m.Args, m.first, c.begun = m.words, !c.begun, true
	}
	if messageClass(m.kind) == messageData {
		m.from.sent++
		m.Number = m.from.sent
		c.unanswered = !m.Reply || c.unanswered && m.Unasked
		m.from.noteListening()
	}
	c.followHandshake(m)
	w.tell(FateWritten, m)
}

func (w *World) tapSend(m *Message) {
	if w.now.Load() < 0 {
		return
	}
	point := PointSend
	if m.Reply {
		point = PointReply
	}
	for _, tap := range w.config.Taps {
		tap(point, m)
	}
}

// travel gives a message its time of arrival. The latency is drawn for every message, also for one that gets lost, so
// that a loss moves no later draw.
func (w *World) travel(l *Link, m *Message) {
	e := m.from
	if e.node.processor.keeps(m) {
		return
	}
	now := w.now.Load()
	var latency time.Duration
	if !m.free {
		latency = l.stream.Duration(l.latency)
	}
	if w.config.Scheduler != nil && now >= 0 && !m.free {
		latency = w.depart(l, m, latency, l.extra+m.delay)
	}
	latency = max(latency+l.extra+m.delay, 0)
	if now < 0 || m.free {
		latency = 0
	}
	if l.cut && l.reset {
		m.lost, m.reset = true, true
		w.tell(FateCut, m)
	}
	switch {
	case m.lost:
		w.lose(m)
		return
	case m.vanished:
		w.drop(m, "it vanishes")
		return
	case e.broken:
		w.drop(m, "the connection is half-open")
		return
	case l.cut:
		m.cutSince = now
		l.held = append(l.held, m)
		w.tell(FateCut, m)
		return
	case l.extra > 0:
		w.tell(FateSlowed, m)
	}
	at := slot(now+int64(latency), l.number)
	if at <= e.arrival {
		at = slot(e.arrival+1, l.number)
		w.tell(FateBehind, m)
	}
	e.arrival = at
	e.queued(m)
	l.sequence++
	w.queue.push(event{at: at, key: key(l.number, l.sequence), message: m})
}

// lose ends a message and its connection.
func (w *World) lose(m *Message) {
	e, reset := m.from, m.reset
	w.drop(m, "lost")
	if reset {
		e.resetBoth()
		return
	}
	e.broken, e.peer.broken = true, true
	e.conn.client.stopAcknowledgements()
}

// Hangs returns how long the machine will wait at most for answers that are delayed, or were lost without a reset:
// until they arrive, or the reads under way time out. Reads on half-open connections without a time-out do not count.
func (n *Node) Hangs() (longest time.Duration) {
	for _, e := range n.ends {
		if e.wire == nil || !e.wire.awaited() {
			continue
		}
		until := e.wire.target()
		if arrival := max(e.arrival, e.peer.arrival); !e.broken && (until == never || arrival < until) {
			until = arrival
		}
		if until != never {
			longest = max(longest, time.Duration(until-n.world.now.Load()))
		}
	}
	return max(longest, n.process.proxyTimeout())
}

// resetBoth cuts both sides of a connection, as the network does when it gives up on it.
func (e *end) resetBoth() {
	e.resetNow()
	e.peer.resetNow()
}

// resetNow cuts this side of a connection. A paused machine notices when it resumes.
func (e *end) resetNow() {
	n := e.node
	if n.paused && !e.gone {
		n.deferred = append(n.deferred, event{action: func() { e.cut(e.resetError()) }})
		return
	}
	e.cut(e.resetError())
}

// drop ends a message and returns the entry of the trace that says so.
func (w *World) drop(m *Message, why string) uint64 {
	w.tell(FateDropped, m)
	index := uint64(0)
	if w.trace.mode != ended {
		from, to := m.from.node, m.from.peer.node
		index = w.trace.add(w.now.Load(), KindDrop, from, to, m.from.conn.id, m.cause, m.sum(), dropped{m, why})
	}
	w.recycle(m)
	return index
}

// dropped is how the end of a message reads in the trace.
type dropped struct {
	message *Message
	why     string
}

func (d dropped) text() string { return d.message.text() + ": " + d.why }

// transmitControl sends a message that ends a connection, from a side that may be down already.
func (w *World) transmitControl(e *end, kind messageKind) {
	m := w.newMessage(e, kind)
	w.identify(m)
	m.cause = w.traceMessage(KindSend, m, w.trace.current)
	w.sendPacket(m)
}

func (w *World) traceMessage(kind Kind, m *Message, cause uint64) uint64 {
	if w.trace.mode == ended {
		return 0
	}
	return w.trace.add(w.now.Load(), kind, m.from.node, m.from.peer.node, m.from.conn.id, cause, m.sum(), m)
}

// sum covers what a message says, equal over both transports.
func (m *Message) sum() uint64 {
	if m.said == 0 {
		h := uint64(messageClass(m.kind))
		if !m.Reply && len(m.Args) > 0 {
			m.said = mix(h ^ hashStrings(m.Args))
		} else {
			m.said = mix(h ^ xxhash.Sum64(m.raw))
		}
	}
	return m.said
}

// messageClass is the kind without the transport: a call is data from the client, a reply data from the server.
func messageClass(kind messageKind) messageKind {
	if kind == messageCall || kind == messageReply {
		return messageData
	}
	return kind
}

// text is what a trace shows of a message. It never has the bytes of a request, since only a Service can tell which
// of them are credentials.
func (m *Message) text() string {
	switch {
	case messageClass(m.kind) != messageData:
		return messageNames[m.kind]
	case m.Reply:
		if redactor, redacts := m.Server().service.(Redactor); redacts {
			return fmt.Sprintf("%q", redactor.Redact(m.raw))
		}
		return fmt.Sprintf("%q", m.raw)
	}
	var requests []string
	for _, words := range m.Requests() {
		requests = append(requests, strings.Join(words, " "))
	}
	if requests == nil {
		return fmt.Sprintf("%d bytes", len(m.raw))
	}
	return strings.Join(requests, "; ")
}

// arrive delivers a message, in its turn if the machine has a Processor.
func (w *World) arrive(e event) {
	if p := e.message.To().processor; p != nil {
		p.enqueue(e)
		return
	}
	w.deliver(e)
}

// deliver hands a message over, unless its machine or connection cannot take it.
func (w *World) deliver(e event) {
	m := e.message
	to := m.from.peer
	if m.abandoned {
		w.drop(m, "its sender crashed")
		return
	}
	if to.node.defers(e) {
		return
	}
	if !to.takes(m) {
		w.refuse(m)
		return
	}
	if m.Number > 0 && !m.Reply && !m.asked && w.now.Load() >= 0 {
		m.asked = true
		w.trace.current = m.cause
		for _, tap := range w.config.Taps {
			tap(PointArrive, m)
		}
		switch {
		case m.lost:
			w.lose(m)
			return
		case to.node.defers(e):
			return
		case !to.takes(m):
			w.refuse(m)
			return
		}
	}
	w.trace.current = w.traceMessage(KindDeliver, m, m.cause)
	w.tell(FateDelivered, m)
	to.accept(m)
}

// takes reports whether a message can be delivered at this end. It cannot once its side is closed, its machine is
// down or another incarnation of what it was; nor before the connection was opened here, which never happens when
// whatever asked for it was refused.
func (e *end) takes(m *Message) bool {
	if e.process == nil {
		return m.kind == messageOpen && !e.gone && !e.node.crashed
	}
	return !e.gone && !e.node.crashed && e.process == e.node.process
}

// refuse answers a message that its machine cannot take: a running machine resets, and so does the operating system
// under a program that crashed. Only a silent crash answers nothing.
func (w *World) refuse(m *Message) {
	to := m.from.peer
	answer := m.kind != messageReset && m.kind != messageFin && !(to.node.crashed && to.node.silent)
	w.trace.current = w.drop(m, "nobody takes it")
	if answer {
		w.transmitControl(to, messageReset)
	}
}

// accept hands a message to this end of its connection.
func (e *end) accept(m *Message) {
	w := e.node.world
	switch m.kind {
	case messageOpen:
		e.open(m)
	case messageOpened:
		w.dirty.Store(true)
		e.opened = true
		if e.direct != nil {
			e.direct.wakeUp()
		} else if e.wire != nil {
			e.wire.opened()
		} else if v, ok := e.session.(*visitor); ok {
			v.opened()
		}
	case messageReset:
		e.cut(e.resetError())
	case messageFin:
		e.ended()
	case messageCall:
		e.execute(m)
	case messageReply:
		w.dirty.Store(true)
		e.direct.answered(m.reply)
	case messageData:
		e.take(m)
	}
	w.recycle(m)
}

// take hands bytes to this end.
func (e *end) take(m *Message) {
	if !m.Reply {
		e.conn.request = append(e.conn.request[:0], m.Args...) // a copy: the message's words are used again
	}
	e.peer.noteReceipt(len(m.raw))
	e.taken = m.Number
	switch {
	case e.session != nil:
		e.session.Bytes(m.raw)
		e.noteListening() // a command that blocks writes nothing
	case e.wire != nil:
		e.receive(m.raw)
	}
}

func (e *end) noteListening() {
	if listener, ok := e.session.(Listener); ok && !e.gone {
		e.conn.listens = listener.Listens()
	}
}

// execute runs a request of the direct transport on a service machine and sends the reply.
func (e *end) execute(m *Message) {
	w := e.node.world
	e.conn.request = m.Args // the client's, who writes to it when it has got the reply
	value, raw, later := e.session.Command(m.Args)
	if later || e.gone {
		return
	}
	reply := w.newMessage(e, messageReply)
	reply.reply = value
	reply.raw = append(reply.raw[:0], raw...)
	w.transmit(reply)
}

// open answers a request for a connection at the server's end.
func (e *end) open(m *Message) {
	w := e.node.world
	e.process = e.node.process
	if e.node.service == nil || e.conn.host != "" && w.behind(e.conn.host) != e.node {
		e.gone = true
		w.transmitControl(e, messageReset)
		return
	}
	e.session = e.node.service.Accept(&ServiceConn{e})
	e.node.ends = append(e.node.ends, e)
	w.transmit(w.newMessage(e, messageOpened))
}

// ended takes the peer's word that it will send no more. A Service hangs up in turn, as servers do.
func (e *end) ended() {
	w := e.node.world
	switch {
	case e.session != nil:
		e.session.Closed()
		e.hangUp()
	case e.direct != nil:
		e.cut(ErrReset)
	default:
		w.dirty.Store(true)
		e.tellBroken()
		e.flushUnread()
		e.wire.ended()
	}
}

// hangUp closes this side in good order: the end travels behind everything that was sent before.
func (e *end) hangUp() {
	if e.gone {
		return
	}
	w := e.node.world
	w.transmit(w.newMessage(e, messageFin))
	if !e.gone { // a Tap may have cut it
		e.gone = true
		e.forget()
	}
}

// cut ends this side of a connection now: whoever waits on it gets err.
func (e *end) cut(err error) {
	if e.gone {
		e.closed = true
		return
	}
	e.gone, e.closed = true, true
	e.peer.stopAcknowledgements()
	e.node.world.dirty.Store(true)
	e.forget()
	e.tellBroken()
	if e.session != nil {
		e.session.Closed()
	}
	if e.wire != nil {
		e.flushUnread()
		e.wire.fail(err)
	}
	if e.direct != nil {
		e.direct.fail(err)
	}
	if (e.wire != nil || e.direct != nil) && !e.process.dead.Load() {
		// One event can cut several connections of a machine. Whoever waited on one does what it does about that before
		// the next one hears of it: the order of what they ask for must not be left to chance.
		e.node.world.rest()
	}
}

// resetError is what a reset means here: before the connection was granted it is a refusal.
func (e *end) resetError() error {
	if e.opened || e == &e.conn.server {
		return ErrReset
	}
	return ErrRefused
}

// forget takes the end out of its machine's list.
func (e *end) forget() {
	if i := slices.Index(e.node.ends, e); i >= 0 {
		e.node.ends = slices.Delete(e.node.ends, i, i+1)
	}
}

// retime moves the time-outs that run on the machine's clock, after the clock changed its rate.
func (e *end) retime() {
	if d := e.deadline(); d != nil {
		d.ensure()
	}
}

// postpone moves the time-out by the span that a message waited in its paused machine: the program is taken to have
// been stopped before it wrote, and so before it began to wait for the answer.
func (e *end) postpone(span int64) {
	d, now := e.deadline(), e.node.world.now.Load()
	if d == nil || span <= 0 || d.postponedAt == now {
		return // of several messages that waited, the first has waited longest
	}
	d.postponedAt = now
	d.conn.postpone(span)
	d.ensure()
}

// deadline is the time-out of what waits at this end; nil for a Service.
func (e *end) deadline() *deadline {
	switch {
	case e.wire != nil:
		return &e.wire.deadline
	case e.direct != nil:
		return &e.direct.deadline
	}
	return nil
}

// dial queues the opening of a connection from a client's goroutine. address is host:port or just a machine's name.
func (p *Process) dial(address string, transport func(*end)) error {
	if err := p.alive(); err != nil {
		return err
	}
	host, _ := p.Route(address)
	server := p.node.world.behind(host)
	if server == nil {
		p.node.world.noteUnreachable(address)
		return fmt.Errorf("%w as %q", errNoMachine, host)
	}
	c := p.connTo(server)
	c.host = host
	transport(&c.client)
	p.node.world.ask(item{
		class: itemDial, process: p, lane: uint64(server.number), asker: goroutineNumber(), action: c.begin,
	})
	return nil
}

// connTo makes a connection that is still to begin.
func (p *Process) connTo(server *Node) *conn {
	c := &conn{}
	// Times before 0 are times of the preparation, so nothing has arrived yet means a time before all of them.
	c.client = end{conn: c, node: p.node, process: p, peer: &c.server, arrival: math.MinInt64}
	c.server = end{conn: c, node: server, peer: &c.client, arrival: math.MinInt64}
	return c
}

// Lead has whoever dials a name from now on reach a machine, as a change in the DNS does. The name may be that of
// another machine. Open connections stay as they are; a dial that is still on its way to the former machine is refused.
func (w *World) Lead(name string, to *Node) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.led == nil {
		w.led = map[string]*Node{}
	}
	w.led[name] = to
}

// behind is the machine that a name leads to; nil when there is none.
func (w *World) behind(name string) *Node {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if n := w.led[name]; n != nil {
		return n
	}
	return w.names[name]
}

// begin is the engine's part of dial.
func (c *conn) begin() {
	e := &c.client
	if e.process.dead.Load() {
		e.cut(ErrCrashed)
		return
	}
	w := e.node.world
	w.conns++
	c.id = w.conns
	c.takeHandshake()
	e.link, c.server.link = w.Link(e.node, c.server.node), w.Link(c.server.node, e.node)
	e.node.ends = append(e.node.ends, e)
	if e.direct != nil {
		e.direct.arm()
	}
	w.transmit(w.newMessage(e, messageOpen))
}

// lane orders what the goroutines of one machine send within one instant: connection by connection.
// The engine sets the ID while they are blocked. If a context then ends a dial, the race detector sees no order.
//
//go:norace
func (e *end) lane() uint64 { return e.conn.id }
