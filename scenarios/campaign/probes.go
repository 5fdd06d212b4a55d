package campaign

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// Warning is a defect outside the lock's declared guarantees, with the first seed that showed it.
type Warning struct {
	Name scenarios.Warning
	Row  *Row
	Remark
}

func (w Warning) String() string { return fmt.Sprintf("warning %s: %s", w.Name, w.Text) }

// KindWarning is the kind of reason that reports a Warning.
const KindWarning Kind = "warning"

func (j *judging) warning() {
	for _, w := range Warnings([]*Row{j.row}) {
		conclusion := AsExpected
		if j.row.Strict {
			conclusion = Violation
		}
		j.add(conclusion, KindWarning, one(w.Seed), "%s", w)
	}
}

// Warnings lists the warnings of a campaign, each once for a lock.
func Warnings(rows []*Row) []Warning {
	var all []Warning
	for _, row := range rows {
		known := func(w Warning) bool {
			return w.Name == row.Scenario.Warning && w.Row.Implementation == row.Implementation
		}
		if len(row.Warned.First) > 0 && !slices.ContainsFunc(all, known) {
			all = append(all, Warning{Name: row.Scenario.Warning, Row: row, Remark: row.Warned.First[0]})
		}
	}
	return all
}
