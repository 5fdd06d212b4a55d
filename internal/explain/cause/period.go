package cause

import "github.com/picklock-dev/picklock/internal/explain/ledger"

// repeated explains why a call did the work of a period again.
func (a *analysis) repeated() []Clause {
	first, second := a.Event(a.v.Events[0]), a.Event(a.v.Events[1])
	works := []Clause{a.entered(Worked, first), a.entered(Worked, second)}
	sent := a.sentBetween(second.Process, a.callOf(second).Time-1, second.Time)
	for _, marker := range a.State(second.Time) {
		read := ledger.Last(ledger.Filter(sent, func(e *ledger.Entry) bool { return e.Mentions(marker.Key) }))
		if read != nil && marker.By.IsRequest() && !a.From(marker.By, second.Process) && read.Number < marker.By.Number &&
			len(read.Versions) == 0 {
			c := a.of(Outdated, read)
			c.Value, c.Other, c.To = marker, marker.By, second.Time
			return append([]Clause{c}, works...)
		}
	}
	return works
}
