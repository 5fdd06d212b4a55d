package scenarios

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/faults"
)

// The values of Scenario.Timing. Each includes the lower ones. A scenario without the key has 0.
// runner/rules.go has their effects.
const (
	// LossTiming is the least that a new run gives a scenario file with packet loss.
	LossTiming = 1
	// MeasuredTiming has TCP and ZooKeeper behave as real ones do, and lets a run last until a client can be called stuck.
	MeasuredTiming = 2
	// DefaultZooKeeperTiming gives ZooKeeper its default tick where the session allows that, and its sessions any age. It
	// is what sweep, envelope and compare give a scenario file.
	DefaultZooKeeperTiming = 3
)

// ForNewRun returns the scenario with at least LossTiming if it drops packets. Its Text then says so, since that is
// what a saved run keeps. A built-in scenario stays as it is.
func (s *Scenario) ForNewRun() *Scenario {
	if s.Timing >= LossTiming || s.Source == "" || !s.DropsPackets() {
		return s
	}
	current := *s
	current.Timing = LossTiming
	// Reports refer to the lines of the file, so they stay if the key can be appended.
	current.Text = fmt.Appendf(slices.Clone(s.Text), "\ntiming: %d\n", LossTiming)
	appended, err := Parse(s.Word(), current.Text)
	if err != nil || appended.Timing != LossTiming {
		current.Text = current.YAML()
	}
	return &current
}

// DropsPackets reports whether some seed of some lock can get the fault "drop".
func (s *Scenario) DropsPackets() bool {
	templates := slices.Clone(s.Faults)
	for _, e := range s.Implementations {
		templates = append(templates, e.Faults...)
	}
	isDrop := func(t faults.Template) bool { return t.Low().Kind == faults.Drop }
	return slices.ContainsFunc(templates, isDrop) || slices.Contains(s.Swarm, faults.Drop)
}
