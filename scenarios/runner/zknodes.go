package runner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// nodeWatcher records what the requests of a job or a loop do to nodes, as writeWatcher does for keys.
type nodeWatcher struct {
	*zooKeeper

	// ephemeral are the ephemeral nodes that exist, oldest first.
	ephemeral []string
}

func watchNodes(z *zooKeeper) *nodeWatcher {
	z.run.recorder.history.Header.Checks.Nodes = true
	return &nodeWatcher{zooKeeper: z}
}

// executed sees each request once. by is nil for a third party.
func (w *nodeWatcher) executed(e zookeeper.Executed, by *client) {
	for _, part := range e.Nested() {
		w.executed(part, by)
	}
	r, op := w.run, e.Op.String()
	event := history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: r.recorder.lock, Command: op,
		Value: cmp.Or(e.Created, e.Path),
	}
	isQueue := strings.HasPrefix(op, "getChildren") && w.isAboveLock(e.Path)
	r.noteRequest(by, isQueue || r.isLockKey(event.Value), event.Value)
	switch writes := e.Created != "" || op == "setData" || op == "delete"; {
	case e.Err != zookeeper.OK:
		return
	case op == "closeSession" || op == "expire":
		event.Effect = &history.Effect{Keys: w.vanished()}
	case writes && (r.isLockKey(event.Value) || !w.isAboveLock(event.Value)):
		r.noteWrite(by, event.Value)
		state := w.written(event.Value, e.Created != "", op == "delete")
		event.Effect, event.Aside = &history.Effect{Keys: []history.KeyState{state}}, state.Aside
		if r.world.Now() < 0 && !state.Aside { // the history has not begun, and will lack this node
			r.recorder.history.Header.Checks.Nodes = false
		}
	case !isQueue:
		return
	}
	if by != nil {
		event.Node, event.Owner, event.CallID = by.node.Name(), by.identity, w.onlyCall(by)
	}
	r.recorder.add(event)
}

// count notes a client's request for the measures of load. The history lacks the reads and the refused requests.
func (w *nodeWatcher) count(e zookeeper.Executed, by *client) {
	r, now := w.run.recorder, w.run.world.Now()
	if op := e.Op.String(); by != nil && now >= 0 && !r.closed && op != "ping" && op != "connect" && op != "expire" {
		r.nodeRequests = append(r.nodeRequests, now)
	}
}

// isAboveLock reports whether a node is a directory of lock nodes.
func (w *nodeWatcher) isAboveLock(node string) bool {
	prefix := strings.TrimSuffix(node, "/") + "/"
	return slices.ContainsFunc(w.run.footprint.keys, func(key string) bool { return strings.HasPrefix(key, prefix) })
}

func (w *nodeWatcher) written(node string, created, gone bool) history.KeyState {
	if _, stat, _ := w.latest().Peek(node); created && stat.EphemeralOwner != 0 {
		w.ephemeral = append(w.ephemeral, node)
	}
	i := slices.Index(w.ephemeral, node)
	if gone && i >= 0 {
		w.ephemeral = slices.Delete(w.ephemeral, i, i+1)
	}
	return history.KeyState{Key: node, Aside: w.run.isDataKey(node), Created: created, Gone: gone, Ephemeral: i >= 0}
}

// vanished lists the nodes that have ended with a session.
func (w *nodeWatcher) vanished() (all []history.KeyState) {
	for _, node := range slices.Clone(w.ephemeral) {
		if _, _, exists := w.latest().Peek(node); !exists {
			all = append(all, w.written(node, false, true))
		}
	}
	return all
}

// onlyCall identifies the call that a client's machine is in. It is 0 if there are several, which share a connection.
func (w *nodeWatcher) onlyCall(by *client) (id int64) {
	open := 0
	w.run.forCallsOf(by, func(call *functionCall) {
		if !call.returned && call.by.process == by.process {
			id, open = call.thread.callID, open+1
		}
	})
	if open > 1 {
		return 0
	}
	return id
}
