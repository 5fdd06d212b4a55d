package writes

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// RevivedKeys finds, before the first fault, an acquire that created a lock key with the value that another machine had
// just released. Nobody can release that key, so it blocks the lock for its whole TTL.
//
// An acquire may create keys without getting the lock, such as a place in a queue or the marker of a grace period.
// Those have the caller's own value or a constant one.
func RevivedKeys(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	if !tl.RecordedCalls() || !tl.RecordedEffects() || !tl.IsMutex() {
		return
	}
	for _, pair := range copiedValues(tl, log) {
		old, revived := tenureWith(tl, pair[0]), tenureWith(tl, pair[1])
		if old == nil || revived == nil || old.Taken().Slot != revived.Taken().Slot || !staysReleased(tl, log, old, pair[1]) {
			continue
		}
		if o := creatorOfUnheld(tl, log, revived); o != nil {
			v := findings.Violation{
				Kind: findings.KindOrphan, Key: log.Key, From: revived.Taken().Time, To: revived.End,
				Cause: findings.CauseAlgorithm,
			}
			f.Add(v, []int{pair[0], old.EndedBy.Position, pair[1]}, []int{o.Client},
				"%s brought back the key that %s had released, and nobody held %s %s", tl.ClientName(o.Client),
				old.Taken().Machine, log.Key, quantity.Span(v.From, v.To))
		}
	}
}

// copiedValues lists the positions of consecutive writes by which two machines stored one value before the first
// fault. It is nil if all writes have the same value.
func copiedValues(tl *timeline.Timeline, log *timeline.Lock) (pairs [][2]int) {
	last, lastValue, varies := none, "", false
	for i := range tl.Events[:tl.FirstFault()] {
		e := &tl.Events[i]
		if e.F != history.Request || e.Aside || e.Server != "" || e.Key != log.Key {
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
func tenureWith(tl *timeline.Timeline, position int) *ownership.Tenure {
	for _, t := range tl.Owners.Tenures() {
		if slices.ContainsFunc(t.Writes, func(w *ownership.Write) bool { return w.Position == position }) {
			return t
		}
	}
	return nil
}

// staysReleased reports whether the owner of a tenure had released it, and had not asked for the lock again by a
// position. A write for a machine that has asked again can be a handoff.
func staysReleased(tl *timeline.Timeline, log *timeline.Lock, t *ownership.Tenure, until int) bool {
	return t.Ending == ownership.Released && t.EndedBy != nil && !slices.ContainsFunc(log.Operations, func(id int) bool {
		o := &tl.Operations[id]
		return o.Acquires() && tl.Clients[o.Client].Node == t.Taken().Machine && o.Call < until &&
			(o.Ret == none || o.Ret > t.EndedBy.Position)
	})
}

// creatorOfUnheld is the acquire that began a tenure, if the key then lasted untouched for half a lease or more, and
// expired without any hold or fault. It is nil otherwise, and if the acquire merely timed out before its reply.
func creatorOfUnheld(tl *timeline.Timeline, log *timeline.Lock, t *ownership.Tenure) *timeline.Operation {
	w := t.Taken()
	untouched := w.Created && len(t.Writes) == 1 && len(t.Foreign) == 0 && t.Ending == ownership.Expired
	if !untouched || t.End < w.Time+tl.Header.Lease/2 || t.End > tl.Events[len(tl.Events)-1].Time || tl.FaultBy(t.End) {
		return nil
	}
	if slices.ContainsFunc(log.Holds, func(c timeline.Claim) bool {
		return w.Time <= c.Start.Time && c.Start.Time < max(t.End-tolerance.StaleAnswer, (w.Time+t.End)/2)
	}) {
		return nil
	}
	call := tl.PositionOf(tl.Events[w.Position].Call, w.Position)
	if call == none || tl.OperationAt(call) == none {
		return nil
	}
	o := &tl.Operations[tl.OperationAt(call)]
	if !o.Acquires() || o.Ret != none && tl.TimedOut(o) && tl.Events[o.Ret].Time < w.Time+tolerance.StaleAnswer {
		return nil
	}
	return o
}
