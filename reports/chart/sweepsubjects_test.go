package chart

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// mutexKinds are the kinds of sweep plots that apply to a mutex.
func mutexKinds() []string {
	return slices.DeleteFunc(SweepKinds(), func(kind string) bool {
		return kind == sweep.ReaderWait || kind == sweep.WriterWait || kind == sweep.Leaderless || kind == sweep.DutyGap
	})
}

func runWith(value string, s *measure.Summary) measure.SweepRun {
	s.Span = time.Second
	return measure.SweepRun{
		Implementation: "mine", Quantity: "think", Value: value, Number: int64(sweep.NumberOf(value)), Clients: 2, Summary: s,
	}
}

func TestALoopGetsOnlyItsOwnFigures(t *testing.T) {
	loop := &measure.Leadership{Takeovers: 1, Leaderless: measure.Distribution{1e8, 25e7}, LongestGap: 11 * time.Second}
	wanted := map[string]string{sweep.Leaderless: "0.250000", sweep.DutyGap: "11.000000"}
	runs := []measure.SweepRun{runWith("1s", &measure.Summary{Loop: loop})}
	for _, kind := range SweepKinds() {
		f, err := totalsOf(runs).Draw(kind)
		if (err == nil) != (wanted[kind] != "") || err == nil && f.rows[1][3] != wanted[kind] {
			t.Errorf("%s: %v, %v", kind, f, err)
		}
	}
}

func TestAStarvedClientIsNamed(t *testing.T) {
	steady := func(starved int, waited time.Duration) *measure.Summary {
		return &measure.Summary{
			Got: 40, Steady: true, Starved: starved, Waits: measure.Distribution{1e6},
			Window: &measure.Window{Rounds: 20, Queued: time.Second, Waited: waited},
		}
	}
	runs := []measure.SweepRun{runWith("1s", steady(1, time.Millisecond)), runWith("2s", steady(0, time.Second))}
	f, err := totalsOf(runs).Draw("wait")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(f.warning, "starved") || strings.Contains(f.warning, "--grants") ||
		!strings.Contains(f.series[0].name, "starved at 1 s") {
		t.Errorf("the warning is %q, and the legend %q", f.warning, f.series[0].name)
	}
	_, err = totalsOf(runs[:1]).Draw("wait")
	if err == nil || !strings.Contains(err.Error(), "starved") {
		t.Errorf("alone, the point gives %v", err)
	}
}

func TestDistributionsShowTheLeastThinkTime(t *testing.T) {
	f, err := totalsOf([]measure.SweepRun{
		runWith("1s", &measure.Summary{Waits: measure.Distribution{7e9}}),
		runWith("2s", &measure.Summary{Waits: measure.Distribution{1e9}}),
	}).Draw("wait-cdf")
	if err != nil || f.rows[1][1] != "7.000000000" {
		t.Errorf("%v, %v", f, err)
	}
}
