package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// noNode is an error code of ZooKeeper, and an ordinary reply to a lock.
const noNode = "NoNode"

// failureOf says how the last request of a call that has returned failed; nil if it did not. A request that a client
// library fails without sending it is not recorded, but the end of its connection is. last may be nil.
func (r *run) failureOf(op int, last *ledger.Entry) []Clause {
	returned := r.Result(op)
	if last != nil && (!last.Answered(returned.Time) || last.Rejected()) {
		return []Clause{r.replied(last, returned.Time)}
	}
	var heard time.Duration
	for _, e := range r.Entries {
		if e.IsRequest() && e.Client == returned.Node && e.Answered(returned.Time) {
			heard = max(heard, e.Time)
		}
	}
	dial := ledger.Last(r.FailedConnections(returned.Node, max(heard, r.Invocation(op).Time), returned.Time))
	if dial != nil {
		return []Clause{r.replied(dial, returned.Time)}
	}
	at, broke := lastBetween(r.Log.Disconnects[returned.Node], heard, returned.Time)
	if broke && (last == nil || last.Arrived < returned.Time) {
		return []Clause{{Fact: ConnectionEnded, Member: returned.Node, From: at}}
	}
	return nil
}

func lastBetween(instants []time.Duration, from, to time.Duration) (at time.Duration, found bool) {
	for _, at := range slices.Backward(instants) {
		if from <= at && at <= to {
			return at, true
		}
	}
	return 0, false
}

// notification is the first that answers a watch, if it had arrived by an instant.
func (r *run) notification(watch *ledger.Entry, by time.Duration) *ledger.Entry {
	isWatched := func(topic string) bool { return slices.Contains(watch.Topics, topic) }
	for _, e := range r.Entries[watch.Number:] {
		if e.Kind == evidence.Pushed && e.Client == watch.Client && e.Answered(by) &&
			slices.ContainsFunc(e.Topics, isWatched) {
			return e
		}
	}
	return nil
}

// Resent finds a command that got no reply and was sent again, from the first to the last request that a cause cites of
// one call. Both are nil if there is none. No client of ZooKeeper does that by itself.
func (d *Data) Resent(c Cause) (first, again *ledger.Entry) {
	if d.Log.ZooKeeper || c.Flaw != nil && c.Flaw.Culprit == Server {
		return nil, nil
	}
	cited := c.decisive
	if cited == nil {
		cited = c.Entries()
	}
	for _, e := range cited {
		for again := e; again != nil; again = d.Before(again) {
			isCitedBy := func(other *ledger.Entry) bool { return other.Op == e.Op && other.Sent <= again.Sent }
			if !slices.ContainsFunc(cited, isCitedBy) {
				break
			}
			first := d.Before(again)
			if first != nil && slices.Equal(first.Args, again.Args) && !first.Answered(again.Sent) {
				return first, again
			}
		}
	}
	return nil, nil
}
