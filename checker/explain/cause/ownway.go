package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// Facts about a client that is in its own way.
const (
	// RefusedByOwnKey says that Other created Value and got its reply, and that its call then sent the same command as
	// Request, which left the key as it was.
	RefusedByOwnKey Fact = "refused-by-own-key"
	// WentOn says that the call which Event began had begun to work by To, after the workload.
	WentOn Fact = "went-on"
)

// ownKey finds a waiter that is kept out by the key which it has written itself.
func (a *analysis) ownKey() []Clause {
	for _, v := range a.LockKeys(a.current()) {
		if v.Created.By.IsRequest() && a.waits(v.Created.By) {
			return a.refusedByOwnKey(v.Created)
		}
	}
	return nil
}

// refusedByOwnKey leaves out a lock on several servers, which may well ask again with the votes that it has.
func (a *analysis) refusedByOwnKey(created *ledger.Version) []Clause {
	first := created.By
	if first.Op == none || a.Log.Servers > 1 || created.IsNode() || a.Succeeded(first.Op) {
		return nil
	}
	for _, e := range a.Requests(first.Op) {
		if first.Answered(e.Sent) && e.Answered(a.at) && slices.Equal(e.Args, first.Args) && e.Versions == nil &&
			e.Error == "" && e.Reply != first.Reply && a.At(created.Slot, e.Time).Created == created {
			c := a.of(RefusedByOwnKey, e)
			c.Value, c.Other = created, first
			return []Clause{c}
		}
	}
	return nil
}

// hungRelease finds a release that waits for a lost reply while another thread of its client goes on renewing. Those
// renewals are recorded as requests of the release, which therefore does not look silent.
func (a *analysis) hungRelease() []Clause {
	for op := range a.Calls() {
		call := a.Invocation(op)
		if call.F != history.Release || !a.open(op) {
			continue
		}
		own := a.hangsBesideRenewer(op)
		if own == nil {
			continue
		}
		waited := a.about(Waited, op)
		waited.From, waited.Source = call.Time, a.Source(own)
		return slices.Concat(a.renewedDuring(own), []Clause{a.replied(own, a.at)}, a.faultsOf(own, a.at),
			a.activity(call.Node, own, own.Sent, a.at), []Clause{waited})
	}
	return nil
}

// hangsBesideRenewer is the hanging request of a call, if its client has since sent others, all from other functions.
func (a *analysis) hangsBesideRenewer(op int) *ledger.Entry {
	own := ledger.Last(ledger.Filter(a.Requests(op), func(e *ledger.Entry) bool {
		return e.Sent <= a.at && e.Hangs(a.at)
	}))
	if own == nil || a.Log.Servers > 1 {
		return nil
	}
	later := ledger.Filter(a.Entries, func(e *ledger.Entry) bool { return a.From(e, own.Process) && e.Sent > own.Sent })
	isOwn := func(e *ledger.Entry) bool { return outermost(e) == outermost(own) }
	if len(later) == 0 || slices.ContainsFunc(later, isOwn) {
		return nil
	}
	return own
}

func outermost(e *ledger.Entry) string {
	if len(e.Stack) == 0 {
		return ""
	}
	return e.Stack[len(e.Stack)-1].Function
}

// renewedDuring finds a lock key that the machine of a hanging request has renewed since.
func (a *analysis) renewedDuring(hung *ledger.Entry) []Clause {
	for _, v := range a.LockKeys(a.current()) {
		if renewal := v.TTLSet; a.isRenewal(renewal) && renewal.By.Client == hung.Client && renewal.By.Sent > hung.Sent {
			return []Clause{a.stayed(v, "", v.Writer), a.of(RenewedUnheld, renewal.By)}
		}
	}
	return nil
}

// wentOn finds that a call without requests was only asleep.
func (a *analysis) wentOn(silence *Clause) []Clause {
	worked, did := a.Log.WentOn[silence.Event.CallID]
	if !did {
		return nil
	}
	return []Clause{{Fact: WentOn, Event: a.callOf(silence.Event), To: worked}}
}

// premises cites what a headline or a fix may presume, and the name does not need.
func (a *analysis) premises(clauses []Clause) (more []Clause) {
	for i, c := range clauses {
		switch {
		case c.Fact == Stayed && c.Member == "" && c.Value.Exists():
			more = append(more, a.refusedByOwnKey(c.Value.Created)...)
		case c.Fact == SentNothing:
			more = append(more, a.wentOn(&clauses[i])...)
		case c.Fact == NoRenewal && !a.has(clauses, Replied) && a.failedRenewalBefore(&clauses[i]) != nil:
			failed := a.of(Unsuccessful, a.failedRenewalBefore(&clauses[i]))
			failed.Value, failed.To = c.Value, c.To
			more = append(more, failed)
		}
	}
	return more
}
