package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/sim"
)

// Quantity is what can be varied of a scenario:
//   - one of the constants;
//   - the text of a fault with ? in place of a number, such as "pause c1 for ? at 2s";
//   - "skew NODE", "drift NODE" or "pause NODE", which stand for such a fault (see Resolve);
//   - the name of a lock's option, such as "retry".
type Quantity string

// The quantities that every scenario has. Further clients run the program of "others", or else the last client's.
const (
	VaryClients Quantity = "clients"
	VaryLease   Quantity = "lease"
	VaryLatency Quantity = "latency" // how long one message travels: a duration or a range
	VaryWork    Quantity = "work"    // each work, lead or run step: a duration or a range
	VaryThink   Quantity = "think"   // each wait step outside a critical section: a duration or a range
)

// The quantities of a semaphore and of a read-write lock.
const (
	VaryPermits Quantity = "permits"
	VaryReaders Quantity = "readers" // the share of the clients that read, such as 75%
)

var settings = []Quantity{VaryClients, VaryLease, VaryLatency, VaryWork, VaryThink, VaryPermits, VaryReaders}

// ParseQuantity reads a quantity without values. Whether a lock has an option is known only when it runs.
func ParseQuantity(text string) (Quantity, error) {
	q := Quantity(strings.Join(strings.Fields(text), " "))
	switch _, _, short := q.shortFault(); {
	case strings.Count(text, varied) > 1:
		return "", fmt.Errorf("%q: want one %s, in the place of the number to vary", q, varied)
	case short, strings.Contains(text, varied), IsName(string(q)):
		return q, nil
	}
	if name, node, _ := strings.Cut(string(q), " "); IsName(node) {
		if meant := near.Names(name, slices.Sorted(maps.Keys(shortFaults))); len(meant) == 1 {
			return "", fmt.Errorf("%q cannot be varied; did you mean %q?", q, meant[0]+" "+node)
		}
	}
	return "", fmt.Errorf("%q cannot be varied: want %s, a lock's option, \"skew NODE\", \"drift NODE\", \"pause NODE\", "+
		"or a fault with ? for its number, such as %q", q, strings.Trim(strings.ReplaceAll(fmt.Sprint(settings), " ", ", "),
		"[]"), "pause c1 for ? at 2s")
}

// IsOption reports whether the quantity is an option of the lock.
func (q Quantity) IsOption() bool { return IsName(string(q)) && !slices.Contains(settings, q) }

// Variation is a scenario with one quantity set to something else.
type Variation struct {
	Quantity Quantity `json:"quantity"`
	Value    string   `json:"value"` // as a scenario has it
}

// ParseVariations reads a quantity with its values, such as "clients=2,4,8", "lease=1s,10s", "latency=1ms,2ms..5ms" or
// "pause c1 for ? at 2s=0s,500ms,1s". They come back in rising order.
func ParseVariations(text string) ([]Variation, error) {
	name, list, ok := strings.Cut(text, "=")
	if !ok {
		return nil, fmt.Errorf("%q: want a quantity and its values, such as clients=2,4,8", text)
	}
	q, err := ParseQuantity(name)
	if err != nil {
		return nil, err
	}
	var all []Variation
	for word := range strings.SplitSeq(list, ",") {
		v := Variation{q, strings.TrimSpace(word)}
		if err := v.check(); err != nil {
			return nil, err
		}
		if slices.Contains(all, v) {
			return nil, fmt.Errorf("%s: %s is named twice", v.Quantity, v.Value)
		}
		all = append(all, v)
	}
	if err := checkLossUnits(all); err != nil {
		return nil, err
	}
	if err := checkOneUnit(all); err != nil {
		return nil, err
	}
	place := Places(all)
	slices.SortStableFunc(all, func(a, b Variation) int { return cmp.Compare(place(a), place(b)) })
	return all, nil
}

