package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// ungranted explains an acquire that succeeded without a lock key.
func (a *analysis) ungranted() []Clause {
	won := a.cited(func(e *history.Event) bool { return e.Type == history.OK })
	if won == nil {
		return nil
	}
	g := a.Grant(a.Op(won), a.at, a.at, a.at)
	if len(g.Writes) > 0 {
		return a.outOfTurn(g)
	}
	clauses := a.unwritten(ledger.Breach{How: ledger.Unwritten, Rival: g})
	ofRival := func(e *history.Event) bool { return e.ByClient() && e.Process != won.Process }
	if rival := a.cited(ofRival); rival != nil {
		clauses = append(clauses, a.held(a.Grant(a.Op(rival), rival.Time, a.at, a.at)))
	}
	return clauses
}

// foreignRenewal finds a former holder's write to a lock key that another client had written.
func (a *analysis) foreignRenewal() []Clause {
	if v := a.laterWrite(func(v *ledger.Version) bool {
		return v.Previous.Exists() && v.Previous.Writer.IsRequest() && v.Previous.Writer.Client != v.By.Client
	}); v != nil {
		return a.changed(v)
	}
	return nil
}

// laterWrite is the first write of the offender to a lock key during the violation that satisfies a test.
func (a *analysis) laterWrite(test func(*ledger.Version) bool) *ledger.Version {
	for _, e := range a.Entries {
		if e.Time < a.v.From || e.Time > a.v.To || !a.From(e, a.v.Processes[0]) {
			continue
		}
		for _, v := range e.Versions {
			if v.Exists() && a.MayBeLock(v) && test(v) {
				return v
			}
		}
	}
	return nil
}

// revived explains a hold that went on after another client had held the lock.
func (a *analysis) revived() []Clause {
	rival := a.cited(func(e *history.Event) bool {
		return ledger.Acquires(e) && e.Type == history.OK && e.Process != a.v.Processes[0]
	})
	holder := a.grantOf(a.v.Processes[0])
	if rival == nil || holder == nil || a.cited(func(e *history.Event) bool { return e.F == history.Extend }) != nil {
		return nil
	}
	a.grants = []*ledger.Grant{holder}
	clauses, held := []Clause{a.about(Interrupted, a.Op(rival))}, a.held(holder)
	if len(holder.Writes) > 0 { // and not at its release
		held.Source = a.Source(cmp.Or(ledger.Last(a.renewals(holder, holder.Writes[0])), holder.Last))
	}
	if v := a.laterWrite(func(v *ledger.Version) bool {
		return a.InBackground(v.By) && (v.Created == v || v.NewMember() != "")
	}); v != nil {
		return append(clauses, a.on(Wrote, v), held)
	}
	if foreign := a.foreignRenewal(); foreign != nil {
		return slices.Concat(clauses, foreign, []Clause{held})
	}
	return slices.Concat(clauses, a.ignoredRefusal(holder), []Clause{held})
}

// ignoredRefusal finds a renewal that was answered after the holder's only key had gone, while the hold went on.
func (a *analysis) ignoredRefusal(holder *ledger.Grant) []Clause {
	if len(holder.Writes) != 1 || holder.Writes[0].End() == nil {
		return nil
	}
	own := holder.Writes[0]
	for _, e := range a.renewals(holder, own) {
		if e.Kind == evidence.Executed && e.Number > own.End().By.Number && e.Server == own.Store && len(e.Versions) == 0 &&
			e.Error == "" && e.Answered(a.at) && e.Arrived < holder.End {
			c := a.of(Missed, e)
			c.Value, c.Event, c.To = own.End(), a.Result(holder.Op), holder.End
			return []Clause{c}
		}
	}
	return nil
}
