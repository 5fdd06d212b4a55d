package writes

import (
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// MeasuresOverwrites reports whether Clobber is decided from the writes of a black box. A measurement does that, for
// a mutex on Redis.
func MeasuresOverwrites(tl *timeline.Timeline) bool {
	h := &tl.Header
	return h.Opaque && h.HasTableResults() && h.Checks.Effects && tl.Owners.Complete() && tl.IsMutex()
}

// observedClobber finds the writes by which a loser replaced another client's valid value. Say c2 and c3 both send
// GETSET for an expired lock, and c2 wins. The GETSET of c3 then replaces a value that is less than a lease old, and
// c3 is refused or has to write again.
func observedClobber(tl *timeline.Timeline, f *findings.List) findings.Verdict {
	replaced := 0
	for _, t := range tl.Owners.Tenures() {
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
		isOver := w.Time >= old.Sent+tl.Header.Lease || isOfRelease(tl, old)
		if isOver || id == none || !lostBy(tl, w, id) {
			continue
		}
		o := &tl.Operations[id]
		f.Add(findings.Violation{
			Kind: findings.KindClobbered, Key: e.Key, From: e.Time, To: e.Time, Cause: findings.CauseAlgorithm,
		},
			[]int{old.Position, w.Position, o.Call}, []int{o.Client, writerOf(tl, old)},
			"at %s %s, without acquiring the lock, replaced the unexpired lock of %s in %s", e.Time, tl.ClientName(o.Client),
			old.Machine, w.Key)
	}
	if replaced == 0 {
		return findings.Undecided("no request overwrote another client's key, so the property was not exercised")
	}
	return findings.Pass("%s overwritten, each after its lease had expired or by the next holder",
		quantity.Plural(replaced, "value"))
}

func isOfRelease(tl *timeline.Timeline, w *ownership.Write) bool {
	id := tl.CallOf(w.Position)
	return id != none && tl.Operations[id].F() == history.Release
}

func writerOf(tl *timeline.Timeline, w *ownership.Write) int {
	id := tl.CallOf(w.Position)
	if id == none {
		return none
	}
	return tl.Operations[id].Client
}

// lostBy reports whether a write did not let its sender in: its acquire did not succeed, or stored another value.
func lostBy(tl *timeline.Timeline, w *ownership.Write, id int) bool {
	o := &tl.Operations[id]
	if !o.Acquires() {
		return false
	}
	end := o.Ret
	if end == none {
		end = len(tl.Events)
	}
	decided := o.Ret != none || tl.Clients[o.Client].Crashed != none
	if w.Position > end || decided && o.Outcome() != history.OK {
		return true
	}
	return slices.ContainsFunc(tl.Owners.Writes(w.Machine, w.Position, end), func(later *ownership.Write) bool {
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
