package decide

import (
	"cmp"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// An entry that was counted before the suite had extremes must keep its limit.
func TestExtremesAreNotCounted(t *testing.T) {
	lock := renewing
	var rows []*campaign.Row
	for _, s := range lock.Suite() {
		rows = append(rows, &campaign.Row{
			Scenario: s, Implementation: lock.Name, Seeds: s.DefaultSeeds(scenarios.Expectation{}),
			Strategy: cmp.Or(s.Strategy, strategy.Uniform),
		})
	}
	s := Options{Locks: []campaign.Description{lock}}.sampleOf(rows)
	left := slices.DeleteFunc(slices.Clone(rows), func(row *campaign.Row) bool { return slices.Contains(s.rows, row) })
	if s.name != "" || len(left) != 1 || left[0].Scenario.Cases != scenarios.Extreme {
		t.Errorf("the sample %q leaves out %d rows, want the default one without the extremes", s.name, len(left))
	}
}
