package plan

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
)

// The settings of the conditions under which a workload uses more of a lock than acquire and release.

// section is an outermost acquire, its release and the steps between them.
type section []scenarios.Step

// inside adds steps after the acquire and before the release.
func (s section) inside(first, last []scenarios.Step) section {
	return slices.Concat(s[:1], first, s[1:len(s)-1], last, s[len(s)-1:])
}

// changeSections replaces each outermost section of each program.
func changeSections(s *scenarios.Scenario, change func(section) section) {
	for _, name := range scenarios.ProgramNames(s.Programs) {
		p, steps := s.Programs[name], []scenarios.Step(nil)
		for i := 0; i < len(p.Steps); i = max(i+1, p.Steps[i].SkipTo) {
			if end := p.Steps[i].SkipTo; end > 0 {
				steps = append(steps, change(slices.Clone(p.Steps[i:end]))...)
			} else {
				steps = append(steps, p.Steps[i])
			}
		}
		s.Programs[name] = linked(p, steps)
	}
}

func linked(p scenarios.Program, steps []scenarios.Step) scenarios.Program {
	if p.Steps = steps; len(steps) == 0 {
		p.Steps, p.Rounds = []scenarios.Step{{Verb: scenarios.Wait}}, 1
	}
	if err := p.Link(); err != nil {
		panic("a condition has made an invalid program: " + err.Error()) // the tests apply each to every workload
	}
	return p
}

// changeSteps replaces each step, or drops it if change returns false.
func changeSteps(s *scenarios.Scenario, change func(*scenarios.Step) (kept bool)) {
	for _, name := range scenarios.ProgramNames(s.Programs) {
		var steps []scenarios.Step
		for _, step := range s.Programs[name].Steps {
			if change(&step) {
				steps = append(steps, step)
			}
		}
		s.Programs[name] = linked(s.Programs[name], steps)
	}
}

func having(is func(scenarios.Step) bool) func(*scenarios.Scenario) bool {
	return func(s *scenarios.Scenario) bool {
		return anyStep(s, func(step scenarios.Step, _ int) bool { return is(step) })
	}
}

func hasVerb(verb scenarios.Verb) func(*scenarios.Scenario) bool {
	return having(func(step scenarios.Step) bool { return step.Verb == verb })
}

func dropVerb(verb scenarios.Verb) func(*scenarios.Scenario, time.Duration) {
	return func(s *scenarios.Scenario, _ time.Duration) {
		changeSteps(s, func(step *scenarios.Step) bool { return step.Verb != verb })
	}
}

func addQueries(d *draft) {
	changeSections(d.Scenario, func(s section) section {
		query := []scenarios.Step{{Verb: scenarios.Query, Keys: s[0].Keys}}
		return slices.Concat(query, s.inside(nil, query), query)
	})
}

// changeAcquires changes the first acquire of the workload, and every other one with even odds.
func (d *draft) changeAcquires(change func(*scenarios.Step)) {
	first := true
	changeSteps(d.Scenario, func(step *scenarios.Step) bool {
		if step.SkipTo > 0 && (first || d.stream.Chance(1, 2)) {
			change(step)
			first = false
		}
		return true
	})
}

func addLeases(d *draft) {
	d.changeAcquires(func(step *scenarios.Step) { step.Lease = max(d.lock.lease/2, time.Millisecond) })
}

func addPermits(d *draft) {
	d.changeAcquires(func(step *scenarios.Step) { step.Permits = int(d.stream.Between(2, int64(d.lock.Permits))) })
}

func addDowngrades(d *draft) {
	wait := d.leases(100, 100)
	changeSections(d.Scenario, func(s section) section {
		if s[0].Read || slices.ContainsFunc(s, func(step scenarios.Step) bool { return step.Verb == scenarios.Downgrade }) {
			return s
		}
		read := []scenarios.Step{
			{Verb: scenarios.Lock, Read: true, Keys: s[0].Keys, For: wait, Timed: true}, {Verb: scenarios.Unlock},
		}
		return s.inside(read[:2*d.stream.Between(0, 1)],
			[]scenarios.Step{{Verb: scenarios.Downgrade, For: wait}, {Verb: scenarios.Work, For: d.leases(2, 40)}})
	})
}

func addKeys(d *draft) {
	changeSteps(d.Scenario, func(step *scenarios.Step) bool {
		if step.Keys == "" && (step.SkipTo > 0 || step.Verb == scenarios.Query) {
			step.Keys = "a"
		}
		return true
	})
	changeSections(d.Scenario, func(s section) section {
		return s.inside([]scenarios.Step{{Verb: scenarios.Gather, Levels: [2]int64{1, 4}, For: d.leases(1, 20)}}, nil)
	})
}