// checkOneUnit refuses values that cannot share an axis. Zero fits any unit.
func checkOneUnit(all []Variation) error {
	var units []string
	for _, v := range all {
		amount, numeric := quantity.ParseAmount(quantity.WithImpliedUnit(v.Value, string(v.Quantity)))
		if numeric && !amount.IsZero() && !slices.Contains(units, amount.Unit) {
			units = append(units, amount.Unit)
		}
	}
	for _, unit := range []string{quantity.Leases, quantity.Percent} {
		if len(units) > 1 && slices.Contains(units, unit) {
			return fmt.Errorf("%s: the values cannot share an axis; give all of them in %s, or none", all[0].Quantity, unit)
		}
	}
	return nil
}

// check finds what is wrong with the value in any scenario.
func (v Variation) check() (err error) {
	form, _, short := v.Quantity.shortFault()
	switch _, numeric := quantity.ParseAmount(v.Value); {
	case short && !numeric:
		err = fmt.Errorf("%s: want numbers or durations", v)
	case short && form.added == "": // only the scenario has the rest of this fault
	case v.Quantity == VaryLease, v.Quantity == VaryWork, v.Quantity == VaryThink:
		_, err = v.span(nominalLease)
	default:
		_, err = v.Apply(&Scenario{Lease: nominalLease, Programs: map[string]Program{}})
	}
	return err
}

// nominalLease stands in for the lease where a value in leases is read without a scenario.
const nominalLease = time.Second

// isInLeases reports whether the value is a time such as "0.5 leases".
func (v Variation) isInLeases() bool {
	amount, _ := quantity.ParseAmount(v.Value)
	return amount.Unit == quantity.Leases
}

// valueFor is the value as a scenario with this lease has it.
func (v Variation) valueFor(lease time.Duration) string {
	if v.isInLeases() {
		return faults.InLeases(v.Value, lease)
	}
	return v.Value
}

// String renders the variation as "clients=4".
func (v Variation) String() string { return string(v.Quantity) + "=" + v.Value }

// Number is the value as a number, of nanoseconds if it is a time; of a range, its middle. It is for axes and for
// order. A word, such as an option's "on", is 0, and a lease counts as a second.
func (v Variation) Number() int64 { return v.scaled(1) }

// scaled multiplies the value by a factor, or by a billion if it is a time.
func (v Variation) scaled(factor int64) int64 {
	amount, numeric := quantity.ParseAmount(v.Value)
	if !numeric {
		return 0
	}
	if isTime(amount) {
		factor = quantity.Billion
	}
	n, _ := amount.Times(factor)
	return n
}

func isTime(a quantity.Amount) bool { return a.Unit == quantity.Time || a.Unit == quantity.Leases }

// Places returns where each of a quantity's values lies on an axis. That is its Number, or its billionths if one of
// them is a fraction, as a user's parameter can be.
func Places(values []Variation) func(Variation) int64 {
	if !slices.ContainsFunc(values, func(v Variation) bool {
		amount, numeric := quantity.ParseAmount(v.Value)
		return numeric && !isTime(amount) && !amount.Middle().IsInt()
	}) {
		return Variation.Number
	}
	return func(v Variation) int64 { return v.scaled(quantity.Billion) }
}

// span reads the value of a quantity that is a time.
func (v Variation) span(lease time.Duration) (sim.Range, error) {
	r, err := parseRange(v.valueFor(lease))
	switch {
	case v.Quantity == VaryLease && (err != nil || v.isInLeases() || r.Min != r.Max || r.Min == 0):
		return r, fmt.Errorf("%s: want durations above zero, such as 500ms", v)
	case err != nil:
		return r, fmt.Errorf("%s: want durations or ranges, such as 1ms, 1ms..3ms or 0.5 leases", v)
	}
	return r, nil
}

