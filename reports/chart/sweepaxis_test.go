package chart

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// growingSweep has a throughput of one grant per client and second.
func growingSweep(t *testing.T) Sweep {
	t.Helper()
	var results sweep.Accumulator
	for _, clients := range []int{2, 3, 5} {
		err := results.Add(measure.SweepRun{
			Scenario: "s", Implementation: "lock", Quantity: "clients", Value: strconv.Itoa(clients), Number: int64(clients),
			Clients: clients, Seed: 1, Result: checker.Holds,
			Summary: &measure.Summary{Span: time.Second, Got: clients, Handed: clients},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return Sweep{Totals: results.Totals(), XScale: Linear}
}

func TestAxisShowsAFormula(t *testing.T) {
	for text, want := range map[string][]string{
		"rivals=clients - 1": {"rivals", "1", "2", "4"},
		"30/x":               {"30/x", "15", "10", "6"},
	} {
		s := growingSweep(t)
		if err := s.SetAxis(text); err != nil {
			t.Fatal(err)
		}
		f, err := s.Draw(sweep.Throughput)
		if err != nil {
			t.Fatal(err)
		}
		got := []string{f.x.label}
		for _, dot := range f.series[0].dots {
			for _, tick := range f.x.ticks.Ticks(f.x.low, f.x.high) {
				if tick.Value == dot.X {
					got = append(got, tick.Label)
				}
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the label and the ticks of the points are %q, want %q", text, got, want)
		}
	}
	for text, want := range map[string]string{
		"(x - 3)^2": "must keep rising or falling", "7": "must keep", "1/(x - 3)": "no value",
		"work": "unknown", "a=": "want",
	} {
		if err := growingSweep(t).SetAxis(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestDurationsBeyondTheAxisHaveAUnit(t *testing.T) {
	for _, name := range []string{sweep.MeanWait, sweep.Overlap, sweep.Leaderless} {
		if got := kindNamed(name).valueText(2.59); got != "2.59 s" {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestEachTextOfAnSVGHasItsWidth(t *testing.T) {
	f, err := growingSweep(t).Draw(sweep.Throughput)
	var svg strings.Builder
	if err != nil || f.WriteSVG(&svg) != nil {
		t.Fatal(err)
	}
	small := regexp.MustCompile(`textLength="([\d.]+)"[^>]*font-size:9px[^>]*>([^<&]*)<`)
	texts := small.FindAllStringSubmatch(svg.String(), -1)
	if len(texts) == 0 || strings.Count(svg.String(), "<text ") != strings.Count(svg.String(), "textLength=") {
		t.Fatal("some texts have no width")
	}
	for _, text := range texts {
		if want := strconv.FormatFloat(style(smallSize).Width(text[2]).Points(), 'f', 2, 64); text[1] != want {
			t.Errorf("%q has the width %s, want %s", text[2], text[1], want)
		}
	}
}
