package scenarios

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/near"
)

// WithOptions returns the scenario with some options of one lock set. What it expects of each lock stays the same.
func (s *Scenario) WithOptions(implementation string, options map[string]string) *Scenario {
	if len(options) == 0 {
		return s
	}
	with := *s
	with.Implementations = slices.Clone(s.Implementations)
	i, listed := slices.BinarySearchFunc(s.Implementations, implementation, func(e Expectation, name string) int {
		return strings.Compare(e.Implementation, name)
	})
	if !listed {
		added := Expectation{Implementation: implementation, OptionsOnly: true}
		with.Implementations = slices.Insert(with.Implementations, i, added)
	}
	knobs := map[string]string{}
	maps.Copy(knobs, with.Implementations[i].Knobs)
	maps.Copy(knobs, options)
	with.Implementations[i].Knobs = knobs
	with.Source = s.Word() // a saved run needs the file, since the name alone would load it without the options
	with.Text = with.YAML()
	if s.origin == nil && s.Text != nil { // times that the file gives in leases still follow a varied lease
		with.origin = &origin{name: s.Word(), source: s.Text}
	}
	return &with
}

// VaryServers is the number of independent Redis servers. For a user-supplied lock on one server it is the name of a
// parameter instead.
const VaryServers Quantity = declared.ServersParameter

// IsOptionOf is IsOption for a known lock.
func (q Quantity) IsOptionOf(lock impl.Entry) bool {
	return q.IsOption() && (q != VaryServers || lock.Library && !lock.Servers)
}

// VaryFor is Vary for a known lock. It also takes VaryServers and VaryLoss, and refuses a fault that the result cannot
// have, such as one of a machine that it lacks.
func (s *Scenario) VaryFor(lock impl.Entry, values ...Variation) (*Scenario, error) {
	var texts []string
	values = slices.Clone(values)
	for i, v := range values {
		var err error
		values[i], err = v.resolveLoss(lock, s)
		if err != nil {
			return nil, err
		}
		if meant := values[i].Quantity.meantFor(lock, s); meant != "" {
			return nil, fmt.Errorf("%s has no option %q; did you mean %q?", lock.Name, v.Quantity, meant)
		}
		texts = append(texts, v.String())
	}
	s, err := s.varyWithServers(lock, values)
	if err != nil {
		return nil, err
	}
	if err := s.checkFaultsOf(lock.Name); err != nil {
		return nil, fmt.Errorf("%s: scenario %s: %w", strings.Join(texts, " "), s.Name, err)
	}
	return s, nil
}

// meantFor names the quantity of a scenario that was probably meant by an option which a built-in lock lacks; "" if
// there is none. The parameters of a user's lock are known only when it runs.
func (q Quantity) meantFor(lock impl.Entry, s *Scenario) string {
	if !q.IsOptionOf(lock) || lock.Library ||
		slices.ContainsFunc(lock.Knobs, func(k impl.Knob) bool { return k.Name == string(q) }) {
		return ""
	}
	names := append(slices.Sorted(maps.Keys(shortFaults)), string(VaryServers), string(VaryLoss))
	for _, setting := range settings {
		names = append(names, string(setting))
	}
	for _, knob := range lock.Knobs {
		names = append(names, knob.Name)
	}
	meant := near.Names(string(q), names)
	switch {
	case q == "network": // the key of a scenario file
		return string(VaryLatency)
	case q == "drop", q == "packet-loss":
		return string(VaryLoss)
	case len(meant) != 1 || slices.ContainsFunc(lock.Knobs, func(k impl.Knob) bool { return k.Name == meant[0] }):
		return "" // the lock's own check lists its options
	case shortFaults[meant[0]] != faultForm{}:
		return meant[0] + " " + Client(min(2, s.Clients))
	}
	return meant[0]
}

// checkFaultsOf makes the checks that reading the scenario's file would make of one lock's faults.
func (s *Scenario) checkFaultsOf(implementation string) error {
	expectation, _ := s.Expects(implementation)
	all, err := s.expandServers(s.FaultsFor(expectation))
	if err != nil {
		return err
	}
	for _, template := range all {
		fault := template.Low()
		if err := faults.Validate(faults.Plan{fault}, s.Machines()); err != nil {
			return errors.New(strings.TrimPrefix(err.Error(), "plan, entry 1: "))
		}
		if fault.Kind != faults.FailOver {
			continue
		}
		if err := s.checkFailover(fault); err != nil {
			return err
		}
	}
	return nil
}

func (s *Scenario) varyWithServers(lock impl.Entry, values []Variation) (*Scenario, error) {
	i := slices.IndexFunc(values, func(v Variation) bool { return v.Quantity == VaryServers })
	if i < 0 || VaryServers.IsOptionOf(lock) {
		return s.Vary(lock.Name, values...)
	}
	servers, err := strconv.Atoi(values[i].Value)
	if err != nil || servers < 1 || servers > mostServers {
		return nil, fmt.Errorf("%s: want numbers from 1 to %d", values[i], mostServers)
	} else if !lock.Servers {
		return nil, fmt.Errorf("%s: %s keeps its lock on one server; name a lock such as redis/redlock", values[i], lock.Name)
	}
	others := slices.Concat(values[:i], values[i+1:])
	if lock.Library { // a user's lock may read a parameter of this name too
		others = values
	}
	s, err = s.derive(func(o *origin) { o.servers = servers })
	if err != nil {
		return nil, named(values[i].String(), err)
	}
	if s, err = s.Vary(lock.Name, others...); err != nil {
		return nil, err
	}
	return s.Alone(lock.Name), nil
}
