package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
)

// earlierSession explains an overlap whose first holder had a new session when it acquired, and lost a node of its
// former one during the hold. It is "" for any other overlap.
func earlierSession(log *evidence.Log, a anomaly.Anomaly) string {
	if log == nil {
		return ""
	}
	grant := a.Events[0]
	var used int64 // the session of the holder's last request before the grant
	former := map[int64]bool{}
	for _, e := range log.Entries {
		if e.Client != grant.Node || e.Time > a.From {
			continue
		}
		if e.Kind == evidence.Executed && e.Session != 0 && e.Time <= grant.Time {
			former[used] = true
			used = e.Session
			delete(former, used)
		}
		if e.Kind != evidence.Expired || e.Orphaned || e.Time <= grant.Time || !former[e.Session] {
			continue
		}
		removed := slices.IndexFunc(e.Changes, func(c evidence.Change) bool { return c.Before != nil && c.After == nil })
		if removed >= 0 {
			return fmt.Sprintf("%s acquired the lock in a new session at %s, but its node %s belonged to an earlier "+
				"session, which expired at %s", grant.Node, quantity.Seconds(grant.Time),
				visible.Line(e.Changes[removed].Key), quantity.Seconds(e.Time))
		}
	}
	return ""
}
