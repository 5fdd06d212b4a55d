package cause

import (
	"regexp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// stayed says who wrote a key, node or member, and until when it existed.
func (a *analysis) stayed(v *ledger.Version, member string, writer *ledger.Entry) Clause {
	c, end := a.of(Stayed, writer), v.End()
	if member != "" {
		_, end = v.Span(member)
	}
	if c.Value, c.Member = v, member; end != nil {
		c.To = end.By.Time
	}
	return c
}

// timestamp matches Unix time in seconds or a smaller unit. A lock that stores one may end its leases without a TTL.
var timestamp = regexp.MustCompile(`\b\d{9,19}\b`)

// leftover lists why a key or node stayed: what should have ended it, and what became of its writer.
func (a *analysis) leftover(v *ledger.Version, writer *ledger.Entry) []Clause {
	clauses, set := []Clause{a.stayed(v, "", writer)}, v.TTLSet
	if !writer.IsRequest() {
		return clauses
	}
	if w := a.RenewedUnheld(v, a.v.To); w != nil {
		return append(clauses, a.of(RenewedUnheld, w.By))
	}
	switch ttl := a.on(TTLSet, set); {
	case v.Value.Ephemeral:
	case v.Value.Deadline == 0 && !timestamp.MatchString(v.Value.Data):
		ending := a.Ending(writer, a.at)
		return slices.Concat(clauses, []Clause{a.noTTL(v, writer)}, a.ended(ending), a.unhinderedRelease(ending))
	case v.Value.Deadline == 0 || set.By.AbsoluteExpiry():
		a.suspect(a.ClockFault(a.at, v.Store, set.By.Client), set.Writer)
		fallthrough
	default:
		if set.By.IsRequest() && overTwoLeases(a.header, &ttl) {
			return slices.Concat(clauses, []Clause{ttl}, a.ended(a.Ending(writer, a.at)))
		} else if prolonged := a.prolonged(v); prolonged != nil {
			clauses = append(clauses, prolonged...)
		} else if set.By.IsRequest() && !ledger.SameClient(set.By, writer) {
			clauses = append(clauses, ttl) // somebody else keeps it alive
		}
	}
	return append(clauses, a.writerEnd(v, writer)...)
}

// noTTL blames the writer of a key without a TTL, or the later request that removed the one which it had.
func (a *analysis) noTTL(v *ledger.Version, writer *ledger.Entry) Clause {
	c := a.of(NoTTL, writer)
	for w := v; w.Previous.Exists() && w.By.IsRequest() && w.By.Number > writer.Number; w = w.Previous {
		if w.Previous.Value.Deadline != 0 {
			c = a.of(NoTTL, w.By)
			c.Other = writer
			break
		}
	}
	c.Value = v
	return c
}

// unhinderedRelease says what a release had last heard, if it succeeded and no fault had been injected by then. A key
// that it has left is its own bug, which a TTL would only hide. The event may be nil.
func (a *analysis) unhinderedRelease(e *history.Event) []Clause {
	if e == nil || e.F != history.Release || e.Type != history.OK || a.FaultBy(e.Time) {
		return nil
	}
	return a.lastHeard(a.Op(e))
}

// revivedKey finds the write by which the violation's key came back, with the value that another client had deleted.
func (a *analysis) revivedKey() []Clause {
	write := a.cited(func(e *history.Event) bool { return e.F == history.Request })
	if write == nil || !a.header.Opaque {
		return nil
	}
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if end := v.Previous; e.After < write.Index && write.Index <= e.Through && v.Exists() && end != nil &&
				!end.Exists() && end.Previous.Exists() && end.Previous.Value.Data == v.Value.Data && end.By.IsRequest() {
				c := a.on(Revived, v)
				c.Other = end.By
				return []Clause{c, a.stayed(v, "", e)}
			}
		}
	}
	return nil
}

// prolonged cites the last of the requests that kept a key from expiring during the violation.
func (a *analysis) prolonged(v *ledger.Version) []Clause {
	var last *ledger.Version
	count := 0
	for w := v.Created.Next; w.Exists() && w.By.Time <= a.v.To; w = w.Next {
		if w.By.Time >= a.v.From && w.By.IsRequest() && w.Value.Deadline > w.Previous.Value.Deadline {
			last, count = w, count+1
		}
	}
	if last == nil {
		return nil
	}
	c := a.on(Prolonged, last)
	c.From, c.To, c.Count = a.v.From, a.v.To, count
	return []Clause{c}
}

// writerEnd says what became of the call that wrote a leftover, and of its hold.
func (a *analysis) writerEnd(v *ledger.Version, writer *ledger.Entry) []Clause {
	for _, original := range writer.Versions {
		if end := original.End(); v.Created.By.Kind == evidence.Restored && original.Key == v.Key && end != nil &&
			end.By.IsRequest() && end.By.Time <= a.at {
			return []Clause{{Fact: Reappeared, Value: v.Created, Other: end.By}}
		}
	}
	ending := a.Ending(writer, a.at)
	switch unheard := a.unheard(v, writer); {
	case ending != nil && ending.F == history.Crash:
	case unheard != nil:
		return slices.Concat(unheard, a.faultsOf(writer, a.at), a.ended(ending))
	case ending != nil && ledger.Acquires(ending) && v.Overwrote() && v.Previous.Exists() &&
		!ledger.SameClient(writer, v.Previous.Writer):
		c := a.on(Changed, v)
		c.Other = v.Previous.Writer
		return append([]Clause{c}, a.ended(ending)...)
	case ending != nil && ending.F == history.Release:
		return a.outcome(Returned, a.Op(ending))
	default:
		if retry := a.lateRetry(writer.Written(v.Key)); retry != nil {
			return retry
		}
	}
	return a.ended(ending)
}

// ended cites a crash or a return, which may be nil.
func (a *analysis) ended(e *history.Event) []Clause {
	switch {
	case e == nil:
		return nil
	case e.F == history.Crash:
		return []Clause{{Fact: Crashed, Event: e}}
	}
	return []Clause{a.about(Returned, a.Op(e))}
}

// isOrphan reports whether the acquire that created a node has made another, or its client never learned the name.
func (a *analysis) isOrphan(v *ledger.Version) bool {
	if !v.IsNode() {
		return false
	}
	create := v.Created.Writer
	knowsName := create.Arrived != 0 || slices.ContainsFunc(a.Requests(create.Op), func(e *ledger.Entry) bool {
		return e.Addresses(v.Key) || e.Shows(v)
	})
	return !knowsName || a.wroteAgain(v.Created)
}

// unheard finds that an acquire went on, or failed, because the reply to its write was lost or held up.
func (a *analysis) unheard(v *ledger.Version, writer *ledger.Entry) []Clause {
	if a.InBackground(writer) || !ledger.Acquires(a.Invocation(writer.Op)) {
		return nil
	}
	by, r := a.at, a.Result(writer.Op)
	if r != nil && r.Time <= a.at {
		by = r.Time
		if r.Type == history.OK && writer.Time <= r.Time && !a.isOrphan(v) {
			return nil // the hold stands on it
		}
	}
	if writer.Answered(by) || writer.Arrived != 0 && writer.Faults == nil {
		return nil // the call had the reply, or left without waiting for it
	}
	return []Clause{a.replied(writer, by)}
}
