package envelope

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Magnitude is a scenarios.Quantity whose values lie on a line. They are nanoseconds, or whole numbers or billionths of
// its unit.
type Magnitude struct {
	name       scenarios.Quantity
	unit       string // of quantity.Amount
	fractional bool
	grain      int64 // the least distance between two values that a scenario can state
}

// largestValue keeps the arithmetic of a bisection within 64 bits.
const largestValue = 1e18

// ParseAxis reads a quantity and the ends of its range, in either order, as a sweep reads them. The step may be empty.
func ParseAxis(name, from, to, step string) (Axis, error) {
	q, err := scenarios.ParseQuantity(name)
	if err != nil {
		return Axis{}, err
	}
	texts := []string{from, to, cmp.Or(step, "0")}
	for i := range texts {
		texts[i] = quantity.WithImpliedUnit(strings.TrimSpace(texts[i]), string(q))
	}
	_, err = scenarios.ParseVariations(string(q) + "=" + strings.Join(slices.Compact(slices.Clone(texts[:2])), ","))
	if err != nil {
		return Axis{}, err
	}
	m := magnitudeOf(q, texts)
	var values [3]int64
	for i, text := range texts {
		values[i], err = m.valueOf(text)
		if err != nil {
			return Axis{}, fmt.Errorf("%q: %w", q, err)
		}
	}
	return Axis{Magnitude: m, From: min(values[0], values[1]), To: max(values[0], values[1]), Step: values[2]}, nil
}

// Ends are the first and the last value of the axis.
func (a *Axis) Ends() []scenarios.Variation {
	return []scenarios.Variation{a.Magnitude.at(a.From), a.Magnitude.at(a.To)}
}

// magnitudeOf takes the unit of the first value that has one, unless that is zero. Plain numbers are whole unless one
// has a point.
func magnitudeOf(q scenarios.Quantity, values []string) *Magnitude {
	m := &Magnitude{name: q, grain: 1}
	for _, text := range values {
		amount, numeric := quantity.ParseAmount(text)
		if numeric && !amount.IsZero() {
			m.unit = cmp.Or(m.unit, amount.Unit)
		}
	}
	switch m.unit {
	case quantity.Leases:
		m.fractional = true
	case quantity.Percent:
		const partPerMillion = quantity.Billion / 10_000
		m.fractional = true
		for _, grain := range []int64{1, partPerMillion} {
			_, err := scenarios.ParseVariations(m.at(quantity.Billion + grain).String())
			if err == nil {
				m.grain = grain
				return m
			}
		}
		m.fractional = false
	case "":
		m.fractional = strings.Contains(strings.Join(values, ""), ".")
	}
	return m
}

// valueOf places a value on the line.
func (m *Magnitude) valueOf(text string) (int64, error) {
	amount, numeric := quantity.ParseAmount(text)
	switch {
	case strings.Contains(text, "/"):
		return 0, fmt.Errorf(`%q: want no fraction; to vary a probability, write "maybe ?/100" before the fault`, text)
	case !numeric || amount.IsRange():
		return 0, fmt.Errorf("%q: want one number or duration; sweep also takes words and ranges", text)
	case amount.Unit != m.unit && !amount.IsZero():
		return 0, fmt.Errorf("%q: want the unit of the other values, as in %s", text, quantity.WithUnit("1", m.unit))
	}
	factor := int64(1)
	if m.Duration() || m.fractional {
		factor = quantity.Billion
	}
	value, exact := amount.Times(factor)
	switch {
	case max(value, -value) > largestValue:
		return 0, fmt.Errorf("%q: want a value up to %s", text, m.ValueText(largestValue))
	case !exact || value%m.grain != 0:
		return 0, fmt.Errorf("%q: want a multiple of %s", text, m.ValueText(m.grain))
	}
	return value, nil
}

func (m *Magnitude) String() string { return string(m.name) }

// Duration reports whether the values are nanoseconds.
func (m *Magnitude) Duration() bool { return m.unit == quantity.Time }

// Fractional reports whether the values are billionths of the unit.
func (m *Magnitude) Fractional() bool { return m.fractional }

// Unit is that of quantity.Amount.
func (m *Magnitude) Unit() string { return m.unit }

// ValueText writes a value with its unit, as a scenario has it.
func (m *Magnitude) ValueText(value int64) string {
	switch {
	case m.Duration():
		return quantity.Literal(time.Duration(value))
	case m.fractional:
		return quantity.WithUnit(quantity.Billionths(value), m.unit)
	}
	return quantity.WithUnit(strconv.FormatInt(value, 10), m.unit)
}

func (m *Magnitude) at(value int64) scenarios.Variation {
	return scenarios.Variation{Quantity: m.name, Value: m.ValueText(value)}
}

// Notes names the scenario's faults that apply in addition to the varied ones.
func (e *Envelope) Notes(axes []Axis) (notes []string, err error) {
	var values []scenarios.Variation
	for _, axis := range axes {
		values = append(values, axis.Magnitude.at(axis.To))
	}
	s, err := e.scenarioAt(values...)
	if err != nil {
		return nil, err
	}
	for _, v := range values {
		notes = append(notes, s.NotesOnVaried(v.Quantity, e.Implementation)...)
	}
	return notes, nil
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
		members := s.VariedFaults(v.Quantity)
		if len(members) == 0 {
			continue
		}
		if f := members[0].High(); f.For+f.When[0].At > s.Heal {
			return nil, fmt.Errorf("vary %q: with %s the fault lasts beyond %s, when scenario %s heals all faults; use "+
				"smaller values, or a copy of the scenario with a later heal",
				v.Quantity, v.Value, quantity.Literal(s.Heal), s.Name)
		}
	}
	s = s.Alone(e.Implementation)
	if !e.GateView {
		s = s.Measured()
	}
	err = runner.Check(runner.Setup{Scenario: s, Implementation: e.Implementation, Locks: e.Locks, Seed: 1})
	if err != nil {
		return nil, fmt.Errorf("vary %v: %w", strings.Trim(fmt.Sprint(values), "[]"), err)
	}
	s.AsFile()
	return s, nil
}
