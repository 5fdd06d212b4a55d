// Package observer collects the evidence of a run. It draws no random numbers and schedules no events, so an observed
// run has the same trace as an unobserved one. It runs on the engine's goroutine, and a nil Observer does nothing.
package observer

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"iter"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// maxEntries bounds the memory of a log. A longer run has no evidence, and is explained from its history alone.
const maxEntries = 100_000

// Observer follows the requests and the servers of one run.
type Observer struct {
	world   *sim.World
	history *history.History

	servers     map[string]server
	entries     []*entry
	conns       map[uint64]*conn // of clients to servers
	strikes     []strike
	outages     evidence.Periods
	sessionless evidence.Periods
	failovers   []evidence.Failover
	stores      map[string]store
	sessions    map[int64]*conn         // the latest connection of each ZooKeeper session
	sites       map[*runtime.Frame]site // by the first frame of a stack
	libraries   []string                // see noteLibrary
	background  []evidence.Goroutine
	spawned     bool
	looks       int // for a spawned goroutine
	ended       bool

	keys     keyNames
	asking   asking
	attempts map[attempt]bool

	disconnects map[string][]time.Duration
}

// entry is an entry of the log in the making.
type entry struct {
	evidence.Entry

	// housekeeping says that client libraries send this command by themselves, and handshake that it can set up a
	// connection.
	housekeeping, handshake bool
	flights                 []*flight // of the request and of its reply
	senders                 []sender  // that may have sent it, while that is not known
}

// server is what differs between the kinds of servers.
type server interface {
	// look records the changes that no request has made. It is called before each request, and at the end.
	look(final bool)
	// pushes lists what a message from the server has besides replies.
	pushes(m *sim.Message) []push
	// sends reports whether these functions of a client library can be what sent a request.
	sends(functions, args []string) bool
}

// push is a watch event or a message of a channel.
type push struct {
	evidence.Command

	topics []string
}

// store is the data of a server, by key.
type store map[string]*evidence.Value

// New makes an observer.
func New(world *sim.World, h *history.History) *Observer {
	o := &Observer{
		world: world, history: h, servers: map[string]server{}, conns: map[uint64]*conn{},
		sessions: map[int64]*conn{}, stores: map[string]store{}, sites: map[*runtime.Frame]site{},
		asking: asking{map[string]bool{}, map[[2]string]int{}}, attempts: map[attempt]bool{},
	}
	world.SetWitness(o)
	return o
}

func (o *Observer) active() bool { return o != nil && !o.ended && len(o.entries) < maxEntries }

func (o *Observer) position() int64 { return int64(len(o.history.Events)) }

// Tap sees each message. request is its entry in the request log, if it is a request that leaves now.
func (o *Observer) Tap(point sim.Point, m *sim.Message, request requests.Request) {
	if !o.active() {
		return
	}
	switch s, c := o.servers[m.Server().Name()], o.conns[m.Conn()]; {
	case s != nil && point == sim.PointArrive:
		s.look(false)
	case c != nil && point == sim.PointSend && !m.Client().Crashed():
		o.sent(s, c, m, request)
	}
}

func (o *Observer) sent(s server, c *conn, m *sim.Message, request requests.Request) {
	from := sending{m, sync.OnceValue(m.Client().Process().Goroutines)}
	o.findSenders(c, from.goroutines)
	o.asking.counts[[2]string{c.client, m.Command()}]++
	for _, args := range m.Requests() {
		e := o.entry(evidence.Unanswered, c.server)
		e.Client, e.Conn, e.Args, e.flights = c.client, m.Conn(), printable(args), []*flight{c.flight(m)}
		if e.housekeeping = isHousekeeping(args...); e.housekeeping {
			e.handshake = !c.used || !strings.EqualFold(args[0], "PING")
			e.Call = indexOf(m.Purpose)
			if o.mayBeAsked(s, c, m, args) {
				e.Stack, _ = o.source(s, from, e, request)
				e.Direct = o.siteOf(m.Origin().Stack).inCall
			}
		} else {
			c.used = true
			e.Stack, e.Call = o.source(s, from, e, request)
			e.Ambiguous = e.Call == 0 && request.IsAmbiguous() && (request.Relayed || e.Stack == nil || m.Origin().Foreign)
			e.Direct = m.Origin() != nil && o.siteOf(m.Origin().Stack).inCall
			e.Caller = o.caller(from, &e.Entry)
			o.asking.ordinary[stackKey(e)] = true
		}
		c.pending = append(c.pending, e)
		c.await(e)
	}
}

func isHousekeeping(args ...string) bool {
	switch strings.ToUpper(args[0]) {
	case "GETDATA": // Curator follows the ensemble's members
		return len(args) > 1 && args[1] == "/zookeeper/config"
	case "PING", "HELLO", "CLIENT", "AUTH", "SELECT", "SENTINEL", "CLUSTER", "COMMAND", "CONNECT", "SETWATCHES",
		"SETWATCHES2":
		return true
	}
	return false
}

