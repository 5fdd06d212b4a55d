package runner

import (
	"errors"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// Which request of an acquire wins the lock shows only when it has: a lock that polls sends many. So a plan with a
// fault that waits for a winning request is run up to the first of them without that fault. The same run again, now
// with the number of the request, comes to the same point and has the fault there.

// foresight finds the first winning request that a plan waits for.
type foresight struct {
	plan  faults.Plan
	sent  map[string][]requests.Request // requests to acquire, by machine
	won   map[string]int64              // successful acquires, by machine
	found bool
}

// foresee replaces the winning requests of the plan by their numbers, as far as the run comes to them.
func (c *testCase) foresee(t *testing.T) (faults.Plan, error) {
	plan := slices.Clone(c.setup.Plan)
	for plan.Winning() {
		r := c.rehearsal(plan)
		if err := r.execute(t).harnessError(); err != nil {
			return nil, err
		}
		if !r.foresight.found {
			break
		}
	}
	return plan, nil
}

// harnessError is the error of a rehearsal, unless the run itself will report it as a verdict.
func (rec *recording) harnessError() error {
	if _, aborted := errors.AsType[*lockcode.Abort](rec.outcome.Err); aborted || rec.unsupported != "" {
		return nil
	}
	return rec.outcome.Err
}

// sends takes note of a request.
func (f *foresight) sends(request requests.Request) {
	if f != nil && request.Place > 0 && request.Call.Kind == faults.Acquire {
		f.sent[request.Client] = append(f.sent[request.Client], request)
	}
}

// wins takes note of an acquire that succeeded, and gives the faults that wait for it the number of its winning
// request.
func (f *foresight) wins(p *requests.Call) {
	if f == nil || f.found {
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
	for i := range f.plan {
		f.plan[i].When = slices.Clone(f.plan[i].When)
		for k := range f.plan[i].When {
			t := &f.plan[i].When[k]
			if t.Request == faults.Winning && string(t.Node) == machine && t.Nth == f.won[machine] {
				t.Request, t.Nth, f.found = place, call, true
			}
		}
	}
}
