package runner

import (
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// dryRun makes a run of the case, with another plan, that is not checked.
func (c *testCase) dryRun(plan faults.Plan) *run {
	ahead := *c
	ahead.setup.Plan, ahead.setup.Trace, ahead.setup.BreakAt = plan, sim.HashOnly, nil
	ahead.policy.afterwards, ahead.policy.asserts = endThere, false
	return newRun(&ahead)
}

// winners counts the acquires of a dry run and their requests, by machine.
type winners struct {
	sent map[string][]requests.Request
	won  map[string]int64
}

// numberWinners replaces the winning requests of the plan by their numbers. Which request wins shows only when it has,
// since a lock that polls sends many. So a dry run goes up to the first that a fault waits for, and the next one has
// the fault there.
func (c *driver) numberWinners() error {
	for answered := true; answered && c.setup.Plan.Winning(); {
		c.setup.Plan = slices.Clone(c.setup.Plan)
		r := c.dryRun(c.setup.Plan)
		r.winners = &winners{sent: map[string][]requests.Request{}, won: map[string]int64{}}
		if err := r.execute(c.t).harnessError(); err != nil {
			return err
		}
		answered = r.answered
	}
	return nil
}

// harnessError is the error of a dry run, unless the run itself will report it as a verdict.
func (rec *recording) harnessError() error {
	if _, aborted := errors.AsType[*lockcode.Abort](rec.Outcome.Err); aborted || rec.Unsupported != "" {
		return nil
	}
	return rec.Outcome.Err
}

// sends takes note of a request.
func (f *winners) sends(request requests.Request) {
	if f != nil && request.Place > 0 && request.Call.Kind == faults.Acquire {
		f.sent[request.Client] = append(f.sent[request.Client], request)
	}
}

// noteWin gives the faults that wait for a successful acquire the number of its winning request.
func (r *run) noteWin(p *requests.Call) {
	f, plan := r.winners, r.setup.Plan
	if f == nil || r.answered {
		return
	}
	machine := p.Thread.Machine
	f.won[machine]++
	if p.Requests == 0 {
		return // a lock may let its holder in again, say, without asking the server
	}
	place := max(p.Winner, 1)
	call := int64(0) // the place of this acquire among those of the machine that have such a request
	for _, request := range f.sent[machine] {
		if request.Place == place {
			call++
		}
		if request.Call == p && request.Place == place {
			break
		}
	}
	for i := range plan {
		plan[i].When = slices.Clone(plan[i].When)
		for k := range plan[i].When {
			t := &plan[i].When[k]
			if t.Request == faults.Winning && string(t.Node) == machine && t.Nth == f.won[machine] {
				t.Request, t.Nth, r.answered = place, call, true
			}
		}
	}
}

// keepAcceptedName lifts the unusual name for a lock that grants nothing under it. A lock may well validate its name.
func (c *driver) keepAcceptedName() {
	if !slices.Contains(c.scenario.Conditions, plan.UnusualName) {
		return
	}
	granted := slices.ContainsFunc(c.dryRun(nil).execute(c.t).History.Events, func(e history.Event) bool {
		return e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire)
	})
	if !granted {
		lifted, _ := plan.Lift(plan.UnusualName, c.scenario, c.setup.Plan, c.entry.Lease)
		c.use(lifted)
	}
}

// findLockSlot runs a scenario without faults up to the lock's first write. The lock may add a prefix to its name, so
// only a run shows its slot.
func (c *driver) findLockSlot() (int, error) {
	r := c.dryRun(nil)
	backend := &redises{run: r, findsSlot: true}
	r.backend = backend
	if err := r.execute(c.t).harnessError(); err != nil {
		return 0, err
	}
	slot, _ := backend.cluster.FirstWrite()
	return slot, nil
}
