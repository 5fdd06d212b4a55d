package runner

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// queue follows the nodes of a lock on ZooKeeper and records whose turn it is, as the server has it: the owner of the
// node that was created first.
type queue struct {
	recordsSessions bool

	recorder *recorder
	latest   func() *zookeeper.Machine
	lock     string
	mutex    bool               // the first node is the only holder
	owners   map[uint64]*client // by connection
	sessions map[int64]*client
	makers   *sync.Map   // by the data or the GUID of a node, the *requests.Thread that made it
	nodes    []queueNode // in order of creation
	head     *queueNode
	removals zookeeper.Removals // when nodes was last compared with the server
	// application records the requests of a job or a loop, which chooses its own paths; nil for a lock.
	application *nodeWatcher
}

type queueNode struct {
	path  string
	owner *client // nil for a node of a third party
	id    string  // the data by which a built-in lock tells its calls apart
}

// executed sees each request that a machine has carried out. What several do counts when the first does it.
func (q *queue) executed(machine *zookeeper.Machine, e zookeeper.Executed) {
	if e.Again {
		q.fired(e)
		return
	}
	e = q.releaseIn(e)
	q.recorder.executing = q.recorder.log.Arrived(e.Conn)
	owner := q.thread(q.owners[e.Conn], e)
	if owner != nil && e.Session != 0 {
		q.sessions[e.Session] = owner
	}
	op, before := e.Op.String(), q.head
	ends := op == "closeSession" || op == "expire"
	ofKey := !q.mutex && strings.HasPrefix(e.Path, q.lock+keySeparator)
	if q.application != nil {
		q.application.executed(e, cmp.Or(owner, q.sessions[e.Session]))
		q.application.count(e, owner)
		q.fired(e)
	} else if e.Path == q.lock || strings.HasPrefix(e.Path, q.lock+"/") || ofKey || ends || len(e.Fired) > 0 {
		q.request(e, op, owner)
	}
	if q.mutex && e.Err == zookeeper.OK && e.Created != "" && path.Dir(e.Created) == q.lock {
		if data, stat, ok := q.latest().Peek(e.Created); ok && (stat.EphemeralOwner != 0 || owner == nil) {
			if q.recorder.history.Header.Opaque {
				data = nil
			}
			q.nodes = append(q.nodes, queueNode{e.Created, owner, string(data)})
		}
	}
	q.refresh(e, op, owner)
	q.served(e, owner, before)
	q.follow(machine, e)
}

// releaseIn returns a transaction of a built-in lock as its deletion of a queued node, if it has one. The Locker
// releases in that way when it hands the lock to another thread.
func (q *queue) releaseIn(e zookeeper.Executed) zookeeper.Executed {
	if q.recorder.history.Header.Opaque || e.Failure() != zookeeper.OK {
		return e
	}
	for _, op := range e.Nested() {
		if op.Op.String() == "delete" && slices.ContainsFunc(q.nodes, func(n queueNode) bool { return n.path == op.Path }) {
			e.Op, e.Path = op.Op, op.Path
			break
		}
	}
	return e
}

// served records what the server decided by a request. Whoever becomes the first of the queue has been let in, whatever
// request did that.
func (q *queue) served(e zookeeper.Executed, by *client, before *queueNode) {
	r, held := q.recorder, ""
	if q.head != nil {
		held = q.head.record().Owner
	}
	switch {
	case q.head == before:
		if by != nil && (e.Path == q.lock || strings.HasPrefix(e.Path, q.lock+"/")) {
			r.served(by, unchanged, held)
		}
		return
	case before != nil && by != nil && e.Path == before.path && before.owner == by:
		r.served(by, lost, held)
	case before != nil && by != nil && e.Path == before.path:
		r.served(by, removed, held)
	}
	if before != nil && e.Op.String() == "expire" {
		r.undone(before.owner)
	}
	if q.head != nil && q.head.owner != nil {
		r.served(q.head.owner, gained, held)
	}
}

// next is the machine of the one who stands behind the head of the queue; "" when nobody does.
func (q *queue) next() string {
	if len(q.nodes) < 2 || q.nodes[1].owner == nil {
		return ""
	}
	return q.nodes[1].owner.node.Name()
}

// follow tells the injector when the session of a request ends, if nothing more is heard of it.
func (q *queue) follow(machine *zookeeper.Machine, e zookeeper.Executed) {
	injector, owner := q.recorder.injector, q.sessions[e.Session]
	if injector == nil || owner == nil {
		return
	}
	expiry, exists := machine.SessionExpiry(e.Session)
	if !exists {
		injector.LeaseGone(scenarios.ZooKeeperMachine, owner.node.Name())
		return
	}
	rest := time.Duration(expiry)*time.Millisecond - machine.Elapsed()
	injector.Lease(scenarios.ZooKeeperMachine, owner.node.Name(), machine.Node().TrueTime(rest))
}

