package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/keys"
)

// keptKey finds a lock key that a call wrote before it worked, and still owned at a position. until is when it
// expires. What a call first writes after its work may be a result, and is not its lock.
func (tl *Timeline) keptKey(c *keys.Call, at int) (key string, until time.Duration) {
	for _, v := range keys.Latest(tl.index.Between(c.Begin, at)) {
		if !tl.recordedEffects() || v.Expiry() <= tl.timeAt(at) || key != "" && v.Expiry() >= until {
			continue
		}
		for own := v; own != nil && own.Position > c.Begin && c.Owns(own) && !own.Gone; own = own.Previous {
			if own.Position < decidedAt(c) {
				key, until = v.Key, v.Expiry()
			}
		}
	}
	return key, until
}

// gaveUpLead reports whether a client removed a key or a node between two duties.
func (tl *Timeline) gaveUpLead(client int, c leaderChange) bool {
	between := tl.requests[firstAfter(tl.requests, c.from.position):firstAfter(tl.requests, c.to.position)]
	return slices.ContainsFunc(between, func(i int) bool {
		e := &tl.Events[i]
		return e.Node == tl.clients[client].node &&
			(e.Error == "" && (e.Command == "delete" || e.Command == "closeSession") ||
				slices.ContainsFunc(tl.index.At(i), func(v *keys.Version) bool { return v.Gone }))
	})
}
