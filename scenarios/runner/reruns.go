package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

// rerunWithoutClockFaults repeats a traced case without its clock faults if a cause suspects one, and adds the result
// to the evidence. No cause blames a clock without that result.
func (c *driver) rerunWithoutClockFaults(o *Outcome) {
	without := *c
	without.setup.Plan = slices.DeleteFunc(slices.Clone(c.setup.Plan), func(f faults.Fault) bool {
		return f.Kind.SetsClock()
	})
	if len(without.setup.Plan) == len(c.setup.Plan) || c.setup.BreakAt != nil {
		return
	}
	excused := !o.HasViolation()
	if _, suspected := o.Shapes(excused); !suspected {
		return
	}
	without.setup.Exchanges = false
	rec := without.record()
	without.check(rec)
	rerun := without.withProbeCalls(rec).Outcome
	if rerun.Err == nil && rerun.Evidence != nil {
		shapes, _ := rerun.Shapes(excused)
		o.Evidence.WithoutClockFaults = &evidence.Rerun{Shapes: shapes}
	}
}

// rerunWithoutStalls repeats a traced case that has failed without its stalls, and adds the result to the evidence.
// No cause blames a stall without that result.
func (c *driver) rerunWithoutStalls(o *Outcome) {
	if o.Err != nil || o.Evidence == nil || !cause.MayBlameStalls(o.Evidence) || !o.HasViolation() ||
		c.setup.BreakAt != nil {
		return
	}
	without := *c
	without.replacesFaulty = true
	without.setup.Plan = slices.DeleteFunc(slices.Clone(c.setup.Plan), func(f faults.Fault) bool {
		return f.Kind == faults.Stall
	})
	without.setup.Trace, without.setup.Exchanges, without.setup.Unrecovered = sim.HashOnly, false, false
	o.Evidence.PassesWithoutStalls = without.decide().Outcome.Passes()
}

// rerunWithLiveContexts repeats a traced case that has failed without ending the context of any acquire, and adds the
// result to the evidence. No cause blames a context without that result.
func (c *driver) rerunWithLiveContexts(o *Outcome) {
	if !c.rules.onlyExclusion || o.Err != nil || o.Evidence == nil || !o.HasViolation() || c.setup.BreakAt != nil {
		return
	}
	live := *c
	live.keepsContexts, live.setup.Trace, live.setup.Exchanges = true, sim.HashOnly, false
	o.Evidence.PassesWithLiveContexts = live.decide().Outcome.Passes()
}

// citeWarnings adds the lock's source line to the warnings about a request or a call. Only a traced run knows it, so
// the run is repeated for each of them.
func (c *driver) citeWarnings(rec *recording) {
	for i := range rec.Warnings {
		w := &rec.Warnings[i]
		if w.Site == (warning.Site{}) {
			continue
		}
		again := c.testCase
		again.setup.Trace, again.setup.BreakAt, again.policy.afterwards = sim.Full, nil, endThere
		again.evidenceAt = w.Site.At + 1
		w.Cite(newRun(&again).execute(c.t).Outcome.Evidence)
	}
}

// warnOfOldState makes a violation the scenario's warning, if the same run on a new server has none of its kind.
// Any other violation does not need the old state, and fails the run.
func (c *driver) warnOfOldState(rec *recording) {
	o := rec.Outcome
	if !plan.OnlyWarns(c.scenario) || o.Err != nil {
		return
	}
	rec.Warnings, o.Incidents = nil, nil // the old state may have caused these too, and the leaks
	o.DropLeaks()
	if checker.Overall(o.Verdicts) != checker.Violated {
		return
	}
	control := *c
	control.setup.Plan, control.setup.BreakAt = plan.WithoutOldState(c.scenario, c.setup.Plan), nil
	fresh := control.decide().Outcome
	if fresh.Err != nil {
		return
	}
	anyway := cause.Candidates(fresh.Verdicts, nil, 0)
	needsOldState := func(v checker.Violation) bool {
		return !slices.ContainsFunc(anyway, func(other cause.Violated) bool { return other.Violation.Kind == v.Kind })
	}
	for _, v := range cause.Candidates(o.Verdicts, nil, 0) {
		if incident := v.Violation; needsOldState(incident) {
			incident.Text = c.oldState() + ", " + incident.Text
			rec.Raise(c.scenario.Warning, incident, incident.Text)
			break
		}
	}
	o.Withdraw(needsOldState)
}
