package campaign

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestEnumeratedCasesTakeLongerTurns(t *testing.T) {
	r := &underway{
		Campaign: &Campaign{TakeTurns: true},
		rows:     []*rowRun{{Row: &Row{}, to: 8, pace: pace{perTurn: 3, until: 6}}, {Row: &Row{}, number: 1, to: 4}},
	}
	var got []int
	for row := r.turn(); row != nil; row = r.turn() {
		got = append(got, row.number)
		row.cursor++
	}
	if want := []int{0, 0, 0, 1, 0, 0, 0, 1, 0, 1, 0, 1}; !slices.Equal(got, want) {
		t.Errorf("the rows run in the order %v, want %v", got, want)
	}
}

func TestLocksFollowEachOtherAfterTheOpening(t *testing.T) {
	r := &underway{Campaign: &Campaign{TakeTurns: true, Implementations: []string{"a", "b"}}}
	for i, lock := range []string{"a", "b", "a", "b"} {
		row := &Row{Scenario: &scenarios.Scenario{}, Implementation: lock}
		r.rows = append(r.rows, &rowRun{Row: row, number: i, to: 3, pace: pace{opens: true}})
	}
	r.assignSlots()
	var got []int
	for row := r.turn(); row != nil; row = r.turn() {
		got = append(got, row.number)
		row.cursor++
	}
	if want := []int{0, 2, 1, 3, 0, 2, 0, 2, 1, 3, 1, 3}; !slices.Equal(got, want) {
		t.Errorf("the rows run in the order %v, want %v", got, want)
	}
}
