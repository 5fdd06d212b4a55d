package search

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/strategy"
	"github.com/picklock-dev/picklock/sim"
)

// settle takes from the seed what can be taken: each span of a program becomes the one that it was, and all messages
// take the same time. Where the violation needs more than that, it looks for other spans, drawn by other seeds, and
// else leaves the messages to the seed.
func (r *shrinking) settle() {
	if r.best.settled() {
		return
	}
	before, size := r.best, r.size
	written := r.writtenDown(r.best)
	if written == nil {
		return
	}
	latency := plainLatency(r.best.Scenario.Latency)
	bare := written.fixSpans()
	bare.Scenario.Latency, bare.Decisions = sim.Fixed(latency), nil
	if r.try(bare) || r.settleSpans(latency) {
		return
	}
	r.best, r.size = before, size
	rest := written.fixSpans()
	rest.Decisions = before.Decisions
	r.try(rest)
}

// writtenDown is a candidate that decides everything as it came; nil when it cannot be run.
func (r *shrinking) writtenDown(c *candidate) *candidate {
	if r.enough() {
		return nil
	}
	setup := c.Setup
	setup.Everything = true
	outcome, err := r.spend(setup)
	if err != nil {
		return nil
	}
	written := c.clone()
	written.Decisions = outcome.Decisions
	return written
}

// settleSpans gives all messages one time and looks for a seed whose spans show the violation then.
func (r *shrinking) settleSpans(latency time.Duration) bool {
	const settleSeeds = 60
	for seed := uint64(1); seed <= settleSeeds; seed++ {
		c := r.best.clone()
		c.Scenario.Latency, c.Decisions, c.Seed = sim.Fixed(latency), nil, seed
		if !r.try(c) {
			continue
		}
		if written := r.writtenDown(c); written != nil {
			bare := written.fixSpans()
			bare.Decisions = nil
			if r.try(bare) {
				return true
			}
		}
	}
	return false
}

// plainLatency is the latency of all messages of a settled network: a millisecond, or else the roundest that is drawn.
func plainLatency(r sim.Range) time.Duration {
	if r.Min <= time.Millisecond && time.Millisecond <= r.Max {
		return time.Millisecond
	}
	return roundest(r.Min, r.Max)
}

// fixSpans gives each waiting and working step the time that it took, where it took one only, and takes these decisions
// away.
func (c *candidate) fixSpans() *candidate {
	d := c.clone()
	fixed := map[string]bool{}
	for _, name := range scenarios.ProgramNames(d.Scenario.Programs) {
		p := d.Scenario.Programs[name]
		p = unrolled(p)
		p.Steps = slices.Clone(p.Steps)
		count := map[scenarios.Verb]int{}
		for i, step := range p.Steps {
			if step.Verb == scenarios.Run {
				step.Verb = scenarios.Work // as its decisions call it
			}
			if step.Verb != scenarios.Wait && step.Verb != scenarios.Work {
				continue
			}
			count[step.Verb]++
			address := fmt.Sprintf("%s %s #%d takes ", name, step.Verb, count[step.Verb])
			for _, decision := range c.Decisions {
				if text := decision.String(); strings.HasPrefix(text, address) {
					p.Steps[i].For = sim.Fixed(decision.Takes)
					fixed[text] = true
				}
			}
			if p.Steps[i].For.Min != p.Steps[i].For.Max { // it was not reached
				p.Steps[i].For = sim.Fixed(p.Steps[i].For.Min)
			}
		}
		d.Scenario.Programs[name] = p
	}
	d.Decisions = slices.DeleteFunc(d.Decisions, func(d strategy.Decision) bool { return fixed[d.String()] })
	return d
}

// unrolled writes the rounds of a program out, where they are few.
func unrolled(p scenarios.Program) scenarios.Program {
	const most = 40
	if p.Rounds < 2 || p.Rounds*len(p.Steps) > most {
		return p
	}
	long := scenarios.Program{Rounds: 1}
	for range p.Rounds {
		long.Steps = append(long.Steps, p.Steps...)
	}
	_ = long.Link() // each round is balanced
	return long
}
