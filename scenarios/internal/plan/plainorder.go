package plan

import (
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// PlainOrder is a way to make some calls of a job in which their steps do not interleave.
type PlainOrder struct {
	// Calls are made one at a time.
	Calls []string
	// If Hold is set, the work takes that long, and During is called as it begins: by another machine, or with
	// SameProcess by another thread.
	Hold        time.Duration
	During      string
	SameProcess bool
}

// Scenario writes the order for the servers of another scenario.
func (o PlainOrder) Scenario(like *scenarios.Scenario, entry impl.Entry) (*scenarios.Scenario, faults.Plan, error) {
	s := experiment(like, entry)
	for _, s.ownCall = range o.Calls {
		s.call(Actor, max(s.gap, o.Hold))
		s.until += s.horizon
	}
	if second := Rival; o.Hold > 0 {
		if o.SameProcess {
			second = local
		}
		s.heal, s.rivalCall = s.until, o.During
		s.await(second, "in section of "+Actor)
		s.call(second, s.gap)
	}
	d := &draft{Scenario: s.scenario, lock: s.lock}
	err := s.write(d, 0)
	return d.Scenario, d.added, err
}
