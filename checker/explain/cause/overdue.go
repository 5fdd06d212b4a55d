package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// Overdue says that the hold or the work which began with Event rested on a lease that had been received by From, and
// went on until To, which is more than a lease later.
const Overdue Fact = "overdue"

// HeldUp says that Request got no reply in the usual time, so that its call went on only at To. The work that began
// with Event was shorter than the lease.
const HeldUp Fact = "held-up"

// overdue explains an overlap whose holder has outlasted its excuse. However the rival got in, the one mistake is that
// nothing stopped the holder.
func (a *analysis) overdue() []Clause {
	a.subject.find(a) // it finds the grants
	a.clock = nil
	limit := a.v.Overdue
	began := a.Event(limit.Acquire)
	i := slices.IndexFunc(a.grants, func(g *ledger.Grant) bool { return g.Op == a.Op(began) })
	went := a.entered(Overdue, began)
	went.From, went.To = limit.Received, a.endOfHold(began)
	var clauses []Clause
	if a.header.Job != nil && went.To-began.Time <= a.header.Lease {
		clauses = a.heldUp(began, limit.Received, went.To-limit.Due)
	}
	if i >= 0 {
		clauses = append(clauses, a.expiryOf(a.grants[i])...)
	}
	if a.header.Function() == "" {
		went.Source = a.about(Acquired, a.Op(began)).Source
	}
	return append(clauses, went)
}

// heldUp cites the request that took the most time between the receipt of a lease and the work, with its repetitions.
// It is nil unless that request explains the whole overrun.
func (a *analysis) heldUp(began *history.Event, received, overrun time.Duration) (clauses []Clause) {
	sent := ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == began.Node && received <= e.Sent && e.Sent < began.Time
	})
	slices.SortStableFunc(sent, func(x, y *ledger.Entry) int { return cmp.Compare(x.Sent, y.Sent) })
	longest := overrun
	for i, e := range sent {
		if e.Answered(e.Sent + roundTrip) {
			continue
		}
		c := a.of(HeldUp, e)
		c.Event, c.To = began, began.Time
		answered := slices.IndexFunc(sent[i:], func(again *ledger.Entry) bool {
			return slices.Equal(again.Args, e.Args) && again.Answered(began.Time) && again.Error == ""
		})
		if answered >= 0 {
			c.To = sent[i+answered].Arrived
		}
		if c.To-e.Sent > longest {
			longest, clauses = c.To-e.Sent, []Clause{c}
		}
	}
	return clauses
}

// endOfHold is when the last claim ended of the hold that began with an event.
func (a *analysis) endOfHold(began *history.Event) (end time.Duration) {
	for _, hold := range a.holds {
		if hold.Acquire == began.Index {
			end = max(end, hold.End)
		}
	}
	return end
}

// expiryOf cites the first of a holder's keys or nodes that had expired at the violation.
func (a *analysis) expiryOf(holder *ledger.Grant) []Clause {
	for _, own := range holder.Writes {
		if end, _ := a.Loss(own); end != nil && end.By.Kind == evidence.Expired && end.By.Time <= a.at {
			return []Clause{a.lost(end)}
		}
	}
	return nil
}
