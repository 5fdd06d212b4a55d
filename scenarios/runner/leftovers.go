package runner

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
)

func creates(_ *history.Event, k history.KeyState) bool { return k.Created }
func setsTTL(_ *history.Event, k history.KeyState) bool { return k.Leased }

// leftovers are the keys that lack a TTL, although the program otherwise gives them one. An application's data is its
// own business.
func (r *redises) leftovers() (found []warning.Leftover) {
	run, lasting := r.run, snapshot{}
	for k, stored := range r.contents() { // order-free: fills a map
		if stored.Deadline == 0 && (!run.policy.ownKeys || run.isLockKey(k.key)) {
			lasting[k] = stored
		}
	}
	for _, key := range lasting.names() {
		// A key that has had its TTL and lost it was made to last, as a lock that becomes a receipt is.
		made, leased := run.lastWrite(key, creates), run.lastWrite(key, setsTTL)
		if made == nil || leased != nil && leased.Index >= made.Index ||
			leased == nil && !run.footprint.expires(key) || run.wroteResult(made) {
			continue
		}
		found = append(found, warning.Leftover{
			Kind: warning.Key, Machine: made.Node, What: key, Origin: made.Index, Seen: run.world.Now(),
		})
	}
	return found
}

// expires reports whether a key had a TTL in the preliminary runs.
func (f *footprint) expires(key string) bool {
	return slices.Contains(f.expiring, key) ||
		slices.ContainsFunc(f.locks.Locks, func(l lockkeys.Lock) bool { return l.Lease > 0 && l.Matches(key) })
}

// wroteResult reports whether a job sent a write after its work.
func (r *run) wroteResult(write *history.Event) bool {
	return r.policy.ownKeys && write.Call > 0 && r.recorder.history.Events[write.Call-1].F == history.Release
}

// shortestToken tells an owner token from the other arguments of a request, such as its options.
const shortestToken = 8

// endedHold knows a hold by its lock key and its token. A plain PEXPIRE has no token, and names any hold of the key.
func (r *redises) endedHold(q idleRequest) *history.Event {
	run := r.run
	if run.footprint.session { // its key belongs to the process
		return nil
	}
	tokens := slices.DeleteFunc(slices.Clone(q.args[1:]), func(arg string) bool {
		return len(arg) < shortestToken || run.isLockKey(arg)
	})
	if keys.SetsOnlyTTL(q.args[0]) {
		tokens = []string{""}
	}
	for _, key := range q.args[1:] {
		if !run.isLockKey(key) {
			continue
		}
		for _, token := range tokens {
			taken := run.lastWrite(key, func(e *history.Event, k history.KeyState) bool {
				return e.Node == q.by.node.Name() && !k.Gone && strings.Contains(e.Value, token)
			})
			if taken != nil && !r.contents().of([]string{key}).mentions(token) {
				return taken
			}
		}
	}
	return nil
}

func (s snapshot) mentions(text string) bool {
	for _, stored := range s { // order-free: any will do
		if strings.Contains(stored.Value, text) {
			return true
		}
	}
	return false
}

func isSequential(node string) bool { return keys.Place(node) != node }

// leftovers are the watches that wait for a sequential node to come back, and the lock nodes of idle applications. A
// periodic job may keep a node with a fixed name, to mark its period.
func (z *zooKeeper) leftovers() (found []warning.Leftover) {
	r := z.run
	add := func(kind warning.LeftoverKind, c *client, node string) {
		if made := r.lastWrite(node, creates); made != nil {
			found = append(found, warning.Leftover{
				Kind: kind, Machine: c.node.Name(), What: node, Origin: made.Index, Seen: r.world.Now(),
			})
		}
	}
	for _, session := range z.latest().Sessions() {
		for _, node := range session.Ephemerals {
			c := z.queue.sessions[session.ID]
			if r.isLockKey(node) && r.isIdle(c) && (isSequential(node) || r.entry.Guarantees.Job.Every == 0) {
				add(warning.Node, c, node)
			}
		}
	}
	for _, m := range z.machines {
		for _, watch := range m.AwaitedCreations() {
			if c := z.queue.owners[watch.Conn]; c != nil && !c.calls.Dead && isSequential(watch.Path) {
				add(warning.Watch, c, watch.Path)
			}
		}
	}
	return found
}

// endedHold knows a hold by its ephemeral node. Anybody may read one with a fixed name, to see who holds the lock.
func (z *zooKeeper) endedHold(q idleRequest) *history.Event {
	if len(q.args) < 2 || !isSequential(q.args[1]) && !strings.EqualFold(q.args[0], "setData") {
		return nil
	}
	if _, _, exists := z.latest().Peek(q.args[1]); exists {
		return nil
	}
	return z.run.lastWrite(q.args[1], func(e *history.Event, k history.KeyState) bool {
		return k.Created && k.Ephemeral && !k.Aside && e.Node == q.by.node.Name()
	})
}
