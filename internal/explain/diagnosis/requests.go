package diagnosis

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// These error codes of ZooKeeper are ordinary replies to a lock.
const noNode, nodeExists = "NoNode", "NodeExists"

// failureOf says how the last request of a call that has returned failed; "" if it did not. A request that a client
// library fails without sending it is not recorded, but the end of its connection is. last may be nil.
func (r *run) failureOf(op int, last *ledger.Entry) string {
	returned := r.Result(op)
	if last != nil && !last.Answered(returned.Time) {
		return sentence("the %s that was sent at %s got no reply", []any{last.Args[0], last.Sent})
	}
	if last != nil && last.Error != "" && last.Error != nodeExists {
		return sentence("the %s that was sent at %s got the error %s", []any{last.Args[0], last.Sent, last.Error})
	}
	var heard time.Duration
	for _, e := range r.Entries {
		if e.IsRequest() && e.Client == returned.Node && e.Answered(returned.Time) {
			heard = max(heard, e.Time)
		}
	}
	dial := ledger.Last(r.FailedConnections(returned.Node, max(heard, r.Invocation(op).Time), returned.Time))
	if dial != nil {
		return sentence("the attempt to connect at %s failed", []any{dial.Sent})
	}
	at, broke := lastBetween(r.Log.Disconnects[returned.Node], heard, returned.Time)
	if broke && (last == nil || last.Arrived < returned.Time) {
		return sentence("the connection ended at %s, and no request was answered after that", []any{at})
	}
	return ""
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

// resentCommand finds a command that got no reply and was sent again, from the first to the last request that the cause
// cites of one call. No client of ZooKeeper does that by itself.
func (r *run) resentCommand(cited []*ledger.Entry) string {
	if r.Log.ZooKeeper {
		return ""
	}
	for _, e := range cited {
		for again := e; again != nil; again = r.Before(again) {
			isCitedBy := func(other *ledger.Entry) bool { return other.Op == e.Op && other.Sent <= again.Sent }
			if !slices.ContainsFunc(cited, isCitedBy) {
				break
			}
			first := r.Before(again)
			if first != nil && slices.Equal(first.Args, again.Args) && !first.Answered(again.Sent) {
				return sentence("%s got no reply to the %s that it sent at %s, and sent it again at %s",
					[]any{e.Client, ledger.Verb(first.Args), first.Sent, again.Sent})
			}
		}
	}
	return ""
}
