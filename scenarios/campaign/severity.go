package campaign

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/repair"
	"github.com/picklock-dev/picklock/internal/explain/severity"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// assess records how bad a seed is, and the clues to its repair. v is the violation that gave it its name.
func (d *Defect) assess(outcome *runner.Outcome, v checker.Violation) {
	tl, facts := outcome.Timeline, []cause.Clause(nil)
	if outcome.Evidence != nil {
		data := cause.Join(tl, tl.Header.Lock, outcome.Evidence)
		facts = data.Explain(v).Clauses
		d.Clues = repair.CluesOf(data, v, facts)
	}
	counts := func(p checker.Property) bool { return slices.Contains(d.Properties, p) }
	d.Severity = severity.Of(tl.History, v, facts, cause.Candidates(outcome.Verdicts, counts, cause.MostCandidates))
	d.Severity = withPrecondition(d.Severity, tl.History, outcome.Plan, cause.StateTime(v))
}

// faultNouns words the kinds of faults. The others are "a fault".
var faultNouns = map[faults.Kind]string{
	faults.Crash: "a crash", faults.Restart: "a restart", faults.Pause: "a pause", faults.Stall: "a stall",
	faults.LoseRequest: "a lost request", faults.LoseReply: "a lost reply", faults.LoseEvent: "a lost notification",
	faults.DelayRequest: "a delay", faults.DelayReply: "a delay", faults.DelayEvent: "a delay", faults.Slow: "a slow link",
	faults.Cut: "a partition", faults.Down: "an outage", faults.FailOver: "a failover", faults.RollBack: "a rollback",
	faults.ExpireSession: "an expired session", faults.Evict: "an evicted key", faults.RemovePath: "a removed key",
	faults.Loading: "an error reply", faults.Busy: "an error reply", faults.OutOfMemory: "an error reply",
	faults.FailScript: "an error reply", faults.StarveTimers: "a timer delay", faults.ReorderTimers: "a timer delay",
}

// withPrecondition adds what had gone wrong in a run by a time.
func withPrecondition(s severity.Severity, h *history.History, plan faults.Plan, by time.Duration) severity.Severity {
	injected, failedCall := disturbances(h, plan, by)
	severe := slices.DeleteFunc(slices.Clone(injected), func(f faults.Fault) bool { return !isSevere(f, h.Header.Lease) })
	switch {
	case len(severe) > 0:
		worst := slices.MaxFunc(severe, func(a, b faults.Fault) int { return cmp.Compare(lengthOf(a), lengthOf(b)) })
		s.Needs, s.Fault, s.Length, s.Among = severity.SevereFault, nounOf(worst), lengthOf(worst), len(injected) > 1
	case len(injected) > 1:
		s.Needs, s.Fault = severity.SeveralFaults, "several faults"
	case len(injected) == 1:
		s.Needs, s.Fault = severity.OneFault, nounOf(injected[0])
	case failedCall != "":
		s.Needs, s.Fault = severity.FailedCall, failedCall
	default:
		s.Needs = severity.NoFault
	}
	return s
}

func nounOf(f faults.Fault) string {
	if f.Kind.SetsClock() {
		return "a clock error"
	} else if f.Empty {
		return "a restart without data"
	}
	return cmp.Or(faultNouns[f.Kind], "a fault")
}

func lengthOf(f faults.Fault) time.Duration {
	if f.Kind == faults.ClockUnit {
		return 0
	}
	return max(f.For, f.By.Abs())
}

// disturbances lists the faults that were injected by a time, and words the first call that was made to fail. A fault
// that hits several servers at once is listed once, and so is a crash with its restart.
func disturbances(h *history.History, plan faults.Plan, by time.Duration) (injected []faults.Fault, failedCall string) {
	planned := map[string]faults.Fault{}
	for _, f := range plan {
		planned[f.String()] = f
	}
	crashed, last := map[string]bool{}, time.Duration(-1)
	for i := 0; i < len(h.Events) && h.Events[i].Time <= by; i++ {
		e := &h.Events[i]
		switch f, isPlanned := planned[e.Command]; {
		case e.F == history.Release && e.Command == history.WorkFailed:
			failedCall = cmp.Or(failedCall, "a failed call")
		case e.F == history.Stop:
			failedCall = "a request to stop"
		case e.F == history.FaultApplied && e.Fault.Kind == history.FaultFailOver: // its text has the new primary
			injected = append(injected, faults.Fault{Kind: faults.FailOver})
		case e.F != history.FaultApplied || !isPlanned:
		case f.Kind == faults.CancelCall || f.Kind == faults.CancelCaller:
			failedCall = cmp.Or(failedCall, "a cancelled call")
		case f.Kind == faults.Restart && !f.Empty && crashed[e.Node]:
		case e.Time == last && f.Kind == injected[len(injected)-1].Kind:
		default:
			injected, last, crashed[e.Node] = append(injected, f), e.Time, f.Kind == faults.Crash
		}
	}
	return injected, failedCall
}

// Waives reports whether a variant of a defect is below the level from which the row fails.
func (row *Row) Waives(d Defect) bool { return d.Severity.Below(row.FailOn) }