// Vary returns the scenario with several quantities set for one lock, in whichever order they are given.
func (s *Scenario) Vary(implementation string, values ...Variation) (*Scenario, error) {
	// The lease comes first, since a key that was changed no longer follows it. A share of readers is one of the final
	// number of clients.
	stage := map[Quantity]int{VaryLease: -2, VaryClients: -1, VaryReaders: 1}
	values = slices.Clone(values)
	slices.SortStableFunc(values, func(a, b Variation) int { return stage[a.Quantity] - stage[b.Quantity] })
	s = new(*s)
	s.variedFaults = nil
	for _, v := range values {
		var err error
		if _, listed := s.Expects(implementation); !listed && v.Quantity.IsOption() {
			s = s.Alone(implementation)
		}
		if s, err = v.applyFor(s, implementation); err != nil {
			return nil, err
		}
	}
	if err := checkDistinct(s.variedFaults); err != nil {
		return nil, err
	}
	return s, nil
}

// Apply returns the scenario varied. What its file gives in leases follows a varied lease, and so does a grace that
// the file omits. An option is set for each lock that the scenario lists.
func (v Variation) Apply(s *Scenario) (*Scenario, error) { return v.applyFor(s, "") }

func (v Variation) applyFor(s *Scenario, implementation string) (*Scenario, error) {
	if s.Cases != "" {
		return nil, fmt.Errorf("%s: each seed of %s draws its own workload; choose another scenario", v, s.Name)
	}
	switch v.Quantity {
	case VaryClients:
		n, err := strconv.Atoi(v.Value)
		if err != nil || n < 1 || n > mostClients {
			return nil, fmt.Errorf("%s: want numbers from 1 to %d", v, mostClients)
		}
		return s.withClients(n, s.furtherProgram()), nil
	case VaryPermits, VaryReaders:
		return v.withKind(s)
	case VaryLease, VaryLatency, VaryWork, VaryThink:
		return v.withSpan(s)
	}
	if v.Quantity.IsOption() {
		return v.withOption(s)
	}
	return v.withFault(s, implementation)
}

func (v Variation) withSpan(s *Scenario) (*Scenario, error) {
	r, err := v.span(s.Lease)
	if err != nil {
		return nil, err
	}
	varied := *s
	switch v.Quantity {
	case VaryLease:
		rescaled, err := s.withLease(r.Min)
		return rescaled, named(v.String(), err)
	case VaryLatency:
		varied.Latency = sim.Range{Min: r.Min, Max: max(r.Max, 1)} // to the engine, the zero range means its default
		return &varied, nil
	}
	found := false
	varied.Programs = maps.Clone(s.Programs)
	for _, name := range ProgramNames(s.Programs) {
		p, sectionEnd := s.Programs[name], 0
		p.Steps = slices.Clone(p.Steps)
		for i, step := range p.Steps {
			sectionEnd = max(sectionEnd, step.SkipTo)
			if v.Quantity == VaryWork && (step.Verb == Work || step.Verb == Lead || step.Verb == Run) ||
				v.Quantity == VaryThink && step.Verb == Wait && i >= sectionEnd {
				p.Steps[i].For, found = r, true
			}
		}
		varied.Programs[name] = p
	}
	if !found {
		step := map[Quantity]string{VaryWork: "work step", VaryThink: "wait step outside a critical section"}[v.Quantity]
		return nil, fmt.Errorf("%s: scenario %s has no %s; add one", v, s.Name, step)
	}
	return &varied, nil
}

func (v Variation) withOption(s *Scenario) (*Scenario, error) {
	if v.Value == "" {
		return nil, fmt.Errorf("%s: want the values of the option, with commas between them", v)
	}
	varied := *s
	varied.Implementations = slices.Clone(s.Implementations)
	for i, e := range s.Implementations {
		knobs := map[string]string{}
		maps.Copy(knobs, e.Knobs)
		knobs[string(v.Quantity)] = v.valueFor(s.Lease)
		varied.Implementations[i].Knobs = knobs
	}
	return &varied, nil
}

// withClients is the scenario with another number of clients. Those that it adds run the further program.
func (s *Scenario) withClients(clients int, further Program) *Scenario {
	varied := *s
	varied.Clients, varied.Programs = clients, map[string]Program{}
	for i := 1; i <= clients; i++ {
		for _, name := range s.ThreadsOf(Client(i)) {
			varied.Programs[name] = s.Programs[name]
		}
		if i > s.Clients {
			varied.Programs[Client(i)] = further
		}
	}
	return &varied
}
