package compare

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/story"
)

// verdicts are those of Porcupine on a history, with nothing excused.
type verdicts struct {
	anomaly.Linearizability

	report *anomaly.Report
}

func verdictsOf(report *anomaly.Report) verdicts { return verdicts{report.Linearizability(), report} }

// overlap prefers the one that is not linearizable to the first one. It is nil if there is none.
func (v verdicts) overlap() *anomaly.Anomaly {
	if v.Violation != nil {
		return v.Violation
	}
	return v.report.Find(anomaly.Overlap)
}

// shown is the anomaly that a counterexample shows in place of the first of its kind.
func (v verdicts) shown(a anomaly.Anomaly) anomaly.Anomaly {
	if a.Kind == anomaly.Overlap {
		return *v.overlap()
	}
	return a
}

// on is the second verdict on one overlap. Nothing is known of those after the first that is not linearizable.
func (v verdicts) on(overlap anomaly.Anomaly) checker.Result {
	switch {
	case !v.Checked:
		return checker.Unknown
	case v.Violation == nil || overlap.LastGrant().Index < v.Violation.LastGrant().Index:
		return checker.Holds
	case overlap.LastGrant().Index == v.Violation.LastGrant().Index:
		return checker.Violated
	}
	return checker.Unknown
}

// phrase is the name of one of the run's results, and for an overlap also the second verdict.
func (v verdicts) phrase(r result) string {
	if r != resultOverlap {
		return r.name
	}
	return r.name + verdictPhrases[v.on(*v.overlap())]
}

// both returns mutual exclusion and linearizability, or nil if the history has no overlap.
func (v verdicts) both() []checker.Verdict {
	a := v.overlap()
	if a == nil {
		return nil
	}
	exclusion := checker.Verdict{
		Property: checker.MutualExclusion, Result: checker.Violated,
		Why: fmt.Sprintf("%s held the lock %s", verdict.Holders(*a), quantity.Span(a.From, a.To)),
	}
	second := checker.Verdict{Property: checker.Linearizability, Result: v.on(*a)}
	switch grant := a.LastGrant(); second.Result {
	case checker.Violated:
		second.Why = fmt.Sprintf("no expiry explains the grant to %s at %s", grant.Node, quantity.Seconds(grant.Time))
	case checker.Holds:
		second.Why = "one lock whose holds can expire can have given these grants"
	default:
		second.Why = string(v.Obstacle)
	}
	if expiry, found := v.report.ExpiryIn(*a); found {
		second.Why += "; " + expiry.String()
	}
	return []checker.Verdict{exclusion, second}
}

func (v verdicts) sentences() (lines []string) {
	words := map[checker.Result]string{
		checker.Violated: "is violated", checker.Holds: "holds", checker.Unknown: "was not checked",
	}
	names := []string{"Mutual exclusion", "Linearizability"}
	for i, one := range v.both() {
		lines = append(lines, visible.Line(fmt.Sprintf("%s %s: %s.", names[i], words[one.Result], one.Why)))
	}
	if lines == nil {
		return []string{"There was no overlap, so the grants violate neither mutual exclusion nor linearizability."}
	}
	return lines
}

func (v verdicts) addToStory(s story.Story) story.Story {
	s.Sections = append(slices.Clip(s.Sections), story.Section{Title: "Porcupine's verdicts", Lines: v.sentences()})
	return s
}

// addToRun needs a run with a counterexample.
func (v verdicts) addToRun(run *reports.Run) {
	run.Story = new(v.addToStory(*run.Story))
	both := v.both()
	if both == nil {
		return
	}
	run.UnexcusedVerdicts = resultsByProperty(both)
	run.Visualization = v.writePage
}

func (v verdicts) writePage(w io.Writer) error {
	var page bytes.Buffer
	if err := v.report.Visualize(&page); err != nil {
		return err
	}
	return porcupinepage.WriteTitled(w, page.Bytes(), strings.Join(v.sentences(), " "))
}

func resultsByProperty(all []checker.Verdict) map[checker.Property]checker.Result {
	results := map[checker.Property]checker.Result{}
	for _, v := range all {
		results[v.Property] = v.Result
	}
	return results
}

// Overlap is what the table says of a history in which two clients held the lock.
type Overlap struct {
	// Verdicts are mutual exclusion and linearizability, and Results the same in the form of verdict.json.
	Verdicts []checker.Verdict
	Results  map[checker.Property]checker.Result
	// WritePage writes Porcupine's visualization.
	WritePage func(io.Writer) error
}

// OverlapIn returns nil unless the history is that of a run of the table or of a sweep, and has an overlap.
func OverlapIn(h *history.History) *Overlap {
	if h.Header.HelpsHolders() || h.Header.Function() != "" {
		return nil
	}
	v := verdictsOf(new(anomaly.Check(h)))
	both := v.both()
	if both == nil {
		return nil
	}
	return &Overlap{Verdicts: both, Results: resultsByProperty(both), WritePage: v.writePage}
}

// WithVerdicts names both properties in a counterexample. Outside the table, it does so only for an overlap that
// violates both, since a CI check has its own verdicts.
func WithVerdicts(s story.Story, h *history.History, ofTable bool) story.Story {
	if h.Header.Function() != "" || !ofTable && s.Violation.Kind != checker.KindOverlap {
		return s
	}
	v := verdictsOf(new(anomaly.Check(h)))
	if v.Violation == nil && !ofTable {
		return s
	}
	return v.addToStory(s)
}
