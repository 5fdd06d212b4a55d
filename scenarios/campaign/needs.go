package campaign

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/faultkind"
	"github.com/picklock-dev/picklock/scenarios"
)

// failedRun is what a defect's needs are derived from. log may be nil.
type failedRun struct {
	*history.History

	plan faults.Plan
	log  *evidence.Log
}

// setNeeds says what had to go wrong for a violation, both for the defect's level and for its entry. A fault counts if
// it began in time and reached a server or a client that was involved.
func (d *Defect) setNeeds(r failedRun, v checker.Violation) {
	all, _ := impact.Of(r.History, isClient)
	by := cause.StateTime(v)
	d.Severity, d.Needs = r.classify(d.Severity, all.Until(by).ReachingAny(r.involved(v, by)), by)
	_, d.Injected = r.classify(d.Severity, all, impact.Never)
}

// isClient also knows a client that never makes a call, which the history does not.
func isClient(machine string) bool {
	number, _ := strconv.Atoi(strings.TrimPrefix(machine, "c"))
	return machine == scenarios.Client(number)
}

// involved returns the clients that can have had a part in a violation by a time. An overlap takes an action, so a
// client that only read or was refused has no part in one. Other violations can come from what a client failed to do.
func (r failedRun) involved(v checker.Violation, by time.Duration) map[string]bool {
	anyCall := r.log == nil || v.Kind != findings.KindOverlap && v.Kind != findings.KindTwoLeaders
	clients := map[string]bool{}
	for _, machine := range v.Nodes {
		clients[machine] = true
	}
	for i := 0; i < len(r.Events) && r.Events[i].Time <= by; i++ {
		if e := &r.Events[i]; e.ByClient() && (anyCall && e.Type == history.Invoke || e.F == history.Access) {
			clients[e.Node] = true
		}
	}
	for i := 0; r.log != nil && i < len(r.log.Entries); i++ {
		if e := &r.log.Entries[i]; e.Sent <= by && (anyCall || len(e.Changes)+len(e.Topics) > 0) {
			clients[e.Client] = true
		}
	}
	return clients
}

// classify gives a severity the precondition that some faults amount to, and also words that as an entry does.
func (r failedRun) classify(s severity.Severity, impacts impact.List, by time.Duration) (severity.Severity, string) {
	injected := r.distinct(impacts)
	severe := slices.DeleteFunc(slices.Clone(injected), func(f injectedFault) bool { return !f.isSevere(r.Header.Lease) })
	switch {
	case len(severe) > 0:
		worst := slices.MaxFunc(severe, func(a, b injectedFault) int { return cmp.Compare(a.size, b.size) })
		s.Needs, s.Fault, s.Length, s.Among = severity.SevereFault, worst.noun(), worst.size, len(injected) > 1
		return s, accepted.NeedsSevereFault
	case len(injected) > 1:
		s.Needs, s.Fault = severity.SeveralFaults, "several faults"
	case len(injected) == 1:
		s.Needs, s.Fault = severity.OneFault, injected[0].noun()
	case len(impacts) > 0 && !impacts.Has(isCancellation) && r.failedCall(by) == "":
		s.Needs, s.Fault = severity.Preemption, "only a preemption"
	case len(impacts) > 0:
		s.Needs, s.Fault = severity.FailedCall, cmp.Or(r.failedCall(by), "a cancelled call")
	default:
		if s.Needs, s.Fault = severity.NoFault, r.failedCall(by); s.Fault != "" {
			s.Needs = severity.FailedCall
		}
		return s, accepted.NeedsNoFault
	}
	return s, accepted.NeedsFault
}

// failedCall words what the workload had done to a call by a time; "" if nothing.
func (r failedRun) failedCall(by time.Duration) (words string) {
	for i := 0; i < len(r.Events) && r.Events[i].Time <= by; i++ {
		if e := &r.Events[i]; e.F == history.Stop {
			return "a request to stop"
		} else if e.F == history.Release && e.Command == history.WorkFailed {
			words = "a failed call"
		}
	}
	return words
}

func isCancellation(i impact.Impact) bool { return i.Effect == impact.Cancels }

// longestPreemption is the period for which Linux, by default, throttles a container that has used up its CPU quota.
const longestPreemption = 100 * time.Millisecond

// distinct leaves out cancellations and preemptions. Faults of one kind in one instant count once, as the cuts of a
// partition do. So does a crash with its restart, and a longer stall however often a thread reaches its line.
func (r failedRun) distinct(impacts impact.List) (all []injectedFault) {
	crashed, last := map[string]bool{}, time.Duration(-1)
	stalled := map[string]bool{}
	for _, i := range impacts {
		text := r.Events[i.Position].Command
		switch f := r.faultOf(i); {
		case isCancellation(i), stalled[text]:
		case f.kind == faults.Stall && f.size <= min(longestPreemption, r.Header.Lease/10):
		case f.kind == faults.Restart && !f.empty && crashed[i.Machine]:
		case len(all) > 0 && i.From == last && f.kind == all[len(all)-1].kind:
			same := &all[len(all)-1]
			same.size, same.empty = max(same.size, f.size), same.empty || f.empty
		default:
			all, last, crashed[i.Machine] = append(all, f), i.From, f.kind == faults.Crash
			stalled[text] = f.kind == faults.Stall
		}
	}
	return all
}

// injectedFault is a fault with the size that it really had.
type injectedFault struct {
	kind  faults.Kind
	size  time.Duration
	empty bool // a restart without data
}

func (r failedRun) faultOf(i impact.Impact) injectedFault {
	if i.Kind == history.FaultFailOver { // its event names the new primary, and the plan may not
		return injectedFault{kind: faults.FailOver}
	}
	f := injectedFault{size: i.Size()}
	if k := slices.Index(r.Header.Plan, r.Events[i.Position].Command); k >= 0 && k < len(r.plan) {
		f.kind, f.empty = r.plan[k].Kind, r.plan[k].Empty
	}
	return f
}

// isSevere reports whether a fault can cost a living holder its lease.
func (f injectedFault) isSevere(lease time.Duration) bool {
	losesData := f.empty || faultkind.Of(f.kind).Has(faultkind.LosesWrites)
	return losesData || f.kind.Has(faults.EndsLeases) || f.kind.SetsClock() || f.size >= lease
}

func (f injectedFault) noun() string {
	if f.empty {
		return "a restart without data"
	}
	return cmp.Or(faultkind.Of(f.kind).Noun, "a fault")
}
