package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// keptKey finds a key that a call wrote before it worked, and that still stood at a position. until is when it ended.
func (tl *Timeline) keptKey(c functionCall, at int) (key string, until time.Duration) {
	for _, i := range tl.requests {
		switch e := &tl.Events[i]; {
		case i < c.begin || i > at || e.Node != tl.clients[c.client].node:
		case e.Command == "DEL" || e.Command == "UNLINK":
			return "", 0
		default:
			key, until = "the lock", e.Time+tl.Header.Lease
		}
	}
	return key, until
}

// gaveUpLead reports whether a client removed a key between two duties.
func (tl *Timeline) gaveUpLead(client int, c leaderChange) bool {
	return slices.ContainsFunc(tl.Events[c.from.position:c.to.position], func(e history.Event) bool {
		return e.F == history.Request && e.Node == tl.clients[client].node && e.Command == "DEL"
	})
}
