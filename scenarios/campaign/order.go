package campaign

import (
	"maps"
	"slices"
)

// caseOrder runs a row's enumerated cases with the likely failures first. The campaign still goes through the places
// one by one, but each stands for the seed of another. The results are counted and stored in the order of the seeds.
type caseOrder struct {
	cases      uint64 // how many there are
	seedPlaces map[int]int
	// likely is the place after the last likely case, and end that after the last case.
	likely, end int
	// held has the results until all cases have one, by the places of their seeds.
	held map[int]*Tally
}

// orderCases orders the seeds of the first pass through the cases. Those that the journal has stay where they are.
func (row *rowRun) orderCases() {
	e := row.enumeration()
	if e == nil {
		return
	}
	cases, o := e.Cases(), &row.order
	var places []int
	for place := row.from; place < row.to && row.Seeds.At(place) <= uint64(len(cases)); place++ {
		if row.Seeds.At(place) > 0 && !slices.ContainsFunc(row.kept, func(s span) bool { return s.has(place) }) {
			places = append(places, place)
		}
	}
	priority := func(place int) int { return cases[row.Seeds.At(place)-1].Priority() }
	o.cases, o.seedPlaces, o.held = uint64(len(cases)), map[int]int{}, map[int]*Tally{}
	for i, own := range slices.SortedStableFunc(slices.Values(places), func(a, b int) int {
		return priority(a) - priority(b)
	}) {
		if o.seedPlaces[places[i]], o.end = own, places[i]+1; cases[row.Seeds.At(own)-1].IsLikely() {
			o.likely = o.end
		}
	}
}

func (s span) has(place int) bool { return s.from <= place && place < s.to }

// seedPlace is the place of the seed that runs at a place.
func (o *caseOrder) seedPlace(place int) int {
	if own, moved := o.seedPlaces[place]; moved {
		return own
	}
	return place
}

// count adds the result of the block at a place. The places must come in rising order.
func (row *rowRun) count(place int, t *Tally) {
	row.noteCase(row.order.seedPlace(place), t)
	if place < row.order.end {
		row.order.held[row.order.seedPlace(place)] = t
		return
	}
	row.countHeld()
	row.join(t)
}

func (row *rowRun) countHeld() {
	for _, place := range slices.Sorted(maps.Keys(row.order.held)) {
		row.join(row.order.held[place])
	}
	clear(row.order.held)
}
