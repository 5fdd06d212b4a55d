package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// asleep finds a waiter that sent no request for most of the violation, and tells what it had last learned.
// Its call must be under way.
func (a *analysis) asleep() []Clause {
	for _, process := range a.v.Processes {
		var last *ledger.Entry
		var freed *ledger.Version
		woke := a.v.To
		for _, e := range a.Entries {
			switch {
			case !a.From(e, process), a.Late(e) && !ledger.Acquires(a.Invocation(e.Op)):
			case a.Late(e) && strings.HasSuffix(ledger.Verb(e.Args), "SUBSCRIBE"): // the client has reconnected
			case a.InBackground(e) && a.Incidental(e): // a heartbeat
			case e.Sent > a.at:
				woke = min(woke, e.Sent)
			case last == nil || e.Sent >= last.Sent:
				if last = e; a.waits(e) {
					freed = cmp.Or(a.freed(e), freed)
				}
			}
		}
		if last == nil || !a.waits(last) || !a.open(last.Op) {
			continue
		}
		w := a.waiterAfter(last, woke)
		w.freed = freed
		if clauses := a.beforeSilence(w); clauses != nil {
			return append(clauses, a.silence(last, woke)...)
		}
	}
	return nil
}

// lastForLock goes back from the last request of a call over those that were answered and do not concern the lock.
func (a *analysis) lastForLock(last *ledger.Entry) *ledger.Entry {
	for _, e := range slices.Backward(a.Requests(last.Op)) {
		if e.Number <= last.Number && (!a.Incidental(e) || !e.Answered(a.at) || e.Listens()) {
			return e
		}
	}
	return last
}

// silence says that a call sent nothing after a request, and where it waits.
func (a *analysis) silence(last *ledger.Entry, until time.Duration) []Clause {
	c := a.of(Silent, a.lastForLock(last))
	if c.From, c.To = last.Sent, until; a.Result(last.Op) != nil {
		c.To = min(until, a.Result(last.Op).Time)
	}
	return append([]Clause{c}, a.waitsAt(last.Op)...)
}

// beforeSilence lists why a waiter fell silent; nil if it did not, or rightly waits.
func (a *analysis) beforeSilence(w waiter) []Clause {
	switch {
	case w.Activity == ledger.Refused:
		return nil
	case w.Activity == ledger.Hung, w.Activity == ledger.Disconnected && a.pollsRedis():
		return a.hindrance(w)
	}
	return a.missedWakeUp(w.Last, w.freed, w.woke)
}

// pollsRedis is false of a lock whose waiters expect to be woken. They need no connection for their own requests.
func (a *analysis) pollsRedis() bool {
	return !a.Log.ZooKeeper && !slices.ContainsFunc(a.Entries, (*ledger.Entry).Listens)
}

// hindrance says what became of the last request of a call, and what its client did then.
func (a *analysis) hindrance(w waiter) []Clause {
	e := w.Last
	if w.Activity == ledger.Hung {
		e = w.Request
	}
	return slices.Concat([]Clause{a.replied(e, w.To)}, a.faultsOf(e, w.To), a.clausesOf(w.Observation, w.Conduct))
}

// missedWakeUp lists what a waiter that could have sent a request had missed, or had been told.
func (a *analysis) missedWakeUp(last *ledger.Entry, freed *ledger.Version, woke time.Duration) []Clause {
	for _, e := range a.Entries[last.Number:] {
		if e.Kind == evidence.Expired && e.Client == last.Client && e.Time <= a.at && !e.Orphaned &&
			(last.Session == 0 || last.Session == e.Session) {
			return []Clause{a.of(SessionExpired, e)}
		}
	}
	if watched, own := a.watched(last); watched != nil {
		if own == nil || watched.Created.By.Number < own.Created.By.Number {
			return nil // it waits for its turn
		}
		c := a.of(WatchedLater, last)
		c.Value, c.Other = watched, own.Created.By
		return []Clause{c}
	}
	if r := a.Result(last.Op); freed == nil || !a.lasts(max(last.Sent, freed.By.Time), woke) ||
		r != nil && r.Time <= freed.By.Time {
		return nil // the lock was not free, or the waiter had left by then
	}
	if freed.IsNode() && freed.By.Kind == evidence.Restored {
		// A server that has lost its data refuses the clients that know more, so this waiter cannot be notified.
		return []Clause{a.lost(freed)}
	}
	clauses := []Clause{a.on(Gone, freed)}
	if notified := a.notified(last, freed); notified != nil {
		return append(clauses, notified...)
	}
	if last.Kind == evidence.Executed && last.Watches() && freed.By.Number < last.Number {
		c := a.of(Listened, last)
		c.Value = freed
		return append(clauses, c)
	}
	return slices.Concat(a.notifiedEarly(last, freed), clauses, []Clause{a.replied(last, woke)})
}

// notifiedEarly finds that the call which freed the lock had published to a waiter before it did so.
func (a *analysis) notifiedEarly(last *ledger.Entry, freed *ledger.Version) []Clause {
	for _, publish := range a.Requests(freed.By.Op) {
		for _, e := range a.Entries[publish.Number:max(freed.By.Number, publish.Number)] {
			if e.Kind == evidence.Pushed && e.Client == last.Client && e.Answered(last.Sent) && len(e.Topics) > 0 &&
				publish.Runs(e.Topics[0], "PUBLISH", "SPUBLISH") {
				return []Clause{{Fact: NotifiedEarly, Request: e, Other: publish, Value: freed}}
			}
		}
	}
	return nil
}