// text writes binary data in hexadecimal. It would not survive the JSON in which a worker sends the log.
func text(data string) string {
	if visible.Text(data) != data {
		return fmt.Sprintf("%#x", data)
	}
	return data
}

func printable(args []string) []string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = text(arg)
	}
	return words
}

// maxItems bounds Command.Items.
const maxItems = 1024

func items(all iter.Seq[string]) (kept []string) {
	for item := range all {
		if kept = append(kept, text(item)); len(kept) == maxItems {
			break
		}
	}
	return kept
}

func (o *Observer) entry(kind evidence.Kind, server string) *entry {
	now, at := max(o.world.Now(), 0), o.position()
	return &entry{Entry: evidence.Entry{
		Kind: kind, Server: server, Sent: now, Time: now, SentAfter: at, After: at, Through: at,
	}}
}

// executed records the first pending request of a connection that has this command. Requests in front of it were queued
// in a transaction. before is the length of the history before the execution.
func (o *Observer) executed(c *conn, command evidence.Command, before int64) *entry {
	var e *entry
	if i := slices.IndexFunc(c.pending, func(p *entry) bool {
		return strings.EqualFold(p.Args[0], command.Args[0])
	}); i >= 0 {
		c.awaited = slices.DeleteFunc(c.awaited, func(a *entry) bool { return slices.Contains(c.pending[:i], a) })
		e, c.pending = c.pending[i], c.pending[i+1:]
		command.Args = e.Args
	} else { // it was sent before time 0, or in pieces
		e = o.entry(evidence.Executed, c.server)
		e.Client, e.housekeeping = c.client, isHousekeeping(command.Args...)
		c.await(e)
	}
	e.Kind, e.Time, e.After, e.Through = evidence.Executed, o.world.Now(), before, o.position()
	e.Command = command
	e.Reply = bounded(command.Reply)
	c.due = append(c.due, e)
	if !o.asking.hides(e) {
		o.entries = append(o.entries, e)
	}
	return e
}

// bounded cuts a long reply, such as the listing of a queue that keeps growing. A checksum tells cut replies apart.
func bounded(reply string) string {
	const longest = 1024
	if len(reply) <= longest {
		return reply
	}
	return fmt.Sprintf("%s..%08x", strings.ToValidUTF8(reply[:longest], ""), crc32.ChecksumIEEE([]byte(reply)))
}

// update takes over the present data of a store and returns how it differs from before.
func (o *Observer) update(name string, now store) (changes []evidence.Change) {
	old := o.stores[name]
	keys := slices.AppendSeq(slices.Collect(maps.Keys(old)), maps.Keys(now)) // order-free: sorted below
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		before, after := old[key], now[key]
		if before != nil && after != nil && before.Data == after.Data && before.Deadline == after.Deadline &&
			before.Collection == after.Collection && slices.Equal(before.Members, after.Members) {
			now[key] = before
			continue
		}
		changes = append(changes, evidence.Change{Store: name, Key: key, Before: before, After: after})
	}
	o.stores[name] = now
	return changes
}

// changed records changes that no client has made, if there are any.
func (o *Observer) changed(kind evidence.Kind, server string, changes []evidence.Change) *entry {
	e := o.entry(kind, server)
	if e.Changes = changes; len(changes) > 0 {
		o.entries = append(o.entries, e)
	}
	return e
}

// Finish ends the observation. It must be called before the world is taken apart.
func (o *Observer) Finish() *evidence.Log {
	if !o.active() {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(o.servers)) {
		o.servers[name].look(true)
	}
	handshakes := o.failedWrites()
	for _, id := range slices.Sorted(maps.Keys(o.conns)) {
		var ahead *entry
		for _, e := range o.conns[id].pending {
			if ahead != nil && ahead.Time > e.Time { // it waits behind a blocked request
				e.Time, e.After, e.Through = ahead.Time, ahead.After, ahead.Through
			}
			if ahead = e; !o.asking.hides(e) {
				o.entries = append(o.entries, e)
			}
		}
		for _, e := range o.conns[id].awaited {
			if e.handshake && (!e.housekeeping || o.asking.hides(e)) {
				e.Stack, e.Direct = nil, false
				handshakes = append(handshakes, e)
			}
		}
	}
	o.entries = slices.DeleteFunc(o.entries, o.asking.hides)
	o.ended = true
	return &evidence.Log{
		Outages: o.outages, Sessionless: o.sessionless,
		Entries: finished(o.entries), Handshakes: finished(handshakes), Failovers: o.failovers,
		Blocked: o.blocked(), Background: o.background, Spawned: o.spawned, Qualified: o.keys.qualified(),
		Disconnects: o.disconnects,
	}
}

// finished sorts entries by time, and gives each the faults that hit its messages.
func finished(entries []*entry) (log []evidence.Entry) {
	slices.SortStableFunc(entries, func(a, b *entry) int { return cmp.Compare(a.Time, b.Time) })
	for _, e := range entries {
		for _, f := range e.flights {
			e.Faults = union(e.Faults, f.faults...)
		}
		log = append(log, e.Entry)
	}
	return log
}
