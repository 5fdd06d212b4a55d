// Package observer collects the evidence of a run. It draws no random numbers and schedules no events, so an observed
// run has the same trace as an unobserved one. It runs on the engine's goroutine, and a nil Observer does nothing.
package observer

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/visible"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// maxEntries bounds the memory of a log. A longer run has no evidence, and is explained from its history alone.
const maxEntries = 100_000

// Observer follows the requests and the servers of one run.
type Observer struct {
	world   *sim.World
	history *history.History

	servers    map[string]server
	entries    []*evidence.Entry
	pending    map[uint64][]*evidence.Entry // sent and not executed, by connection
	clients    map[uint64]string            // by connection
	stores     map[string]store
	sessions   map[int64]string // clients, by ZooKeeper session
	replies    replies
	background []evidence.Goroutine
	spawned    bool
	looks      int // for a spawned goroutine
	ended      bool
}

// server is what differs between the kinds of servers.
type server interface {
	// look records the changes that no request has made. It is called before each request, and at the end.
	look(final bool)
	// pushed renders a message that answers no request; "" if it is recorded in another way.
	pushed(m *sim.Message) string
	// sends reports whether these functions of a client library can be what sent a request.
	sends(functions, args []string) bool
}

// store is the data of a server, by key.
type store map[string]*evidence.Value

// New makes an observer.
func New(world *sim.World, h *history.History) *Observer {
	o := &Observer{
		replies: replies{due: map[lane][]*evidence.Entry{}, underWay: map[message][]*evidence.Entry{}},
		world:   world, history: h, servers: map[string]server{}, sessions: map[int64]string{},
		pending: map[uint64][]*evidence.Entry{}, clients: map[uint64]string{}, stores: map[string]store{},
	}
	world.OnReply(o.arrived)
	return o
}

func (o *Observer) active() bool { return o != nil && !o.ended && len(o.entries) < maxEntries }

func (o *Observer) position() int64 { return int64(len(o.history.Events)) }

// Tap sees each message. request is its entry in the request log, if it is a request that leaves now.
func (o *Observer) Tap(point sim.Point, m *sim.Message, request requests.Request) {
	if !o.active() || o.servers[m.Server().Name()] == nil {
		return
	}
	name := m.Server().Name()
	switch s := o.servers[name]; {
	case point == sim.PointArrive:
		s.look(false)
	case o.servers[m.Client().Name()] != nil:
	case point == sim.PointSend && !m.Client().Crashed():
		o.sent(s, m, request)
	case m.Unasked:
		if message := s.pushed(m); message != "" {
			o.push(m.Conn(), name, m.Client().Name(), message)
		}
		o.replies.leave(m)
	case point == sim.PointReply:
		o.replies.leave(m)
	}
}

func (o *Observer) sent(s server, m *sim.Message, request requests.Request) {
	o.clients[m.Conn()] = m.Client().Name()
	for _, args := range m.Requests() {
		if isHousekeeping(args...) {
			continue
		}
		e := o.entry(evidence.Unanswered, m.Server().Name())
		e.Client, e.Args = m.Client().Name(), printable(args)
		e.Stack, e.Call = o.source(s, m, args, request)
		e.Caller, e.Direct = o.caller(m, e), m.Origin() != nil && inCall(m.Origin().Stack)
		o.pending[m.Conn()] = append(o.pending[m.Conn()], e)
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

func (o *Observer) entry(kind evidence.Kind, server string) *evidence.Entry {
	now, at := max(o.world.Now(), 0), o.position()
	return &evidence.Entry{Kind: kind, Server: server, Sent: now, Time: now, SentAfter: at, After: at, Through: at}
}

func (o *Observer) push(conn uint64, server, client, message string) {
	e := o.entry(evidence.Pushed, server)
	e.Client, e.Reply = client, message
	o.replies.owe(lane{conn, true}, e)
	o.entries = append(o.entries, e)
}

// executed records the first pending request of a connection that has this command. Requests in front of it were queued
// in a transaction. before is the length of the history before the execution.
func (o *Observer) executed(conn uint64, server string, command evidence.Command, before int64) *evidence.Entry {
	e, pending := o.entry(evidence.Executed, server), o.pending[conn]
	e.Client, e.Args = o.clients[conn], command.Args
	if i := slices.IndexFunc(pending, func(p *evidence.Entry) bool {
		return strings.EqualFold(p.Args[0], command.Args[0])
	}); i >= 0 {
		e, o.pending[conn] = pending[i], pending[i+1:]
	}
	e.Kind, e.Time, e.After, e.Through = evidence.Executed, o.world.Now(), before, o.position()
	e.Reply = bounded(command.Reply)
	o.replies.owe(lane{conn, false}, e)
	o.entries = append(o.entries, e)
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
		if before != nil && after != nil && before.Data == after.Data && before.Deadline == after.Deadline {
			now[key] = before
			continue
		}
		changes = append(changes, evidence.Change{Store: name, Key: key, Before: before, After: after})
	}
	o.stores[name] = now
	return changes
}

// changed records changes that no client has made, if there are any.
func (o *Observer) changed(kind evidence.Kind, server string, changes []evidence.Change) *evidence.Entry {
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
	for _, conn := range slices.Sorted(maps.Keys(o.pending)) {
		o.entries = append(o.entries, o.pending[conn]...)
	}
	o.ended = true
	slices.SortStableFunc(o.entries, func(a, b *evidence.Entry) int { return cmp.Compare(a.Time, b.Time) })
	log := &evidence.Log{Blocked: o.blocked(), Background: o.background, Spawned: o.spawned}
	for _, e := range o.entries {
		log.Entries = append(log.Entries, *e)
	}
	return log
}
