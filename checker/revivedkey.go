package checker

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// revivedKeys finds, before the first fault, an acquire that created a lock key with the value that another machine had
// just released. Nobody can release that key, so it blocks the lock for its whole TTL.
//
// An acquire may create keys without getting the lock, such as a place in a queue or the marker of a grace period.
// Those have the caller's own value or a constant one.
func (tl *Timeline) revivedKeys(log *lockLog, f *findings) {
	if !tl.recordedCalls() || !tl.recordedEffects() || !tl.IsMutex() {
		return
	}
	for _, pair := range tl.copiedValues(log) {
		old, revived := tl.tenureWith(pair[0]), tl.tenureWith(pair[1])
		if old == nil || revived == nil || old.Taken().Slot != revived.Taken().Slot || !tl.staysReleased(log, old, pair[1]) {
			continue
		}
		if o := tl.creatorOfUnheld(log, revived); o != nil {
			v := Violation{Kind: KindOrphan, Key: log.key, From: revived.Taken().Time, To: revived.End, Cause: CauseAlgorithm}
			f.add(v, []int{pair[0], old.EndedBy.Position, pair[1]}, []int{o.client},
				"%s brought back the key that %s had released, and nobody held %s %s", tl.name(o.client),
				old.Taken().Machine, log.key, quantity.Span(v.From, v.To))
		}
	}
}

// copiedValues lists the positions of consecutive writes by which two machines stored one value before the first
// fault. It is nil if all writes have the same value.
func (tl *Timeline) copiedValues(log *lockLog) (pairs [][2]int) {
	last, lastValue, varies := none, "", false
	for i := range tl.Events[:tl.firstFault()] {
		e := &tl.Events[i]
		if e.F != history.Request || e.Aside || e.Server != "" || e.Key != log.key {
			continue
		}
		value := storedValue(e)
		switch {
		case value == "":
			continue
		case value != lastValue:
			varies = varies || last != none
		case e.Node != tl.Events[last].Node:
			pairs = append(pairs, [2]int{last, i})
		}
		last, lastValue = i, value
	}
	if !varies {
		return nil
	}
	return pairs
}

// valuePositions says which argument of a command is the value.
var valuePositions = map[string]int{"SET": 1, "SETNX": 1, "GETSET": 1, "SETEX": 2, "PSETEX": 2}

// storedValue is the first word of the value that a command wrote; "" if it wrote none.
func storedValue(e *history.Event) string {
	at := valuePositions[e.Command]
	if at == 0 {
		return ""
	}
	if args := strings.Fields(e.Value); at < len(args) {
		return args[at]
	}
	return ""
}

// tenureWith is the tenure that has the write at a position; nil if there is none.
func (tl *Timeline) tenureWith(position int) *ownership.Tenure {
	for _, t := range tl.owners.Tenures() {
		if slices.ContainsFunc(t.Writes, func(w *ownership.Write) bool { return w.Position == position }) {
			return t
		}
	}
	return nil
}

// staysReleased reports whether the owner of a tenure had released it, and had not asked for the lock again by a
// position. A write for a machine that has asked again can be a handoff.
func (tl *Timeline) staysReleased(log *lockLog, t *ownership.Tenure, until int) bool {
	return t.Ending == ownership.Released && t.EndedBy != nil && !slices.ContainsFunc(log.operations, func(id int) bool {
		o := &tl.operations[id]
		return o.acquires() && tl.clients[o.client].node == t.Taken().Machine && o.call < until &&
			(o.ret == none || o.ret > t.EndedBy.Position)
	})
}

// creatorOfUnheld is the acquire that began a tenure, if the key then lasted untouched for half a lease or more, and
// expired without any hold or fault. It is nil otherwise, and if the acquire merely timed out before its reply.
func (tl *Timeline) creatorOfUnheld(log *lockLog, t *ownership.Tenure) *operation {
	w := t.Taken()
	untouched := w.Created && len(t.Writes) == 1 && len(t.Foreign) == 0 && t.Ending == ownership.Expired
	if !untouched || t.End < w.Time+tl.Header.Lease/2 || t.End > tl.Events[len(tl.Events)-1].Time || tl.faultBy(t.End) {
		return nil
	}
	if slices.ContainsFunc(log.holds, func(c claim) bool {
		return w.Time <= c.start.time && c.start.time < max(t.End-tolerance.StaleAnswer, (w.Time+t.End)/2)
	}) {
		return nil
	}
	call := tl.positionOf(tl.Events[w.Position].Call, w.Position)
	if call == none || tl.operationAt(call) == none {
		return nil
	}
	o := &tl.operations[tl.operationAt(call)]
	if !o.acquires() || o.ret != none && tl.timedOut(o) && tl.Events[o.ret].Time < w.Time+tolerance.StaleAnswer {
		return nil
	}
	return o
}
