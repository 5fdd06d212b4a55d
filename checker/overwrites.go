package checker

import (
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// measuresOverwrites reports whether Clobber is decided from the writes of a black box. A measurement does that, for
// a mutex on Redis.
func (tl *Timeline) measuresOverwrites() bool {
	h := &tl.Header
	return h.Opaque && h.HasTableResults() && h.Checks.Effects && tl.owners.Complete() && tl.IsMutex()
}

// observedClobber finds the writes by which a loser replaced another client's valid value. Say c2 and c3 both send
// GETSET for an expired lock, and c2 wins. The GETSET of c3 then replaces a value that is less than a lease old, and
// c3 is refused or has to write again.
func (tl *Timeline) observedClobber(f *findings) Verdict {
	replaced := 0
	for _, t := range tl.owners.Tenures() {
		if t.Ending != ownership.Replaced {
			continue
		}
		old, w := t.Writes[len(t.Writes)-1], t.EndedBy
		e := &tl.Events[w.Position]
		value, replaces := wholeValue(e)
		oldValue, _ := wholeValue(&tl.Events[old.Position])
		if !replaces || value == oldValue {
			continue
		}
		replaced++
		id := tl.CallOf(w.Position)
		// A longer TTL only removes garbage, and what a release stores says that the lock is free.
		isOver := w.Time >= old.Sent+tl.Header.Lease || tl.isOfRelease(old)
		if isOver || id == none || !tl.lostBy(w, id) {
			continue
		}
		o := &tl.operations[id]
		f.add(Violation{Kind: KindClobbered, Key: e.Key, From: e.Time, To: e.Time, Cause: CauseAlgorithm},
			[]int{old.Position, w.Position, o.call}, []int{o.client, tl.writerOf(old)},
			"at %s %s, without acquiring the lock, replaced the unexpired lock of %s in %s", e.Time, tl.name(o.client),
			old.Machine, w.Key)
	}
	if replaced == 0 {
		return unknown("no request overwrote another client's key, so the property was not exercised")
	}
	return holds("%s overwritten, each after its lease had expired or by the next holder",
		quantity.Plural(replaced, "value"))
}

func (tl *Timeline) isOfRelease(w *ownership.Write) bool {
	id := tl.CallOf(w.Position)
	return id != none && tl.operations[id].f() == history.Release
}

func (tl *Timeline) writerOf(w *ownership.Write) int {
	id := tl.CallOf(w.Position)
	if id == none {
		return none
	}
	return tl.operations[id].client
}

// lostBy reports whether a write did not let its sender in: its acquire did not succeed, or stored another value.
func (tl *Timeline) lostBy(w *ownership.Write, id int) bool {
	o := &tl.operations[id]
	if !o.acquires() {
		return false
	}
	end := o.ret
	if end == none {
		end = len(tl.Events)
	}
	decided := o.ret != none || tl.clients[o.client].crashed != none
	if w.Position > end || decided && o.outcome() != history.OK {
		return true
	}
	return slices.ContainsFunc(tl.owners.Writes(w.Machine, w.Position, end), func(later *ownership.Write) bool {
		_, stores := wholeValue(&tl.Events[later.Position])
		return stores && later.Slot == w.Slot && later.Time > w.Time && tl.CallOf(later.Position) == id
	})
}

var optionsOfSet = regexp.MustCompile(`(?i)( (NX|XX|GET|KEEPTTL|[EP]X(AT)? \d+))+$`)

// wholeValue returns the value of a request that replaces the whole value of its key.
func wholeValue(request *history.Event) (value string, stores bool) {
	at := valuePositions[request.Command]
	args := strings.SplitN(request.Value, " ", at+1)
	if at == 0 || len(args) <= at {
		return "", false
	}
	return optionsOfSet.ReplaceAllString(args[at], ""), true
}

// NeedsDecodedData reports whether a workload shows the property only for a lock whose data picklock decodes.
func (p Property) NeedsDecodedData() bool { return p != Clobber && slices.Contains(ofRecords, p) }

// IsProbed reports whether the recovery check decides the property for a lock whose data are not decoded.
func (p Property) IsProbed() bool { return probedOnly(p) }
