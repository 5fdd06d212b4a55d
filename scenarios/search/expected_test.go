package search

import "testing"

func TestScriptMatches(t *testing.T) {
	const event, overlap, clean = "  1.000ms c1 acquire\n", "mutual-exclusion violated: overlap\n", "nothing violated\n"
	const fault = " c1 fault: crash c1 on c1 after SET\n"
	for name, test := range map[string]struct {
		recorded, run      string
		hasResult, matches bool
	}{
		"spacing":           {"1.000ms\tc1 acquire\n\n" + clean, event + clean, true, true},
		"further violation": {event + overlap, event + overlap + "linearizability violated: illegal-acquire\n", true, true},
		"other event":       {event + overlap, "2.000ms c1 acquire\n" + overlap, true, false},
		"new bug":           {event + overlap, overlap + "release violated: holder-refused\n", false, false},
		"later fault":       {"1.000ms" + fault + clean, "2.000ms" + fault + clean, true, false},
		"fault is gone":     {"1.000ms" + fault + clean, event + clean, false, false},
		"needless fault":    {"1.000ms" + fault + overlap, event + overlap, true, false},
		"fixed":             {event + overlap, event + clean, false, false},
		"regressed":         {event + clean, event + overlap, false, false},
		"no verdict":        {event, event + overlap, false, false},
		"other violation":   {event + overlap, event + "release violated: holder-refused\n", false, false},
		"other pattern":     {overlap + "release by R1 (a)\n", overlap + "release by R2 (b)\n", true, false},
	} {
		s := &Script{Expected: test.recorded}
		if s.HasResult(test.run) != test.hasResult || s.Matches(test.run) != test.matches {
			t.Errorf("%s: want the result: %t, and a match: %t", name, test.hasResult, test.matches)
		}
	}
}
