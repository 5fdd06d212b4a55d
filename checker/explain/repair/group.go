// Package repair says which failing runs one change fixes together, and has the tested code that shows such changes.
package repair

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/severity"
)

// Run is what grouping knows of a failing seed.
type Run struct {
	Needs severity.Precondition
	Clues Clues
	// Source is the line that its cause blames.
	Source         string
	Signature, Fix string
}

// Defect is the failing seeds of one program that have one name. For Group they also show one bug, see Split.
type Defect struct {
	Name string
	Runs []Run
}

// Group says for each defect under which other it belongs, or gives its own index if it needs a repair of its own. The
// defects come in the order of their rank.
//
// A defect belongs under an earlier one with the same repair, or under one of which all its runs are consequences.
func Group(all []Defect) []int {
	under := make([]int, len(all))
	for i, d := range all {
		under[i] = i
		if j := slices.IndexFunc(all[:i], d.sharesRepair); j >= 0 && all[under[j]].Name != d.Name {
			under[i] = under[j]
		}
	}
	for i := range slices.Backward(all) {
		if under[i] != i {
			continue
		}
		if head, found := origin(all, under, i); found {
			relabel(under, i, head)
		}
	}
	return under
}

// generalAdvice has the names whose repair is no single change.
var generalAdvice = cause.AnyOf(
	cause.Unnamed, cause.Patterns, cause.CodeClass, cause.WarnLeakedKeys, cause.WarnLeakedNodes,
	cause.WarnLeakedSubscriptions, cause.WarnLeakedWatches, cause.WarnLeakedSessions, cause.WarnLeakedConnections,
	cause.WarnLeakedGoroutines, cause.WarnLeakedThreads, cause.WarnLeakedTasks, cause.WarnLeakedTimers,
)

func (d Defect) sharesRepair(other Defect) bool {
	own := cause.RepairOf(d.Name)
	return d.Name != other.Name && own != nil && own == cause.RepairOf(other.Name) && !generalAdvice.Includes(d.Name)
}

// origin finds the group that a group follows from. Several may have to explain its runs; it is then the first.
func origin(all []Defect, under []int, group int) (head int, found bool) {
	head = len(all)
	for i, d := range all {
		if under[i] != group || i != group && !d.sharesRepair(all[group]) {
			continue
		}
		for _, run := range d.Runs {
			first := len(all)
			for j, other := range all {
				if under[j] != group && other.Name != d.Name && len(other.Runs) > 0 && other.explains(d.Name, run) {
					first = min(first, under[j])
				}
			}
			if first == len(all) {
				return 0, false
			}
			head = min(head, first)
		}
	}
	return head, head < len(all)
}

// explains reports whether a run with another name can be a consequence of the defect. One that needed less than the
// defect ever did cannot: a lock that is deleted without any fault does not follow from a bug that takes a pause.
func (d Defect) explains(name string, run Run) bool {
	// Only the runs that needed least stand for the defect. In the others, a second bug may have got the same name.
	least := slices.MinFunc(d.Runs, func(a, b Run) int { return a.Needs.Compare(b.Needs) }).Needs
	return least.Compare(run.Needs) <= 0 && slices.ContainsFunc(consequences, func(c consequence) bool {
		return c.from.Includes(d.Name) && c.names.Includes(name) &&
			slices.ContainsFunc(d.Runs, func(own Run) bool { return own.Needs == least && (c.when == nil || c.when(own, run)) })
	})
}
