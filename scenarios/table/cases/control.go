package cases

import (
	"path"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
)

// The columns that a control can belong to.
const (
	PlainContention = "none"
	LongWork        = "long-work"
	Timeout         = "timeout"
	ExpiryRace      = "expiry-race"
)

// controlSuffix turns the name of a group or of a drawn case into that of its control.
const controlSuffix = "control"

// Control is the workload of a case without the fault of its column.
type Control struct {
	Case

	// Column names the built-in column that is about such a workload, and for which the control counts if it is bad.
	Column string
}

func newControl(of string, s *scenarios.Scenario, in *situation) *Control {
	c := &Control{Case: Case{Name: path.Join(of, controlSuffix), Scenario: s}, Column: PlainContention}
	longest := s.Lease / time.Duration(oneLease) * time.Duration(withinLease)
	givesUp := hasStep(s, func(step scenarios.Step) bool { return step.Verb == scenarios.Try || step.Timed })
	if givesUp { // that is the likelier reason, unless the work really outlasts the lease
		longest = s.Lease
	}
	switch {
	case in != nil && in.name == successor:
		c.Column = ExpiryRace
	case hasStep(s, func(step scenarios.Step) bool { return step.Verb == scenarios.Work && step.For.Max > longest }):
		c.Column = LongWork
	case givesUp:
		c.Column = Timeout
	}
	return c
}

func hasStep(s *scenarios.Scenario, is func(scenarios.Step) bool) bool {
	for _, program := range s.Programs { // order-free: any step will do
		if slices.ContainsFunc(program.Steps, is) {
			return true
		}
	}
	return false
}
