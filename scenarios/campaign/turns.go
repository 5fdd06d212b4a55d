package campaign

import (
	"cmp"

	"github.com/picklock-dev/picklock/scenarios"
)

// pace gives a row several seeds in each turn, up to a place. The zero value gives it one.
type pace struct {
	perTurn, until int
	// ahead is how many of its seeds come before the turns of the other rows.
	ahead int
}

// paceOf favors the enumerated cases. Each differs from the others, while the seeds of another row are samples of one
// scenario. They get the start of a budget for the default seeds. A search starts with the likely ones, and gives the
// others half of its runs. TakeTurns asks for equal shares after the likely ones.
func (c *Campaign) paceOf(row *rowRun, rows int) pace {
	likely := max(row.order.likely-row.from, 0)
	switch {
	case row.Scenario.Cases != scenarios.Enumerated, c.Until == nil && len(c.Seeds) > 0:
		return pace{}
	case c.TakeTurns:
		return pace{ahead: likely}
	case c.Until != nil:
		return pace{ahead: likely, perTurn: rows, until: row.DefaultSeeds().Len()}
	}
	return pace{ahead: row.Seeds.Len()}
}

// position is that of a seed in the order in which rows take turns.
type position struct{ turn, row, place int }

func (row *rowRun) position(place int) position {
	p := row.pace
	if place < p.ahead {
		return position{-1, row.number, place}
	}
	fast := max(min(place, p.until)-p.ahead, 0)
	return position{fast/max(p.perTurn, 1) + place - p.ahead - fast, row.number, place}
}

func (p position) before(other position) bool {
	return cmp.Or(p.turn-other.turn, p.row-other.row, p.place-other.place) < 0
}
