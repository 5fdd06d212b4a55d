package decide

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestInvariantThatReadsNoDataIsNotChecked(t *testing.T) {
	locks := (*runner.Locks)(nil).With(impl.Entry{Name: "job", Guarantees: impl.Guarantees{Job: impl.Job{Longest: 1}}})
	for reading, want := range []bool{false, true} {
		row := &campaign.Row{Implementation: "job", Locks: locks}
		row.Properties = []tally.Property{{Property: checker.Invariant, Holds: 5}}
		row.Calls = &tally.Calls{Invariant: tally.Invariant{Evaluations: 5, Reading: reading}}
		g := GuaranteesOf([]*campaign.Row{row})
		if slices.Contains(g.Checked, checker.Invariant) != want || len(g.Checked)+len(g.NotExercised) != 1 {
			t.Errorf("with %d evaluations that read data: %+v", reading, g)
		}
		if err := checkInvariant([]*campaign.Row{row}); (err == nil) != want {
			t.Errorf("with %d evaluations that read data, the objection to a pass is %v", reading, err)
		}
	}
}

func TestFurtherSeedsAddToTheirCases(t *testing.T) {
	row := func(cases ...tally.Case) *campaign.Row {
		return &campaign.Row{Scenario: &scenarios.Scenario{Name: "steps"}, Tally: campaign.Tally{Cases: cases}}
	}
	a, b := tally.Case{Name: "a", Reached: 1}, tally.Case{Name: "b", Reached: 1}
	rows := []*campaign.Row{row(a, tally.Case{Name: "b"}), row(b)}
	if got := Joined(rows); len(got) != 1 || !slices.Equal(got[0].Cases, []tally.Case{a, b}) {
		t.Errorf("got %d rows, the first with %v", len(got), got[0].Cases)
	}
	if rows[0].Cases[1].Reached != 0 {
		t.Error("the row of the default seeds was changed")
	}
}
