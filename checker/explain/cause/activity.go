package cause

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// Facts about what the machine Member was doing at To, see ledger.Activity. One that is refused has the fact Replied
// or Refreshed, and one that waits in silence has none but Silent or its like.
const (
	Hung         Fact = "hung"          // it had the connection of Request open, and had got neither reply nor error
	Disconnected Fact = "disconnected"  // a connection failed at From, and none worked since; Request tried to make one
	WroteInVain  Fact = "wrote-in-vain" // it wrote to a broken connection on which a write had failed before
	Starved      Fact = "starved"       // since From, the code at Source blocked an event loop that had other tasks
	NoSession    Fact = "no-session"    // its ZooKeeper session expired at From, and it had used no other since
)

// withoutSession explains why a machine sent no request, if it had no session. It is nil otherwise.
func (a *analysis) withoutSession(machine string, at time.Duration) []Clause {
	for _, p := range a.Log.Sessionless {
		if p.Covers(machine, at) {
			return []Clause{{Fact: NoSession, Member: machine, From: p.From, To: at}}
		}
	}
	return nil
}

// activity says what kept a machine from sending in a period, after a request that may be nil. It is nil if nothing on
// record did.
func (a *analysis) activity(machine string, last *ledger.Entry, from, to time.Duration) []Clause {
	o := ledger.Observation{Machine: machine, Last: last, From: from, To: to}
	return a.clausesOf(o, a.ConductIn(o))
}

func (a *analysis) clausesOf(o ledger.Observation, conduct ledger.Conduct) (clauses []Clause) {
	facts := map[ledger.Activity]Fact{ledger.Hung: Hung, ledger.Disconnected: Disconnected, ledger.Starved: Starved}
	if fact, isHindered := facts[conduct.Activity]; isHindered {
		clauses = []Clause{{
			Fact: fact, Member: o.Machine, Request: conduct.Request, From: conduct.Since, To: o.To, Source: conduct.Source,
		}}
	}
	if latest, wrote := a.Log.DeadWrites[o.Machine]; wrote && latest >= o.From && conduct.Activity != ledger.Starved {
		clauses = append(clauses, Clause{Fact: WroteInVain, Member: o.Machine, To: latest})
	}
	return clauses
}

// waiter is a thread that has sent a request for the lock, and is still in that call in the middle of the violation.
type waiter struct {
	ledger.Observation
	ledger.Conduct

	// woke is when it sent its next request.
	woke time.Duration
	// freed is the removal of the key that it had asked for; nil if there was none.
	freed *ledger.Version
}

// waiterAfter derives the activity of a call that sent nothing between a request and an instant.
func (a *analysis) waiterAfter(latest *ledger.Entry, woke time.Duration) waiter {
	o := ledger.Observation{
		Machine: latest.Client, Last: a.lastForLock(latest), From: latest.Sent, To: max(a.at, latest.Sent),
		Repeats: !a.lasts(latest.Sent, woke),
	}
	return waiter{Observation: o, Conduct: a.ConductIn(o), woke: woke}
}

// withRefusals adds to the facts of a leftover that only refused attempts kept it from expiring.
func (a *analysis) withRefusals(clauses []Clause) []Clause {
	f := Facts{Data: a.Data, Clauses: clauses}
	if !f.Has(Stayed, Unbalanced) || clauses[0].Value == nil || f.Has(RenewedUnheld, Revived) {
		return clauses
	}
	now := a.At(clauses[0].Value.Slot, a.at)
	if !now.Exists() || !a.IsLockKey(now.Key) || !now.Writer.IsRequest() || now.Value.Deadline == 0 {
		return clauses
	}
	var refreshed *ledger.Version
	v := now
	for ; v.Previous.Exists() && v.Value.Data == v.Previous.Value.Data && a.isAttempt(v.By); v = v.Previous {
		if refreshed == nil && v.By.Client != now.Writer.Client && v.Value.Deadline > v.Previous.Value.Deadline {
			refreshed = v
		}
	}
	if refreshed == nil || v.Value.Deadline == 0 || v.By.Time+v.Value.TTL >= a.at {
		return clauses
	}
	c := a.on(Refreshed, refreshed)
	c.Other = now.Writer
	return append(slices.Clone(clauses), c)
}

// isAttempt reports whether an acquire that had not succeeded by the middle of the violation waited for a request.
func (a *analysis) isAttempt(e *ledger.Entry) bool {
	return e.IsRequest() && !a.InBackground(e) && ledger.Acquires(a.Invocation(e.Op)) &&
		(!a.Succeeded(e.Op) || a.Result(e.Op).Time > a.at)
}
