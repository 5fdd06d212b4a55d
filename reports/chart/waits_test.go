package chart

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/measure"
)

func TestTailShowsTheShareStillWaiting(t *testing.T) {
	for name, test := range map[string]struct {
		unfinished measure.Distribution
		want       []string
		endsEarly  bool
	}{
		"all ended":          {nil, []string{"0.500000", "0.250000", "0.000000"}, false},
		"one ended unseen":   {measure.Distribution{3e9}, []string{"0.600000", "0.400000", "0.000000"}, false},
		"the longest is cut": {measure.Distribution{9e9}, []string{"0.600000", "0.400000", "0.200000"}, true},
	} {
		f := drawnKind(t, "wait-tail", totalsOf([]measure.SweepRun{{
			Implementation: "lock", Quantity: "clients", Value: "2", Number: 2,
			Summary: &measure.Summary{Waits: measure.Distribution{1e9, 1e9, 2e9, 4e9}, Unfinished: test.unfinished},
		}}))
		if got := column(f.rows, "share_longer"); !slices.Equal(got, test.want) {
			t.Errorf("%s: the shares are %q, want %q", name, got, test.want)
		}
		line := f.series[0].lines[0]
		endsEarly := line[len(line)-1].Y > f.y.low
		if !f.y.logarithmic || f.y.low <= 0 || line[0].Y != 1 || line[len(line)-1].Y < f.y.low {
			t.Errorf("%s: the curve %v leaves the logarithmic axis from %v", name, line, f.y.low)
		}
		if endsEarly != test.endsEarly || strings.Contains(f.Notes(), "ends above the axis") != endsEarly {
			t.Errorf("%s: the curve is %v, and the note %q", name, line, f.Notes())
		}
		checkLayout(t, name, f)
	}
}
