package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// vainAttempt cites a release or a renewal that was sent and did not work, and says why. It has no part in the name,
// but a reader would otherwise look for a request that is missing.
func (a *analysis) vainAttempt(clauses []Clause) []Clause {
	f := Facts{Data: a.Data, Clauses: clauses}
	var found *Clause
	switch faulted := f.Find(Faulted, ledger.Release, ledger.Renewal); {
	case f.Has(Ineffective):
		found = a.declined(f.Find(Ineffective).Request, f.Find(Ineffective).Value.Key)
	case f.Has(LetGo):
		found = a.failedRenewal(f.Find(LetGo).Value)
	case f.Has(Stayed) && f.Find(Stayed).Request.Op != none:
		found = a.failedRelease(f.Find(Stayed))
	case faulted != nil && f.Has(Replied) && !f.Has(Changed, Deleted, Expired) && len(a.header.LockKeys) > 0:
		found = a.declined(f.Find(Replied).Request, a.header.LockKeys[0])
	}
	if found == nil || found.Member == "" && slices.ContainsFunc(clauses, func(c Clause) bool {
		return c.Request == found.Request
	}) {
		return nil
	}
	return []Clause{*found}
}

// failedRelease finds the last request for a key that stayed, in the first release of its writer that sent any.
func (a *analysis) failedRelease(stayed *Clause) *Clause {
	var last *ledger.Entry
	writer := stayed.Request
	for _, e := range a.Entries[writer.Number+1:] {
		if e.Process == writer.Process && e.Sent <= a.at && a.Invocation(e.Op).F == history.Release &&
			a.Invocation(e.Op).CallID == a.Invocation(writer.Op).CallID && e.Server == writer.Server &&
			e.Addresses(stayed.Value.Key) && (last == nil || last.Op == e.Op) {
			last = e
		}
	}
	if last == nil || last.Versions != nil {
		return nil
	} else if failed := a.unsuccessful(last, stayed.Value); failed != nil {
		return failed
	}
	return a.declined(last, stayed.Value.Key)
}

// failedRenewal finds that the holder's last request for its key had failed when it deleted the key.
func (a *analysis) failedRenewal(end *ledger.Version) *Clause {
	last := ledger.Last(ledger.Filter(a.Entries[end.Previous.Created.By.Number+1:], func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == end.By.Client && e.Sent < end.By.Sent && e.Addresses(end.Key) &&
			!e.Uncached() && ledger.Action(e.Args) != ledger.Action(end.By.Args)
	}))
	if last == nil {
		return nil
	}
	return a.unsuccessful(last, end)
}

func (a *analysis) unsuccessful(e *ledger.Entry, v *ledger.Version) *Clause {
	if e.Answered(a.at) && e.Error == "" {
		return nil
	}
	c := a.of(Unsuccessful, e)
	c.Value, c.To = v, a.at
	return &c
}

// declined finds that a request met a key of its own client and changed nothing.
func (a *analysis) declined(e *ledger.Entry, key string) *Clause {
	v := a.At(ledger.Slot{Store: e.Server, Key: key}, e.Time)
	if !v.Exists() || !ledger.SameClient(e, v.Writer) || e.Versions != nil || e.Error != "" || !e.Mentions(key) ||
		e.Arrived == 0 {
		return nil
	}
	c := a.of(Declined, e)
	c.Value, c.Member = v, e.OtherToken(v)
	return &c
}
