package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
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
		if e := a.lastAttempt(f.Find(LetGo).Value); e != nil {
			found = a.unsuccessful(e, f.Find(LetGo).Value)
		}
	case f.Has(Expired) && f.Has(DidDuty):
		end := f.Find(Expired).Value
		if e := a.lastAttempt(end); e != nil {
			found = cmp.Or(a.unsuccessful(e, end), a.declined(e, end.Key))
		}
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

// failedRelease finds why the last request of a release left a key.
func (a *analysis) failedRelease(stayed *Clause) *Clause {
	last := ledger.Last(ledger.Filter(a.ReleaseOf(stayed.Request.Op), func(e *ledger.Entry) bool {
		return e.Sent <= a.at && e.Server == stayed.Request.Server && e.Addresses(stayed.Value.Key)
	}))
	if last == nil || last.Versions != nil {
		return nil
	}
	return cmp.Or(a.unsuccessful(last, stayed.Value), a.declined(last, stayed.Value.Key))
}

// lastAttempt is the holder's last request for its key between the acquire and the end; nil if there is none.
func (a *analysis) lastAttempt(end *ledger.Version) *ledger.Entry {
	return ledger.Last(ledger.Filter(a.Entries[end.Previous.Created.By.Number+1:], func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == end.Previous.Writer.Client && e.Sent < end.By.Sent && e.Addresses(end.Key) &&
			e.Sent > end.Previous.Created.By.Sent && !e.Uncached() && ledger.Action(e.Args) != ledger.Action(end.By.Args)
	}))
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

// unsentRenewal finds a request that failed on its connection during some work, and can only have been a renewal: the
// machine had no other call, and sends nothing but requests for the lock.
func (a *analysis) unsentRenewal(work *history.Event, from, to time.Duration) *ledger.Entry {
	unrelated := func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == work.Node && len(e.Args) > 1 && !a.namesLock(e) && ledger.Verb(e.Args) != "SCRIPT"
	}
	if slices.ContainsFunc(a.Entries, unrelated) || slices.ContainsFunc(a.Index.Calls(), a.Index.CallOf(work).RunsBeside) {
		return nil
	}
	return cmp.Or(ledger.Last(a.FailedConnections(work.Node, from, to)), ledger.Last(a.FailedWrites(work.Node, from, to)))
}

// uncitedFailure cites a failed request that the name does not need, and that a reader does: the one after which a call
// fell silent, or the aborted transaction of a release.
func (a *analysis) uncitedFailure(clauses []Clause) []Clause {
	f := Facts{Data: a.Data, Clauses: clauses}
	if e := f.FailureBeforeSilence(); e != nil && (!f.Has(Replied) || f.Find(Replied).Request != e) {
		return []Clause{a.replied(e, f.Find(Silent).To)}
	}
	stayed := f.Find(Stayed)
	if stayed == nil || stayed.Request.Op == none {
		return nil
	}
	exec := ledger.Last(ledger.Filter(a.ReleaseOf(stayed.Request.Op), func(e *ledger.Entry) bool {
		return ledger.Verb(e.Args) == "EXEC" && e.Answered(a.at)
	}))
	if exec == nil || exec.Reply != "nil" {
		return nil
	}
	return []Clause{a.replied(exec, a.at)}
}

// FailureBeforeSilence is the last request of a silent call to one of its servers, if that failed or got no reply.
func (f Facts) FailureBeforeSilence() *ledger.Entry {
	silent := f.Find(Silent)
	if silent == nil || silent.Request == nil {
		return nil
	}
	sent := ledger.Filter(f.Requests(silent.Request.Op), func(e *ledger.Entry) bool { return e.Sent <= silent.From })
	slices.SortStableFunc(sent, func(x, y *ledger.Entry) int { return cmp.Compare(y.Sent, x.Sent) })
	for _, e := range sent {
		repeated := slices.ContainsFunc(sent, func(later *ledger.Entry) bool {
			return later.Sent > e.Sent && (f.Log.Servers <= 1 || later.Server == e.Server)
		})
		if !repeated && (e.Lost(silent.To) || e.Failed(silent.To) && e.Error != noNode) {
			return e
		}
	}
	return nil
}
