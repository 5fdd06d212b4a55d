package covered

import (
	"cmp"
	"fmt"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/subject"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Unavoidable counts the excused overlaps of a job or a leader loop, and the runs that broke its invariant with an
// excuse. It is nil for a lock.
func Unavoidable(rows []*campaign.Row) (lines []string) {
	tested, overlaps, invariant := decide.SubjectOf(rows), 0, tally.Property{}
	for _, row := range rows {
		for _, p := range row.Properties {
			if p.Property != checker.Invariant {
				overlaps += p.Exempted
				continue
			}
			invariant.Holds, invariant.Unknown = invariant.Holds+p.Holds, invariant.Unknown+p.Unknown
			invariant.Exempted += p.Exempted
		}
	}
	if tested != subject.Lock && overlaps > 0 {
		lines = append(lines, fmt.Sprintf("%s that this %s could not avoid: to make them harmless, have the resource check "+
			"a fencing token, or make the work idempotent", quantity.Plural(overlaps, "overlap"), tested.Name))
	}
	if invariant.Holds+invariant.Unknown > 0 {
		lines = append(lines, fmt.Sprintf("the invariant held in %s; a fault excused it in %d, and %d had no result",
			quantity.Plural(invariant.Holds, "run"), invariant.Exempted, invariant.Unknown-invariant.Exempted))
	}
	return lines
}

// limitation words the limitation with a text for a subject.
func limitation(s *subject.Subject, text string) string {
	for _, l := range checker.Limitations() {
		if l.Text == text {
			return cmp.Or(s.Words.Limitations[l.Name], text)
		}
	}
	return text
}
