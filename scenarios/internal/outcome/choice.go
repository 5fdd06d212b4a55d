package outcome

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

// Choice is the violation of an outcome that is worth telling.
type Choice struct {
	Property  checker.Property
	Violation checker.Violation
	// Finding explains the violation; nil when no known mechanism does.
	Finding *mechanism.Finding
	// Defect is zero unless the violation was chosen by its defect.
	Defect cause.Defect `json:",omitzero"`
}

// Wanted is what a violation has to be like to be the same again.
func (c Choice) Wanted() Wanted {
	w := Wanted{Property: c.Property, Kind: c.Violation.Kind, Defect: c.Defect.Name, Signature: c.Defect.Signature}
	if c.Finding != nil {
		w.Mechanism = c.Finding.Mechanism.Ref
	}
	return w
}

// Wanted is what a violation is to be like. What is empty is left open.
type Wanted struct {
	Property  checker.Property
	Kind      string
	Mechanism string        // by which it comes about: its name or number
	Lasting   time.Duration // how long it lasts at least
	// Defect is the name of its defect, which only a fully traced run shows.
	Defect string `json:",omitempty"`
	// Signature is that of the defect. It counts only with Defect.
	Signature string `json:",omitempty"`
}

// Covers reports whether a violation of the property may be the one.
func (w Wanted) Covers(p checker.Property) bool {
	return w.Property == "" || checker.Covers(w.Property, p)
}

func (w Wanted) fits(p checker.Property, v checker.Violation) bool {
	return w.Covers(p) && (w.Kind == "" || v.Kind == w.Kind) && max(v.To-v.From, 0) >= w.Lasting
}

// Find picks the violation that fits the first of what is wanted for which there is one: the first that a mechanism
// explains, or else the first one.
func (o *Outcome) Find(wanted ...Wanted) (choice Choice, found bool) {
	for _, w := range wanted {
		if choice, found = o.find(w); found {
			break
		}
	}
	return choice, found
}

func (o *Outcome) find(w Wanted) (Choice, bool) {
	if w.Defect != "" {
		return o.findDefect(w)
	}
	for i := range o.Mechanisms {
		f := &o.Mechanisms[i]
		isWanted := w.Mechanism == "" && o.lists(f) || w.Mechanism != "" && mechanism.Is(f.Mechanism.Ref, w.Mechanism)
		if isWanted && w.fits(f.Property, f.Violation) {
			return Choice{Property: f.Property, Violation: f.Violation, Finding: f}, true
		}
	}
	var overdue *Choice // it comes last, as it does when a run is named
	for _, verdict := range o.Verdicts {
		if w.Mechanism != "" || verdict.Skipped {
			continue
		}
		for _, violation := range verdict.Violations {
			switch choice := (Choice{Property: verdict.Property, Violation: violation}); {
			case !w.fits(verdict.Property, violation):
			case violation.Overdue == nil:
				return choice, true
			case overdue == nil:
				overdue = &choice
			}
		}
	}
	if overdue == nil {
		return Choice{}, false
	}
	return *overdue, true
}

// Choose gives a violation its bug pattern, if it has one.
func (o *Outcome) Choose(p checker.Property, v checker.Violation) Choice {
	choice := Choice{Property: p, Violation: v}
	i := slices.IndexFunc(o.Mechanisms, func(f mechanism.Finding) bool { return f.Property == p && f.Violation.Is(v) })
	if i >= 0 {
		choice.Finding = &o.Mechanisms[i]
	}
	return choice
}

// Violations lists those of one property.
func (o *Outcome) Violations(p checker.Property) []checker.Violation {
	for _, v := range o.Verdicts {
		if v.Property == p {
			return v.Violations
		}
	}
	return nil
}

// lists reports whether a finding's violation is among the verdicts. A measurement lists only one of its overlaps.
func (o *Outcome) lists(f *mechanism.Finding) bool {
	isSame := func(v checker.Violation) bool { return slices.Equal(v.Events, f.Violation.Events) }
	return slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool {
		return v.Property == f.Property && slices.ContainsFunc(v.Violations, isSame)
	})
}
