package verdict

import (
	"cmp"
	"fmt"
	"io"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Porcupine has its two verdicts on a history, with nothing excused.
type Porcupine struct {
	anomaly.Linearizability

	Report *anomaly.Report
	// shown is the overlap that the verdicts and the page are about.
	shown *anomaly.Anomaly
	// behind is what the page says first, if that overlap is not the violation itself.
	behind string
}

// ByPorcupine checks the overlaps of a report for linearizability.
func ByPorcupine(report *anomaly.Report) Porcupine {
	second := report.Linearizability()
	return Porcupine{
		Linearizability: second, Report: report, shown: cmp.Or(second.Violation, report.Find(anomaly.Overlap)),
	}
}

// OfMeasurement checks the history of a run that has the table's results.
func OfMeasurement(h *history.History) Porcupine {
	return ByPorcupine(new(anomaly.CheckWithLateService(h)))
}

// OverlapIn returns nil unless the history is that of a run of the table or of a sweep, and has an overlap.
func OverlapIn(h *history.History) *Porcupine {
	if h.Header.HelpsHolders() || h.Header.Function() != "" {
		return nil
	}
	v := ByPorcupine(new(anomaly.Check(h)))
	if v.Overlap() == nil {
		return nil
	}
	return &v
}

// Overlap is the one that About has chosen. By default it is the one that is not linearizable, or else the first. It
// is nil if there is none.
func (v Porcupine) Overlap() *anomaly.Anomaly { return v.shown }

// About returns the verdicts on the overlap that a violation is, or follows from.
func (v Porcupine) About(p checker.Property, violation checker.Violation) Porcupine {
	switch kind := KindOf(p); {
	case kind == anomaly.StaleWrite, kind == anomaly.Refused:
		v.shown = v.Report.OverlapBehind(*v.Report.Find(kind))
	case kind == anomaly.Overlap, violation.Kind == findings.KindStaleWrite:
		v.shown = v.Report.OverlapAmong(violation.Processes, violation.From)
	default:
		v.shown = nil
	}
	v.behind = ""
	if v.shown != nil && (KindOf(p) != anomaly.Overlap || v.shown.From != violation.From) {
		v.behind = "This is the overlap behind the counterexample, in which " + violation.Text + ". "
	}
	return v
}

// On is the second verdict on one overlap. Nothing is known of those after the first that is not linearizable.
func (v Porcupine) On(overlap anomaly.Anomaly) checker.Result {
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

// Phrase is the name of one of the history's anomalies, and for an overlap also the second verdict.
func (v Porcupine) Phrase(kind anomaly.Kind) string {
	if kind != anomaly.Overlap || v.Overlap() == nil {
		return Name(kind)
	}
	return Name(kind) + Qualifier(v.On(*v.Overlap()))
}

// Both returns mutual exclusion and linearizability, or nil if the history has no overlap.
func (v Porcupine) Both() []checker.Verdict {
	a := v.Overlap()
	if a == nil {
		return nil
	}
	tl := checker.NewTimeline(v.Report.History())
	exclusion := checker.Verdict{
		Property: checker.MutualExclusion, Result: checker.Violated,
		Why: fmt.Sprintf("%s held the lock %s", Holders(tl, *a), quantity.Span(a.From, a.To)),
	}
	second := checker.Verdict{Property: checker.Linearizability, Result: v.On(*a)}
	switch grant := a.LastGrant(); second.Result {
	case checker.Violated:
		second.Why = fmt.Sprintf("no expiry explains the grant to %s at %s", tl.Name(grant.Process),
			quantity.Seconds(grant.Time))
	case checker.Holds:
		second.Why = whyLinearizable
	default:
		second.Why = cmp.Or(string(v.Obstacle), "an earlier grant of this run is not linearizable")
	}
	expiry, found := v.Report.ExpiryIn(*a)
	switch late := a.LastGrant(); {
	case found && second.Result == checker.Holds && expiry.Node == late.Node && a.Events[0].Node != late.Node:
		second.Why += fmt.Sprintf("; if %s was granted the lock first and told so late, %s", tl.Name(late.Process), expiry)
	case found:
		second.Why += "; " + expiry.String()
	}
	return []checker.Verdict{exclusion, second}
}

// Sentences says Both in words.
func (v Porcupine) Sentences() (lines []string) {
	words := map[checker.Result]string{
		checker.Violated: "is violated", checker.Holds: "holds", checker.Unknown: "was not checked",
	}
	names := []string{"Mutual exclusion", "Linearizability of the grants"}
	for i, one := range v.Both() {
		lines = append(lines, visible.Line(fmt.Sprintf("%s %s: %s.", names[i], words[one.Result], one.Why)))
	}
	if lines == nil {
		return []string{"There was no overlap, so the grants violate neither mutual exclusion nor linearizability."}
	}
	return lines
}

// WritePage writes Porcupine's visualization. Its headline is the verdict of the model that is drawn.
func (v Porcupine) WritePage(w io.Writer) error {
	tl, sentences := checker.NewTimeline(v.Report.History()), v.Sentences()
	name := func(e history.Event) string { return tl.Name(e.Process) }
	picture, err := v.Report.Picture(v.Overlap(), name)
	if err != nil {
		return err
	}
	caption := porcupinepage.Caption{Rows: picture.Rows, Blamed: picture.Blamed}
	if v.On(*v.Overlap()) == checker.Violated {
		caption.Headline, caption.Note = sentences[1], sentences[0]
	} else {
		caption.Headline = sentences[0]
		caption.Note = fmt.Sprintf("The picture shows only mutual exclusion, which the grant to %s violates. %s",
			name(v.Overlap().LastGrant()), sentences[1])
	}
	caption.Note = v.behind + caption.Note
	return porcupinepage.Write(w, picture.Model, picture.Info, caption)
}

// Results has Both in the form of verdict.json.
func (v Porcupine) Results() map[checker.Property]checker.Result {
	results := map[checker.Property]checker.Result{}
	for _, one := range v.Both() {
		results[one.Property] = one.Result
	}
	return results
}
