package warning

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
)

// Leftover is something that remains of a call or a hold long after its end.
type Leftover struct {
	Kind    LeftoverKind
	Machine string
	// What is the key, the node, or the command of the requests.
	What string
	// Origin is the index of the write that made the key, the node or the hold.
	Origin int64
	Seen   time.Duration
}

// LeftoverKind says what is left.
type LeftoverKind int

// The kinds of leftovers.
const (
	Key LeftoverKind = iota
	Node
	Watch
	Requests
)

var leftoverSentences = [...]string{
	Key:      "%s left the key %s without the TTL that it otherwise gets, and it was still there at %v",
	Node:     "%s still had the lock node %s at %v, long after its calls had returned",
	Watch:    "%s still watched %s at %v; that sequential node is gone, so the watch lasts as long as the connection",
	Requests: "%s still sent %s at %v for a hold that had ended several leases before",
}

func leftOnServer(w *workload) *checker.Violation { return w.leftover(Key, Node, Watch) }

// shownLeases is for how long after the end of a hold its counterexample follows the renewals.
const shownLeases = 2

func endlessRenewal(w *workload) *checker.Violation {
	v := w.leftover(Requests)
	if v != nil {
		v.Kind, v.To = findings.KindEndlessRenewal, max(v.To, min(v.To+shownLeases*w.Scenario.Lease, w.Sealed))
	}
	return v
}

// leftover shows the first one of some kinds, from its origin to the end of the calls that left it.
func (w *workload) leftover(kinds ...LeftoverKind) *checker.Violation {
	i := slices.IndexFunc(w.Leftovers, func(l Leftover) bool { return slices.Contains(kinds, l.Kind) })
	if i < 0 {
		return nil
	}
	l := w.Leftovers[i]
	events, from := []*history.Event{&w.Events[l.Origin-1]}, l.Origin
	for k := range w.Events {
		if e := &w.Events[k]; l.Kind == Watch && e.F == history.Request && e.Value == l.What {
			from = e.Index // the watch was set after the node's deletion
			if e.Node == l.Machine {
				events = append(events[:1], e)
			}
		}
	}
	for _, o := range w.operations {
		if o.invoke.Node != l.Machine || o.result.Index < from {
			continue
		}
		if events = append(events, o.invoke); o.returned() {
			events = append(events, o.result)
		}
		if !o.acquired() {
			break
		}
	}
	return w.incident(findings.KindLeftover, events, leftoverSentences[l.Kind], l.Machine, visible.Line(l.What),
		millis(l.Seen))
}

func skippedRelease(w *workload) *checker.Violation { return w.idleRelease(false) }

// cancelledUnlock has a name of its own because many locks have it, which would hide a skipped release.
func cancelledUnlock(w *workload) *checker.Violation {
	if w.Observed.KeptByCancel { // cancelled-release reports it
		return nil
	}
	v := w.idleRelease(true)
	if v != nil {
		v.Text = "after a cancellation, " + v.Text
	}
	return v
}

// idleRelease finds a release that left all keys of its hold to expire, with no fault in its way or with only a
// cancellation. On ZooKeeper that makes the lock stuck, and of a job it is a defect too.
func (w *workload) idleRelease(cancelled bool) *checker.Violation {
	if w.Header.Function() != "" || w.Scenario.Server != scenarios.RedisMachine || w.Header.Checks.SessionLease {
		return nil
	}
	var owners *ownership.Record
	holds := map[[2]int]operation{} // by process and slot
	for _, o := range w.operations {
		slot := [2]int{o.invoke.Process, o.invoke.Hold}
		if o.acquired() && o.result.Count == 1 {
			holds[slot] = o
		}
		hold, held := holds[slot]
		if !held || o.invoke.F != history.Release || o.invoke.Count > 0 || !o.returned() || w.wroteDuring(o) ||
			w.disturbed(o.result, impact.Cancels) || w.disturbed(o.result) != cancelled {
			continue
		}
		if owners == nil {
			owners = ownership.Of(w.History)
		}
		if kept := w.keptToExpiry(owners, hold, o); kept != nil {
			return w.incident(findings.KindLeftover, []*history.Event{o.invoke, o.result, hold.result},
				"the release of %s changed nothing on the server, which it could reach, and %s stayed for another %v",
				o.invoke.Node, visible.Line(kept.Taken().Key), millis(kept.End-o.result.Time))
		}
	}
	return nil
}

func (w *workload) wroteDuring(o operation) bool {
	for i := o.invoke.Index; i < o.result.Index; i++ {
		if e := &w.Events[i]; e.Effect != nil && !e.Aside && e.Node == o.invoke.Node {
			return true
		}
	}
	return false
}

// releasePart divides the lease into the time that a release in the background gets.
const releasePart = 4

// keptToExpiry returns one of the tenures of an acquire, if all of them outlasted its release by that time and then
// expired. If somebody acquires meanwhile, the keys were in nobody's way or were passed on among threads.
func (w *workload) keptToExpiry(owners *ownership.Record, acquire, release operation) (kept *ownership.Tenure) {
	machine, due := acquire.invoke.Node, release.result.Time+w.Header.Lease/releasePart
	for _, write := range owners.Kept(machine, int(acquire.invoke.Index-1), int(acquire.result.Index-1)) {
		kept = write.Tenure
		if kept == nil || kept.Ending != ownership.Expired || kept.End < due ||
			kept.Writes[len(kept.Writes)-1].Time >= release.invoke.Time {
			return nil
		}
	}
	if kept == nil || due > w.Scenario.Until+w.Scenario.Grace || // the recording ends then
		w.disturbed(&history.Event{Node: machine, Time: kept.End}, impact.Cancels) ||
		slices.ContainsFunc(w.operations, func(o operation) bool {
			return o.acquired() && o.invoke.Keys == acquire.invoke.Keys && o.result.Index > acquire.result.Index &&
				o.result.Count == 1 && o.result.Time < due
		}) {
		return nil
	}
	return kept
}
