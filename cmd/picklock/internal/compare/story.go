package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/impact"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/diagnosis"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// explanation is why one run had an anomaly. It is much cheaper than the story that is made of it.
type explanation struct {
	diagnosis.Diagnosis

	anomaly anomaly.Anomaly
	// overlap is the second verdict on the overlap that the anomaly is, or follows from; otherwise "".
	overlap checker.Result
	// shown is the anomaly as a violation, and reported is the checker's own for it, if isViolation.
	shown, reported runner.Choice
	isViolation     bool
	// defect is the headline that a CI check gives to the cause.
	defect string
	// behind explains the overlap from which a stale or refused write follows.
	behind *explanation
}

// tracedRun is a run with its evidence, and with nothing excused.
type tracedRun struct {
	verdicts

	outcome   *runner.Outcome
	recording diagnosis.Recording
}

func newTracedRun(outcome *runner.Outcome, report anomaly.Report) *tracedRun {
	whole := outcome.Timeline.Unexcused()
	data := cause.Join(whole, whole.Header.Lock, cmp.Or(outcome.Evidence, &evidence.Log{}))
	recording := diagnosis.Recording{Data: data, DataLosses: dataLosses(data, outcome.Plan)}
	return &tracedRun{verdictsOf(&report), outcome, recording}
}

// dataLosses reads the plan, since the history does not say whether a restart kept the data.
func dataLosses(data *cause.Data, plan faults.Plan) (times []time.Duration) {
	for _, injected := range impact.In(data.History) {
		isLoss := func(f faults.Fault) bool {
			return (f.Empty || f.Kind == faults.RollBack) && f.String() == data.History.Events[injected.Position].Command
		}
		if injected.Kind == history.FaultFailOver && !data.Log.ZooKeeper || slices.ContainsFunc(plan, isLoss) {
			times = append(times, injected.From)
		}
	}
	return times
}

// explainResult reports false if the run does not have the result.
func (r *tracedRun) explainResult(wanted result) (x explanation, found bool) {
	if wanted == resultFailed {
		choice, aborted := r.outcome.Find(runner.Wanted{Property: checker.LockCode})
		if !aborted {
			return x, r.outcome.Timeline.Unsupported() != ""
		}
		return r.explainViolation(choice), true
	}
	a := r.report.Find(wanted.kind)
	if a == nil {
		return x, false
	}
	return r.explain(r.shown(*a)), true
}

func (r *tracedRun) explain(a anomaly.Anomaly) explanation {
	x := explanation{anomaly: a, shown: choiceOf(&r.outcome.Timeline.Header, a)}
	x.reported, x.isViolation = violationOf(r.outcome, a)
	// The checker leaves out the part of an overlap that a fault excuses.
	if v := x.reported.Violation; x.isViolation && (a.Kind != anomaly.Overlap || v.From == a.From && v.To == a.To) {
		x.shown = x.reported
	}
	x.shown.Finding = x.reported.Finding
	switch a.Kind {
	case anomaly.Overlap:
		x.overlap = r.on(a)
		r.diagnose(&x)
	case anomaly.Stuck:
		r.diagnose(&x)
	case anomaly.StaleWrite, anomaly.Refused:
		r.diagnoseWrite(&x)
	}
	return x
}

// diagnoseWrite blames the flaw of an overlap for a write that merely follows from it.
func (r *tracedRun) diagnoseWrite(x *explanation) {
	events := x.anomaly.Events
	ownGrant, otherGrant, other, own := events[0], events[2], events[3], events[4]
	switch overlap := r.report.OverlapBehind(x.anomaly); {
	case overlap != nil:
		x.behind = new(r.explain(*overlap))
		x.Diagnosis, x.overlap = x.behind.Diagnosis, x.behind.overlap
	case x.anomaly.Kind == anomaly.Refused:
		x.Diagnosis = r.recording.OfTokens(other.Token, own.Token, ownGrant.Time)
	default:
		x.Diagnosis = r.recording.OfTokens(own.Token, other.Token, otherGrant.Time)
	}
}

func (r *tracedRun) explainViolation(choice runner.Choice) explanation {
	x := explanation{shown: choice, reported: choice, isViolation: true}
	r.diagnose(&x)
	return x
}

func (r *tracedRun) diagnose(x *explanation) {
	if r.outcome.Evidence == nil && x.shown.Property != checker.LockCode {
		return
	}
	found := r.recording.Data.Explain(x.shown.Violation)
	x.Diagnosis = r.recording.Of(cause.Violated{Property: x.shown.Property, Violation: x.shown.Violation}, found)
	if found.Kind != nil {
		x.defect = found.Kind.About
	}
}

// agreesWithChecker reports whether the name and the fix of a CI check apply to the run.
func (x *explanation) agreesWithChecker() bool { return x.isViolation && !x.Overrules }

// story makes the counterexample.
func (r *tracedRun) story(x explanation) story.Story {
	whole, h := *r.outcome, &r.outcome.Timeline.Header
	whole.Timeline = whole.Timeline.Unexcused()
	s := artifact.Story(&whole, x.shown).WithoutExcuses()
	if !x.isViolation {
		s.Title = fmt.Sprintf("%s: scenario %s, %s", resultOf(x.anomaly.Kind).name, h.Scenario,
			visible.Line(h.Implementation))
	}
	if x.Overrules {
		s.Mechanism = ""
	}
	switch clauses, isNamed := strings.CutPrefix(s.Conclusion, x.defect+": "); {
	case x.behind != nil:
		behind := r.story(*x.behind)
		s.Conclusion = "the write follows from the overlap that began at " + quantity.Seconds(x.behind.anomaly.From)
		if behind.Conclusion != "" {
			s.Conclusion += ", in which " + behind.Conclusion
		}
		s.Source = behind.Source
	case x.Facts != "":
		s.Conclusion, s.Source = x.Headline+": "+x.Facts, story.Source(x.Source)
	case x.Flaw == diagnosis.NoTokens:
		s.Conclusion, s.Source = x.Headline, story.Source{}
	case isNamed:
		s.Conclusion = x.Headline + ": " + clauses
	}
	if x.Resent != "" {
		s.Sections = append(s.Sections, story.Section{Title: "resent command", Lines: []string{
			x.Resent + ".", "This run needs that. go-redis resends a command by default, and a plain Jedis does not.",
		}})
	}
	if r.outcome.Oversleep.After > 0 {
		s.Sections = append(s.Sections, story.Section{Title: "timing", Lines: []string{
			"The waiters of this run were late: they skipped attempts that could only fail.",
			"So a retry or its reply can be late without a fault, as on a busy machine.",
		}})
	}
	return s
}
