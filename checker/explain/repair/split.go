package repair

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/severity"
)

func isFixedInPlace(name string) bool {
	kind := cause.Lookup(name)
	return kind != nil && kind.FixedInPlace
}

// Split divides the runs of one name into the bugs that they show. It gives each run the index of a run that stands for
// its bug. Two runs show one bug if a chain of runs connects them in which no neighbors need different fixes.
func Split(d Defect) []int {
	bug := make([]int, len(d.Runs))
	for i, run := range d.Runs {
		bug[i] = i
		for j, earlier := range d.Runs[:i] {
			if run.isLocated() && earlier.isLocated() && !differ(d.Name, earlier, run) {
				relabel(bug, max(bug[i], bug[j]), min(bug[i], bug[j]))
			}
		}
	}
	for i := range slices.Backward(d.Runs) {
		for j := range d.Runs {
			if bug[i] == i && bug[j] == j && i != j && d.only(bug, j).accountsFor(d.only(bug, i)) {
				relabel(bug, i, j)
			}
		}
	}
	return bug
}

func relabel(labels []int, from, to int) {
	for i := range labels {
		if labels[i] == from {
			labels[i] = to
		}
	}
}

// only keeps the runs with one label.
func (d Defect) only(labels []int, label int) Defect {
	part := Defect{Name: d.Name}
	for i, run := range d.Runs {
		if labels[i] == label {
			part.Runs = append(part.Runs, run)
		}
	}
	return part
}

// differ reports whether two runs of a name need different fixes, or one fix in two places.
func differ(name string, a, b Run) bool {
	switch {
	case cause.IsLeakSignature(a.Signature):
		return a.Source != b.Source || a.Signature != b.Signature
	case a.mistake() != "" && b.mistake() != "" && a.mistake() != b.mistake():
		return true
	case !a.isLocated() || !b.isLocated() || a.Source == b.Source || a.Signature == b.Signature:
		return false
	}
	return isFixedInPlace(name) && (a.caller() != b.caller() || a.Fix != b.Fix)
}

// accountsFor reports whether all runs of another part of the same name can come from this part's bug.
func (d Defect) accountsFor(other Defect) bool {
	return !slices.ContainsFunc(other.Runs, func(run Run) bool {
		return !slices.ContainsFunc(d.Runs, func(own Run) bool {
			if !run.isLocated() && !differ(d.Name, own, run) {
				return true
			}
			return own.isLocated() && own.Needs.Compare(run.Needs) <= 0 && run.isInconclusive(own)
		})
	})
}

// isInconclusive reports whether the facts in which a run differs from another can be an accident. For example, a
// release with the wrong token looks like a missing one if a fault keeps it from reaching the server.
func (r Run) isInconclusive(other Run) bool {
	switch r.mistake() {
	case cause.NoRelease, cause.FailedRelease, cause.EarlyRelease, cause.NoRequest:
		return r.Needs.Compare(severity.FailedCall) > 0 && r.mistake() != other.mistake()
	case cause.AfterSuccess: // the event that stopped the loop may have left no record
		return r.mistake() != other.mistake()
	case cause.AfterRelease: // the stop can reach a leader that has lost its lock already
		return sameRequest(other, r)
	default: // an EXPIRE goes wherever the write before it went
		return r.Clues.OnlyTTL && r.caller() == other.caller()
	}
}

// isLocated is false for a run that says too little to connect two others.
func (r Run) isLocated() bool {
	return r.Source != "" && r.Signature != "" && r.Signature != cause.Unattributed
}

func (r Run) mistake() cause.Mistake {
	_, m := cause.CutMistake(r.Signature)
	return m
}

// caller is the method or entry point of the signature, or the kind of a panic.
func (r Run) caller() string {
	place, _ := cause.CutMistake(r.Signature)
	if !strings.HasPrefix(place, cause.FatalError) {
		place, _, _ = strings.Cut(place, ": ")
	}
	return place
}
