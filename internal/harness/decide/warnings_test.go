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

func TestEachErrorIsAWarning(t *testing.T) {
	row := func(errors ...campaign.WarnedError) *campaign.Row {
		warned := campaign.Warned{
			Name: scenarios.InterleavingError, Errors: errors,
			Remarks: campaign.Remarks{Seeds: len(errors), First: []campaign.Remark{errors[0].Remark}},
		}
		return &campaign.Row{
			Scenario: &scenarios.Scenario{}, Implementation: "mine",
			Tally: campaign.Tally{Ran: 9, Warnings: []campaign.Warned{warned}},
		}
	}
	in := func(seed uint64, kind string) campaign.WarnedError {
		return campaign.WarnedError{Error: kind, Remark: campaign.Remark{Seed: seed}}
	}
	found := warnings([]*campaign.Row{row(in(2, "parent")), row(in(3, "parent"), in(5, "node"))})
	if len(found) != 2 || found[0].Seed != 2 || found[1].Seed != 5 || found[0].Same(found[1].Defect) {
		t.Errorf("got %+v, want different warnings for the seeds 2 and 5", found)
	}
}
