package cause

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// overlap is a run with two holders.
type overlap struct {
	*run

	breach ledger.Breach
}

func (r *run) ofOverlap() *diagnosis {
	if r.Violation.Kind != findings.KindOverlap || len(r.explained.Grants) < 2 {
		return nil
	}
	o := overlap{r, r.Breach(r.explained.Grants, r.at)}
	if o.breach.How == 0 && r.Mutex {
		o.breach = r.Breach(r.withHandoffs(r.explained.Grants), r.at)
	}
	o.skipHarmlessRace()
	return firstOf(o.secondThread, o.uncheckedReentry, o.adoptedNode, o.mismatchedReply, o.unearnedGrant, o.lostByServer,
		o.unreplicatedRenewal, o.expiredSession, o.expiredLease, o.restartedCount, o.releasedAfterRace)
}

// shortestOwnerToken keeps a count or a timeout from matching a value by chance.
const shortestOwnerToken = 16

// withHandoffs gives a grant the key that another client's release has written with its owner token.
func (r *run) withHandoffs(grants []*ledger.Grant) (all []*ledger.Grant) {
	for _, g := range grants {
		handed := *g
		for _, e := range r.Entries {
			for _, v := range e.Versions {
				if r.isHandoff(v, g) {
					handed.Writes = []*ledger.Version{v}
				}
			}
		}
		all = append(all, &handed)
	}
	return all
}

func (r *run) isHandoff(v *ledger.Version, to *ledger.Grant) bool {
	if !v.Exists() || !v.By.IsRequest() || r.From(v.By, to.Process) || !r.IsLockKey(v.Key) ||
		v.By.Time < r.Invocation(to.Op).Time || v.By.Time > to.Start {
		return false
	}
	isOwner := func(arg string) bool { return len(arg) >= shortestOwnerToken && strings.Contains(v.Value.Data, arg) }
	return slices.ContainsFunc(r.Requests(to.Op), func(e *ledger.Entry) bool {
		return slices.ContainsFunc(e.Args, isOwner)
	})
}

// skipHarmlessRace looks beyond the write of a race's loser, if the rival got in only after something else had removed
// the key. In the textbook GETSET lock, that write merely moves the deadline by a few milliseconds.
func (o *overlap) skipHarmlessRace() {
	b := &o.breach
	if b.How != ledger.Replaced || !o.Has(LostRace) || b.Rival == nil || len(b.Rival.Writes) == 0 {
		return
	}
	end := b.Change.End()
	if end != nil && end.By.Number < b.Rival.Writes[0].By.Number && !o.hasAcquiredSince(b.Change.By, end.By.Time) {
		b.How, b.Change = ledger.Removed, end
	}
}

// hasAcquiredSince reports whether a client other than the holder has acquired between a request and an instant.
func (o overlap) hasAcquiredSince(e *ledger.Entry, until time.Duration) bool {
	grant := o.LastEvent(until, func(x *history.Event) bool {
		return ledger.Acquires(x) && x.Type == history.OK && x.Process != o.breach.Holder.Process
	})
	return grant != nil && grant.Time >= e.Time
}

func (o overlap) releasedAfterRace() *diagnosis {
	b := o.breach
	if b.How != ledger.Removed || !o.Has(LostRace) || !b.Change.By.IsRequest() ||
		o.RoleOfRemoval(b.Change.By, b.Holder) != ledger.Release {
		return nil
	}
	release := b.Change.By
	deleted := o.on(Deleted, b.Change)
	deleted.Other = b.Change.Previous.Writer
	d := found(ForeignRelease, deleted)
	d.decisive = []*ledger.Entry{release}
	return d.blaming(o.Source(release))
}

// secondThread finds a thread that entered beside the holder of its machine without a request.
func (o overlap) secondThread() *diagnosis {
	b := o.breach
	if !o.Mutex || b.Rival == nil || b.Holder.Process == b.Rival.Process ||
		o.Machine(b.Holder.Process) != o.Machine(b.Rival.Process) {
		return nil
	}
	a := o.acquireOf(b.Rival)
	if len(b.Holder.Writes) == 0 || a.last != nil || a.isTimeUp() {
		return nil
	}
	return found(ThreadEnters, a.since(BesideOwnThread, b.Holder.Start)).blaming(o.method(a.call))
}

func (r *run) method(call *history.Event) evidence.Frame {
	return r.Log.Methods[ledger.Method(call, r.Log)]
}

// uncheckedReentry finds a re-acquire that began the overlap, and wrote nothing.
func (o overlap) uncheckedReentry() *diagnosis {
	grant := o.LastEvent(o.at, func(e *history.Event) bool {
		return ledger.Acquires(e) && e.Type == history.OK && slices.Contains(o.Violation.Processes, e.Process)
	})
	if grant == nil || grant.Time < o.at || grant.Count < 2 {
		return nil
	}
	op := o.Op(grant)
	if slices.ContainsFunc(o.Requests(op), func(e *ledger.Entry) bool { return len(e.Versions) > 0 }) {
		return nil
	}
	return found(ReentryUnchecked, o.about(Reentered, op)).blaming(o.method(o.Invocation(op)))
}

// restartedCount finds the release of a re-acquire that came a lease after the hold's first acquire.
func (o overlap) restartedCount() *diagnosis {
	deleted := o.Find(Deleted, ledger.InnerRelease)
	if deleted == nil || o.History.Header.Renews || deleted.Value.IsNode() || o.RoleOf(deleted.Other) != ledger.Reentry {
		return nil
	}
	again := deleted.Other
	outer := o.LastEvent(again.Sent, func(e *history.Event) bool {
		return e.Process == again.Process && ledger.Acquires(e) && e.Type == history.OK
	})
	if outer == nil || !o.isLeaseOver(outer.Time, again.Time) {
		return nil
	}
	return found(ReentryRestarts, o.about(Acquired, o.Op(outer)), o.written(deleted.Value.Previous)).
		blaming(o.Source(again))
}