// notified finds a notification that reached a waiter after the lock was freed, on a topic that it listened to.
func (a *analysis) notified(last *ledger.Entry, freed *ledger.Version) (clauses []Clause) {
	var listener *ledger.Entry
	for _, e := range a.Entries[:last.Number+1] {
		// A watch is the waiter's own. A subscription may serve all threads of its machine.
		if e.Listens() && e.Client == last.Client && (e.Op == last.Op || !freed.IsNode() && (listener == nil ||
			listener.Op != last.Op)) {
			listener = e
		}
	}
	for _, e := range a.Entries[max(last.Number, freed.By.Number):] {
		if listener != nil && e.Kind == evidence.Pushed && e.Client == last.Client && e.Answered(a.at) &&
			slices.ContainsFunc(e.Topics, func(topic string) bool { return slices.Contains(listener.Topics, topic) }) {
			clauses = []Clause{{Fact: Notified, Request: e, Other: listener}}
		}
	}
	return clauses
}

// watched is the node that a request refers to and the node of its call, as far as they exist during the violation.
func (a *analysis) watched(e *ledger.Entry) (watched, own *ledger.Version) {
	for _, v := range a.State(a.at) {
		if v.IsNode() && e.Mentions(v.Key) {
			watched = v
		}
		if v.Created.Writer.Op == e.Op && a.Consulted(v.Key) {
			own = v
		}
	}
	return watched, own
}

// freed is the removal of another client's key that a request refers to, if that is absent during the violation.
func (a *analysis) freed(e *ledger.Entry) *ledger.Version {
	for _, c := range e.Commands() {
		for _, key := range c.Args {
			for _, store := range []string{e.Server, ""} {
				v := a.At(ledger.Slot{Store: store, Key: key}, a.at)
				if v != nil && !v.Exists() && v.Previous.Exists() && v.Previous.Writer.Op != e.Op &&
					(v.IsNode() || a.At(v.Slot, e.Time).Exists()) {
					return v
				}
			}
		}
	}
	return nil
}

// unanswered finds a call of any kind that sends nothing after a request whose reply was lost.
func (a *analysis) unanswered() []Clause {
	for op := range a.Calls() {
		if !a.open(op) || !slices.Contains(a.v.Processes, a.Invocation(op).Process) {
			continue
		}
		e := a.lastRequest(op, a.v.To)
		if e == nil {
			continue
		}
		w := a.waiterAfter(e, a.v.To)
		if w.Activity == ledger.Hung || w.Activity != ledger.Refused && w.Last.Lost(w.To) && a.Log.Servers <= 1 {
			return append(a.hindrance(w), a.silence(e, a.v.To)...)
		}
	}
	return nil
}

// silent finds an acquire that sent no request for most of the violation, nor before.
func (a *analysis) silent() []Clause {
	for op := range a.Calls() {
		call := a.Invocation(op)
		if !a.open(op) || !ledger.Acquires(call) || !slices.Contains(a.v.Processes, call.Process) {
			continue
		}
		woke := a.v.To
		if r := a.Result(op); r != nil {
			woke = min(woke, r.Time)
		}
		for _, e := range a.Entries {
			if e.IsRequest() && e.Client == call.Node && e.Sent >= call.Time &&
				(e.Op == op || e.Op == none || e.Sent > a.v.From) {
				woke = min(woke, e.Sent)
			}
		}
		if woke <= a.at || !a.lasts(call.Time, woke) && !a.silentAgain(op) {
			continue
		}
		c, waits := a.about(Silent, op), a.waitsAt(op)
		if c.Event, c.From, c.To = call, call.Time, woke; waits != nil {
			c.Source = waits[0].Source
		}
		var clauses []Clause
		if dial := ledger.Last(a.FailedConnections(call.Node, call.Time, a.at)); dial != nil {
			clauses = append([]Clause{a.replied(dial, a.at)}, a.faultsOf(dial, a.at)...)
		}
		return slices.Concat(a.firstFailure(op), clauses, []Clause{c}, a.activity(call.Node, nil, call.Time, a.at), waits)
	}
	return nil
}

// firstFailure cites the first failed call of a machine since its last successful one, up to the start of a call.
// What blocks a call inside its process is mostly left by such a failure.
func (a *analysis) firstFailure(op int) (clauses []Clause) {
	call := a.Invocation(op)
	for earlier := op - 1; earlier >= 0; earlier-- {
		switch r := a.Result(earlier); {
		case r == nil, r.Node != call.Node, r.Index > call.Index, r.F == history.Write, ledger.IsQuery(r):
		case r.Type == history.OK:
			return clauses
		default:
			c := a.about(Preceded, earlier)
			c.From = call.Time
			clauses = []Clause{c}
		}
	}
	return clauses
}

// silentAgain reports whether an acquire and the next call of its thread both ended, or hung, without a request.
func (a *analysis) silentAgain(op int) bool {
	for next := op + 1; next < a.Calls() && a.Failed(op) && len(a.Requests(op)) == 0; next++ {
		if a.Invocation(next).Process == a.Invocation(op).Process {
			return !a.Succeeded(next) && len(a.Requests(next)) == 0
		}
	}
	return false
}
