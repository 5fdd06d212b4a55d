package envelope

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func TestRateIsOfTheSeedsThatCouldViolate(t *testing.T) {
	for name, test := range map[string]struct {
		verdicts tally.Property
		want     int
	}{
		"single holders count":  {tally.Property{Violated: 8, Unknown: 92}, 100},
		"the checker gave up":   {tally.Property{Violated: 8, Holds: 2, Unknown: 90, GaveUp: 5}, 95},
		"nothing was exercised": {tally.Property{Unknown: 100}, 0},
		"nothing was checked":   {tally.Property{Skipped: 100}, 0},
	} {
		test.verdicts.Property = checker.MutualExclusion
		row := &campaign.Row{}
		row.Properties = []tally.Property{test.verdicts}
		violated, tested := (&Envelope{Property: checker.MutualExclusion}).count(row)
		if violated != test.verdicts.Violated || tested != test.want {
			t.Errorf("%s: %d of %d, want %d of %d", name, violated, tested, test.verdicts.Violated, test.want)
		}
	}
}
