package outcome

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// Defect picks the violation that names a failing run, among the properties that count; nil counts all. It is the
// first whose cause has a name, or else the first. The run must have had a full trace.
func (o *Outcome) Defect(counts func(checker.Property) bool) (choice Choice, found bool) {
	candidates := cause.Candidates(o.Verdicts, counts, cause.MostCandidates)
	if len(candidates) == 0 {
		return Choice{}, false
	}
	name := o.namer()
	for i, v := range candidates {
		next := name(v)
		if cause.HasCause(next.Defect.Name) {
			return next, true
		}
		if i == 0 {
			choice = next
		}
	}
	return choice, true
}

// Defects is the choice of Defect, and after it a missing deadline that the run shows too. That is a mistake of its
// own, and the lost lease that it needs often brings out another defect in each such run.
func (o *Outcome) Defects(counts func(checker.Property) bool) []Choice {
	choice, found := o.Defect(counts)
	if !found {
		return nil
	}
	candidates := cause.Candidates(o.Verdicts, counts, 1)
	i := slices.IndexFunc(candidates, func(v cause.Violated) bool { return v.Violation.Overdue != nil })
	if i >= 0 && choice.Violation.Overdue == nil {
		if overdue := o.namer()(candidates[i]); cause.HasCause(overdue.Defect.Name) {
			return []Choice{choice, overdue}
		}
	}
	return []Choice{choice}
}

func (o *Outcome) findDefect(w Wanted) (Choice, bool) {
	name := o.namer()
	for _, v := range cause.Candidates(o.Verdicts, w.Covers, 0) {
		if !w.fits(v.Property, v.Violation) {
			continue
		}
		choice := name(v)
		d := choice.Defect
		if d.Name == w.Defect && (w.Signature == "" || w.Signature == d.Signature) {
			return choice, true
		}
	}
	return Choice{}, false
}

// Name gives a violation its defect, whether or not the verdicts list it.
func (o *Outcome) Name(choice Choice) Choice {
	return o.namer()(cause.Violated{Property: verdict.ExplainedAs(choice.Property), Violation: choice.Violation})
}

// namer returns what gives the violations of the outcome their defects.
func (o *Outcome) namer() func(cause.Violated) Choice {
	var data *cause.Data
	return func(v cause.Violated) Choice {
		choice := o.Choose(v.Property, v.Violation)
		if data == nil {
			data = cause.Join(o.Timeline, o.Timeline.Header.Lock, cmp.Or(o.Evidence, &evidence.Log{}))
		}
		var c cause.Cause
		if o.Evidence != nil || v.Property == checker.LockCode {
			c = data.Explain(v.Violation)
		}
		facts := data.Facts(v, c)
		choice.Defect = c.Defect(v.Property, v.Violation)
		choice.Defect = choice.Defect.With(cause.MistakeOf(choice.Defect.Name, facts))
		if f := choice.Finding; f != nil && !o.Timeline.Header.Opaque {
			choice.Defect = cause.OfPattern(v.Property, v.Violation, f.Mechanism.Name, f.Mechanism.About)
			choice.Defect.Source = c.Source
		}
		return choice
	}
}
