package envelope

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// Magnitude is a number of a scenario that can be varied, such as the length of a pause or the lease. Its values are
// nanoseconds or plain integers.
type Magnitude struct {
	text     string
	hole     string // the fault, with ? for the number; empty for a setting
	setting  string // lease or latency
	duration bool
}

const (
	leaseSetting   = "lease"
	latencySetting = "latency"
)

const holeMark = "?"

const magnitudeHelp = `a fault with ? for its number, such as "clock c2 offset +?" or "pause c1 for ? at 2s"; or ` +
	`"skew NODE", "drift NODE", "pause NODE", "lease", "latency"`

// ParseMagnitude parses a fault with ? in place of its number, or a short name.
func ParseMagnitude(text string, s *scenarios.Scenario, implementation string) (*Magnitude, error) {
	m := &Magnitude{text: strings.Join(strings.Fields(text), " "), duration: true}
	switch words := strings.Fields(text); {
	case len(words) == 1 && (words[0] == leaseSetting || words[0] == latencySetting):
		m.setting = words[0]
		return m, nil
	case strings.Contains(text, holeMark):
		m.hole = m.text
	case len(words) == 2:
		var err error
		if m.hole, err = shortMagnitude(words[0], words[1], s, implementation); err != nil {
			return nil, err
		}
	default:
		return nil, fmt.Errorf("vary %q: want %s", text, magnitudeHelp)
	}
	return m, m.settle(s)
}

// shortMagnitude resolves a short name to the scenario's fault of that kind, or to a default one.
func shortMagnitude(what, node string, s *scenarios.Scenario, implementation string) (string, error) {
	form, known := map[string]struct {
		kind                  faults.Kind
		before, number, plain string
	}{
		"skew":  {faults.ClockOffset, "offset", "?", "clock " + node + " offset +?"},
		"drift": {faults.ClockDrift, "drift", "?ppm", "clock " + node + " drift +?ppm"},
		"pause": {faults.Pause, "for", "?", ""},
	}[what]
	if !known {
		return "", fmt.Errorf("vary %q: want %s", what+" "+node, magnitudeHelp)
	}
	e, _ := s.Expects(implementation)
	for _, template := range s.FaultsFor(e) {
		if low := template.Low(); low.Kind != form.kind || string(low.Node) != node {
			continue
		}
		words := strings.Fields(template.Certain().String())
		i := slices.Index(words, form.before) + 1
		sign := strings.TrimRight(words[i][:1], "0123456789")
		words[i] = sign + form.number
		return strings.Join(words, " "), nil
	}
	if form.plain == "" {
		return "", fmt.Errorf("vary %q: scenario %s has no such fault, so its trigger is unknown; "+
			"write it in full, such as %q",
			what+" "+node, s.Name, what+" "+node+" for ? at 2s")
	}
	return form.plain, nil
}

// settle determines whether the number is a duration, and validates the fault.
func (m *Magnitude) settle(s *scenarios.Scenario) error {
	if strings.Count(m.hole, holeMark) != 1 {
		return fmt.Errorf("vary %q: want one ?, in the place of the number to vary", m.text)
	}
	template, err := faults.ParseTemplate(strings.Replace(m.hole, holeMark, "1s", 1))
	if err != nil {
		m.duration = false
		var second error
		if template, second = faults.ParseTemplate(strings.Replace(m.hole, holeMark, "1", 1)); second != nil {
			return fmt.Errorf("vary %q: invalid fault with 1s for the ?: %w", m.text, err)
		}
	}
	return faults.Validate(faults.Plan{template.Low()}, s.Machines())
}

func (m *Magnitude) String() string { return m.text }

// Duration reports whether the values are nanoseconds.
func (m *Magnitude) Duration() bool { return m.duration }

// ParseValue parses a value such as 1.73s, or 200 for parts per million.
func (m *Magnitude) ParseValue(text string) (int64, error) {
	if m.duration {
		d, err := time.ParseDuration(text)
		if err != nil || d < -scenarios.MaxSpan || d > scenarios.MaxSpan {
			return 0, fmt.Errorf("%q: want a duration up to %v, such as 1.73s", text, scenarios.MaxSpan)
		}
		return int64(d), nil
	}
	value, err := strconv.ParseInt(strings.TrimSuffix(text, "ppm"), 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%q: want a 32-bit integer, such as 200", text)
	}
	return value, nil
}

