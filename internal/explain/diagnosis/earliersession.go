package diagnosis

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// adoptedNode looks at the holders that created no node in the session in which they acquired.
func (o overlap) adoptedNode() *Diagnosis {
	for _, g := range o.explained.Grants {
		grant := o.Result(g.Op)
		if g.Last == nil || !g.Last.Answered(grant.Time) ||
			slices.ContainsFunc(g.Writes, func(v *ledger.Version) bool { return v.Writer.Session == g.Last.Session }) {
			continue
		}
		if facts := earlierSession(o.Log, grant, o.at); facts != "" {
			return found(AdoptsOldNode, "%s", facts)
		}
	}
	return nil
}

// earlierSession describes a holder that had a new session at its grant, and then lost a node of its former one before
// an instant. It is "" for any other holder.
func earlierSession(log *evidence.Log, grant *history.Event, at time.Duration) string {
	var used int64 // the session of the holder's last request before the grant
	former := map[int64]bool{}
	for _, e := range log.Entries {
		if e.Client != grant.Node || e.Time > at {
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
