package campaign

import (
	"cmp"

	"github.com/picklock-dev/picklock/scenarios"
)

// pace gives a row several seeds in each turn, up to a place. The zero value gives it one.
type pace struct{ perTurn, until int }

// paceOf gives half of the runs of a search to the enumerated cases, until each has run. Each differs from the others,
// while the seeds of another row are samples of one scenario. TakeTurns asks for equal shares.
func (c *Campaign) paceOf(row *Row, rows int) pace {
	if c.Until == nil || c.TakeTurns || row.Scenario.Cases != scenarios.Enumerated {
		return pace{}
	}
	return pace{rows, row.Scenario.DefaultSeeds(row.Expectation).Len()}
}

// position is that of a seed in the order in which rows take turns.
type position struct{ turn, row, place int }

func (row *rowRun) position(place int) position {
	fast := min(place, row.pace.until)
	return position{fast/max(row.pace.perTurn, 1) + place - fast, row.number, place}
}

func (p position) before(other position) bool {
	return cmp.Or(p.turn-other.turn, p.row-other.row, p.place-other.place) < 0
}
