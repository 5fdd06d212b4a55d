package outcome

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

// Violates reports whether the workload violates a property, or one of a group.
func (o *Outcome) Violates(group checker.Property) bool {
	return slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool {
		return checker.Covers(group, v.Property) && slices.ContainsFunc(v.Violations, func(x checker.Violation) bool {
			return !o.Unrecovered || x.From < o.End
		})
	})
}

// HasViolation reports whether any verdict lists a violation.
func (o *Outcome) HasViolation() bool {
	return slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool { return len(v.Violations) > 0 })
}

// Passes reports whether the run ended, and its checks finished without a violation.
func (o *Outcome) Passes() bool {
	gaveUp := slices.ContainsFunc(o.Verdicts, func(v checker.Verdict) bool { return v.GaveUp })
	return o.Err == nil && !gaveUp && !o.HasViolation()
}

// Shapes are those of the violations, and with excused those of the excused overlaps too, which a warning explains.
func (o *Outcome) Shapes(excused bool) (shapes []string, clockSuspected bool) {
	verdicts := slices.Clone(o.Verdicts)
	for i, v := range verdicts {
		for _, x := range v.ExcusedOverlaps {
			if excused {
				verdicts[i].Violations = append(slices.Clip(verdicts[i].Violations), x.Overlap)
			}
		}
	}
	if o.Err != nil || o.Evidence == nil || cause.Candidates(verdicts, nil, 1) == nil {
		return nil, false
	}
	return cause.Join(o.Timeline, o.Timeline.Header.Lock, o.Evidence).Shapes(verdicts)
}

// Withdraw removes the violations that have become a warning. A property that has no others is skipped.
func (o *Outcome) Withdraw(warned func(checker.Violation) bool) {
	o.Mechanisms = slices.DeleteFunc(o.Mechanisms, func(f mechanism.Finding) bool { return warned(f.Violation) })
	for i, v := range o.Verdicts {
		if !slices.ContainsFunc(v.Violations, warned) {
			continue
		}
		if rest := slices.DeleteFunc(slices.Clone(v.Violations), warned); len(rest) > 0 {
			v.Violations, v.Found, v.Why = rest, len(rest), rest[0].Text
		} else {
			v = checker.Verdict{
				Property: v.Property, Result: checker.Unknown, Skipped: true, Why: "this scenario only warns: " + v.Why,
			}
		}
		o.Verdicts[i] = v
	}
}

// DropLeaks forgets the leaked goroutines, as of a run that was ended early.
func (o *Outcome) DropLeaks() { o.Leaks, o.LeakSource, o.LeakSites = nil, "", nil }
