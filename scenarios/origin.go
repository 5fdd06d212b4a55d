package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/document"
)

// origin is the file that a scenario was read from, and what was given to it from outside. Reading it again with other
// values is the only way to tell "2 leases" from "2s", or an omitted key from one that states its default.
type origin struct {
	name   string
	source []byte
	// lock supplies the keys that the file omits; nil leaves them at their defaults.
	lock *fitting
	// suite names the scenario among those that the suite makes of the file; "" for any other file.
	suite string
	// lease, servers and clients replace the file's, unless they are zero.
	lease            time.Duration
	servers, clients int
	// varying leaves the machines that faults name unchecked. VaryFor checks them when all values are set, and only for
	// the lock that runs.
	varying bool
}

// read parses the file. It returns nil for a scenario of the suite that does not apply to the lock.
func (o origin) read() (*Scenario, error) {
	values, err := document.Keys(o.source, "a scenario", keyNames())
	if err != nil {
		return nil, fmt.Errorf("%s:%w", o.name, err)
	}
	s := &Scenario{Source: o.name, Text: o.source, varying: o.varying}
	if o.lock != nil {
		s.Lease, s.units = o.lock.lease, o.lock.units()
	}
	for _, k := range keys {
		if err := k.read(s, values[k.name]); err != nil {
			return nil, fmt.Errorf("%s:%w", o.name, values[k.name].At(err))
		}
		omitted := values[k.name] == (document.Value{})
		switch {
		case o.suite != "" && !o.lock.meets(s.Needs):
			return nil, nil
		case omitted && (o.suite != "" || s.units != nil):
			o.lock.supply(s, k.name)
		case omitted && o.lock != nil:
			o.lock.supplyServers(s, k.name)
		}
		switch k.name {
		case "lock":
			s.Lease = cmp.Or(o.lease, s.Lease)
		case "servers":
			s.Servers = cmp.Or(o.servers, s.Servers)
		case "clients":
			s.Clients = cmp.Or(o.clients, s.Clients)
		}
	}
	s.varying = false
	if s.units = nil; o.suite != "" {
		o.lock.fit(s)
		s.Source = s.Name
	}
	if o.lock != nil || o.lease != 0 {
		s.Text, s.origin = s.YAML(), &o
	}
	return s, nil
}

// reread is read for a scenario that was read before.
func (o origin) reread() (*Scenario, error) {
	s, err := o.read()
	if err != nil || o.suite == "" {
		return s, err
	}
	variants := o.lock.forKind(s)
	return variants[slices.IndexFunc(variants, func(v *Scenario) bool { return v.Name == o.suite })], nil
}

// originToVary returns the origin from which the scenario can be read with other values.
func (s *Scenario) originToVary() origin {
	o := origin{name: s.Word(), source: s.Text}
	if s.origin != nil {
		o = *s.origin
	} else if s.Text == nil {
		o.source = s.YAML()
	}
	o.varying = true
	return o
}

// AsWritten returns the scenario's file. Unlike YAML, it has times in leases, so they follow a lease that is varied.
func (s *Scenario) AsWritten() []byte { return s.originToVary().source }

// derive reads the scenario's file again with a changed origin. Keys that were changed in memory keep their values.
func (s *Scenario) derive(change func(*origin)) (*Scenario, error) {
	from := s.originToVary()
	to := from
	change(&to)
	before, err := from.reread()
	if err != nil {
		return nil, err
	}
	after, err := to.reread()
	if err != nil {
		return nil, err
	}
	if to.lease != from.lease {
		before.Lease = s.Lease // the new lease also replaces one that was set in memory
	}
	if to.servers != from.servers {
		before.Servers = s.Servers
	}
	changed := *s
	changed.Implementations = s.derivedExpectations(before, after)
	merged, err := origin{name: s.Word(), varying: true, source: writeKeys(func(k key) string {
		if k.write(s) != k.write(before) {
			return k.write(&changed)
		}
		return k.write(after)
	})}.read()
	if err != nil {
		return nil, err
	}
	merged.Source, merged.origin = s.Source, &to
	return merged, nil
}

// derivedExpectations merges the key "implementations" by its parts, so that an option that was set in memory does not
// keep the lock's own faults and other options from following the file.
func (s *Scenario) derivedExpectations(before, after *Scenario) []Expectation {
	all := slices.Clone(s.Implementations)
	for i := range all {
		e := &all[i]
		was, _ := before.Expects(e.Implementation)
		now, _ := after.Expects(e.Implementation)
		if faultsText("", e.Faults) == faultsText("", was.Faults) {
			e.Faults = now.Faults
		}
		e.Knobs = maps.Clone(e.Knobs)
		for name, value := range was.Knobs { // order-free: fills a map
			if own, set := e.Knobs[name]; set && own == value {
				e.Knobs[name] = now.Knobs[name]
			}
		}
	}
	return all
}

// furtherProgram is what an added client does: the file's program for "others", or else that of the last client. The
// latter also applies if that client's program was changed in memory.
func (s *Scenario) furtherProgram() Program {
	last := s.Programs[Client(s.Clients)]
	o := s.originToVary()
	o.clients = s.Clients + 1
	larger, err := o.read()
	if err != nil || larger.Programs[Client(s.Clients)].String() != last.String() {
		return last
	}
	return larger.Programs[Client(o.clients)]
}

// withLease is the scenario as if its file stated this lease: what the file gives in leases changes with it.
func (s *Scenario) withLease(lease time.Duration) (*Scenario, error) {
	return s.derive(func(o *origin) { o.lease = lease })
}

// LoadFor is Load for one lock. Where a file omits server, servers, replicas or the lease, they are the lock's; with
// servers or lease zero, that default stays. Built-in scenarios are returned as they are.
func LoadFor(word string, lock impl.Entry, servers int, lease time.Duration) (*Scenario, error) {
	if !isPath(word) {
		return Load(word)
	}
	text, err := document.Read(word, "scenario")
	if err != nil {
		return nil, err
	}
	return ParseFor(word, text, lock, servers, lease)
}

// ParseFor is Parse for one lock; see LoadFor. The scenario's Text states the lock's values, unless they are the
// defaults.
func ParseFor(name string, source []byte, lock impl.Entry, servers int, lease time.Duration) (*Scenario, error) {
	o := fileOrigin(name, source)
	o.lock = &fitting{Entry: lock, servers: max(servers, 1), lease: lease}
	s, err := o.read()
	if err != nil {
		return nil, err
	}
	if plain, err := Parse(name, source); err == nil && slices.Equal(plain.YAML(), s.Text) {
		s.Text = plain.Text
	}
	return s, nil
}
