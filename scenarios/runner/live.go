package runner

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// Recording writes down what a server in real time grants of one lock. Its clients are programs of which nothing else
// is known, so that a call is what the server has seen of it: who gets the lock's record has acquired it, and who
// removes a record has released it.
type Recording struct {
	recorder recorder // takes the facts
	changed  func()   // looks whether the server has lost a record by itself
	clients  []*client
	holds    map[*client]bool // who has got the record and neither released it nor lost it
	named    *client          // by the record

	// Of a Redis. The tokens of the recorder have who wrote each last.
	stored *storedRecord
	shared map[string]bool // tokens that several clients have written
	asked  bool            // a command of the script or transaction under way names the lock

	history history.History
}

// RecordRedis makes a server as servers.NewRedis does and records a lock, the key that is there while it is taken.
// It replaces the options OnCommand and OnAccept.
func RecordRedis(
	lock string, clients []string, options redis.Options, struck servers.Struck,
) (*servers.Server, *Recording, error) {
	r := newRecording(lock)
	options.OnCommand, options.OnAccept = r.command, r.accept
	r.stored = &storedRecord{recorder: &r.recorder, key: lock, opaque: true}
	r.recorder.stored = []*storedRecord{r.stored}
	r.changed = func() { r.stored.refresh(history.CommandRestart, nil) }
	server, err := servers.NewRedis(clients, options, r.struck(struck))
	if err != nil {
		return nil, nil, err
	}
	r.recorder.world, r.stored.machine = server.World, server.Redis
	return server, r, nil
}

// RecordZooKeeper makes a server as servers.NewZooKeeper does and records a lock, the node that has those who wait as
// its children: it belongs to the one that was created first.
func RecordZooKeeper(
	lock string, clients []string, settings zookeeper.Settings, struck servers.Struck,
) (*servers.Server, *Recording, error) {
	r := newRecording(lock)
	q := &queue{
		makers:   &sync.Map{},
		recorder: &r.recorder, lock: lock, owners: r.recorder.clients, sessions: map[int64]*client{}, mutex: true,
	}
	r.changed = func() { q.refresh(zookeeper.Executed{}, "expire", nil) }
	server, err := servers.NewZooKeeper(clients, zookeeper.Options{
		Settings: settings, OnAccept: r.accept,
		OnRequest: func(e zookeeper.Executed) {
			q.executed(q.latest(), e)
			r.settle(r.recorder.clients[e.Conn], strings.HasPrefix(e.Path, lock+"/"))
		},
	}, r.struck(struck))
	if err != nil {
		return nil, nil, err
	}
	r.recorder.world, q.latest = server.World, func() *zookeeper.Machine { return server.ZooKeeper }
	return server, r, nil
}

func newRecording(lock string) *Recording {
	return &Recording{
		recorder: recorder{
			marks: strategy.NewMarks(), lock: lock, clients: map[uint64]*client{}, tokens: map[string]*client{},
			calls: map[int]*lockCall{},
		},
		holds: map[*client]bool{}, shared: map[string]bool{},
		history: history.History{Header: history.Header{Lock: lock, ServerOnly: true}},
	}
}

// History is what was recorded. It is complete once the server has ended.
func (r *Recording) History() *history.History {
	r.changed()
	r.settle(nil, false)
	return &r.history
}

func (r *Recording) accept(conn uint64, from *sim.Node) {
	c := r.client(from.Name())
	if c == nil {
		c = &client{node: from, process: from.Process(), number: len(r.clients), identity: from.Name()}
		r.clients = append(r.clients, c)
	}
	r.recorder.clients[conn] = c
}

// client finds who goes by a name; nil where it is nobody's.
func (r *Recording) client(name string) *client {
	at := slices.IndexFunc(r.clients, func(c *client) bool { return c.identity == name })
	if at < 0 {
		return nil
	}
	return r.clients[at]
}

// struck records faults, and what the server has lost by them.
func (r *Recording) struck(tell servers.Struck) servers.Struck {
	return func(fault faults.Fault, machine string) {
		tell(fault, machine)
		r.add(history.Event{
			Time: r.recorder.world.Now(), Process: history.ProcessFault, Type: history.Info, F: history.FaultApplied,
			Node: machine, Command: fault.String(),
		})
		r.recorder.world.At(r.recorder.world.Now(), func() { // once it has taken effect
			r.changed()
			r.settle(nil, false)
		})
	}
}

