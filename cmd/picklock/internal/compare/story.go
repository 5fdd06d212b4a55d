package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/tolerance"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// explanation is the counterexample of an anomaly, with its cause in short.
type explanation struct {
	story.Story
	diagnosis

	// choice is the checker's violation for the anomaly, if isViolation. ofChecker says that the story is also the
	// checker's own, so that its defect and its fix apply.
	choice                 runner.Choice
	isViolation, ofChecker bool
}

// The causes that a CI check has no name for.
const (
	outlivesLease = "a holder outlives its lease, since the lock gives it neither a deadline nor a loss signal"
	adoptsOldNode = "an acquire succeeds through a node of an earlier session, which then expires"
	lacksTokens   = "the lock has no fencing tokens, so nothing stops a former holder's late write"
	tokensFall    = "a later holder's fencing token is not above an earlier holder's"
)

func (v verdicts) explain(outcome *runner.Outcome, a anomaly.Anomaly) (x explanation) {
	choice, violated := violationOf(outcome, a)
	if violated {
		x = explainViolation(outcome, choice)
	} else {
		x = v.explainUnreported(outcome, a)
	}
	if a.Kind == anomaly.Overlap {
		x.overlap = v.on(a)
	}
	return x
}

func explainViolation(outcome *runner.Outcome, choice runner.Choice) explanation {
	x := explanation{Story: unexcused(outcome, artifact.Story(outcome, choice)), choice: choice, isViolation: true}
	if facts := outlastedLease(outcome, choice.Violation); facts != "" {
		x.conclude(outlivesLease, facts)
		x.Mechanism, x.choice.Finding = "", nil
		return x
	}
	x.diagnosis, x.ofChecker = diagnose(outcome, choice), true
	return x
}

// conclude replaces the usual cause, which looks for a bug in the lock.
func (x *explanation) conclude(headline, facts string) {
	x.diagnosis, x.Conclusion, x.Source = diagnosis{headline: headline}, headline, story.Source{}
	if facts != "" {
		x.Conclusion += ": " + facts
	}
}

// diagnose gives the headline and the line that a CI check would print.
func diagnose(outcome *runner.Outcome, choice runner.Choice) diagnosis {
	if outcome.Evidence == nil {
		return diagnosis{}
	}
	found := cause.Join(outcome.Timeline, outcome.Timeline.Header.Lock, outcome.Evidence).Explain(choice.Violation)
	if found.Kind == nil {
		return diagnosis{}
	}
	defect := found.Defect(choice.Property, choice.Violation)
	if strings.Contains(defect.Name, "/lost/") { // the line only wrote what the server has lost
		return diagnosis{headline: defect.About}
	}
	return diagnosis{headline: defect.About, line: defect.Site()}
}

// explainUnreported is for an anomaly for which the checker has no violation.
func (v verdicts) explainUnreported(outcome *runner.Outcome, a anomaly.Anomaly) explanation {
	h := &outcome.Timeline.Header
	choice := choiceOf(h, a)
	excused, isExcused := excusedOverlap(outcome, a)
	if isExcused {
		choice.Violation = excused.Overlap
	}
	x := explanation{Story: unexcused(outcome, artifact.Story(outcome, choice))}
	x.Title = fmt.Sprintf("%s: scenario %s, %s", resultOf(a.Kind).name, h.Scenario, visible.Line(h.Implementation))
	switch {
	case a.Kind == anomaly.StaleWrite:
		v.concludeStaleWrite(&x, outcome, a)
	case a.Kind == anomaly.Refused:
		x.conclude(tokensFall, fmt.Sprintf("it is %d after %d", a.Events[4].Token, a.Events[3].Token))
	case isExcused:
		x.diagnosis = diagnose(outcome, choice)
		x.concludeExcused(outcome, a, excused.Limitation, v.on(a))
	default:
		x.diagnosis = diagnose(outcome, choice)
	}
	return x
}

// concludeStaleWrite blames the cause of an overlap for a write that merely follows from it.
func (v verdicts) concludeStaleWrite(x *explanation, outcome *runner.Outcome, a anomaly.Anomaly) {
	stale, newer := a.Events[4].Token, a.Events[3].Token
	overlap := v.report.OverlapBehind(a)
	switch {
	case overlap != nil:
		behind := v.explain(outcome, *overlap)
		x.Conclusion = "the write follows from the overlap that began at " + quantity.Seconds(overlap.From)
		if behind.Conclusion != "" {
			x.Conclusion += ", in which " + behind.Conclusion
		}
		x.diagnosis, x.Source = behind.diagnosis, behind.Source
	case stale == 0:
		x.conclude(lacksTokens, "")
	default:
		x.conclude(tokensFall, fmt.Sprintf("it is %d after %d", newer, stale))
	}
}

// concludeExcused puts the limitation in place of the usual cause, if the first hold has expired. Otherwise the fault
// that excuses the overlap need not be its cause.
func (x *explanation) concludeExcused(
	outcome *runner.Outcome, a anomaly.Anomaly, limitation checker.Limitation, linearizable checker.Result,
) {
	adopted, grant := earlierSession(outcome.Evidence, a), a.Events[0]
	// A pause keeps a lock from signalling only if it has a signal.
	isUninformed := limitation.Name == "no-loss-signal" || limitation.Name == "pause" && !grant.Notifies
	switch {
	case limitation.Name == "stale-session" && adopted != "":
		x.conclude(adoptsOldNode, adopted)
	case linearizable == checker.Violated:
	case isUninformed:
		if facts := uninformedHolder(outcome.Timeline.History, a); facts != "" {
			x.conclude(outlivesLease, facts)
		}
	default:
		x.conclude(limitation.Text, "")
	}
}

// excusedOverlap checks the run again, since the verdicts of another process come without their excused overlaps.
func excusedOverlap(outcome *runner.Outcome, a anomaly.Anomaly) (excused checker.ExcusedOverlap, found bool) {
	if a.Kind != anomaly.Overlap {
		return excused, false
	}
	options := outcome.Judging
	options.Properties = []checker.Property{checker.MutualExclusion}
	for _, v := range outcome.Timeline.Check(options) {
		i := slices.IndexFunc(v.ExcusedOverlaps, func(e checker.ExcusedOverlap) bool { return coincides(e.Overlap, a) })
		if i >= 0 {
			return v.ExcusedOverlaps[i], true
		}
	}
	return excused, false
}

// Story is the counterexample of a violation in a run of the table.
func Story(outcome *runner.Outcome, choice runner.Choice) story.Story {
	return explainViolation(outcome, choice).Story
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
	facts := fmt.Sprintf("%s had held for %s with a lease of %s", grant.Node, quantity.Length(a.From-grant.Time),
		quantity.Length(lease))
	if a.From-grant.Time >= lease-tolerance.Clock(lease) {
		return facts
	}
	for _, e := range slices.Backward(h.Events) {
		if e.Index > grant.Index || e.F != history.Request || e.Node != grant.Node || e.Effect == nil || e.Aside {
			continue
		}
		if a.From-e.Time < lease {
			break
		}
		return facts + fmt.Sprintf("; the grant came late, %s after the server had executed its %s",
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
