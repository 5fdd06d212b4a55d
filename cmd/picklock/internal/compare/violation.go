package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// violationOf finds the checker's violation for an anomaly, which has the best explanation.
func violationOf(outcome *runner.Outcome, a anomaly.Anomaly) (choice runner.Choice, found bool) {
	switch a.Kind {
	case anomaly.Overlap:
		choice, found = overlapAt(outcome, a)
	case anomaly.Stuck:
		choice, found = outcome.Find(runner.Wanted{Property: checker.Liveness, Lasting: (a.To - a.From) / 2})
	case anomaly.StaleWrite, anomaly.Refused: // the checker asks when a write was sent, and not what became of it
	}
	return choice, found && choice.Violation.From <= outcome.End // a later one is from the recovery check
}

// overlapAt picks among the overlaps of a run. It prefers one that begins with the anomaly, and then one with a bug
// pattern.
func overlapAt(outcome *runner.Outcome, a anomaly.Anomaly) (runner.Choice, bool) {
	var all []runner.Choice
	for i := range outcome.Mechanisms {
		f := &outcome.Mechanisms[i]
		all = append(all, runner.Choice{Property: f.Property, Violation: f.Violation, Finding: f})
	}
	for _, verdict := range outcome.Verdicts {
		for _, v := range verdict.Violations {
			if !verdict.Skipped {
				all = append(all, runner.Choice{Property: verdict.Property, Violation: v})
			}
		}
	}
	all = slices.DeleteFunc(all, func(c runner.Choice) bool {
		return c.Property != checker.MutualExclusion || c.Violation.Kind != checker.KindOverlap || !coincides(c.Violation, a)
	})
	if len(all) == 0 {
		return runner.Choice{}, false
	}
	return all[max(slices.IndexFunc(all, func(c runner.Choice) bool { return c.Violation.From == a.From }), 0)], true
}

// coincides reports whether a violation is an overlap of the same holders at the same time.
func coincides(v checker.Violation, a anomaly.Anomaly) bool {
	isOther := func(process int) bool {
		return !slices.ContainsFunc(a.Events, func(grant history.Event) bool { return grant.Process == process })
	}
	return v.From <= a.To && a.From <= v.To && !slices.ContainsFunc(v.Processes, isOther)
}

// holdersOf names the machines of an overlap.
func holdersOf(a anomaly.Anomaly) string {
	var machines []string
	for _, grant := range a.Events {
		if slices.Contains(machines, grant.Node) {
			grant.Node = "another thread of " + grant.Node
		}
		machines = append(machines, grant.Node)
	}
	return quantity.List(machines)
}

// choiceOf words an anomaly as a violation.
func choiceOf(h *history.Header, a anomaly.Anomaly) runner.Choice {
	v := checker.Violation{Key: h.Lock, From: a.From, To: a.To}
	for _, e := range a.Events {
		if v.Events = append(v.Events, e.Index); !slices.Contains(v.Processes, e.Process) {
			v.Processes, v.Nodes = append(v.Processes, e.Process), append(v.Nodes, e.Node)
		}
	}
	slices.Sort(v.Events)
	property := checker.MutualExclusion
	switch a.Kind {
	case anomaly.Overlap:
		v.Kind = checker.KindOverlap
		v.Text = fmt.Sprintf("%s held %s %s", holdersOf(a), h.Lock, quantity.Span(a.From, a.To))
	case anomaly.StaleWrite:
		sent, newer := a.Events[1], a.Events[3]
		property, v.Kind, v.Key = checker.Resource, checker.KindStaleWrite, h.Resource
		v.Text = fmt.Sprintf("at %s the resource accepted a write that %s had begun at %s, although the later holder %s "+
			"had written at %s", quantity.Seconds(a.From), sent.Node, quantity.Seconds(sent.Time), newer.Node,
			quantity.Seconds(newer.Time))
	case anomaly.Refused:
		sent, earlier := a.Events[1], a.Events[3]
		property, v.Kind = checker.TokenOrder, checker.KindTokenFell
		v.Text = fmt.Sprintf("at %s the resource refused a write of %s, whose hold is later than the one in which %s "+
			"had written at %s", quantity.Seconds(a.From), sent.Node, earlier.Node, quantity.Seconds(earlier.Time))
	case anomaly.Stuck:
		property, v.Kind = checker.Liveness, checker.KindStuck
		v.Text = fmt.Sprintf("%s was not served %s, although nobody held %s", v.Nodes[0], quantity.Span(a.From, a.To),
			h.Lock)
	}
	return runner.Choice{Property: property, Violation: v}
}
