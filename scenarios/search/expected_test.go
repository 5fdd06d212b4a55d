package search

import "testing"

func TestScriptMatches(t *testing.T) {
	const event, overlap, clean = "  1.000ms c1 acquire\n", "mutual-exclusion violated: overlap\n", "nothing violated\n"
	for name, test := range map[string]struct {
		recorded, run string
		want          bool
	}{
		"spacing":           {"1.000ms\tc1 acquire\n\n" + clean, event + clean, true},
		"further violation": {event + overlap, event + overlap + "linearizability violated: illegal-acquire\n", true},
		"other event":       {event + overlap, "2.000ms c1 acquire\n" + overlap, false},
		"fixed":             {event + overlap, event + clean, false},
		"regressed":         {event + clean, event + overlap, false},
		"no verdict":        {event, event + overlap, false},
		"other violation":   {event + overlap, event + "release violated: holder-refused\n", false},
		"other pattern":     {overlap + "release by R1 (a)\n", overlap + "release by R2 (b)\n", false},
	} {
		if got := (&Script{Expected: test.recorded}).Matches(test.run); got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
