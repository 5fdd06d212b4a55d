package runner

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
)

// Defect picks the violation that names a failing run, among the properties that count; nil counts all. It is the
// first whose cause has a name, or else the first. The run must have had a full trace.
func (o *Outcome) Defect(counts func(checker.Property) bool) (choice Choice, found bool) {
	name, former, previous := o.namer(), "", cause.Defect{}
	candidates := cause.Candidates(o.Verdicts, counts, cause.MostCandidates)
	for _, v := range candidates {
		next := name(v)
		if !found || !cause.HasCause(choice.Defect.Name) && cause.HasCause(next.Defect.Name) {
			choice = next
		}
		// An earlier release chose in the same way among its own names, so it may have chosen another violation.
		if was := cmp.Or(next.Defect.Formerly, next.Defect.Name); !found || !cause.HasCause(former) && cause.HasCause(was) {
			former = was
		}
		if !found || !cause.HasCause(previousName(previous)) && cause.HasCause(previousName(next.Defect)) {
			previous = next.Defect
		}
		found = true
		if cause.HasCause(choice.Defect.Name) && cause.HasCause(former) && cause.HasCause(previousName(previous)) {
			break
		}
	}
	if previous != choice.Defect {
		choice.Defect.Previously = previousName(previous)
	}
	if found && !slices.ContainsFunc(candidates, cause.Violated.WasReported) {
		former = cause.Unreported
	}
	if choice.Defect.Formerly = former; former == choice.Defect.Name {
		choice.Defect.Formerly = ""
	}
	return choice, found
}

func previousName(d cause.Defect) string { return cmp.Or(d.Previously, d.Name) }

func (o *Outcome) findDefect(w Wanted) (Choice, bool) {
	name := o.namer()
	for _, v := range cause.Candidates(o.Verdicts, w.Covers, 0) {
		if !w.fits(v.Property, v.Violation) {
			continue
		}
		if choice := name(v); choice.Defect.Name == w.Defect &&
			(w.Signature == "" || w.Signature == choice.Defect.Signature || w.Signature == choice.Defect.FormerSignature) {
			return choice, true
		}
	}
	return Choice{}, false
}

// namer returns what gives the violations of the outcome their defects.
func (o *Outcome) namer() func(cause.Violated) Choice {
	var data *cause.Data
	return func(v cause.Violated) Choice {
		choice := Choice{Property: v.Property, Violation: v.Violation}
		if i := slices.IndexFunc(o.Mechanisms, func(f mechanism.Finding) bool {
			return f.Property == v.Property && f.Violation.Kind == v.Violation.Kind &&
				slices.Equal(f.Violation.Events, v.Violation.Events)
		}); i >= 0 {
			choice.Finding = &o.Mechanisms[i]
		}
		if data == nil {
			data = cause.Join(o.Timeline, o.Timeline.Header.Lock, cmp.Or(o.Evidence, &evidence.Log{}))
		}
		var c cause.Cause
		if o.Evidence != nil || v.Property == checker.LockCode {
			c = data.Explain(v.Violation)
		}
		choice.Defect = c.Defect(v.Property, v.Violation)
		if f := choice.Finding; f != nil && !o.Timeline.Header.Opaque {
			choice.Defect = cause.OfPattern(v.Property, v.Violation, f.Mechanism.Name, f.Mechanism.About)
			choice.Defect.Source = c.Source
		}
		return choice
	}
}
