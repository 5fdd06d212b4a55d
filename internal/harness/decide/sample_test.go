package decide

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestLaterScenariosAreNotCounted(t *testing.T) {
	long.ForChange(t)
	for name, test := range map[string]struct {
		shown int    // in each of two counted scenarios
		added string // the scenario with 100 more
		want  Status
	}{
		"extremes":       {5, "extremes", Accepted},
		"any other":      {5, "added", Accepted},
		"only there":     {0, "added", Accepted},
		"over the limit": {13, "added", Frequent},
	} {
		rows := slices.DeleteFunc(suiteRows(map[string]int{release: test.shown}), func(row *campaign.Row) bool {
			return !accepted.Counts(row.Scenario.Name) && row.Scenario.Name != "extremes"
		})
		b := baselineOf(map[string]int{release: 10})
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
