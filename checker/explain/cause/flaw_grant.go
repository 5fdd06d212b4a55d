package cause

import (
	"cmp"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// acquire is a call that has succeeded although it was not its turn.
type acquire struct {
	*run

	op          int
	call, grant *history.Event
	// last is its last request about the lock; nil if it sent none.
	last *ledger.Entry
}

// unearnedGrant tells such acquires apart by what ended them.
func (o overlap) unearnedGrant() *diagnosis {
	b := o.breach
	if b.Rival != nil && o.isNamed(outOfTurn) {
		a := o.acquireOf(b.Rival)
		return firstOf(a.cancelled, a.failed, a.timedOut, a.predecessorLeft, a.disconnected, a.withoutOwnNode)
	}
	if b.How != ledger.Removed || o.Log.Servers > 1 {
		return nil
	}
	a := o.acquireOf(b.Holder)
	switch {
	case a.last == b.Own.Writer && !a.last.Answered(a.grant.Time): // it had won, but could not know that
		return firstOf(a.cancelled, a.failed)
	case !b.Change.IsNode():
	case b.Change.By.Time <= a.grant.Time:
		return firstOf(a.cancelled, a.failed, a.timedOut, a.disconnected, a.withoutOwnNode)
	case a.last != nil && a.last.Error == "" && a.last.Failed(a.grant.Time):
		return a.failed()
	case o.From(b.Change.By, b.Holder.Process): // the lock has cleaned up after the call
		return a.cancelled()
	}
	return nil
}

var outOfTurn = AnyOf(OverlapUncheckedNoWrite, OverlapUncheckedWakeUp, OverlapUncheckedOrder, OverlapUncheckedLimit)

func (r *run) acquireOf(g *ledger.Grant) acquire {
	a := acquire{run: r, op: g.Op, call: r.Invocation(g.Op), grant: r.Result(g.Op), last: g.Last}
	for _, e := range r.Requests(g.Op) { // the grant lacks a request that reached the server only after it
		if e.Time > a.grant.Time && !r.Incidental(e) && (a.last == nil || e.Sent > a.last.Sent) {
			a.last = e
		}
	}
	return a
}

// since makes a clause about the grant and an instant before it.
func (a acquire) since(fact Fact, from time.Duration) Clause {
	c := a.about(fact, a.op)
	c.From = from
	return c
}

// entered adds the grant to the facts of a flaw, unless the cause has it.
func (a acquire) entered(flaw *Flaw, facts ...Clause) *diagnosis {
	if !a.Has(Acquired, WroteNothing, Unnoticed) {
		facts = append(facts, a.about(Acquired, a.op))
	}
	return found(flaw, facts...).blaming(a.explained.Source)
}

func (a acquire) cancelled() *diagnosis {
	for _, f := range a.faults.Until(a.grant.Time) {
		if f.Effect == impact.Cancels && f.Machine == a.call.Node && f.From >= a.call.Time {
			return a.entered(CancelEnters, a.since(Cancelled, f.From))
		}
	}
	return nil
}

func (a acquire) timedOut() *diagnosis {
	if !a.isTimeUp() {
		return nil
	}
	return a.entered(TimeoutEnters, a.since(TimeUp, a.call.Time))
}

func (a acquire) isTimeUp() bool { return tolerance.TimedOut(a.call.Wait, a.grant.Time-a.call.Time) }

func (a acquire) failed() *diagnosis {
	if a.isWatching() || a.isTimeUp() && a.last != nil && a.last.Faults == nil {
		return nil
	}
	if own := a.ownNode(); own != nil && a.last != nil && a.last.Error == noNode && a.last.Addresses(own.Key) {
		return nil
	}
	facts := a.failureOf(a.op, a.last)
	if facts == nil {
		return nil
	}
	return a.entered(ErrorEnters, facts...)
}

func (a acquire) isWatching() bool {
	return a.last != nil && a.last.Watches() && a.last.Answered(a.grant.Time)
}

func (a acquire) predecessorLeft() *diagnosis {
	if !a.Log.ZooKeeper || !a.isWatching() || a.last.Lists() {
		return nil
	}
	if a.last.Error == noNode {
		return a.entered(PredecessorEnters, a.replied(a.last, a.grant.Time))
	}
	push := a.notification(a.last, a.grant.Time)
	if push == nil {
		return nil
	}
	return a.entered(PredecessorEnters, Clause{Fact: Notified, Request: push, Other: a.last})
}

func (a acquire) disconnected() *diagnosis {
	if !a.isWatching() || a.notification(a.last, a.grant.Time) != nil {
		return nil
	}
	at, broke := lastBetween(a.Log.Disconnects[a.call.Node], a.last.Time, a.grant.Time)
	if !broke {
		return nil
	}
	return a.entered(DisconnectEnters, Clause{Fact: ConnectionEnded, Member: a.call.Node, From: at})
}

// ownNode is the last that the thread had created by its grant; nil if there is none.
func (a acquire) ownNode() (own *ledger.Version) {
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.Time <= a.grant.Time && a.From(e, a.call.Process) && v.Exists() && v.Value.Ephemeral {
				own = v
			}
		}
	}
	return own
}

func (a acquire) withoutOwnNode() *diagnosis {
	own := a.ownNode()
	if own == nil || own.End() == nil || own.End().By.Time > a.grant.Time {
		return nil
	}
	gone := own.End().By
	switch {
	case own.By.Sent < a.call.Time:
		return a.entered(OwnNodeUnchecked, a.written(own), a.on(Gone, own.End())).
			blaming(cmp.Or(a.Source(a.last), a.method(a.call)))
	case a.last == nil || a.last.Time <= gone.Time:
		return nil
	case (a.last.Shows(own) || a.last.OnlyReads() && a.last.Mentions(own.Key)) && gone.Kind == evidence.Expired:
		return a.entered(ServerListsOldNode, Clause{Fact: StillListed, Request: a.last, Value: own.End()})
	case gone.Kind == evidence.Expired && a.last.Session == gone.Session:
		return nil // only a lagging server answers an expired session
	}
	return a.entered(OwnNodeUnchecked, a.on(Gone, own.End()))
}
