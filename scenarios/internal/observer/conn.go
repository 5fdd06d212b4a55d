package observer

import (
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/sim"
)

// conn is a client's connection to a server.
type conn struct {
	client, server string
	process        *sim.Process // of the client

	pending []*entry // sent and not executed
	due     []*entry // executed, and the reply is not written
	awaited []*entry // sent, and no reply has arrived
	// unattributed are the requests whose senders findSenders may still find.
	unattributed []*entry

	flights map[flightID]*flight
	latest  map[bool]*flight // the latest written, by whether it is a reply

	granted bool // by the server
	used    bool // for more than a handshake
	closed  bool // by the client
	hungUp  bool // by the server
	failed  bool // the client has been told that it is gone
	// brokenBy is the fault that has ended it, and doomedBy one for which its server is about to; 0 = none.
	brokenBy, doomedBy int64
}

// flight is a message on its way.
type flight struct {
	faults  []int64
	ahead   *flight  // the message before it, while this one is on its way
	carries []*entry // the replies and pushes in it
}

type flightID struct {
	reply  bool
	number uint64
}

// flight finds a message. Those that open and close a connection share one flight each way.
func (c *conn) flight(m *sim.Message) *flight {
	id := flightID{m.Reply, m.Number}
	if c.flights[id] == nil {
		c.flights[id] = &flight{}
	}
	return c.flights[id]
}

// await notes that the client waits for the reply to an entry.
func (c *conn) await(e *entry) {
	if c.awaited = append(c.awaited, e); c.failed {
		c.reset(e, max(e.Sent, 1))
	}
}

func (c *conn) reset(e *entry, at time.Duration) {
	if e.Reset == 0 {
		e.Reset, e.Faults = at, union(e.Faults, c.brokenBy)
	}
}

// Message implements sim.Witness.
func (o *Observer) Message(fate sim.Fate, m *sim.Message) {
	if !o.active() {
		return
	}
	c := o.conns[m.Conn()]
	if c == nil {
		if c = o.open(m); c == nil {
			return
		}
	}
	switch f := c.flight(m); fate {
	case sim.FateWritten:
		o.written(c, f, m)
	case sim.FateDelivered:
		if m.Reply && len(c.unattributed) > 0 {
			o.findSenders(c, m.Client().Process().Goroutines)
		}
		for _, e := range f.carries {
			if m.Number > 0 || m.What() == "opened" {
				o.endOutage(c)
				e.Arrived = max(o.world.Now(), 1)
				c.awaited = slices.DeleteFunc(c.awaited, func(other *entry) bool { return other == e })
			}
		}
		if f.ahead = nil; m.Number > 0 {
			delete(c.flights, flightID{m.Reply, m.Number})
		}
	default:
		f.faults = union(f.faults, o.culprits(fate, c, f, m)...)
	}
}

// open begins to follow a connection, if it is a client's to a server.
func (o *Observer) open(m *sim.Message) *conn {
	client, server := m.Client().Name(), m.Server().Name()
	if o.servers[server] == nil || o.servers[client] != nil {
		return nil
	}
	c := &conn{
		client: client, server: server, process: m.Client().Process(),
		flights: map[flightID]*flight{}, latest: map[bool]*flight{},
	}
	dial, answer := o.entry(evidence.Unanswered, server), &flight{}
	dial.Client, dial.Args, dial.handshake = client, []string{evidence.Dial}, true
	dial.flights, answer.carries = []*flight{c.flight(m), answer}, []*entry{dial}
	c.flights[flightID{reply: true}], o.conns[m.Conn()] = answer, c
	c.await(dial)
	return c
}

func (o *Observer) written(c *conn, f *flight, m *sim.Message) {
	f.ahead, c.latest[m.Reply] = c.latest[m.Reply], f
	switch {
	case m.Number > 0 && m.Reply:
		o.replied(c, f, m)
	case m.Number > 0:
	case m.What() == "opened":
		c.granted = true
	case m.What() == "end" && !m.Reply:
		o.noteDisconnect(c)
		c.closed = true
		for _, e := range c.awaited {
			e.Closed = max(o.world.Now(), 1)
			if e.Blocked == 0 && !c.failed {
				o.beginOutage(c)
			}
		}
	case m.What() == "end" && !c.closed:
		c.hungUp = true
		c.end(c.doomedBy)
	}
}

// replied takes a message from the server for the reply to all that it has executed since the last one.
func (o *Observer) replied(c *conn, f *flight, m *sim.Message) {
	if s, onZooKeeper := o.servers[c.server].(*zooKeeperServer); onZooKeeper {
		s.answeredWord(c, m)
	}
	if !m.Unasked {
		f.carries, c.due = c.due, nil
	}
	for _, p := range o.servers[c.server].pushes(m) {
		e := o.entry(evidence.Pushed, c.server)
		e.Client, e.Command, e.Topics = c.client, p.Command, p.topics
		f.carries, o.entries = append(f.carries, e), append(o.entries, e)
	}
	for _, e := range f.carries {
		e.flights = append(e.flights, f)
	}
}

// Broken implements sim.Witness.
func (o *Observer) Broken(id uint64) {
	if c := o.conns[id]; o.active() && c != nil && !c.closed {
		o.noteDisconnect(c)
		c.failed = true
		for _, e := range c.awaited {
			c.reset(e, max(o.world.Now(), 1))
		}
		o.beginOutage(c)
	}
}

// noteDisconnect must be called before a connection is marked as closed or failed.
func (o *Observer) noteDisconnect(c *conn) {
	if c.closed || c.failed {
		return
	}
	if o.disconnects == nil {
		o.disconnects = map[string][]time.Duration{}
	}
	o.disconnects[c.client] = append(o.disconnects[c.client], o.world.Now())
}

// failedWrites lists the requests that never left their clients, since the connection had been reset while it was idle.
func (o *Observer) failedWrites() (all []*entry) {
	for _, id := range slices.Sorted(maps.Keys(o.conns)) {
		if at, failed := o.world.FailedWrite(id); failed && at > 0 {
			c := o.conns[id]
			e := o.entry(evidence.Unanswered, c.server)
			e.Client, e.Args, e.Sent, e.Time = c.client, []string{evidence.Write}, at, at
			e.SentAfter = int64(sort.Search(len(o.history.Events), func(i int) bool { return o.history.Events[i].Time > at }))
			e.After, e.Through = e.SentAfter, e.SentAfter
			c.reset(e, at)
			all = append(all, e)
		}
	}
	return all
}

func (o *Observer) beginOutage(c *conn) {
	if c.process.Context().Err() == nil {
		o.outages.Begin(evidence.Period{Machine: c.client, From: o.world.Now()})
	}
}

func (o *Observer) endOutage(c *conn) {
	if !c.closed {
		o.outages.End(c.client, o.world.Now())
	}
}
