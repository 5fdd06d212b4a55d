package plan

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// depths has for each step the number of critical sections around it.
func depths(p scenarios.Program) []int {
	all := make([]int, len(p.Steps))
	for i, step := range p.Steps {
		for k := i + 1; k < step.SkipTo; k++ {
			all[k]++
		}
	}
	return all
}

func anyStep(s *scenarios.Scenario, meets func(step scenarios.Step, depth int) bool) bool {
	for _, p := range s.Programs { // order-free: it is asked whether there is one
		for i, depth := range depths(p) {
			if meets(p.Steps[i], depth) {
				return true
			}
		}
	}
	return false
}

// works reports whether a step passes time in a critical section.
func works(step scenarios.Step, depth int) bool {
	return depth > 0 && (step.Verb == scenarios.Work || step.Verb == scenarios.Lead || step.Verb == scenarios.Wait)
}

func worksFor(s *scenarios.Scenario, span time.Duration) bool {
	return anyStep(s, func(step scenarios.Step, depth int) bool { return works(step, depth) && step.For.Max >= span })
}

// setWork changes the length of every step that works.
func setWork(s *scenarios.Scenario, change func(sim.Range) sim.Range) {
	for name, p := range s.Programs { // order-free: each program is changed by itself
		p.Steps = slices.Clone(p.Steps)
		for i, depth := range depths(p) {
			if step := &p.Steps[i]; works(*step, depth) {
				step.For = change(step.For)
			}
		}
		s.Programs[name] = p
	}
}

func hasThreads(s *scenarios.Scenario) bool { return len(s.Programs) > s.Clients }

func mostThreads(s *scenarios.Scenario) (most int) {
	for i := 1; i <= s.Clients; i++ {
		most = max(most, len(s.ThreadsOf(scenarios.Client(i))))
	}
	return most
}

// addThread gives the client that faults aim at a second thread, unless some client has one.
func addThread(d *draft) {
	if !hasThreads(d.Scenario) {
		d.Programs[client+"/2"] = d.Programs[client]
	}
}

func dropThreads(s *scenarios.Scenario) {
	maps.DeleteFunc(s.Programs, func(name string, _ scenarios.Program) bool { return strings.Contains(name, "/") })
}

func reenters(step scenarios.Step, depth int) bool {
	return step.Verb == scenarios.Nest || step.SkipTo > 0 && depth > 0
}

// canShareHandle excludes what a handle cannot tell from the call of another thread, a re-entry or a repeated release,
// and the readers and keys that it would have to keep apart.
func canShareHandle(s *scenarios.Scenario) bool {
	return !anyStep(s, func(step scenarios.Step, depth int) bool {
		return reenters(step, depth) || step.Again || step.Read || step.Keys != "" ||
			step.Verb == scenarios.Downgrade || step.Verb == scenarios.Gather
	})
}

// givesUp reports whether an acquire can be abandoned while the lock is taken.
func givesUp(s *scenarios.Scenario) bool {
	return anyStep(s, func(step scenarios.Step, depth int) bool {
		return (depth == 0 || step.Keys != "") && (step.Verb == scenarios.Try || step.Timed && step.For.Min < s.Until)
	})
}

// pace makes each endless program pause for some time in a round, so that a run that lasts for many leases stays cheap.
func pace(s *scenarios.Scenario, longest time.Duration) {
	for name, p := range s.Programs { // order-free: each program is changed by itself
		if p.Rounds == 0 {
			p.Steps = append(slices.Clip(p.Steps), scenarios.Step{Verb: scenarios.Wait, For: sim.Range{Max: longest}})
			s.Programs[name] = p
		}
	}
}
