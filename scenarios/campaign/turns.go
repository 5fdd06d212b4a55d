package campaign

import (
	"cmp"

	"github.com/picklock-dev/picklock/scenarios"
)

// pace gives a row several seeds in each turn, up to a place. The zero value gives it one.
type pace struct {
	perTurn, until int
	// first puts all of its seeds before the turns of the other rows.
	first bool
}

// paceOf favors the enumerated cases. Each differs from the others, while the seeds of another row are samples of one
// scenario. They get the start of a budget for the default seeds, and half of the runs of a search until each has run.
// TakeTurns asks for equal shares.
func (c *Campaign) paceOf(row *Row, rows int) pace {
	switch {
	case c.TakeTurns || row.Scenario.Cases != scenarios.Enumerated:
		return pace{}
	case c.Until != nil:
		return pace{perTurn: rows, until: row.Scenario.DefaultSeeds(row.Expectation).Len()}
	}
	return pace{first: len(c.Seeds) == 0}
}

// position is that of a seed in the order in which rows take turns.
type position struct{ turn, row, place int }

func (row *rowRun) position(place int) position {
	if row.pace.first {
		return position{-1, row.number, place}
	}
	fast := min(place, row.pace.until)
	return position{fast/max(row.pace.perTurn, 1) + place - fast, row.number, place}
}

func (p position) before(other position) bool {
	return cmp.Or(p.turn-other.turn, p.row-other.row, p.place-other.place) < 0
}
