package decide

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestLaterScenariosAreNotCounted(t *testing.T) {
	long.ForChange(t)
	for name, test := range map[string]struct {
		shown      int    // in each of two counted scenarios
		added      string // the scenario with 100 more
		otherSeeds bool
		want       Status
	}{
		"extremes":                    {5, "extremes", false, Accepted},
		"any other":                   {5, "added", false, Accepted},
		"only there":                  {0, "added", false, Accepted},
		"over the limit":              {13, "added", false, Frequent},
		"other seeds":                 {5, "added", true, Accepted},
		"other seeds, over the limit": {13, "added", true, Frequent},
	} {
		rows := slices.DeleteFunc(suiteRows(map[string]int{release: test.shown}), func(row *campaign.Row) bool {
			return !accepted.Counts(row.Scenario.Name) && row.Scenario.Name != "extremes"
		})
		b := baselineOf(map[string]int{release: 10})
		if test.otherSeeds {
			rows[5].Seeds, rows[5].Ran = scenarios.Seeds{{First: 1001, Last: 1001}}, 1
			b.Defects[0].In = nameOf(rows)
		}
		added := rowsWith([]seen{{name: release, seeds: 100}})[0]
		scenario := *added.Scenario
		scenario.Name, scenario.Source, added.Scenario = test.added, "", &scenario
		rows = append(rows, added)
		for _, row := range rows {
			row.Rejudge(b)
		}
		d := Rows(rows, Options{Locks: []campaign.Description{renewing}}).Defects[0]
		if d.Status != test.want || !d.Counted || d.Entry.Seeds != 2*test.shown || d.Seeds != 2*test.shown+100 ||
			d.Uncounted != "100 in "+test.added || d.Notes() != nil {
			t.Errorf("%s: got %+v", name, d)
		}
	}
}
