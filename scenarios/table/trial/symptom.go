package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// A traced run tells the cause of an anomaly, but costs several ordinary ones. So each run gets a symptom from its
// history alone, and a cell explains one run for each symptom. A symptom is only a key, and is never shown.

// symptomsOf has none for a stale or refused write that follows from an overlap.
func symptomsOf(h *history.History, report *anomaly.Report, illegal *anomaly.Anomaly) map[anomaly.Kind]string {
	if report.Anomalies == nil {
		return nil
	}
	symptoms := map[anomaly.Kind]string{}
	for _, a := range report.Anomalies {
		switch {
		case a.Kind == anomaly.Overlap:
			symptoms[a.Kind] = fmt.Sprint(illegal != nil, overlapSymptom(h, cmp.Or(illegal, &a)))
		case a.Kind == anomaly.Stuck:
			symptoms[a.Kind] = stuckSymptom(h, a.From)
		case report.OverlapBehind(a) == nil:
			symptoms[a.Kind] = string(a.Kind)
		}
	}
	return symptoms
}

// failureSymptom is the line at which the lock's code ended the run; "" if it did not.
func failureSymptom(h *history.History) string {
	abort := cause.Abort(h)
	if abort == nil {
		return ""
	}
	stack := cause.AbortStack(abort)
	return fmt.Sprint(abort.Command, stack[:min(len(stack), 1)])
}

// overlapSymptom says how each of the acquires ended, and what first became of the data of the first holder.
func overlapSymptom(h *history.History, a *anomaly.Anomaly) string {
	first, last := a.Events[0], a.LastGrant()
	parts := []string{fmt.Sprint(first.Node == last.Node)}
	for _, grant := range a.Events {
		c := callOf(h, &grant)
		parts = append(parts, c.ending()+" "+c.fateOfWrite(h, last.Index))
	}
	return strings.Join(parts, "; ")
}

// stuckSymptom describes the first call that failed or met a fault.
func stuckSymptom(h *history.History, from time.Duration) string {
	for i := range h.Events {
		e := &h.Events[i]
		isCall := e.F == history.Acquire || e.F == history.TryAcquire || e.F == history.Release
		if !isCall || e.Type == history.Invoke || e.Time > from {
			continue
		}
		if c := callOf(h, e); e.Type != history.OK || c.wasHit || c.wasCancelled {
			return fmt.Sprint(e.F, e.Type, c.wasCancelled, c.write != nil, c.write == c.request)
		}
	}
	return string(anomaly.Stuck)
}

// inFlight is how close in time a fault has to be to a request to have hit it, its reply or the next one.
const inFlight = 10 * time.Millisecond

// call is a call of the lock that has returned.
type call struct {
	invocation, result *history.Event
	// request and write are the last of its machine during the call that a server has recorded; nil if there is none.
	request, write *history.Event
	// wasHit says that a fault came during the call, at its start or at one of its requests.
	wasHit       bool
	wasNotified  bool
	wasCancelled bool
}

func callOf(h *history.History, result *history.Event) call {
	c := call{invocation: result, result: result}
	var fault *history.Event
	for i := len(h.Events) - 1; i >= 0; i-- {
		e := &h.Events[i]
		if e.Index < result.Index && e.F == history.FaultApplied {
			fault = e
		}
		if e.Index >= result.Index || e.Node != result.Node {
			continue
		}
		c.wasHit = c.wasHit || fault != nil && e.Process != history.ProcessFault && fault.Time-e.Time <= inFlight
		switch {
		case e.Process == result.Process && e.Type == history.Invoke:
			c.invocation = e
			return c
		case e.F == history.FaultApplied:
			c.wasCancelled = c.wasCancelled || e.Fault.Kind == history.FaultCancelCall
		case e.F != history.Request || e.Aside || e.Command == "expire":
		case e.Command == "event":
			c.wasNotified = true
		case e.Effect != nil && len(e.Effect.Keys) > 0:
			c.write, c.request = cmp.Or(c.write, e), cmp.Or(c.request, e)
		default:
			c.request = cmp.Or(c.request, e)
		}
	}
	return c
}

// ending can tell more of a call on ZooKeeper, since the history has its reads too.
func (c call) ending() string {
	switch {
	case c.wasCancelled:
		return "cancelled"
	case tolerance.TimedOut(c.invocation.Wait, c.result.Time-c.invocation.Time):
		return "timed out"
	case c.result.Count > 1:
		return "re-acquired"
	case c.wasHit && (c.write == nil || c.write.Session != 0):
		return fmt.Sprint("hit ", c.wasNotified)
	case c.write == nil:
		return fmt.Sprint("wrote nothing ", c.request != nil)
	case c.request.Session != 0 && c.request.Command != "getChildren" && !c.wasNotified:
		return c.request.Command + c.request.Error
	}
	return "ordinary"
}

// fateOfWrite describes the next change, up to an event, of a key that the call has written.
func (c call) fateOfWrite(h *history.History, until int64) string {
	if c.write == nil {
		return ""
	}
	isOwn := func(k history.KeyState) bool {
		isSame := func(own history.KeyState) bool { return own.Key == k.Key }
		return !k.Aside && slices.ContainsFunc(c.write.Effect.Keys, isSame)
	}
	for i := range h.Events {
		e := &h.Events[i]
		if e.Index <= c.write.Index || e.Index > until {
			continue
		}
		if e.F == history.Request && e.Command == "expire" && e.Session == c.write.Session {
			return fmt.Sprint("session expired ", e.Index < c.result.Index)
		}
		if e.Effect == nil {
			continue
		}
		k := slices.IndexFunc(e.Effect.Keys, isOwn)
		if k < 0 || e.Node == c.write.Node && !e.Effect.Keys[k].Gone {
			continue
		}
		lease := h.Header.Lease - tolerance.Clock(h.Header.Lease)
		isLeaseOver := e.Time-c.write.Time >= lease
		hasPassed := func(clock history.Clock) bool { return clock.Passes(c.write.Time-1, lease) <= e.Time }
		endedEarly := !isLeaseOver && slices.ContainsFunc(h.Header.Clocks, hasPassed)
		return fmt.Sprint(e.Command, e.Node == c.write.Node, e.Effect.Keys[k].Created, e.Effect.Keys[k].Gone,
			isLeaseOver && e.Session == 0, endedEarly, isLastWriteOfGrant(h.Events[i:]))
	}
	return ""
}

// isLastWriteOfGrant reports whether the first of some events is a write after which its client simply acquires.
func isLastWriteOfGrant(events []history.Event) bool {
	for _, e := range events[1:] {
		if e.Node == events[0].Node && (e.ByClient() || e.F == history.Request) {
			return e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire)
		}
	}
	return false
}
