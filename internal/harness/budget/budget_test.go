package budget

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The lock is broken, so each part ends with a violation and not by the clock.
func TestGeneratedCasesComeFirst(t *testing.T) {
	written, err := scenarios.Load("dead-record")
	if err != nil {
		t.Fatal(err)
	}
	generated, err := scenarios.Parse("random.yaml", []byte("name: random\ncases: generated\nlock: {lease: 1s}\n"))
	if err != nil {
		t.Fatal(err)
	}
	suite := campaign.Campaign{
		Scenarios: []*scenarios.Scenario{written, generated}, Implementations: []string{"redis/getset"},
		Until: []runner.Wanted{{}},
	}
	spent, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	for passes, want := range map[bool][]string{true: {"random", "dead-record"}, false: {"random"}} {
		rows, err := Spend(t.Context(), spent, suite, func([]*campaign.Row) bool { return passes })
		if err != nil {
			t.Fatal(err)
		}
		var ran []string
		for _, row := range rows {
			if ran = append(ran, row.Scenario.Name); row.Catch == nil || row.Catch.Seed < extraSeeds.At(0) {
				t.Errorf("%s has caught %+v", row.Scenario.Name, row.Catch)
			}
		}
		if !slices.Equal(ran, want) {
			t.Errorf("ran %v, want %v", ran, want)
		}
	}
	cancel()
	rows, err := Spend(t.Context(), spent, suite, func([]*campaign.Row) bool { return true })
	if len(rows) > 0 || err != nil {
		t.Errorf("%d rows after the deadline: %v", len(rows), err)
	}
}