// ValueText formats a value as ParseValue reads it.
func (m *Magnitude) ValueText(value int64) string {
	if m.duration {
		return quantity.Literal(time.Duration(value))
	}
	return strconv.FormatInt(value, 10)
}

// same reports whether both magnitudes set the same number.
func (m *Magnitude) same(other *Magnitude) bool {
	if m.setting != "" || other.setting != "" {
		return m.setting == other.setting
	}
	a, errA := m.fault(1)
	b, errB := other.fault(1)
	return errA == nil && errB == nil && sameButNumber(a.Low(), b.Low())
}

// Beside lists the scenario's faults that remain and have a similar effect on the same machine. The threshold then
// applies to their sum.
func (m *Magnitude) Beside(s *scenarios.Scenario, implementation string) []string {
	if m.setting != "" {
		return nil
	}
	varied, err := m.fault(1)
	if err != nil {
		return nil
	}
	like := varied.Low()
	e, _ := s.Expects(implementation)
	var texts []string
	replaced := false
	for _, template := range s.FaultsFor(e) {
		other := template.Low()
		if !replaced && sameButNumber(other, like) {
			replaced = true
			continue
		}
		if alike(other.Kind, like.Kind) && other.Node == like.Node && other.Link == like.Link {
			texts = append(texts, template.String())
		}
	}
	return texts
}

func alike(a, b faults.Kind) bool { return a == b || a.SetsClock() && b.SetsClock() }

// errNoFault means that the value is zero and the fault is therefore absent.
var errNoFault = errors.New("no fault")

func (m *Magnitude) fault(value int64) (faults.Template, error) {
	t, err := faults.ParseTemplate(strings.Replace(m.hole, holeMark, m.ValueText(value), 1))
	if err != nil && value == 0 {
		return t, errNoFault
	}
	if err != nil {
		return t, fmt.Errorf("vary %q: with %s for the ?: %w", m.text, m.ValueText(value), err)
	}
	return t, nil
}

// apply sets the value in a scenario made by Alone. The fault replaces one of the same kind, target and trigger, or
// is added.
func (m *Magnitude) apply(s *scenarios.Scenario, value int64) error {
	switch m.setting {
	case leaseSetting:
		s.Lease = time.Duration(value)
		return nil
	case latencySetting:
		s.Latency = sim.Fixed(time.Duration(value))
		return nil
	}
	fault, err := m.fault(value)
	if err != nil && !errors.Is(err, errNoFault) {
		return err
	}
	if f := fault.High(); err == nil && f.For+f.When[0].At > s.Heal {
		return fmt.Errorf("vary %q: with %s the fault lasts beyond %s, when scenario %s heals all faults; use smaller "+
			"values, or a copy of the scenario with a later heal", m.text, m.ValueText(value), quantity.Literal(s.Heal), s.Name)
	}
	e := &s.Implementations[0]
	kept := slices.Clone(s.FaultsFor(*e))
	like := fault.Low()
	if errors.Is(err, errNoFault) {
		other, err := m.fault(1)
		if err != nil {
			return err
		}
		like = other.Low()
	}
	place := slices.IndexFunc(kept, func(t faults.Template) bool { return sameButNumber(t.Low(), like) })
	switch {
	case err != nil && place >= 0:
		kept = slices.Delete(kept, place, place+1)
	case err != nil:
	case place >= 0:
		kept[place] = fault
	default:
		kept = append(kept, fault)
	}
	s.Faults, e.Faults = kept, nil
	return nil
}

// sameButNumber reports whether two faults differ at most in their numbers.
func sameButNumber(a, b faults.Fault) bool {
	if a.Kind != b.Kind || a.Node != b.Node || a.Link != b.Link || a.Path != b.Path || len(a.When) != len(b.When) {
		return false
	}
	for i := range a.When {
		x, y := a.When[i], b.When[i]
		if x.Moment != y.Moment || x.Node != y.Node || x.Command != y.Command || x.Previous != y.Previous ||
			x.Call != y.Call {
			return false
		}
	}
	return true
}
