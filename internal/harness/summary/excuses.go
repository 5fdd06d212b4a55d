package summary

import (
	"cmp"
	"fmt"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Invariant counts the runs in which the invariant of a job held, and those that broke it with an excuse.
func Invariant(rows []*campaign.Row) (lines []string) {
	var invariant tally.Property
	for _, row := range rows {
		for _, p := range row.Properties {
			if p.Property == checker.Invariant {
				invariant.Holds, invariant.Unknown = invariant.Holds+p.Holds, invariant.Unknown+p.Unknown
				invariant.Exempted += p.Exempted
			}
		}
	}
	if invariant.Holds+invariant.Unknown > 0 && !decide.ReadsNoData(rows) {
		lines = append(lines, fmt.Sprintf("the invariant held in %s; a fault excused it in %d, and %d had no result",
			quantity.Plural(invariant.Holds, "run"), invariant.Exempted, invariant.Unknown-invariant.Exempted))
	}
	return lines
}

// Excused has a line that counts the excused overlaps, if there are any.
func Excused(rows []*campaign.Row) []string {
	n := ExcusedOverlaps(rows)
	if n == 0 {
		return nil
	}
	return []string{quantity.Plural(n, "overlap") + " came after a fault that the code does not claim to survive, " +
		"which fails nothing; see: picklock explain excused"}
}

// ExcusedOverlaps counts the overlaps that a limitation covers. Two leaders are often two holders as well, so a row
// counts with the property that has more.
func ExcusedOverlaps(rows []*campaign.Row) (n int) {
	for _, row := range rows {
		most := 0
		for _, p := range row.Properties {
			if p.Property != checker.Invariant {
				most = max(most, p.Exempted)
			}
		}
		n += most
	}
	return n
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
