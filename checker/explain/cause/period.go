package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// repeated explains why a call did the work of a period again.
func (a *analysis) repeated() []Clause {
	first, second := a.Event(a.v.Events[0]), a.Event(a.v.Events[1])
	for _, work := range []*history.Event{second, first} {
		if clauses := a.unlocked(work); a.Index.LockKnown() && has(Present).find(a.header, clauses) != nil {
			return clauses // the marker was there, and the call went on all the same
		}
	}
	works := []Clause{a.entered(Worked, first), a.entered(Worked, second)}
	sent := a.sentBetween(second.Process, a.callOf(second).Time-1, second.Time)
	for _, marker := range a.State(second.Time) {
		read := ledger.Last(ledger.Filter(sent, func(e *ledger.Entry) bool { return e.Mentions(marker.Key) }))
		if read != nil && marker.By.IsRequest() && !a.From(marker.By, second.Process) && read.Number < marker.By.Number &&
			len(read.Versions) == 0 && !triesToWrite(read, marker.Key) && marker.By.Time >= a.acquiredAt(a.callOf(first)) {
			c := a.of(Outdated, read)
			c.Value, c.Other, c.To = marker, marker.By, second.Time
			return append([]Clause{c}, works...)
		}
	}
	return slices.Concat(a.outdatedInStore(second), works, a.expiredMarker(first, second, sent))
}

// expiredMarker finds a key that one call had left, and that had expired when the next one asked for it. A key that is
// written before the work counts only if it is the lock, since it may be a cache.
func (a *analysis) expiredMarker(first, second *history.Event, sent []*ledger.Entry) []Clause {
	for _, e := range sent {
		for _, key := range e.Args {
			end := a.At(ledger.Slot{Store: e.Server, Key: key}, e.Time-1)
			if end == nil || end.Exists() || end.By.Kind != evidence.Expired || end.By.Time < first.Time {
				continue
			}
			if by := end.Previous.Writer; a.From(by, first.Process) && a.From(e, second.Process) &&
				(a.IsLockKey(key) || by.Sent > first.Time && !e.Writes) {
				return a.ending(end)
			}
		}
	}
	return nil
}

// outdatedInStore finds a marker in the store that another call wrote between the last read of a call and its work.
func (a *analysis) outdatedInStore(work *history.Event) []Clause {
	before := ledger.Filter(a.dataAccesses(), func(x dataAccess) bool { return x.Request == nil && x.To <= work.Time })
	for _, r := range races(append(before, dataAccess{Clause: Clause{Fact: DataWrite}, call: a.callOf(work)})) {
		if r.write.call == a.callOf(work) && !r.readAgain {
			return []Clause{r.read.Clause, r.change.Clause}
		}
	}
	return nil
}

// skippedPeriod explains why a call did not do the work that was due.
func (a *analysis) skippedPeriod() []Clause {
	returned := a.cited(isReturn)
	skip, call := Clause{Fact: SkippedDue, Event: returned}, a.callOf(returned)
	for _, v := range a.State(returned.Time) {
		if !a.Index.IsLock(v.Key) || !v.Writer.IsRequest() || v.Writer.Op == none {
			continue
		}
		if result := a.Result(v.Writer.Op); result == nil || result.Type != history.Fail {
			continue
		}
		claim := a.of(Wrote, v.Writer)
		claim.Value = v
		if end := v.Previous; end != nil && end.By.Kind == evidence.Expired {
			return []Clause{a.lost(end), claim, skip}
		}
		return []Clause{claim, skip}
	}
	// A refusal or a read changes nothing, unlike the release that may follow it.
	last := ledger.Last(ledger.Filter(a.deciding(a.Op(call)), func(e *ledger.Entry) bool {
		return len(e.Versions) == 0 && !e.Uncached() && e.Sent <= returned.Time
	}))
	if last == nil {
		return []Clause{skip}
	}
	skip.Source = a.Source(last)
	return []Clause{a.replied(last, returned.Time), skip}
}
