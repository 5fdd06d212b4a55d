package envelope

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
)

// Magnitude is a scenarios.Quantity whose values lie on a line: they are nanoseconds, integers or billionths.
type Magnitude struct {
	name       scenarios.Quantity // as the user wrote it
	quantity   scenarios.Quantity // with a short name resolved
	duration   bool
	fractional bool
	percent    bool // the values are billionths of a percent
}

// ParseMagnitude parses a quantity of a scenario or of a lock. A user's parameter has the type of the values.
func ParseMagnitude(text string, s *scenarios.Scenario, lock impl.Entry, values ...string) (m *Magnitude, err error) {
	m = &Magnitude{}
	if m.name, err = scenarios.ParseQuantity(text); err == nil {
		m.quantity, err = m.name.Resolve(s, lock.Name)
	}
	switch {
	case err != nil:
	case m.quantity == scenarios.VaryLoss && (!lock.Library || strings.Contains(strings.Join(values, ""), "%")):
		m.quantity, m.fractional, m.percent = "drop ?", true, true
	case m.isFault():
		err = m.settleFault(s)
	case m.quantity.IsOptionOf(lock) && lock.Library:
		m.settleType(values...)
	case m.quantity.IsOptionOf(lock):
		err = m.settleOption(lock)
	default:
		m.duration = slices.Contains([]scenarios.Quantity{
			scenarios.VaryLease, scenarios.VaryLatency, scenarios.VaryWork, scenarios.VaryThink,
		}, m.quantity)
	}
	if err != nil {
		return nil, fmt.Errorf("vary %w", err)
	}
	return m, nil
}

func (m *Magnitude) isFault() bool { return strings.Contains(string(m.quantity), "?") }

// settleFault finds out whether the fault's number is a duration, and validates the fault.
func (m *Magnitude) settleFault(s *scenarios.Scenario) error {
	m.duration = true
	fault, _, err := m.at(int64(time.Second)).Fault()
	if err != nil {
		_, _, notAShare := scenarios.Variation{Quantity: m.quantity, Value: "1%"}.Fault()
		m.duration, m.fractional, m.percent = false, notAShare == nil, notAShare == nil
		var second error
		if fault, _, second = m.at(1).Fault(); second != nil {
			return err
		}
	}
	if err := faults.Validate(faults.Plan{fault.Low()}, s.Machines()); err != nil {
		return fmt.Errorf("%q: %w", m, err)
	}
	return nil
}

// settleType chooses the type that can hold some values.
func (m *Magnitude) settleType(values ...string) {
	for _, text := range values {
		if _, plain := quantity.ParseBillionths(text); plain {
			m.fractional = m.fractional || strings.Contains(text, ".")
		} else if text != "" {
			m.duration = true
		}
	}
	m.fractional = m.fractional && !m.duration
}

// settleOption takes the type of an option from its default.
func (m *Magnitude) settleOption(lock impl.Entry) error {
	var numeric []string
	for _, option := range lock.Knobs {
		_, notInteger := strconv.Atoi(option.Default)
		if _, notDuration := time.ParseDuration(option.Default); notInteger != nil && notDuration != nil {
			continue
		}
		if option.Name == string(m.quantity) {
			m.duration = notInteger != nil
			return nil
		}
		numeric = append(numeric, option.Name)
	}
	if len(numeric) == 0 {
		numeric = []string{"none"}
	}
	return fmt.Errorf("%q: want a quantity of the scenario, or a numeric option of %s, which has %s", m, lock.Name,
		quantity.List(numeric))
}

func (m *Magnitude) String() string { return string(m.name) }

// Duration reports whether the values are nanoseconds.
func (m *Magnitude) Duration() bool { return m.duration }

// Fractional reports whether the values are billionths.
func (m *Magnitude) Fractional() bool { return m.fractional }

// Percent reports whether they are billionths of a percent.
func (m *Magnitude) Percent() bool { return m.percent }

