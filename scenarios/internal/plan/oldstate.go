package plan

import (
	"fmt"
	"math"
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
)

// The paths by which a fault names nodes of a ZooKeeper whose layout it does not know.
const (
	// EmptyDirectories are all nodes that have had children, and have none now.
	EmptyDirectories = "*"
	// NewestNode is the childless node that was created last.
	NewestNode = "newest"
)

// counterEnd puts the sequence counters at their largest value, just before the heal. They wrap in odd seeds, as up to
// ZooKeeper 3.5, and stay there in even ones.
var counterEnd = condition{
	name: "counter-end", applies: func(l tested) bool { return !l.onRedis() }, needs: "ZooKeeper",
	set: func(d *draft) { d.CounterSticks = d.CounterSticks || d.turn%2 == 1 },
	faults: func(d *draft) []string {
		return []string{fmt.Sprintf("preset counter of %s on server to %d at %s", EmptyDirectories, math.MaxInt32,
			literal(d.Heal-d.Heal/100))}
	},
	is: func(_ *scenarios.Scenario, f faults.Fault) bool { return f.Kind == faults.PresetCounter },
}

// oldStates has, for each warning about the old state of a server, the kind of fault that makes that state.
var oldStates = map[scenarios.Warning]faults.Kind{
	scenarios.SequenceOverflow: faults.PresetCounter,
	scenarios.RemovedNode:      faults.RemovePath,
}

// OnlyWarns reports whether a scenario gives its server an old state, in which a violation is only its warning.
func OnlyWarns(s *scenarios.Scenario) bool {
	_, is := oldStates[s.Warning]
	return is
}

// WithoutOldState returns the other faults of such a scenario.
func WithoutOldState(s *scenarios.Scenario, plan faults.Plan) faults.Plan {
	return slices.DeleteFunc(slices.Clone(plan), func(f faults.Fault) bool { return f.Kind == oldStates[s.Warning] })
}
