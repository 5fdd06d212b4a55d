package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// A clock is blamed in two steps. A finder suspects a clock fault that is large enough to explain its facts. The runner
// then repeats the case without its clock faults, and the fault is cited only if that run lacks facts of that shape.

// suspect notes a clock fault, if there is one, and the request that it would explain.
func (a *analysis) suspect(fault *history.Event, e *ledger.Entry) {
	if fault != nil {
		c := a.of(NeedsClock, e)
		c.Event, a.clock = fault, &c
	}
}

// clockAhead is the fault by which a holder's lease had already ended on the clock of a client that took its data; nil
// if there is none.
func (a *analysis) clockAhead(b ledger.Breach) *history.Event {
	e, writer := b.Change.By, b.Change.Previous.Writer
	if !a.Mutex { // other holders may have written to the key since
		writer = b.Own.By
	}
	r := a.Result(e.Op)
	if r == nil || !writer.IsRequest() {
		return nil
	}
	skew := a.Offset(e.Client, r.Time) - a.Offset(writer.Client, writer.Sent)
	if skew <= 0 || e.Time+skew < min(writer.Sent+a.header.Lease-roundTrip, a.relied(b.Holder)) {
		return nil
	}
	return a.ClockFault(e.Time, e.Client, writer.Client)
}

// serverClockAhead is the step of a server's clock that made a value look expired as soon as it was written, so that a
// rival replaced it and won; nil if there is none. The value has no TTL, and its writer had read the time before.
func (a *analysis) serverClockAhead(b ledger.Breach) *history.Event {
	e, old := b.Change.By, b.Change.Previous
	if !b.Change.Exists() || old.IsNode() || old.Value.Deadline != 0 || !old.Writer.IsRequest() || !a.won(b.Change) {
		return nil
	}
	dated := cmp.Or(a.Before(old.Writer), old.Writer).Sent
	return a.LastFault(a.Result(e.Op).Time, func(i impact.Impact) bool {
		forward := i.Kind == history.FaultClockStep && i.Cleared > i.To
		return forward && i.OnServer && i.From >= dated && e.Time+i.Size() >= dated+a.header.Lease
	})
}

// BlamesServerClock reports whether the facts need a fault of a clock, and that clock is no client's.
func (f Facts) BlamesServerClock() bool {
	c := f.Find(NeedsClock)
	return c != nil && f.LastEvent(f.Violation.To, func(e *history.Event) bool {
		return e.ByClient() && e.Node == c.Event.Node
	}) == nil
}

// shapeOf is what happened to the data in some clauses, without clients, times or values.
func shapeOf(clauses []Clause) string {
	var parts []string
	for _, c := range clauses {
		if slices.Contains([]Fact{Deleted, Changed, Expired, ExpiredAtOnce, Stayed}, c.Fact) {
			parts = append(parts, string(c.Fact)+"/"+string(c.Role))
		}
	}
	return strings.Join(slices.Compact(parts), " ")
}

func (d *Data) needsClocks(shape string) bool {
	return d.Log.WithoutClockFaults != nil && !slices.Contains(d.Log.WithoutClockFaults.Shapes, shape)
}

// Shapes lists the shapes of the causes by which a run may be named, and reports whether one suspects a clock.
func (d *Data) Shapes(verdicts []checker.Verdict) (shapes []string, clockSuspected bool) {
	for _, v := range Candidates(verdicts, nil, MostCandidates) {
		c := d.Explain(v.Violation)
		if clockSuspected = clockSuspected || c.clockSuspected; !slices.Contains(shapes, c.shape) {
			shapes = append(shapes, c.shape)
		}
	}
	return shapes, clockSuspected
}
