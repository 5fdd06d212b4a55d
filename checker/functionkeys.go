package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// keptKey finds a key on Redis that a call wrote before it worked, and that its machine had still been the last to
// write at a position. until is when it expires. What a call writes after its work may be a result, and is not its
// lock.
func (tl *Timeline) keptKey(c functionCall, at int) (key string, until time.Duration) {
	node, before := tl.clients[c.client].node, c.end
	if c.work != none {
		before = c.work
	}
	var kept []history.KeyState
	for _, i := range tl.requests[firstAfter(tl.requests, c.begin):firstAfter(tl.requests, at)] {
		e := &tl.Events[i]
		for _, k := range keysOf(e) {
			n := len(kept)
			kept = slices.DeleteFunc(kept, func(old history.KeyState) bool { return old.Key == k.Key })
			if e.Node == node && !k.Gone && (i < before || len(kept) < n) && tl.recordedEffects() {
				kept = append(kept, k)
			}
		}
	}
	kept = slices.DeleteFunc(kept, func(k history.KeyState) bool { return k.Expires != 0 && k.Expires <= tl.timeAt(at) })
	if len(kept) == 0 {
		return "", 0
	}
	end := func(k history.KeyState) time.Duration { return cmp.Or(k.Expires, never.time) }
	first := slices.MinFunc(kept, func(x, y history.KeyState) int { return cmp.Compare(end(x), end(y)) })
	return first.Key, end(first)
}

// gaveUpLead reports whether a client removed a key or a node between two duties.
func (tl *Timeline) gaveUpLead(client int, c leaderChange) bool {
	between := tl.requests[firstAfter(tl.requests, c.from.position):firstAfter(tl.requests, c.to.position)]
	return slices.ContainsFunc(between, func(i int) bool {
		e := &tl.Events[i]
		return e.Node == tl.clients[client].node &&
			(e.Error == "" && (e.Command == "delete" || e.Command == "closeSession") ||
				slices.ContainsFunc(keysOf(e), func(k history.KeyState) bool { return k.Gone }))
	})
}
