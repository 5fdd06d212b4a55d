// Package warning finds the defects that break no declared guarantee. Each is a function of a run's recording.
package warning

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
)

// Recording is what a run has shown.
type Recording struct {
	Scenario *scenarios.Scenario
	Events   []history.Event
	// Requests is needed only in a scenario with a Warning.
	Requests []requests.Request
}

// probes need the workload of a scenario that names them. Each returns its evidence, or "".
var probes = map[scenarios.Warning]func(*Recording) string{
	scenarios.IgnoresContext: ignoresContext,
	scenarios.BusyWaiting:    busyWaiting,
	scenarios.MinorityStall:  minorityStall,
	scenarios.FragileRenewal: fragileRenewal,
	scenarios.SelfBlocking:   selfBlocking,
}

// Probe returns the evidence for the warning that the scenario looks for, or "".
func Probe(r *Recording) string {
	if probe := probes[r.Scenario.Warning]; probe != nil {
		return probe(r)
	}
	return ""
}

func (r *Recording) first(f string) int {
	return slices.IndexFunc(r.Events, func(e history.Event) bool { return e.F == f })
}

func (r *Recording) faulty() bool { return r.first(history.FaultApplied) >= 0 }

func millis(d time.Duration) time.Duration { return d.Round(time.Millisecond) }
