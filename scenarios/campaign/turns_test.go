package campaign

import (
	"slices"
	"testing"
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