// command sees each command of a Redis after its effect.
func (r *Recording) command(e redis.Executed) {
	by, s, key := r.recorder.clients[e.Conn], r.stored, slices.Index(e.Args, r.recorder.lock)
	r.asked = r.asked || key > 0
	if by != nil {
		r.sign(e, by, key == 1)
	}
	if e.Nested {
		return
	}
	owner := r.recorder.tokens[s.value]
	if owner != nil && !r.shared[s.value] && slices.Contains(e.Args[key+1:], s.value) {
		r.recorder.clients[e.Conn] = owner // who knows the token acts for it
	}
	s.executed(e)
	r.recorder.clients[e.Conn] = by
	r.settle(by, r.asked)
	r.asked = false
}

// sign notes whose token the key holds, if a command has written it. One that writes what was there before does so too:
// some locks have the same token for everybody.
func (r *Recording) sign(e redis.Executed, by *client, first bool) {
	s := r.stored
	value, _, there := s.peek()
	writes := first && e.Changed() && slices.Contains([]string{"SET", "SETNX", "GETSET"}, strings.ToUpper(e.Args[0]))
	if there && (writes || s.record == nil || value != s.value || s.overdue()) {
		before := r.recorder.tokens[value]
		r.shared[value] = r.shared[value] || before != nil && before != by
		r.recorder.tokens[value] = by
	}
}

// settle takes over the facts that a request has left, with the calls that they show. Whoever still seems to hold what
// another has removed, and asks about the lock, releases it, for all that is known.
func (r *Recording) settle(by *client, asked bool) {
	changed := false
	for i := range r.recorder.history.Events {
		if e := &r.recorder.history.Events[i]; e.F == history.RecordSet || e.F == history.RecordGone {
			changed = true
			r.fact(e)
		}
	}
	r.recorder.history.Events = r.recorder.history.Events[:0]
	if !changed && asked && r.named != by && r.holds[by] {
		delete(r.holds, by)
		now := r.recorder.world.Now()
		r.event(by, history.Invoke, history.Release, now)
		r.event(by, history.Info, history.Release, now)
	}
}

// fact takes over what has become of the record, with the call that shows in it.
func (r *Recording) fact(e *history.Event) {
	var before *client
	if e.Previous != nil {
		before = r.client(e.Previous.Owner)
	}
	if e.F == history.RecordSet {
		now := r.client(e.Record.Owner)
		over := e.Previous != nil && e.Previous.Expires != 0 && e.Previous.Expires < e.Previous.Now
		if over {
			r.lose(before, e.Time)
		}
		r.named = now
		if now == nil || now == before && !over {
			r.add(*e)
			return
		}
		r.lose(now, e.Time) // what another has removed since
		r.call(history.Acquire, now, *e)
		r.holds[now] = true
		return
	}
	r.named = nil
	if by := r.client(e.Node); by != nil {
		r.call(history.Release, by, *e)
		delete(r.holds, by)
		return
	}
	r.add(*e)
	r.lose(before, e.Time)
}

// call records a call that was nothing but the request that left a fact.
func (r *Recording) call(f string, by *client, fact history.Event) {
	r.event(by, history.Invoke, f, fact.Time)
	if fact.Node == by.identity {
		fact.Call = int64(len(r.history.Events))
	}
	r.add(fact)
	r.event(by, history.OK, f, fact.Time)
}

// lose records the end of a hold that its client has not given back.
func (r *Recording) lose(c *client, at time.Duration) {
	if r.holds[c] {
		delete(r.holds, c)
		r.event(c, history.Info, history.Lost, at)
	}
}

func (r *Recording) event(c *client, how history.Type, f string, at time.Duration) {
	r.add(history.Event{
		Time: at, Process: c.number, Node: c.identity, Owner: c.identity, Type: how, F: f, Key: r.recorder.lock,
	})
}

func (r *Recording) add(e history.Event) {
	e.Index = int64(len(r.history.Events)) + 1
	r.history.Events = append(r.history.Events, e)
}
