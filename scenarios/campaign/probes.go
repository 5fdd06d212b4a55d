package campaign

import (
	"fmt"

	"github.com/picklock-dev/picklock/scenarios"
)

// Warning is a defect outside the lock's declared guarantees, with the first seed that showed it.
type Warning struct {
	Name scenarios.Warning
	Row  *Row
	Remark
}

func (w Warning) String() string { return fmt.Sprintf("warning %s: %s", w.Name, w.Text) }

// Warnings lists the warnings of a campaign, at most one for each row.
func Warnings(rows []*Row) []Warning {
	var all []Warning
	for _, row := range rows {
		if len(row.Warned.First) > 0 {
			all = append(all, Warning{Name: row.Scenario.Warning, Row: row, Remark: row.Warned.First[0]})
		}
	}
	return all
}
