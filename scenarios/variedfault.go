package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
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
}

var shortFaults = map[string]faultForm{
	"skew":  {faults.ClockOffset, "offset", "clock %s offset +?"},
	"drift": {faults.ClockDrift, "drift", "clock %s drift +?ppm"},
	"pause": {faults.Pause, "for", ""},
}

func (q Quantity) shortFault() (form faultForm, node string, ok bool) {
	name, node, _ := strings.Cut(string(q), " ")
	form, ok = shortFaults[name]
	return form, node, ok && node != "" && !strings.ContainsAny(node, " "+varied)
}

// Resolve turns a short name such as "skew c2" into the fault of that kind that the scenario has for a lock, with ? for
// its number. Without one, a clock is ahead or fast. Any other quantity is returned as it is.
func (q Quantity) Resolve(s *Scenario, implementation string) (Quantity, error) {
	form, node, short := q.shortFault()
	if !short {
		return q, nil
	}
	e, _ := s.Expects(implementation)
	for _, template := range s.FaultsFor(e) {
		if low := template.Low(); low.Kind != form.kind || string(low.Node) != node {
			continue
		}
		words := strings.Fields(template.Certain().String())
		i := slices.Index(words, form.before) + 1
		if words[i] = strings.TrimRight(words[i][:1], "0123456789") + varied; form.kind == faults.ClockDrift {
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
	value := v.Value
	for _, unit := range []string{"ppm", "%"} {
		if strings.HasPrefix(after, unit) {
			value = strings.TrimSuffix(value, unit)
		}
	}
	if strings.IndexAny(value, "+-") == 0 {
		if start, behind := strings.CutSuffix(before, "-"); behind {
			return fault, false, fmt.Errorf("%s: the fault has a minus sign already; for values with a sign, vary %q", v,
				start+"+"+varied+after)
		}
		before = strings.TrimSuffix(before, "+")
	}
	parse := func(size string) (faults.Template, error) {
		return faults.ParseTemplate(faults.InLeases(before+size+after, lease))
	}
	fault, err = parse(value)
	n, numeric := v.number()
	if !numeric && (strings.HasPrefix(after, " lease") || fault.Low().Kind == faults.Drop) {
		n, numeric = v.billionths()
	}
	switch {
	case err == nil && !numeric:
		return fault, false, fmt.Errorf("%s: want whole numbers or durations", v)
	case err == nil:
		return fault, fault.Low().Kind == faults.Drop && fault.High().Count == 0, nil
	case numeric && n == 0:
		for _, size := range []string{"1s", "1", "1ppm"} {
			if like, err := parse(size); err == nil {
				return like, true, nil
			}
		}
	}
	return fault, false, fmt.Errorf("%s: with %s it is not a valid fault: %w", v.Quantity, v.Value, err)
}

// withFault is the scenario with a fault of this size, or without it if the size is zero. It takes the place of those
// that differ in nothing but their numbers, or is added.
func (v Variation) withFault(s *Scenario) (*Scenario, error) {
	q, err := ParseQuantity(string(v.Quantity))
	if err == nil {
		v.Quantity, err = q.Resolve(s, "")
	}
	if err != nil {
		return nil, err
	}
	fault, absent, err := v.FaultWithLease(s.Lease)
	if err != nil {
		return nil, err
	}
	replace := func(all []faults.Template) []faults.Template {
		kept, place := v.Quantity.without(all, fault)
		if absent {
			return kept
		}
		return slices.Insert(kept, place, fault)
	}
	with := *s
	with.Faults, with.Implementations = replace(s.Faults), slices.Clone(s.Implementations)
	for i := range with.Implementations {
		if own := &with.Implementations[i]; own.Faults != nil {
			own.Faults = replace(own.Faults)
		}
	}
	return &with, nil
}

// without removes the faults that the varied one replaces, and returns the place for it. Those are the ones with the
// same text around the ?, or else the first that differs only in its numbers.
func (q Quantity) without(all []faults.Template, fault faults.Template) (kept []faults.Template, place int) {
	before, after, _ := strings.Cut(string(q), varied)
	sameText := func(t faults.Template) bool {
		text := t.String()
		if low := t.Low(); low.Kind == faults.Drop { // the text of one on all links is a part of any other's
			return sameButSize(t, fault)
		}
		return strings.Contains(text, before) && strings.HasSuffix(text, after) // "maybe 1/2" may stand in front
	}
	kept = slices.Clone(all)
	if place = slices.IndexFunc(all, sameText); place >= 0 {
		return slices.DeleteFunc(kept, sameText), place
	}
	if place = slices.IndexFunc(all, func(t faults.Template) bool { return sameButSize(t, fault) }); place >= 0 {
		return slices.Delete(kept, place, place+1), place
	}
	return kept, len(all)
}

// sameButSize reports whether two faults have one kind, target and trigger. Their times must overlap.
func sameButSize(first, second faults.Template) bool {
	a, b := first.Low(), second.Low()
	if a.Kind != b.Kind || a.Node != b.Node || a.Link != b.Link || a.Path != b.Path || len(a.When) != len(b.When) {
		return false
	}
	for i, x := range a.When {
		y := b.When[i]
		if x.Moment != y.Moment || x.Node != y.Node || x.Command != y.Command || x.Previous != y.Previous ||
			x.Call != y.Call || x.At > second.High().When[i].At || y.At > first.High().When[i].At {
			return false
		}
	}
	return true
}
