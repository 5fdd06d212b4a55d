package decide

import (
	"fmt"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestWarningsAreRanked(t *testing.T) {
	row := func(scenario string, warned ...campaign.Warned) *campaign.Row {
		return &campaign.Row{
			Scenario: &scenarios.Scenario{Name: scenario}, Implementation: "mine",
			Tally: campaign.Tally{Ran: 9, Warnings: warned}, StrictWarnings: []scenarios.Warning{scenarios.WaitingTry},
		}
	}
	seen := func(name scenarios.Warning, withoutFault uint64) campaign.Warned {
		return campaign.Warned{
			Name: name, Remarks: campaign.Remarks{Seeds: 2, First: []campaign.Remark{{Seed: 1}}},
			WithoutFault: campaign.Remark{Seed: withoutFault},
		}
	}
	var got []string
	for _, w := range warnings([]*campaign.Row{
		row("faults", seen(scenarios.AssumedDeadline, 0), seen(scenarios.Leftover, 0), seen(scenarios.SkippedRelease, 0),
			seen(scenarios.StaleSession, 0), seen(scenarios.WaitingTry, 0)),
		row("calm", seen(scenarios.Leftover, 7)),
	}) {
		got = append(got, fmt.Sprint(w.Name, " ", w.Row.Scenario.Name, " ", w.Seed, " ", w.IsStrong()))
	}
	want := []string{
		"leftover calm 7 true", "stale-session faults 1 true", "skipped-release faults 1 false",
		"assumed-deadline faults 1 false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
