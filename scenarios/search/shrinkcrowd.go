package search

import (
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
)

// crowd is the number of clients above which there is no budget for removing them one by one.
const crowd = 8

// dropCrowd removes, in halves, the clients that neither the violation nor a fault names. It comes first, since it
// makes all further runs cheap.
func (r *shrinking) dropCrowd() {
	if r.best.Scenario.Clients <= crowd {
		return
	}
	var bystanders []string
	for i := 1; i <= r.best.Scenario.Clients; i++ {
		machine := scenarios.Client(i)
		mentions := func(f faults.Fault) bool { return slices.Contains(f.Mentions(), faults.NodeRef(machine)) }
		if !slices.Contains(r.violators, machine) && !slices.ContainsFunc(r.best.Plan, mentions) && !r.best.isIdle(machine) {
			bystanders = append(bystanders, machine)
		}
	}
	minimize(len(bystanders), func(kept []int) bool {
		if r.enough() {
			return false
		}
		c, remaining := r.best.clone(), pick(bystanders, kept)
		for _, machine := range bystanders {
			if !slices.Contains(remaining, machine) {
				c.makeIdle(machine)
			}
		}
		if !r.try(c) {
			return false
		}
		bystanders = remaining
		return true
	})
	r.dropIdleCrowd()
}

// dropIdleCrowd removes the idle machines all at once: the last ones, and then those whose names others must take.
func (r *shrinking) dropIdleCrowd() {
	if r.best.Scenario.Clients <= crowd {
		return
	}
	r.try(r.best.withoutIdleTail())
	c := r.best.withoutIdleTail()
	for i := 1; i < c.Scenario.Clients; i++ {
		if machine := scenarios.Client(i); c.isIdle(machine) {
			c = c.without(machine).rename(scenarios.Client(c.Scenario.Clients), machine).withoutIdleTail()
		}
	}
	if c.Scenario.Clients < r.best.Scenario.Clients {
		r.tryAny(c)
	}
}

func (c *candidate) withoutIdleTail() *candidate {
	d := c.clone()
	for d.Scenario.Clients > 1 && d.isIdle(scenarios.Client(d.Scenario.Clients)) {
		d = d.without(scenarios.Client(d.Scenario.Clients))
	}
	return d
}

func (c *candidate) isIdle(machine string) bool {
	return idle(c.Scenario.Programs[machine]) && len(c.Scenario.ThreadsOf(machine)) == 1
}

func (c *candidate) makeIdle(machine string) {
	for _, thread := range c.Scenario.ThreadsOf(machine) {
		delete(c.Scenario.Programs, thread)
	}
	c.Scenario.Programs[machine] = idleProgram
}
