package index

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker/tally"
)

type stepTable struct {
	Disturbances []string
	Rows         []tally.StepRow
}

// stepsOf is nil for a row without steps.
func stepsOf(cases []tally.Case) *stepTable {
	disturbances, rows := tally.StepTable(cases)
	if len(rows) == 0 {
		return nil
	}
	return &stepTable{disturbances, rows}
}

func caseClass(c *tally.Case) Verdict {
	return cmp.Or(map[string]Verdict{"passed": "holds", "violated": "violated"}[c.Result()], "unknown")
}
