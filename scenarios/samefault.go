package scenarios

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/faults"
)

// normalFault is a fault in a form that does not depend on its spelling or its odds.
type normalFault struct {
	// shape has every number zero, and the ends of a two-way link and the triggers in a fixed order.
	shape faults.Fault
	// numbers are in the order of faults.Numbers: those of the effect, then those of the triggers.
	numbers []numberRange
}

type numberRange struct{ low, high int64 }

// effectNumbers is how many numbers of a fault come before those of its triggers.
var effectNumbers = len(faults.Numbers(&faults.Fault{}))

func normalized(t faults.Template) normalFault {
	low, high := t.Low(), t.High()
	for _, triggers := range []faults.When{low.When, high.When} {
		slices.SortStableFunc(triggers, func(a, b faults.Trigger) int {
			return cmp.Or(cmp.Compare(a.Moment, b.Moment), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Call, b.Call),
				cmp.Compare(a.Command, b.Command), cmp.Compare(a.Previous, b.Previous))
		})
	}
	if link := &low.Link; link.Both && link.From > link.To {
		link.From, link.To = link.To, link.From
	}
	var numbers []numberRange
	greatest := faults.Numbers(&high)
	for i, n := range faults.Numbers(&low) {
		numbers = append(numbers, numberRange{*n.Value, *greatest[i].Value})
		*n.Value = 0
	}
	return normalFault{low, numbers}
}

// differsOnlyIn reports whether two faults are equal, apart from the number with this index.
func (f normalFault) differsOnlyIn(number int, other normalFault) bool {
	if !f.shape.Equal(other.shape) {
		return false
	}
	for i := range f.numbers {
		if i != number && f.numbers[i] != other.numbers[i] {
			return false
		}
	}
	return true
}

// coincides reports whether two faults have one kind, target and trigger. Ranges in the triggers must overlap.
func (f normalFault) coincides(other normalFault) bool {
	a, b := f.shape, other.shape
	if a.Kind != b.Kind || a.Node != b.Node || a.Link != b.Link || a.Path != b.Path || !slices.Equal(a.When, b.When) {
		return false
	}
	return slices.EqualFunc(f.numbers[effectNumbers:], other.numbers[effectNumbers:], func(x, y numberRange) bool {
		return x.low <= y.high && y.low <= x.high
	})
}

// variedFault is a fault with a value in the place of its ?.
type variedFault struct {
	name Quantity // as it was given
	// members has one fault for each server of a group such as "server", and otherwise just one.
	members []faults.Template
	// number is the index of the ? in normalFault.numbers; -1 if it is in the odds.
	number int
	absent bool // the value is zero, and the members have some other size
	// direction is that of the name in the scenario before it was varied.
	direction string
}

// replaces returns the indices of the faults that mean the same as a member: all that differ only in the varied
// number, or else the first that coincides with it. A varied trigger coincides only by chance, so that does not count.
func (v variedFault) replaces(all []faults.Template) (indices []int) {
	for _, member := range v.members {
		fault, before := normalized(member), len(indices)
		for i, t := range all {
			if fault.differsOnlyIn(v.number, normalized(t)) {
				indices = append(indices, i)
			}
		}
		if len(indices) > before || v.number >= effectNumbers {
			continue
		}
		i := slices.IndexFunc(all, func(t faults.Template) bool { return fault.coincides(normalized(t)) })
		if i >= 0 {
			indices = append(indices, i)
		}
	}
	return indices
}

// writtenInto returns the faults with the varied one in the place of those that it replaces, or else at the end.
func (v variedFault) writtenInto(all []faults.Template) []faults.Template {
	replaced := v.replaces(all)
	kept := all[:0:0] // not nil for a lock's own faults, where nil would mean the scenario's
	for i, t := range all {
		if !slices.Contains(replaced, i) {
			kept = append(kept, t)
		}
	}
	if v.absent {
		return kept
	}
	return slices.Insert(kept, slices.Min(append(replaced, len(all))), v.members...)
}

// VariedFaults returns the faults that a varied quantity has put into the scenario: one for each server of a group, and
// none if its value is zero or it is no fault.
func (s *Scenario) VariedFaults(q Quantity) []faults.Template {
	for _, v := range slices.Backward(s.variedFaults) {
		if v.name == q && !v.absent {
			return v.members
		}
	}
	return nil
}

// NotesOnVaried names the faults of a lock that a varied quantity has not replaced, although they have a similar effect
// on the same machines. A result then applies to their sum. It also says if the values run with a minus sign.
func (s *Scenario) NotesOnVaried(q Quantity, implementation string) (notes []string) {
	for _, v := range s.variedFaults {
		if v.name == q && v.direction != "" {
			notes = append(notes, fmt.Sprintf("the values of %q run with a minus sign, since the scenario has that clock %s", q,
				v.direction))
		}
	}
	e, _ := s.Expects(implementation)
	for _, t := range s.FaultsFor(e) {
		isVaried := slices.ContainsFunc(s.variedFaults, func(v variedFault) bool {
			return !v.absent && slices.ContainsFunc(v.members, func(m faults.Template) bool { return m.String() == t.String() })
		})
		isSimilar := slices.ContainsFunc(s.VariedFaults(q), func(m faults.Template) bool { return similar(m.Low(), t.Low()) })
		if isSimilar && !isVaried {
			notes = append(notes, fmt.Sprintf("the scenario's fault %q applies in addition to %q", t, q))
		}
	}
	return notes
}

func similar(a, b faults.Fault) bool {
	sameEffect := a.Kind == b.Kind || a.Kind.SetsClock() && b.Kind.SetsClock()
	return sameEffect && a.Node == b.Node && (covers(a.Link, b.Link) || covers(b.Link, a.Link))
}

// covers reports whether a link includes another. An empty end stands for any machine.
func covers(a, b faults.Link) bool {
	forward := cmp.Or(a.From, b.From) == b.From && cmp.Or(a.To, b.To) == b.To
	return forward || a.Both && a.From == b.To && a.To == b.From
}
