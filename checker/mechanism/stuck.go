package mechanism

import (
	"slices"
	"sort"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// stuck explains a lock that nobody holds while others wait: it looks at how its record came to be and why its owner
// does not give it back.
func (l *lock) stuck(v checker.Violation) *Finding {
	last := l.inTheWay(v)
	if last == nil {
		return nil
	}
	if f := l.split(v.From); f != nil {
		return f
	}
	if last.Record == nil {
		if c := l.byEvent(last); c != nil && c.releases() {
			return l.unfreed(last, false)
		}
		return nil
	}
	if f := l.expiryAhead(v, last); f != nil {
		return f
	}
	made := l.beginning(last)
	culprit := l.byEvent(made)
	if culprit == nil {
		return nil
	}
	events, owner := []*history.Event{made, last}, made.Node
	refused := made.Command == "GETSET" && culprit.outcome() == history.Fail
	switch {
	case made.Command == "GETSET" && made.Previous == nil:
		return finding(NilGetSet, events,
			"%s's GETSET returned nil, which it treated as a lost race; the key that it wrote stayed", owner)
	case refused && made.Previous.Lapsed():
		return finding(ClockBack, events,
			"%s overwrote an expired lock but treated that as a lost race; the key that it wrote stayed", owner)
	case refused:
		return finding(LoserBlocks, events,
			"%s lost the race, but the key that its GETSET wrote stayed", owner)
	case l.unknownAcquire(made, last):
		return finding(LeftoverLevel, events,
			"an acquire by %s took effect without %s learning of it; the key's hold count is still %d",
			owner, owner, last.Record.Count)
	case l.releaseWithoutTime(last):
		return finding(NoTimeNoRelease, events,
			"%s could not reach the time server during its release, and its key stayed", owner)
	}
	for _, f := range l.facts { // what became of that record since
		if f.Index > last.Index && f.Time < v.To && names(f, last.Record.Owner) && f.Node == last.Node {
			last = f
		}
	}
	if l.byEvent(last) == nil { // a server restored it
		last = made
	}
	end, ends := due(last)
	return l.unfreed(last, ends && v.To-end > end-v.From)
}

// inTheWay is the fact by which the record came to be that stood in the way: the one that the violation names, or else
// the one that stood when the wait began, or the first after that.
func (l *lock) inTheWay(v checker.Violation) *history.Event {
	if named := l.named(v); len(named) > 0 {
		return named[len(named)-1]
	}
	after := sort.Search(len(l.facts), func(i int) bool { return l.facts[i].Time > v.From })
	switch {
	case after > 0:
		return l.facts[after-1]
	case len(l.facts) > 0 && l.facts[0].Time < v.To:
		return l.facts[0]
	}
	return nil
}

// unknownAcquire reports whether the record was written, or written on, by an acquire of unknown outcome.
func (l *lock) unknownAcquire(made, last *history.Event) bool {
	return slices.ContainsFunc(l.between(made.Index-1, last.Index+1), func(f *history.Event) bool {
		if f.Node != last.Node {
			return false
		}
		c := l.byEvent(f)
		return c != nil && c.acquires() && c.outcome() == history.Info
	})
}

// releaseWithoutTime reports whether the owner of a record tried to release after it was written and failed to ask for
// the time. Errors name who was asked.
func (l *lock) releaseWithoutTime(record *history.Event) bool {
	calls := l.byNode[record.Node]
	from := sort.Search(len(calls), func(i int) bool { return calls[i].begin.Index > record.Index })
	return slices.ContainsFunc(calls[from:], func(c *call) bool {
		return c.releases() && c.end != nil && c.end.Type == history.Info && strings.Contains(c.end.Error, "timeserver")
	})
}

// remains explains a record that is still there long after it was over.
func (l *lock) remains(v checker.Violation) *Finding {
	return finding(DeadRecordStays, l.named(v), "%s", v.Text)
}

// unfreed says what the last request did that changed a lock which nobody holds and nobody gets. Over says that its
// lease has ended and changed nothing.
func (l *lock) unfreed(last *history.Event, over bool) *Finding {
	c, events := l.byEvent(last), []*history.Event{last}
	who, how := c.name, command(last)
	switch {
	case last.F == history.RecordGone:
		return finding(NotWoken, events, "%s freed the lock, but no waiter acquired it", who)
	case over:
		return finding(NotWoken, events, "the lease from the %s of %s expired, but no waiter acquired the lock", how, who)
	case c.releases():
		return finding(LeftLocked, events, "the %s of a release by %s changed the key but did not delete it", how, who)
	case renewedBy(c, last):
		return finding(LeftLocked, events, "the %s of a renewal by %s kept the key, which was not released", how, who)
	case c.end == nil:
		return finding(LeftLocked, events, "the %s of %s wrote the key, but its acquire never returned", how, who)
	case c.outcome() != history.OK:
		return finding(LeftLocked, events, "the %s of %s wrote the key, but its acquire failed", how, who)
	}
	return finding(LeftLocked, events, "the %s of %s wrote the key, and no release deleted it", how, who)
}

// renewedBy reports whether a request did no more than extend a record, or came after its acquire had returned to renew
// what that had won.
func renewedBy(c *call, r *history.Event) bool {
	if old := r.Previous; old != nil && names(r, old.Owner) && r.Record.Count == old.Count && !old.Lapsed() {
		return true
	}
	return c.acquires() && c.outcome() == history.OK && r.Index > c.end.Index && r.Command != "DEL"
}
