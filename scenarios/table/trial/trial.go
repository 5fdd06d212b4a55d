// Package trial is one run of a comparison: what a worker is asked, and what it reports.
package trial

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

// Trial is a run to make.
type Trial struct {
	Setup runner.Setup
	// Stage counts the first faults of the scenario, which only prepare for the others.
	Stage int
	Then  func(*Result)
}

// Result is what a run has shown.
type Result struct {
	Cost

	// Counts says that the fault was injected, and that the lock was then contended or had an anomaly.
	Counts         bool           `json:",omitempty"`
	Anomalies      []anomaly.Kind `json:",omitempty"`
	LongestOverlap time.Duration  `json:",omitempty"`
	// NotLinearizable says that the run has an overlap which no lock with its lease can have allowed.
	NotLinearizable bool `json:",omitempty"`
	// Symptoms are equal for the anomalies that probably have one cause.
	Symptoms map[anomaly.Kind]string `json:",omitempty"`
	// Failure says why the run did not finish. The anomalies before that still count.
	Failure string `json:",omitempty"`
	// FailedAt is the symptom of a failure of the lock's code.
	FailedAt string `json:",omitempty"`
	// Faults counts those that were injected, and Events is the length of the history.
	Faults, Events int
	// Steps counts the events of the simulator, of which a trace has several lines each.
	Steps uint64
	// Overslept says that a waiter was late.
	Overslept bool `json:",omitempty"`

	Moments         []moment.Moment `json:",omitempty"`
	AwaitedReplicas int             `json:",omitempty"`
	FixedLease      bool            `json:",omitempty"`
	TTL             time.Duration   `json:",omitempty"`
}

// check finds the anomalies of a run. Outside the table, a grace period is too short to call late service stuck.
func check(setup *runner.Setup, h *history.History) anomaly.Report {
	if setup.Scenario.AsDeployed {
		return anomaly.CheckWithLateService(h)
	}
	return anomaly.Check(h)
}

// Read checks the history of a run.
func Read(setup *runner.Setup, o *runner.Recorded, stage int) *Result {
	h := o.History
	report := check(setup, h)
	illegal := report.Linearizability().Violation
	r := &Result{
		LongestOverlap: report.LongestOverlap, Events: len(h.Events), Moments: o.Moments,
		AwaitedReplicas: o.AwaitedReplicas, FixedLease: o.FixedLease, Failure: failure(h), Cost: costOf(h, &report),
		TTL: o.TTL, Steps: o.Events, Overslept: o.Oversleep.After > 0,
		NotLinearizable: illegal != nil, Symptoms: symptomsOf(h, &report, illegal), FailedAt: failureSymptom(h),
	}
	for _, a := range report.Anomalies {
		r.Anomalies = append(r.Anomalies, a.Kind)
	}
	for _, strikes := range o.Strikes {
		r.Faults += strikes
	}
	expectation, _ := setup.Scenario.Expects(setup.Implementation)
	faultless := len(setup.Scenario.FaultsFor(expectation))+len(setup.Scenario.Swarm)+len(o.Plan) == 0
	tested := r.Failure == "" && report.ContendedUntil >= firstInjection(h)
	r.Counts = (faultless || injected(o, stage)) && (tested || r.Anomalies != nil)
	return r
}

func failure(h *history.History) string {
	for _, e := range slices.Backward(h.Events) {
		switch e.F {
		case history.Abort:
			return h.Header.AbortKind(&e) + ": " + e.Error
		case history.Unsupported:
			return "not simulated: " + e.Error
		}
	}
	return ""
}

// injected reports whether a fault after the stage was. Faults at the start often prepare for another too, so they
// count only if the plan has no other.
func injected(o *runner.Recorded, stage int) bool {
	some, all := false, true
	for i, strikes := range o.Strikes {
		if i < len(o.Origins) && o.Origins[i] < stage {
			continue
		}
		if strikes > 0 && !slices.Contains(o.Plan[i].When, faults.Trigger{Moment: faults.AtTime}) {
			return true
		}
		some, all = true, all && strikes > 0
	}
	return some && all
}

// firstInjection is the time of the first fault after the start, or 0.
func firstInjection(h *history.History) time.Duration {
	for i := range h.Events {
		if e := &h.Events[i]; e.F == history.FaultApplied && e.Time > 0 {
			return e.Time
		}
	}
	return 0
}
