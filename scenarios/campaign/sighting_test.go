package campaign

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestEachDefectIsSightedOnceAndEarly(t *testing.T) {
	unstated, _, _ := strings.Cut(deadRecord(t), "implementations:")
	sight := func(change func(*Campaign)) (names []string, rows []*Row) {
		c := testCampaign(t, Workers{}, unstated, unstated)
		c.Implementations, c.NameDefects = []string{"redis/getset"}, true
		c.Progress = func(p Progress) {
			if p.Sighted == nil {
				return
			}
			if names = append(names, p.Sighted.Name); p.Done > p.All/2 {
				t.Errorf("%s is sighted after %d of %d seeds", p.Sighted.Name, p.Done, p.All)
			}
		}
		change(c)
		rows = runCampaign(t, c)
		return slices.Sorted(slices.Values(names)), rows
	}
	names, rows := sight(func(*Campaign) {})
	var want []string
	accepting := &Baseline{}
	for _, d := range rows[0].Defects {
		known := KnownDefect{Implementation: "redis/getset"}
		known.Name = d.Name
		want, accepting.Defects = append(want, d.Name), append(accepting.Defects, known)
	}
	if len(want) == 0 || !slices.Equal(names, want) {
		t.Errorf("sighted %v, want %v", names, want)
	}
	if names, _ := sight(func(c *Campaign) { c.Baseline = accepting }); names != nil {
		t.Errorf("sighted the accepted %v", names)
	}
	if names, _ := sight(func(c *Campaign) { c.Until = []runner.Wanted{{}} }); names != nil {
		t.Errorf("sighted %v in a campaign that ends at its first defect", names)
	}
}
