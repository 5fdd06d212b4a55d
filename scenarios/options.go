package scenarios

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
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
const VaryServers Quantity = "servers"

// IsOptionOf is IsOption for a known lock.
func (q Quantity) IsOptionOf(lock impl.Entry) bool {
	return q.IsOption() && (q != VaryServers || lock.Library && !lock.Servers)
}

// VaryFor is Vary for a known lock. It also takes VaryServers.
func (s *Scenario) VaryFor(lock impl.Entry, values ...Variation) (*Scenario, error) {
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
	if s, err = s.Vary(lock.Name, others...); err != nil {
		return nil, err
	}
	s = s.Alone(lock.Name)
	s.Servers = servers
	for _, fault := range s.Faults {
		if err := faults.Validate(faults.Plan{fault.Low(), fault.High()}, s.Machines()); err != nil {
			return nil, fmt.Errorf("%s: scenario %s: %w", values[i], s.Name, err)
		}
	}
	return s, nil
}
