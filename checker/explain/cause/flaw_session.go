package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// adoptedNode looks at the holders that created no node in the session in which they acquired.
func (o overlap) adoptedNode() *diagnosis {
	for _, g := range o.explained.Grants {
		grant := o.Result(g.Op)
		if g.Last == nil || !g.Last.Answered(grant.Time) ||
			slices.ContainsFunc(g.Writes, func(v *ledger.Version) bool { return v.Writer.Session == g.Last.Session }) {
			continue
		}
		if expiry, node := earlierSession(o.Entries, grant, o.at); expiry != nil {
			return found(AdoptsOldNode, Clause{Fact: EarlierSession, Event: grant, Request: expiry, Member: node})
		}
	}
	return nil
}

// earlierSession finds that a holder had a new session at its grant, and then lost a node of its former one before an
// instant. The expiry is nil for any other holder.
func earlierSession(all []*ledger.Entry, grant *history.Event, at time.Duration) (expiry *ledger.Entry, node string) {
	var used int64 // the session of the holder's last request before the grant
	former := map[int64]bool{}
	for _, e := range all {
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
			return e, e.Changes[removed].Key
		}
	}
	return nil, ""
}
