package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/faults"
)

// Quantity is what a Sweep can vary of a scenario: one of the constants, or the text of a fault with [varied] in place
// of a number, such as "pause c1 for ? at 2s".
type Quantity string

// varied stands for the number of a fault.
const varied = "?"

// The quantities that every scenario has. Further clients do what the last one of the scenario does.
const (
	VaryClients Quantity = "clients"
	VaryLease   Quantity = "lease"
	VaryLatency Quantity = "latency" // how long one message travels: a duration or a range
)

// The quantities of a semaphore and of a read-write lock.
const (
	VaryPermits Quantity = "permits"
	VaryReaders Quantity = "readers" // the share of the clients that read, such as 75%
)

// Variation is a scenario with one quantity set to something else.
type Variation struct {
	Quantity Quantity `json:"quantity"`
	Value    string   `json:"value"` // as a scenario has it
}

// ParseVariations reads a quantity with its values, such as "clients=2,4,8", "lease=1s,10s", "latency=1ms,2ms..5ms" or
// "pause c1 for ? at 2s=500ms,1s". They come back in rising order.
func ParseVariations(text string) ([]Variation, error) {
	quantity, list, ok := strings.Cut(text, "=")
	if !ok {
		return nil, fmt.Errorf("%q: want a quantity and its values, such as clients=2,4,8", text)
	}
	var all []Variation
	for word := range strings.SplitSeq(list, ",") {
		v := Variation{Quantity(strings.TrimSpace(quantity)), strings.TrimSpace(word)}
		if _, err := v.Apply(&Scenario{Programs: map[string]Program{}}); err != nil {
			return nil, err
		}
		if slices.Contains(all, v) {
			return nil, fmt.Errorf("%s: %s is named twice", v.Quantity, v.Value)
		}
		all = append(all, v)
	}
	slices.SortStableFunc(all, func(a, b Variation) int { return int(min(max(a.Number()-b.Number(), -1), 1)) })
	return all, nil
}

// String renders the variation as "clients=4".
func (v Variation) String() string { return string(v.Quantity) + "=" + v.Value }

// Number is the value as a number, of nanoseconds if it is a time; of a range, its middle. It is for axes and for
// order.
func (v Variation) Number() int64 {
	if n, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSuffix(v.Value, "ppm"), "%"), 10, 64); err == nil {
		return n
	}
	r, _ := parseRange(v.Value)
	return int64(r.Min+r.Max) / 2
}

// Apply returns the scenario varied. A grace of two leases, which a scenario has when it does not say, stays that.
func (v Variation) Apply(s *Scenario) (*Scenario, error) {
	varied := *s
	switch v.Quantity {
	case VaryClients:
		n, err := strconv.Atoi(v.Value)
		if err != nil || n < 1 || n > mostClients {
			return nil, fmt.Errorf("clients=%s: want numbers from 1 to %d", v.Value, mostClients)
		}
		return s.withClients(n), nil
	case VaryPermits, VaryReaders:
		return v.withKind(s)
	case VaryLease:
		lease, err := parseSpan(v.Value)
		if err != nil || lease == 0 {
			return nil, fmt.Errorf("lease=%s: want durations above zero, such as 500ms", v.Value)
		}
		if varied.Lease = lease; s.Grace == 2*s.Lease {
			varied.Grace = 2 * lease
		}
	case VaryLatency:
		latency, err := parseRange(v.Value)
		if err != nil || latency.Max == 0 {
			return nil, fmt.Errorf("latency=%s: want durations or ranges above zero, such as 1ms or 1ms..3ms", v.Value)
		}
		varied.Latency = latency
	default:
		return v.withFault(s)
	}
	return &varied, nil
}

// withFault is the scenario with a fault of this size. It takes the place of those that differ in nothing but that, or
// is added.
func (v Variation) withFault(s *Scenario) (*Scenario, error) {
	before, after, found := strings.Cut(string(v.Quantity), varied)
	if !found {
		return nil, fmt.Errorf("%q cannot be varied: want %s, %s, %s or a fault with ? for its number, such as %q",
			v.Quantity, VaryClients, VaryLease, VaryLatency, "pause c1 for ? at 2s")
	}
	fault, err := faults.ParseTemplate(before + v.Value + after)
	if err != nil {
		return nil, fmt.Errorf("%s: with %s it is not a valid fault: %w", v.Quantity, v.Value, err)
	} else if v.Number() <= 0 {
		return nil, fmt.Errorf("%s=%s: want whole numbers or durations above zero", v.Quantity, v.Value)
	}
	replace := func(all []faults.Template) []faults.Template {
		same := func(f faults.Template) bool {
			text := f.String()
			return strings.Contains(text, before) && strings.HasSuffix(text, after) // "maybe 1/2" may stand in front
		}
		place := slices.IndexFunc(all, same)
		if place < 0 {
			place = len(all)
		}
		return slices.Insert(slices.DeleteFunc(slices.Clone(all), same), place, fault)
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

// withClients is the scenario with another number of clients.
func (s *Scenario) withClients(clients int) *Scenario {
	varied := *s
	varied.Clients, varied.Programs = clients, map[string]Program{}
	for i := 1; i <= clients; i++ {
		for _, name := range s.ThreadsOf(Client(i)) {
			varied.Programs[name] = s.Programs[name]
		}
		if i > s.Clients {
			varied.Programs[Client(i)] = s.Programs[Client(s.Clients)]
		}
	}
	return &varied
}
