package gate

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The lock is broken, so the further seeds end with a violation and not by the clock.
func TestBudgetFollowsAPass(t *testing.T) {
	written, err := scenarios.Load("dead-record")
	if err != nil {
		t.Fatal(err)
	}
	generated, err := scenarios.Parse("random.yaml", []byte("name: random\ncases: generated\nlock: {lease: 1s}\n"))
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		faulty bool // the default rows
		left   time.Duration
		want   []string
	}{
		"generated cases come first": {false, time.Hour, []string{"edit", "random"}},
		"no time is left":            {false, -time.Second, []string{"edit"}},
		"the default seeds fail":     {true, time.Hour, []string{"edit"}},
	} {
		o := optionsOf(t, test.faulty)
		if o.Rows, err = o.Campaign.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		o.SpendUntil, o.Campaign = time.Now().Add(test.left), campaign.Campaign{
			Scenarios: []*scenarios.Scenario{written, generated}, Implementations: []string{"redis/getset"},
			Until: []runner.Wanted{{}},
		}
		var ran []string
		for i, row := range run(t, o).Rows {
			if ran = append(ran, row.Scenario.Name); i > 0 && (row.Catch == nil || row.Catch.Seed < extraSeeds.At(0)) {
				t.Errorf("%s: %s has caught %+v", name, row.Scenario.Name, row.Catch)
			}
		}
		if !slices.Equal(ran, test.want) {
			t.Errorf("%s: ran %v, want %v", name, ran, test.want)
		}
	}
}
