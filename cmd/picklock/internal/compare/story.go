package compare

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// storyOf is the counterexample of an anomaly for which the checker has no violation.
func storyOf(outcome *runner.Outcome, a anomaly.Anomaly) story.Story {
	h := &outcome.Timeline.Header
	choice, cause := choiceOf(h, a), ""
	switch a.Kind {
	case anomaly.StaleWrite:
		cause = "the lock has no fencing tokens, so the resource cannot tell a former holder from the present one"
		if stale, newer := a.Events[4].Token, a.Events[3].Token; stale != 0 {
			cause = fmt.Sprintf("the former holder's fencing token %d is not below the later holder's, %d", stale, newer)
		}
	case anomaly.Refused:
		cause = fmt.Sprintf("the holder's fencing token %d is below an earlier holder's, %d", a.Events[4].Token,
			a.Events[3].Token)
	case anomaly.Overlap:
		// The verdicts of another process come without their excused overlaps.
		for _, v := range outcome.Timeline.Check(outcome.Judging) {
			i := slices.IndexFunc(v.ExcusedOverlaps, func(e checker.ExcusedOverlap) bool { return coincides(e.Overlap, a) })
			if v.Property == checker.MutualExclusion && i >= 0 {
				excused := v.ExcusedOverlaps[i]
				choice.Violation = excused.Overlap
				cause = excused.Limitation.Text
				switch excused.Limitation.Name {
				case "no-loss-signal":
					cause = uninformedHolder(outcome.Timeline.History, a)
				case "stale-session":
					cause = cmp.Or(earlierSession(outcome.Evidence, a), cause)
				}
			}
		}
	}
	s := unexcused(outcome, artifact.Story(outcome, choice))
	s.Title = fmt.Sprintf("%s: scenario %s, %s", a.Kind, h.Scenario, visible.Line(h.Implementation))
	if cause != "" { // the usual one looks for a bug in the lock
		s.Conclusion, s.Source = cause, story.Source{}
	}
	return s
}

// Story is the counterexample of a violation in a run of the table.
func Story(outcome *runner.Outcome, choice runner.Choice) story.Story {
	s := unexcused(outcome, artifact.Story(outcome, choice))
	if cause := outlastedLease(outcome, choice.Violation); cause != "" {
		s.Conclusion, s.Mechanism, s.Source = cause, "", story.Source{}
	}
	return s
}

// unexcused makes the counterexample of a CI check into one of the table.
func unexcused(outcome *runner.Outcome, s story.Story) story.Story {
	if outcome.Oversleep.After > 0 {
		s.Sections = append(s.Sections, story.Section{Title: "timing", Lines: []string{
			"The waiters of this run were late: they skipped attempts that could only fail.",
			"So a retry or its reply can be late without a fault, as on a busy machine.",
		}})
	}
	return s.WithoutExcuses()
}

// uninformedHolder explains an overlap whose first holder had no way to know that its lease was over. It is "" if the
// lease cannot have been over.
func uninformedHolder(h *history.History, a anomaly.Anomaly) string {
	grant, lease := a.Events[0], h.Header.Lease
	cause := fmt.Sprintf("%s had held for %s with a lease of %s, and its lock gave it neither a deadline nor a "+
		"loss signal", grant.Node, quantity.Length(a.From-grant.Time), quantity.Length(lease))
	if a.From-grant.Time >= lease-tolerance.Clock(lease) {
		return cause
	}
	for _, e := range slices.Backward(h.Events) {
		if e.Index > grant.Index || e.F != history.Request || e.Node != grant.Node || e.Effect == nil || e.Aside {
			continue
		}
		if a.From-e.Time < lease {
			break
		}
		return cause + fmt.Sprintf("; the grant came late, %s after the server had executed its %s",
			quantity.Length(grant.Time-e.Time), visible.Line(e.Command))
	}
	return ""
}

// outlastedLease explains an overlap whose first holder has worked on beyond its lease; "" for any other violation. In
// a CI check such a holder stops, so the usual causes look for another mistake.
func outlastedLease(outcome *runner.Outcome, v checker.Violation) string {
	h := outcome.Timeline.History
	if v.Kind != checker.KindOverlap || h.Header.Renews || len(h.Header.Plan) > 0 ||
		outcome.Evidence == nil || outcome.Evidence.ZooKeeper {
		return ""
	}
	lease := h.Header.Lease
	for _, a := range anomaly.Check(h).Anomalies {
		grant := a.Events[0]
		if a.Kind == anomaly.Overlap && a.From == v.From && grant.Deadline == 0 && !grant.Notifies &&
			a.From-grant.Time >= lease-tolerance.Clock(lease) {
			return uninformedHolder(h, a)
		}
	}
	return ""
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
		v.Text = fmt.Sprintf("%s held %s %s", quantity.List(v.Nodes), h.Lock, quantity.Span(a.From, a.To))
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
