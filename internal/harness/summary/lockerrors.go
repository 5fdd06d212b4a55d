package summary

import (
	"fmt"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// LockErrors has a line for each kind of error in which a call of one lock ended without a fault.
func LockErrors(rows []*campaign.Row) (lines []string) {
	var all []tally.Error
	for _, row := range rows {
		known := len(all)
		all = tally.JoinErrors(all, row.Errors)
		for _, e := range all[known:] {
			line := fmt.Sprintf("error in %s, without a fault: %s (%s)", stages[e.Stage], describeError(e), row.Scenario.Name)
			lines = append(lines, visible.Line(line))
		}
	}
	return lines
}
