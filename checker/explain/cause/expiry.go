package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// roundTrip is how long a request takes that nothing holds up, and how long a lock may take to act on a reply.
const roundTrip = 10 * time.Millisecond

// lost says how a key or node ended that no request has deleted.
func (a *analysis) lost(end *ledger.Version) Clause {
	switch {
	case end.By.Kind != evidence.Expired:
		return a.on(Vanished, end)
	case end.IsNode():
		return a.on(SessionExpired, end)
	}
	return a.on(Expired, end)
}

// lapsed explains why a holder relied on a key that no request had deleted.
func (a *analysis) lapsed(holder *ledger.Grant, own, end *ledger.Version) []Clause {
	if end.By.Kind == evidence.Expired {
		return a.expired(holder, own, end)
	}
	clauses := []Clause{a.wrote(holder, own)}
	if f := a.Failover(end.By.Time); f != nil && end.By.Kind == evidence.Restored && f.Time >= end.Previous.By.Time {
		clauses = append(clauses, Clause{Fact: Fault, Event: f})
	}
	if missed := a.missedRenewal(holder, end.Previous); missed != nil {
		return slices.Concat(clauses, []Clause{a.lost(end)}, missed)
	}
	return append(clauses, a.lost(end), a.held(holder))
}

// expired says who set the TTL of a key, and why its holder outlasted that.
func (a *analysis) expired(holder *ledger.Grant, own, end *ledger.Version) []Clause {
	set, ended := end.Previous.TTLSet, []Clause{a.lost(end), a.held(holder)}
	foreign := set.By.IsRequest() && !a.From(set.By, holder.Process)
	switch {
	case foreign && set.Shortens():
		return slices.Concat(a.changed(set), ended)
	case set.By.IsRequest() && set.By.Number < own.By.Number && set.By.Op != holder.Op && set.By.Op != none &&
		set == own.TTLSet && own.By.IsRequest():
		return slices.Concat([]Clause{a.on(TTLSet, set), a.keptTTL(holder.Op, set)}, ended)
	}
	// Holders that share a key may have prolonged it. What this one relied on is the TTL that it had set itself.
	for v := end.Previous; foreign && v.Exists(); v = v.Previous {
		if a.From(v.TTLSet.By, holder.Process) {
			set, foreign = v.TTLSet, false
		}
	}
	return a.outlasted(holder, set, end)
}

// outlasted compares the TTL that a request had set with what the holder took it to be.
func (a *analysis) outlasted(holder *ledger.Grant, set, end *ledger.Version) []Clause {
	stated := a.LastEvent(a.at, func(e *history.Event) bool {
		return e.Process == holder.Process && e.Type == history.OK && (ledger.Acquires(e) || e.F == history.Extend)
	})
	ttl := a.on(TTLSet, set)
	if stated.Lease != 0 {
		ttl.Event = stated
	}
	clauses := []Clause{ttl, a.lost(end)}
	if missed := a.missedRenewal(holder, set); missed != nil {
		return append(clauses, missed...)
	}
	clauses = append(clauses, a.held(holder))
	a.suspect(a.ClockBehindExpiry(holder, end, a.at), set.By)
	op := a.Op(stated)
	switch delayed := a.delayed(holder, set.By, cmp.Or(stated.Lease, a.header.Lease)); {
	case !a.header.Renews && op > max(set.By.Op, holder.Op) && stated.Deadline > end.By.Time && !a.setsTTL(op, set.Key):
		return append(clauses, a.keptTTL(op, set))
	case short(a.header, &ttl):
		return append(clauses, a.deadline(stated, set)...)
	case delayed != nil:
		return slices.Concat(clauses, delayed, a.faultsOf(set.By, a.at), a.deadline(stated, set))
	case a.header.Renews:
		return append(clauses, a.unrenewed(holder, set)...)
	}
	return append(clauses, a.deadline(stated, set)...)
}

// deadline cites the deadline of a lock that does not renew. It points at the request that set the TTL.
func (a *analysis) deadline(stated *history.Event, set *ledger.Version) []Clause {
	if a.header.Renews || stated.Deadline == 0 {
		return nil
	}
	return []Clause{{Fact: Deadline, Event: stated, Source: a.Source(set.By)}}
}

// delayed finds that a request took long enough to account for all the time by which its holder was overdue.
func (a *analysis) delayed(holder *ledger.Grant, e *ledger.Entry, lease time.Duration) []Clause {
	if !e.IsRequest() {
		return nil
	}
	c := a.of(Delayed, e)
	if c.To = cmp.Or(e.Arrived, e.Time); a.Result(e.Op) != nil && !a.Late(e) {
		c.To = max(c.To, a.Result(e.Op).Time)
	}
	if c.To-e.Sent <= roundTrip || a.relied(holder) > c.To+lease+time.Millisecond {
		return nil
	}
	return []Clause{c}
}

// relied is until when a holder was going to rely on its hold. Without a deadline, a release tells only a lower bound.
func (a *analysis) relied(holder *ledger.Grant) time.Duration {
	stated := a.LastEvent(a.at, func(e *history.Event) bool {
		return e.Process == holder.Process && (e.Type == history.OK && e.F != history.Write || e.F == history.Renew)
	})
	if stated.Deadline != 0 && a.v.Kind != findings.KindTwoLeaders {
		return stated.Deadline
	}
	return max(holder.End, a.v.To)
}

// keptTTL says that a successful call left the TTL of a key as it was.
func (a *analysis) keptTTL(op int, v *ledger.Version) Clause {
	c := a.about(TTLKept, op)
	c.Value = v
	return c
}

// setsTTL reports whether a call set the TTL of a key on some server.
func (d *Data) setsTTL(op int, key string) bool {
	return slices.ContainsFunc(d.Requests(op), func(e *ledger.Entry) bool {
		return slices.ContainsFunc(e.Versions, func(v *ledger.Version) bool {
			return v.Key == key && v.Exists() && v.TTLSet == v
		})
	})
}

// notExtended explains an Extend of a valid hold that failed or had no effect.
func (a *analysis) notExtended() []Clause {
	r := a.cited(func(e *history.Event) bool { return e.F == history.Extend && e.Type != history.Invoke })
	if r == nil {
		return nil
	}
	op, state := a.Op(r), a.State(r.Time)
	switch {
	case r.Type != history.OK:
		return a.first(a.interference, func() []Clause { return a.outcome(Faulted, op) })
	case slices.ContainsFunc(state, func(v *ledger.Version) bool { return a.setsTTL(op, v.Key) }):
		return nil
	}
	c := a.about(TTLKept, op)
	if keys := a.LockKeys(state); len(keys) > 0 {
		c.Value = keys[0].TTLSet
	}
	return append([]Clause{c}, a.lastHeard(op)...)
}
