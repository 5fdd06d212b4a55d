package chart

import (
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/sweep"
)

func TestShareOfAnEarlierRelease(t *testing.T) {
	for unknown, warns := range map[int]bool{0: false, 92: true} {
		totals, err := readSweep([]byte(`{"sweep_format":1,"cells":[{"lock":"mine","quantity":"clients","value":"3",` +
			`"number":3,"find":"clobber","runs":100,"measured":100,"found":8,"found_by":{"clobber":8},"unknown":` +
			strconv.Itoa(unknown) + `}]}`))
		if err != nil {
			t.Fatal(err)
		}
		f, err := totals.Draw(sweep.Violated)
		if err != nil {
			t.Fatal(err)
		}
		got := column(f.rows, "share_of_runs")
		if got[0] != "0.080000" || strings.Contains(f.warning, "unknown result") != warns {
			t.Errorf("with %d unknown runs the share is %s, and the warning %q", unknown, got, f.warning)
		}
	}
}

func TestValuesLieBetweenLabels(t *testing.T) {
	for _, name := range []string{sweep.Throughput, sweep.Requests} {
		for most := 1.3; most < 1e6; most *= 1.37 {
			least := math.Max(most/30, 1.1)
			l := &lines{
				Figure: &Figure{y: kindNamed(name).y}, ceiling: math.Inf(1), setsScale: func(*sweep.Cell) bool { return true },
			}
			if err := l.fitVertical([]point{
				{Estimate: stats.Exactly(least, 1), cell: &sweep.Cell{}}, {Estimate: stats.Exactly(most, 1), cell: &sweep.Cell{}},
			}); err != nil {
				t.Fatal(err)
			}
			first, last := math.Inf(1), math.Inf(-1)
			for _, tick := range l.y.ticks.Ticks(l.y.low, l.y.high) {
				if tick.Label != "" {
					first, last = min(first, tick.Value), max(last, tick.Value)
				}
			}
			if first > least || last < most {
				t.Errorf("%s: values from %g to %g have labels from %g to %g", name, least, most, first, last)
			}
		}
	}
}
