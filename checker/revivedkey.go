package checker

import (
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
)

// creation is the write that created a lock key, and the one that deleted it again.
type creation struct {
	position, deleted int
	value             string
}

// revival is a write that created a key again with its former value.
type revival struct {
	old   creation
	write int
	key   history.KeyState
}

// revivedKeys finds, before the first fault, an acquire that created a lock key with the value that another machine had
// just released. Nobody can release that key, so it blocks the lock for its whole TTL.
//
// An acquire may create keys without getting the lock, such as a place in a queue or the marker of a grace period. Those
// have the caller's own value or a constant one.
func (tl *Timeline) revivedKeys(log *lockLog, f *findings) {
	if !tl.recordedCalls() || !tl.recordedEffects() || !tl.IsMutex() {
		return
	}
	var revivals []revival
	latest, varies := map[string]creation{}, map[string]bool{}
	for i := range tl.Events[:tl.firstFault()] {
		e := &tl.Events[i]
		if e.Effect == nil || e.Server != "" || e.Key != log.key {
			continue
		}
		for _, k := range e.Effect.Keys {
			old, known := latest[k.Key]
			switch {
			case k.Aside:
			case k.Gone && known:
				old.deleted = i
				latest[k.Key] = old
			case k.Created:
				value := storedValue(e)
				latest[k.Key] = creation{i, none, value}
				if known && value != old.value {
					varies[k.Key] = true
				} else if known && value != "" && tl.staysReleased(log, old, i) {
					revivals = append(revivals, revival{old, i, k})
				}
			}
		}
	}
	for _, r := range revivals {
		if varies[r.key.Key] {
			tl.addIfNeverHeld(log, r, f)
		}
	}
}

// storedValue is the first word of the value that a command wrote; "" if it wrote none.
func storedValue(e *history.Event) string {
	at := map[string]int{"SET": 1, "SETNX": 1, "GETSET": 1, "SETEX": 2, "PSETEX": 2}[e.Command]
	if args := strings.Fields(e.Value); at > 0 && at < len(args) {
		return args[at]
	}
	return ""
}

// staysReleased reports whether a machine had deleted its own key, and had not asked for the lock again when another
// machine wrote at a position. A write for a machine that has asked again can be a handoff.
func (tl *Timeline) staysReleased(log *lockLog, old creation, write int) bool {
	owner := tl.Events[old.position].Node
	if old.deleted == none || tl.Events[old.deleted].Node != owner || tl.Events[write].Node == owner {
		return false
	}
	for _, id := range log.operations {
		o := &tl.operations[id]
		if o.acquires() && tl.clients[o.client].node == owner && o.call < write && (o.ret == none || o.ret > old.deleted) {
			return false
		}
	}
	return true
}

// addIfNeverHeld reports a revived key if it was left alone until its TTL ended, no hold began in that time, and its
// acquire did not merely time out before its reply.
func (tl *Timeline) addIfNeverHeld(log *lockLog, r revival, f *findings) {
	old, write, k := r.old, r.write, r.key
	e := &tl.Events[write]
	call := tl.positionOf(e.Call, write)
	if call == none || tl.operationAt(call) == none || k.Expires < e.Time+tl.Header.Lease/2 || k.Expires <= e.Time {
		return
	}
	o := &tl.operations[tl.operationAt(call)]
	gaveUp := o.ret != none && tl.timedOut(o) && tl.Events[o.ret].Time < e.Time+tolerance.StaleAnswer
	if !o.acquires() || gaveUp || tl.faultBy(k.Expires) || tl.Events[len(tl.Events)-1].Time < k.Expires {
		return
	}
	for i := write + 1; tl.Events[i].Time < k.Expires-tolerance.StaleAnswer; i++ {
		later := &tl.Events[i]
		won := later.Type == history.OK && (later.F == history.Acquire || later.F == history.TryAcquire)
		if won || later.Effect != nil && !later.Aside {
			return
		}
	}
	f.add(Violation{Kind: KindOrphan, Key: log.key, From: e.Time, To: k.Expires, Cause: CauseAlgorithm},
		[]int{old.position, old.deleted, write}, []int{o.client},
		"%s brought back the key that %s had released, and nobody held %s %s", tl.name(o.client),
		tl.Events[old.position].Node, log.key, quantity.Span(e.Time, k.Expires))
}
