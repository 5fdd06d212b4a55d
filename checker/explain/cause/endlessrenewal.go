package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// Facts about the background requests for a hold that has ended. Event is the return of the call that ended it.
const (
	BesideRelease Fact = "beside-release" // Request was under way during the release
	SentAfterEnd  Fact = "sent-after-end" // Other is the first and Request the last of Count for Value's key after Event
)

// RenewerOutlivesHold is the flaw behind the warning endless-renewal.
var RenewerOutlivesHold = &Flaw{Headline: "a background task goes on sending requests for a hold that has ended"}

// endlessRenewal cites the requests that followed the end of a hold, and the one that met its release.
func (a *analysis) endlessRenewal() []Clause {
	ended, hold := a.cited((*history.Event).ByClient), a.citedWrite()
	if ended == nil || hold == nil {
		return nil
	}
	all := a.backgroundRequestsFor(hold)
	later := ledger.Filter(all, func(e *ledger.Entry) bool { return e.SentAfter >= ended.Index && e.Sent <= a.v.To })
	if len(later) == 0 {
		return nil
	}
	after := a.of(SentAfterEnd, ledger.Last(later))
	after.Other, after.Count, after.Value, after.Event = later[0], len(later), hold, ended
	clauses := []Clause{after}

	released := a.Invocation(a.Op(ended))
	i := slices.IndexFunc(all, func(e *ledger.Entry) bool {
		return e.SentAfter < ended.Index && e.Arrived > released.Time
	})
	if i >= 0 && ended.F == history.Release {
		beside := a.of(BesideRelease, all[i])
		beside.Event = ended
		clauses = append([]Clause{beside}, clauses...)
	}
	return clauses
}

// citedWrite is the version of a lock key that the violation's server event has left; nil if there is none.
func (a *analysis) citedWrite() *ledger.Version {
	write := a.cited(func(e *history.Event) bool { return e.Effect != nil })
	if write == nil {
		return nil
	}
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.After < write.Index && write.Index <= e.Through && v.Exists() && a.MayBeLock(v) {
				return v
			}
		}
	}
	return nil
}

// backgroundRequestsFor lists those that the writer's machine sent with the token of a hold. If none has it, they are
// the ones for its key, until that machine creates the key again.
func (a *analysis) backgroundRequestsFor(hold *ledger.Version) []*ledger.Entry {
	var withToken, forKey []*ledger.Entry
	heldAgain := false
	for _, e := range a.Entries[hold.By.Number:] {
		if !e.IsRequest() || e.Client != hold.By.Client || !e.Addresses(hold.Key) {
			continue
		}
		if !a.InBackground(e) {
			v := e.Written(hold.Key)
			heldAgain = heldAgain || v != hold && v.Exists() && !v.Previous.Exists()
			continue
		}
		if a.Presents(e, hold) != "" {
			withToken = append(withToken, e)
		}
		if !heldAgain {
			forKey = append(forKey, e)
		}
	}
	if withToken == nil {
		return forKey
	}
	return withToken
}
