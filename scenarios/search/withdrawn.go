package search

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// mayBeWithdrawn reports whether releases up to 09924f68 could give a run a bug pattern that its facts do not support.
// A saved run that names such a pattern still replays without it.
func mayBeWithdrawn(code string, setup runner.Setup) bool {
	if setup.Scenario == nil {
		return false
	}
	switch code {
	case mechanism.FailsOpen.Ref, mechanism.SessionLost.Ref, mechanism.ThreadBlind.Ref:
		return setup.Scenario.Server == scenarios.RedisMachine
	case mechanism.LoserEnters.Ref, mechanism.LateGetSet.Ref:
		lock, _ := setup.Locks.Lookup(setup.Implementation) // the run has found it
		return setup.Scenario.IsBlackBox(lock) && setsClock(setup)
	}
	return code == mechanism.StuckHandle.Ref
}

func setsClock(setup runner.Setup) bool {
	return slices.ContainsFunc(setup.Plan, func(f faults.Fault) bool { return f.Kind.SetsClock() }) ||
		slices.ContainsFunc(setup.Scenario.Faults, func(t faults.Template) bool { return t.Low().Kind.SetsClock() })
}
