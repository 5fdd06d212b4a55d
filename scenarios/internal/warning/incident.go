package warning

import (
	"fmt"
	"iter"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

// incidentFinders are the warnings that a counterexample can show. Each returns its first incident, or nil.
var incidentFinders = []struct {
	name scenarios.Warning
	find func(*workload) *checker.Violation
}{
	{scenarios.Leftover, leftOnServer},
	{scenarios.EndlessRenewal, endlessRenewal},
	{scenarios.SkippedRelease, skippedRelease},
	{scenarios.CancelledUnlock, cancelledUnlock},
	{scenarios.MissedTimeout, missedTimeout},
	{scenarios.ExpiredGrant, expiredGrant},
	{scenarios.NeedlessRefusal, needlessRefusal},
	{scenarios.StoppedWork, stoppedWork},
}

// Incidents yields those warnings, for a user-supplied lock, job or loop.
func Incidents(r *Recording) iter.Seq2[scenarios.Warning, checker.Violation] {
	return func(yield func(scenarios.Warning, checker.Violation) bool) {
		if !r.Header.Opaque {
			return
		}
		w := workloadOf(r)
		for _, f := range incidentFinders {
			if incident := f.find(w); incident != nil && !yield(f.name, *incident) {
				return
			}
		}
	}
}

// workload is a recording with its acquires and releases, in the order of their invocations.
type workload struct {
	*Recording

	operations []operation
	impacts    impact.List
}

// operation is a call. The result of one that never returned is the end of the workload.
type operation struct{ invoke, result *history.Event }

func (o operation) returned() bool { return o.result.F == o.invoke.F }
func (o operation) acquired() bool { return acquired(o.invoke, o.result) }

func workloadOf(r *Recording) *workload {
	w, end := &workload{Recording: r, impacts: impact.In(r.History)}, r.first(history.WorkloadEnd)
	open := map[int]int{} // by process
	for i := range end {
		switch e := &r.Events[i]; {
		case e.F != history.Acquire && e.F != history.TryAcquire && e.F != history.Release:
		case e.Type == history.Invoke:
			open[e.Process] = len(w.operations)
			w.operations = append(w.operations, operation{e, &r.Events[end]})
		default:
			w.operations[open[e.Process]].result = e
		}
	}
	return w
}

// disturbed reports whether a fault had reached an event's machine by then, other than those with a harmless effect.
func (w *workload) disturbed(e *history.Event, harmless ...impact.Effect) bool {
	return w.impacts.Until(e.Time).Reaching(e.Node).Has(func(i impact.Impact) bool {
		return !slices.Contains(harmless, i.Effect)
	})
}

// incident is about some events. The client of the first one is the offender.
func (w *workload) incident(kind string, events []*history.Event, format string, args ...any) *checker.Violation {
	v := &checker.Violation{Kind: kind, Key: w.Header.Lock, From: events[0].Time, Text: fmt.Sprintf(format, args...)}
	for _, e := range events {
		v.Events, v.From, v.To = append(v.Events, e.Index), min(v.From, e.Time), max(v.To, e.Time)
		if e.ByClient() && !slices.Contains(v.Processes, e.Process) {
			v.Processes, v.Nodes = append(v.Processes, e.Process), append(v.Nodes, e.Node)
		}
	}
	slices.Sort(v.Events)
	v.Events = slices.Compact(v.Events)
	return v
}
