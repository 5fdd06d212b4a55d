package chart

import "testing"

func TestScales(t *testing.T) {
	totals := totalsOf(sweepOf(t))
	for _, test := range []struct {
		kind       string
		x, y       Scale
		logX, logY bool
	}{
		{"requests", "", "", true, true},
		{"utilization", "", "", true, true},
		{"wake-ups", "", "", false, false}, // one lock has none
		{"jain", "", "", true, false},
		{"throughput", "", "", true, false}, // it hardly grows
		{"wait", Linear, "", false, false},
		{"wait", "", Linear, false, false},
		{"wait", Logarithmic, Linear, true, false},
		{"throughput", Linear, Logarithmic, false, true},
		{"wake-ups", Logarithmic, Logarithmic, true, false},
	} {
		totals.XScale, totals.YScale = test.x, test.y
		f, err := totals.Draw(test.kind)
		if err != nil {
			t.Fatal(err)
		}
		if f.letters(); f.x.logarithmic != test.logX || f.y.logarithmic != test.logY {
			t.Errorf("%+v: the axes are %q and %q", test, f.x.label, f.y.label)
		}
	}
}
