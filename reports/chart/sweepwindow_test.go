package chart

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
)

func TestShortWindows(t *testing.T) {
	for name, test := range map[string]struct {
		window  *measure.Window
		failed  string
		leftOut []string
	}{
		"enough":       {&measure.Window{Rounds: 10, Queued: 100, Waited: 95}, "", nil},
		"few rounds":   {&measure.Window{Rounds: 9, Queued: 100, Waited: 95}, "fairness", []string{"jain"}},
		"Little's law": {&measure.Window{Rounds: 10, Queued: 100, Waited: 80}, "waits", []string{"wait", "wait-cdf"}},
		"not recorded": {nil, "rates waits fairness", []string{"jain", "wait", "wait-cdf"}},
	} {
		runs := completeSweep(t)[:12]
		for i := range runs {
			runs[i].RoundTrip = 0
		}
		for _, r := range runs[4:6] { // some/queue with 12 clients
			r.Summary.Steady, r.Summary.Got, r.Summary.Window = true, 6, test.window
		}
		totals := reread(t, totalsOf(runs))
		if got := column(summaryOf(t, totals), "too_short_for")[2]; got != test.failed {
			t.Errorf("%s: the point is too short for %q, want %q", name, got, test.failed)
		}
		for _, kind := range []string{"throughput", "jain", "wait", "wait-cdf"} {
			f, err := totals.Draw(kind)
			if err != nil {
				t.Fatal(err)
			}
			drawn := slices.ContainsFunc(f.rows, func(row []string) bool {
				return row[0] == "some/queue" && (row[1] == "12" || kind == "wait-cdf")
			})
			marked := slices.ContainsFunc(f.loose.labels, func(l looseLabel) bool { return l.text == "*" })
			if drawn == slices.Contains(test.leftOut, kind) || marked != (drawn && test.window == nil) ||
				(f.warning != "") != (marked || !drawn) {
				t.Errorf("%s, %s: drawn %v, marked %v, warning %q", name, kind, drawn, marked, f.warning)
			}
		}
	}
}
