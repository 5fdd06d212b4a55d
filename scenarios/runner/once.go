package runner

import (
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/internal/lockkeys"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// This file is about jobs that do their work once and then return early, such as a handler whose order is paid.

// onlyCall returns the requests of a job's first call, if the next call does not work. Otherwise it returns nil.
func (x *keyExperiment) onlyCall() plan.WorkingCall {
	if !x.policy.options.Remembers {
		return nil
	}
	r := x.newRun(lockkeys.Setting{})
	if r == nil {
		return nil
	}
	scenario, err := plan.SecondCall(x.scenario, x.entry)
	if err != nil {
		x.err = err
		return nil
	}
	r.use(scenario)
	first, second := entryOf(r, plan.Actor), entryOf(r, plan.Rival)
	r.steps = &stepLog{}
	r.enough = func() bool { return r.steps.full() || second() != nil }
	if x.execute(r); first() == nil || second() != nil || r.steps.full() {
		return nil
	}
	call := plan.WorkingCall{}
	for request := range r.steps.counts { // order-free: a maximum
		call[request.role] = max(call[request.role], request.place)
	}
	return call
}

// isAimed reports whether the scenario adapts to a job that works only once, and this is such a job.
func (c *testCase) isAimed() bool { return c.scenario.Aim && c.footprint.onlyCall != nil }

// aim moves the drawn faults to the call that works.
func (c *testCase) aim() {
	if c.isAimed() && !c.setup.FixedPlan {
		c.setup.Plan = c.footprint.onlyCall.Aim(c.scenario, c.setup.Plan, c.setup.Seed)
	}
}

// noteReturn dismisses a client of an aimed run once nothing is left to do: the work is done, the faults are over, the
// lock is free, and its calls have skipped as often as the scenario settles.
func (c *client) noteReturn(call *functionCall, err error) {
	r, s := c.run, c.run.scenario
	if every := r.entry.Guarantees.Job.Every; !r.isAimed() || s.Settle == 0 || every > 0 && every < s.Until {
		return
	}
	r.workIsDone = r.workIsDone || call.workSucceeded && err == nil
	faultsAreOver := r.world.Now() >= min(r.settling.lastEnd-s.Lease, s.Heal)
	if !r.workIsDone || !faultsAreOver || call.enteredStandIn || len(r.lockState()) > 0 {
		c.turns.calm = 0
	} else if c.turns.calm++; c.turns.calm >= int64(s.Settle) {
		c.turns.dismissed.Store(true)
	}
}

// markReturn says in the return of a call whether it has had nothing to do with the lock.
func (r *run) markReturn(call *functionCall, e *history.Event) {
	e.Aside = r.policy.options.MaySkip && r.footprint.known() && call.lockRequests == 0
}
