package runner

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// This file gives ZooKeeper the state of a server that has long been in use, and reports what that alone breaks.

// counterSticks follows the release that the lock states, or else the scenario.
func (c *testCase) counterSticks() bool {
	if sticks, err := declared.CounterSticks(c.entry.ServerVersion); err == nil {
		return sticks
	}
	return c.scenario.CounterSticks
}

func (z *zooKeeper) act(machine string, fault *faults.Fault) (struck bool) {
	for _, path := range z.pathsOf(fault) {
		one := *fault
		one.Path = path
		struck = z.strike(machine, &one) || struck
	}
	return struck
}

func (z *zooKeeper) pathsOf(fault *faults.Fault) []string {
	switch {
	case fault.Kind == faults.PresetCounter && fault.Path == plan.EmptyDirectories:
		return slices.DeleteFunc(z.candidates(), func(node string) bool {
			_, stat, _ := z.latest().Peek(node)
			return stat.Cversion == 0
		})
	case fault.Kind == faults.RemovePath && fault.Path == plan.NewestNode:
		created := func(node string) int64 { _, stat, _ := z.latest().Peek(node); return stat.Czxid }
		nodes := z.candidates()
		slices.SortStableFunc(nodes, func(a, b string) int { return cmp.Compare(created(b), created(a)) })
		return nodes[:min(len(nodes), 1)]
	}
	return []string{fault.Path}
}

func (c *testCase) oldState() string {
	switch {
	case c.scenario.Warning == scenarios.RemovedNode:
		return "after a third party had deleted a node"
	case c.counterSticks():
		return "with the sequence counter stuck at its end, as since ZooKeeper 3.6"
	}
	return "after the sequence counter had wrapped, as up to ZooKeeper 3.5"
}