// thread finds which thread of a machine sent a request: they share a connection. Who removes a node is who made it.
// Who made one is known by makerOf, or else by the request's call. Without either it is who waits first.
func (q *queue) thread(first *client, e zookeeper.Executed) *client {
	if first == nil {
		return nil
	}
	for _, n := range q.nodes {
		if n.path == e.Path && n.owner != nil && n.owner.process == first.process {
			return n.owner
		}
	}
	if maker := q.makerOf(e.Created); maker != nil && maker.process == first.process {
		return maker
	}
	if request := q.recorder.executing; request.Sender != nil && request.Sender == request.Call && request.Place > 0 &&
		q.recorder.history.Header.Opaque {
		return q.recorder.threads[request.Sender.Thread.Process]
	}
	for _, c := range q.recorder.waiting {
		if c.process == first.process {
			return c
		}
	}
	return first
}

// makerOf finds the thread that chose the data of a node. The lock of go-zookeeper writes none, but has a GUID in the
// name, as in _c_GUID-lock-0000000001.
func (q *queue) makerOf(node string) *client {
	data, exists := q.latest().Data(node)
	if !exists {
		return nil
	}
	mark := string(data)
	if mark == "" && !q.recorder.history.Header.Opaque {
		mark, _, _ = strings.Cut(strings.TrimPrefix(path.Base(node), "_c_"), "-")
	}
	maker, isKnown := q.makers.Load(mark)
	if !isKnown {
		return nil
	}
	return q.recorder.threads[maker.(*requests.Thread).Process]
}

// request records what was asked and answered, for whoever explains a violation.
func (q *queue) request(e zookeeper.Executed, op string, owner *client) {
	event := history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: q.lock, Command: op, Value: e.Path,
	}
	if e.Created != "" {
		event.Value = e.Created
		if _, stat, exists := q.latest().Peek(e.Created); exists && q.recorder.history.Header.Opaque {
			node := history.KeyState{Key: e.Created, Created: true, Ephemeral: stat.EphemeralOwner != 0}
			event.Effect = &history.Effect{Keys: []history.KeyState{node}}
		}
	}
	if e.Err != zookeeper.OK {
		event.Error = e.Err.String()
	}
	if q.recordsSessions {
		event.Session = e.Session
	}
	if owner == nil {
		owner = q.sessions[e.Session]
	}
	if owner != nil {
		event.Node, event.Owner = owner.node.Name(), owner.identity
		event.Aside = op == "expire" && !q.recorder.history.Header.Opaque && q.onlySuccessorQueues(owner)
	}
	q.recorder.add(event)
	q.fired(e)
}

// onlySuccessorQueues reports whether the nodes of a client's machine are all those of another process. A restarted
// process has the same identity, so the history could not tell that otherwise.
func (q *queue) onlySuccessorQueues(c *client) (queues bool) {
	for _, n := range q.nodes {
		if n.owner != nil && n.owner.process == c.process {
			return false
		}
		queues = queues || n.owner != nil && n.owner.node == c.node
	}
	return queues
}

// fired records whom a request has woken.
func (q *queue) fired(e zookeeper.Executed) {
	for _, fired := range e.Fired {
		if to := q.owners[fired.Conn]; to != nil {
			q.recorder.add(history.Event{
				Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: q.lock, Command: "event",
				Value: fired.Path, Node: to.node.Name(), Owner: to.identity,
			})
		}
	}
}

// refresh drops the nodes that are gone and records it when the first of the queue is another.
func (q *queue) refresh(e zookeeper.Executed, op string, by *client) {
	state := q.latest()
	if removals := state.Removals(); removals != q.removals {
		q.removals = removals
		q.nodes = slices.DeleteFunc(q.nodes, func(n queueNode) bool {
			_, _, exists := state.Peek(n.path)
			return !exists
		})
	}
	before := q.head
	if before != nil && len(q.nodes) > 0 && q.nodes[0].path == before.path {
		return
	}
	q.head = nil
	if before != nil {
		gone := q.fact(history.RecordGone, op)
		gone.Previous = before.record()
		if by != nil && e.Path == before.path {
			gone.Node, gone.Owner = by.node.Name(), by.identity
			q.recorder.sentFor(&gone, by)
		} else if op == "closeSession" && by != nil && by == before.owner {
			gone.Node, gone.Owner = by.node.Name(), by.identity
		} else if op == "expire" || op == "closeSession" {
			gone.Command = history.CommandExpire
		} else if by == nil {
			gone.Command = history.CommandRemove
		}
		q.recorder.add(gone)
	}
	if len(q.nodes) == 0 {
		return
	}
	head := q.nodes[0]
	q.head = &head
	set := q.fact(history.RecordSet, op)
	set.Record, set.Count, set.Value = head.record(), 1, head.path
	// A release can uncover the node of its client's cancelled call, which is no level of the released hold.
	if by != nil && by == head.owner && (before == nil || before.id == head.id) {
		set.Node, set.Owner = by.node.Name(), by.identity
		q.recorder.sentFor(&set, by)
	}
	q.recorder.add(set)
}

func (q *queue) fact(f, op string) history.Event {
	return history.Event{
		Process: history.ProcessServer, Type: history.Info, F: f, Key: q.lock, Command: op,
		Clock: q.latest().Node().Wall().Round(0),
	}
}

// record says whom a node names. A node of a third party names its own path.
func (n *queueNode) record() *history.Record {
	if n.owner == nil {
		return &history.Record{Owner: n.path, Count: 1}
	}
	return &history.Record{Owner: n.owner.identity, Count: 1}
}
