package campaign

import (
	"cmp"
	"slices"
)

// pace gives a row several seeds in each turn, up to a place. The zero value gives it one.
type pace struct {
	perTurn, until int
	// ahead is how many of its seeds come before the turns of the other rows.
	ahead int
	// opens says that its first seed comes even before those.
	opens bool
}

// The turns before the first regular one.
const openingTurn, aheadTurn = -2, -1

// paceOf favors the enumerated cases. Each differs from the others, while the seeds of another row are samples of one
// scenario. They get the start of a budget for the default seeds. A search starts with the likely ones, and gives the
// others half of its runs. TakeTurns asks for equal shares after the likely ones.
func (c *Campaign) paceOf(row *rowRun, rows int) pace {
	likely := max(row.order.likely-row.from, 0)
	switch {
	case !row.isEnumerated():
		return pace{opens: c.TakeTurns}
	case c.Until == nil && len(c.Seeds) > 0:
		return pace{}
	case c.TakeTurns && c.Enough == nil:
		return pace{ahead: likely}
	case c.Until != nil:
		return pace{ahead: likely, perTurn: rows, until: row.DefaultSeeds().Len()}
	}
	return pace{ahead: row.Seeds.Len()}
}

// assignSlots orders the rows within a turn: lock by lock, which spares a worker the change, and then with the most
// productive scenario first. After the opening the locks run one after the other, because a worker that changes its
// lock repeats the preliminary runs. The rows keep their order in the result.
func (r *underway) assignSlots() {
	if !r.TakeTurns {
		return
	}
	lock := func(row *rowRun) int { return slices.Index(r.Implementations, row.Implementation) }
	for slot, row := range slices.SortedStableFunc(slices.Values(r.rows), func(a, b *rowRun) int {
		return cmp.Or(lock(a)-lock(b), productiveRank(a.Scenario.Name)-productiveRank(b.Scenario.Name))
	}) {
		row.slot = slot
		if r.Enough == nil && r.Until == nil { // all seeds run, so no lock needs a share
			row.group = 1 + lock(row)
		}
	}
}

// position is that of a seed in the order in which rows take turns.
type position struct{ group, turn, slot, row, place int }

func (row *rowRun) position(place int) position {
	p := row.pace
	if p.opens && place == 0 {
		return position{0, openingTurn, row.slot, row.number, place}
	} else if place < p.ahead {
		return position{row.group, aheadTurn, row.slot, row.number, place}
	}
	fast := max(min(place, p.until)-p.ahead, 0)
	return position{row.group, fast/max(p.perTurn, 1) + place - p.ahead - fast, row.slot, row.number, place}
}

func (p position) before(other position) bool {
	return cmp.Or(p.group-other.group, p.turn-other.turn, p.slot-other.slot, p.row-other.row, p.place-other.place) < 0
}
