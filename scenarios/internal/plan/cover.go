package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// combination is a row of the covering array.
type combination struct {
	workload   *scenarios.Scenario
	fault      row // zero = the case has no faults at all
	conditions []*condition
}

// pair is a condition with a workload, a fault or another condition, by their names. Workloads are also paired with
// noFault.
type pair [2]string

const noFault = "no fault"

func (r row) name() string {
	if r == (row{}) {
		return noFault
	}
	return r.fault + [...]string{"", " before", " after"}[r.moment]
}

func (c combination) admits(next *condition) bool {
	return (next.faults == nil || c.fault != row{}) && (c.workload == nil || next.fitsTo(c.workload)) &&
		!slices.Contains(c.conditions, next) && !slices.ContainsFunc(c.conditions, next.excludes)
}

func (c combination) with(next *condition) combination {
	c.conditions = append(slices.Clip(c.conditions), next)
	return c
}

func (c combination) pairs() (all []pair) {
	if c.workload != nil && c.fault == (row{}) {
		all = append(all, pair{noFault, "workload " + c.workload.Name})
	}
	for i, one := range c.conditions {
		if all = append(all, pair{one.name, c.fault.name()}); c.workload != nil {
			all = append(all, pair{one.name, "workload " + c.workload.Name})
		}
		for _, other := range c.conditions[:i] {
			all = append(all, pair{min(one.name, other.name), max(one.name, other.name)})
		}
	}
	return all
}

// covering builds an array in which every applicable pair occurs.
type covering struct {
	workloads  []*scenarios.Scenario
	faults     []row
	conditions []*condition
	stream     *sim.Stream

	cases   []combination
	covered map[pair]bool
}

// build returns at least size cases, in a random order. Two cases for each fault share the conditions between them,
// each workload gets one without faults, and further cases take the pairs that are left.
func (a *covering) build(size int) []combination {
	a.covered = map[pair]bool{}
	for _, fault := range a.faults {
		halves := [2]combination{{fault: fault}, {fault: fault}}
		for _, next := range slices.Backward(a.conditions) { // shared-handle before those that it excludes
			half := a.stream.Between(0, 1)
			if !halves[half].admits(next) {
				half = 1 - half
			}
			halves[half] = halves[half].with(next)
		}
		a.add(halves[0])
		a.add(halves[1])
	}
	for _, w := range a.workloads {
		a.add(a.fill(combination{workload: w}))
	}
	for _, c := range a.smallest() {
		if a.gain(c) > 0 {
			a.add(a.fill(c))
		}
	}
	for len(a.cases) < size {
		a.add(a.fill(combination{fault: pick(a.stream, a.faults)}.with(pick(a.stream, a.conditions))))
	}
	return shuffled(a.stream, a.cases)
}

// smallest has a case for each pair of a condition with a workload or with another condition, and for each condition
// without faults.
func (a *covering) smallest() (all []combination) {
	for _, one := range a.conditions {
		if (combination{}).admits(one) {
			all = append(all, combination{}.with(one))
		}
		for _, w := range a.workloads {
			if c := (combination{workload: w, fault: pick(a.stream, a.faults)}); c.admits(one) {
				all = append(all, c.with(one))
			}
		}
		for _, other := range a.conditions {
			if c := (combination{fault: pick(a.stream, a.faults)}).with(one); c.admits(other) {
				all = append(all, c.with(other))
			}
		}
	}
	return all
}

func (a *covering) gain(c combination) (fresh int) {
	for _, p := range c.pairs() {
		if !a.covered[p] {
			fresh++
		}
	}
	return fresh
}

// fill adds the conditions that cover a new pair, and then each of the others with odds of one in three.
func (a *covering) fill(c combination) combination {
	order := shuffled(a.stream, a.conditions)
	for _, next := range order {
		if c.admits(next) && a.gain(c.with(next)) > a.gain(c) {
			c = c.with(next)
		}
	}
	for _, next := range order {
		if c.admits(next) && a.stream.Chance(1, 3) {
			c = c.with(next)
		}
	}
	return c
}

// add appends a case. If it has no workload yet, it gets the one that covers the most new pairs.
func (a *covering) add(c combination) {
	if c.workload == nil {
		most, trial := -1, c
		for _, trial.workload = range shuffled(a.stream, a.workloads) {
			unfit := slices.ContainsFunc(c.conditions, func(one *condition) bool { return !one.fitsTo(trial.workload) })
			if gain := a.gain(trial); !unfit && gain > most {
				most, c.workload = gain, trial.workload
			}
		}
	}
	for _, p := range c.pairs() {
		a.covered[p] = true
	}
	a.cases = append(a.cases, c)
}

func shuffled[T any](stream *sim.Stream, all []T) []T {
	all = slices.Clone(all)
	for i := len(all) - 1; i > 0; i-- {
		k := stream.Between(0, int64(i))
		all[i], all[k] = all[k], all[i]
	}
	return all
}
