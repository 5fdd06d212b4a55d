package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// varied stands for the number of a fault.
const varied = "?"

// faultForm is a fault that has a short name.
type faultForm struct {
	kind faults.Kind
	// before is the word in front of the number.
	before string
	// added is the fault, for a node, where the scenario has none; "" if it needs a trigger.
	added string
	// negative says what a negative number means.
	negative string
}

var shortFaults = map[string]faultForm{
	"skew":  {faults.ClockOffset, "offset", "clock %s offset +?", "behind"},
	"drift": {faults.ClockDrift, "drift", "clock %s drift +?ppm", "slow"},
	"pause": {faults.Pause, "for", "", ""},
}

func (q Quantity) shortFault() (form faultForm, node string, ok bool) {
	name, node, _ := strings.Cut(string(q), " ")
	form, ok = shortFaults[name]
	return form, node, ok && node != "" && !strings.ContainsAny(node, " "+varied)
}

// Resolve turns a short name such as "skew c2" into the fault of that kind that the scenario has for a lock, with ? for
// its number. A clock is ahead or fast, unless no number of that fault is positive; see Direction. Any other
// quantity is returned as it is.
func (q Quantity) Resolve(s *Scenario, implementation string) (Quantity, error) {
	form, node, short := q.shortFault()
	if !short {
		return q, nil
	}
	// The scenario's groups are resolved, and the first member of one has the odds that the file gives it.
	members := s.membersOf(faults.Fixed(faults.Fault{Kind: form.kind, Node: faults.NodeRef(node)}))
	machine := members[0].Low().Node
	e, _ := s.Expects(implementation)
	for _, template := range s.FaultsFor(e) {
		if low := template.Low(); low.Kind != form.kind || low.Node != machine {
			continue
		}
		words := strings.Fields(template.String())
		words[slices.Index(words, string(machine))] = node
		i := slices.Index(words, form.before) + 1
		switch high := template.High(); {
		case form.negative == "":
			words[i] = varied
		case words[i][0] == '-' && high.By <= 0 && high.Drift <= 0:
			words[i] = "-" + varied
		default:
			words[i] = "+" + varied
		}
		if form.kind == faults.ClockDrift {
			words[i] += "ppm"
		}
		return Quantity(strings.Join(words, " ")), nil
	}
	if form.added == "" {
		return "", fmt.Errorf("%q: scenario %s has no such fault, so its trigger is unknown; write it in full, such as %q",
			q, s.Name, q+" for ? at 2s")
	}
	return Quantity(fmt.Sprintf(form.added, node)), nil
}

// Direction is "behind" or "slow" if the values of a short name run with a minus sign, and otherwise "". Whatever shows
// such a value must say so.
func (q Quantity) Direction(s *Scenario, implementation string) string {
	form, _, short := q.shortFault()
	fault, err := q.Resolve(s, implementation)
	if !short || err != nil || !strings.Contains(string(fault), "-"+varied) {
		return ""
	}
	return form.negative
}

// Fault parses the fault with this value for its ?. If the value is zero and there is no such fault of size zero,
// absent is true, and the fault has some other size.
func (v Variation) Fault() (fault faults.Template, absent bool, err error) {
	return v.FaultWithLease(0)
}

// FaultWithLease is Fault for a fault or a value that may have times in leases.
func (v Variation) FaultWithLease(lease time.Duration) (fault faults.Template, absent bool, err error) {
	before, after, found := strings.Cut(string(v.Quantity), varied)
	if !found {
		return fault, false, fmt.Errorf("%q: want a fault with ? for its number, such as %q", v.Quantity,
			"pause c1 for ? at 2s")
	}
	if strings.IndexAny(v.Value, "+-") == 0 {
		if start, behind := strings.CutSuffix(before, "-"); behind {
			return fault, false, fmt.Errorf("%s: the fault has a minus sign already; for values with a sign, vary %q", v,
				start+"+"+varied+after)
		}
		before = strings.TrimSuffix(before, "+")
	}
	amount, numeric := quantity.ParseAmount(v.Value)
	if amount.Unit != "" { // a value's own unit takes the place of the fault's
		_, after = quantity.CutUnit(after)
	}
	fault, err = faults.ParseTemplate(faults.InLeases(before+v.Value+after, lease))
	switch {
	case err == nil && !numeric:
		return fault, false, fmt.Errorf("%s: want numbers or durations", v)
	case err == nil:
		return fault, fault.Low().Kind == faults.Drop && fault.High().Count == 0, nil
	case numeric && amount.IsZero():
		if samples := v.Quantity.samples(lease); len(samples) > 0 {
			return samples[0], true, nil
		}
	}
	return fault, false, fmt.Errorf("%s: with %s it is not a valid fault: %w", v.Quantity, v.Value, err)
}

// samples returns the fault with several values for its ?, whatever kind of number that is.
func (q Quantity) samples(lease time.Duration) (valid []faults.Template) {
	for _, value := range []string{"1s", "2s", "1ns", "1", "2", "1000", "1%", "2%", "1/2"} {
		fault, err := faults.ParseTemplate(faults.InLeases(strings.Replace(string(q), varied, value, 1), lease))
		if err == nil {
			valid = append(valid, fault)
		}
	}
	return valid
}

// variedNumber returns the index of the ? among the normalized numbers of the fault; -1 if it is in the odds.
func (q Quantity) variedNumber(fault faults.Template, lease time.Duration) int {
	numbers := normalized(fault).numbers
	for _, sample := range q.samples(lease) {
		others := normalized(sample).numbers
		for i := range min(len(numbers), len(others)) {
			if numbers[i] != others[i] {
				return i
			}
		}
	}
	return -1
}

// withFault is the scenario with a fault of this size, or without it if the size is zero. A short name stands for the
// fault that the scenario has for the lock.
func (v Variation) withFault(s *Scenario, implementation string) (*Scenario, error) {
	name := v.Quantity
	q, err := ParseQuantity(string(name))
	if err == nil {
		v.Quantity, err = q.Resolve(s, implementation)
	}
	if err != nil {
		return nil, err
	}
	template, absent, err := v.FaultWithLease(s.Lease)
	if err != nil {
		return nil, err
	}
	fault := variedFault{
		name, s.membersOf(template), v.Quantity.variedNumber(template, s.Lease), absent, name.Direction(s, implementation),
	}
	with := *s
	with.Faults, with.Implementations = fault.writtenInto(s.Faults), slices.Clone(s.Implementations)
	with.variedFaults = append(slices.Clone(s.variedFaults), fault)
	for i := range with.Implementations {
		if own := &with.Implementations[i]; own.Faults != nil {
			own.Faults = fault.writtenInto(own.Faults)
		}
	}
	return &with, nil
}

// checkDistinct refuses varied faults of which a later one replaces an earlier one.
func checkDistinct(all []variedFault) error {
	for i, later := range all {
		for _, earlier := range all[:i] {
			if len(later.replaces(earlier.members)) > 0 {
				return fmt.Errorf("%q and %q: they are the same fault; want two that differ", earlier.name, later.name)
			}
		}
	}
	return nil
}
