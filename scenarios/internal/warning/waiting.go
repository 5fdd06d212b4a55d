package warning

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// overdue is by how much a timed acquire outlasted its timeout.
func (o operation) overdue() time.Duration { return o.result.Time - o.invoke.Time - o.invoke.Wait }

// missedTimeout finds a timed acquire that went on for far too long, although another one gave up in time. A lock that
// never does has the warning ignores-context. A step of the wall clock is no excuse.
func missedTimeout(w *workload) *checker.Violation {
	if w.Overslept {
		return nil
	}
	margin := max(w.Scenario.Lease/latePart, leastLate)
	late := slices.IndexFunc(w.operations, func(o operation) bool {
		return o.invoke.Wait > 0 && o.returned() && o.overdue() > margin && !w.disturbed(o.result, impact.SetsClock)
	})
	if late < 0 || !slices.ContainsFunc(w.operations, func(o operation) bool {
		return o.invoke.Wait > 0 && o.returned() && !o.acquired() && o.overdue().Abs() <= margin && !w.disturbed(o.result)
	}) {
		return nil
	}
	o := w.operations[late]
	return w.incident(findings.KindNeedlessWait, []*history.Event{o.invoke, o.result},
		"an acquire of %s with a timeout of %v took %v, although other acquires gave up in time", o.invoke.Node,
		millis(o.invoke.Wait), millis(o.result.Time-o.invoke.Time))
}

// expiredGrant finds an acquire that succeeded with a deadline of its own that had passed.
func expiredGrant(w *workload) *checker.Violation {
	for _, o := range w.operations {
		if e := o.result; o.acquired() && e.Count == 1 && e.Hold == 0 && e.Deadline != 0 && !e.Assumed &&
			e.Deadline <= e.Time && !w.disturbed(e) {
			return w.incident(findings.KindNeedlessWait, []*history.Event{o.invoke, e},
				"%s acquired the lock after %v, but the deadline of its hold had already passed", e.Node,
				millis(e.Time-o.invoke.Time))
		}
	}
	return nil
}

// needlessRefusal finds that the first tries of a run overlapped, and were all refused. Only then is the lock known to
// be free, and a job known to have work. Several servers can split their votes.
func needlessRefusal(w *workload) *checker.Violation {
	if w.Scenario.Servers > 1 || w.Header.Loop != nil {
		return nil
	}
	var events []*history.Event
	var machines []string
	end := time.Duration(0)
	for i, o := range w.operations {
		if i > 0 && o.invoke.Time > end {
			break
		}
		if !w.isTry(o) || o.result.Type != history.Fail || o.invoke.Keys != w.operations[0].invoke.Keys {
			return nil
		}
		events, machines, end = append(events, o.invoke, o.result), append(machines, o.invoke.Node), max(end, o.result.Time)
	}
	if len(machines) < 2 || len(w.impacts.Until(end)) > 0 {
		return nil
	}
	return w.incident(findings.KindNeedlessWait, events, "%s tried the free lock at the same time, and none got it",
		quantity.List(machines))
}

// isTry reports whether an operation is a single attempt, or a call of a job that does work when it is the next to run.
func (w *workload) isTry(o operation) bool {
	if w.Header.Job == nil {
		return o.invoke.F == history.TryAcquire && o.invoke.Wait == 0
	}
	i := slices.IndexFunc(w.operations, operation.acquired)
	return i >= 0 && w.operations[i].invoke.Value == o.invoke.Value && w.operations[i].invoke.Keys == o.invoke.Keys &&
		slices.ContainsFunc(w.Events[o.invoke.Index:o.result.Index], func(e history.Event) bool {
			return e.Effect != nil && !e.Aside && e.Node == o.invoke.Node // else it may have skipped for another reason
		})
}