// ParseValue parses a value such as 1.73s, or 200 for parts per million.
func (m *Magnitude) ParseValue(text string) (int64, error) {
	if m.duration {
		d, err := time.ParseDuration(text)
		if err != nil || d < -scenarios.MaxSpan || d > scenarios.MaxSpan {
			return 0, fmt.Errorf("%q: want a duration up to %v, such as 1.73s", text, scenarios.MaxSpan)
		}
		return int64(d), nil
	}
	if m.percent {
		number, hasUnit := strings.CutSuffix(text, "%")
		n, ok := quantity.ParseBillionths(number)
		if !ok || n < 0 || n > 100e9 || n > 0 && !hasUnit && !strings.Contains(string(m.quantity), "?%") {
			return 0, fmt.Errorf("%q: want a percentage from 0%% to 100%% with its unit, such as 0.5%%", text)
		}
		return n, nil
	}
	if m.fractional {
		n, ok := quantity.ParseBillionths(text)
		if !ok || max(n, -n) > 1e18 {
			return 0, fmt.Errorf("%q: want a number up to a billion, such as 0.25", text)
		}
		return n, nil
	}
	value, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSuffix(text, "ppm"), "%"), 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%q: want a 32-bit integer, such as 200", text)
	}
	return value, nil
}

// ValueText formats a value as ParseValue reads it.
func (m *Magnitude) ValueText(value int64) string {
	switch {
	case m.duration:
		return quantity.Literal(time.Duration(value))
	case m.percent:
		return quantity.Billionths(value) + "%"
	case m.fractional:
		return quantity.Billionths(value)
	case m.quantity == scenarios.VaryReaders:
		return strconv.FormatInt(value, 10) + "%"
	}
	return strconv.FormatInt(value, 10)
}

func (m *Magnitude) at(value int64) scenarios.Variation {
	return scenarios.Variation{Quantity: m.quantity, Value: m.ValueText(value)}
}

// faultsWith returns the faults of a scenario in which each of some magnitudes has a small value.
func faultsWith(s *scenarios.Scenario, implementation string, magnitudes ...*Magnitude) []faults.Template {
	s = s.Alone(implementation)
	for _, m := range magnitudes {
		if varied, err := m.at(1).Apply(s); err == nil {
			s = varied
		}
	}
	return s.Faults
}

// same reports whether both magnitudes set the same number: one's fault would replace the other's.
func (m *Magnitude) same(other *Magnitude) bool {
	if !m.isFault() || !other.isFault() {
		return m.quantity == other.quantity
	}
	return len(faultsWith(&scenarios.Scenario{}, "", m, other)) == 1
}

// Beside lists the scenario's faults that remain and have a similar effect on the same machine. The threshold then
// applies to their sum.
func (m *Magnitude) Beside(s *scenarios.Scenario, implementation string) (texts []string) {
	varied, _, err := m.at(1).Fault()
	if err != nil {
		return nil
	}
	like := varied.Low()
	for _, template := range faultsWith(s, implementation, m) {
		other := template.Low()
		alike := other.Kind == like.Kind || other.Kind.SetsClock() && like.Kind.SetsClock()
		if alike && other.Node == like.Node && other.Link == like.Link && template.String() != varied.String() {
			texts = append(texts, template.String())
		}
	}
	return texts
}

// scenarioAt returns the scenario for the lock alone, with some quantities set.
func (e *Envelope) scenarioAt(values ...scenarios.Variation) (*scenarios.Scenario, error) {
	lock, err := e.Locks.Lookup(e.Implementation)
	if err != nil {
		return nil, err
	}
	s, err := e.Scenario.VaryFor(lock, values...)
	if err != nil {
		return nil, fmt.Errorf("vary %w", err)
	}
	for _, v := range values {
		fault, absent, err := v.Fault()
		if err != nil || absent {
			continue // it is no fault
		}
		if f := fault.High(); f.For+f.When[0].At > s.Heal {
			return nil, fmt.Errorf("vary %q: with %s the fault lasts beyond %s, when scenario %s heals all faults; use "+
				"smaller values, or a copy of the scenario with a later heal",
				v.Quantity, v.Value, quantity.Literal(s.Heal), s.Name)
		}
	}
	s = s.Alone(e.Implementation)
	if !e.GateView {
		s = s.Measured()
	}
	s.AsFile()
	return s, nil
}
