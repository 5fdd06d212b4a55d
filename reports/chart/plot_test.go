package chart

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"image/png"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/reports/wording"
)

// drawn is a figure in all its forms.
type drawn struct{ svg, png, csv []byte }

func (d drawn) equal(other drawn) bool {
	return bytes.Equal(d.svg, other.svg) && bytes.Equal(d.png, other.png) && bytes.Equal(d.csv, other.csv)
}

func drawFigure(t testing.TB, f *Figure, err error) drawn {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	var svg, raster, table bytes.Buffer
	if err := f.WriteSVG(&svg); err != nil {
		t.Fatal(err)
	}
	if err := f.WritePNG(&raster); err != nil {
		t.Fatal(err)
	}
	if err := f.WriteCSV(&table); err != nil {
		t.Fatal(err)
	}
	return drawn{svg.Bytes(), raster.Bytes(), table.Bytes()}
}

// TestPlots compares the SVG and the CSV of a few plots with what was looked at before. Each is drawn twice.
func TestPlots(t *testing.T) {
	long.ForChange(t)
	crowd := crowd(20, 12)
	for _, test := range []struct {
		name string
		draw func(t *testing.T) (*Figure, error)
	}{
		{"holders-loser-enters", func(t *testing.T) (*Figure, error) {
			h := sample.Read(t, "loser-enters").History
			return HolderPlot(checker.NewTimeline(h), violationIn(h))
		}},
		{"holders-paused-holder-whole", func(t *testing.T) (*Figure, error) {
			h := sample.Read(t, "paused-holder").History
			return HolderPlot(checker.NewTimeline(h), nil)
		}},
		{"holders-leftover-level", func(t *testing.T) (*Figure, error) {
			h := sample.Read(t, "leftover-level").History
			return HolderPlot(checker.NewTimeline(h), violationIn(h))
		}},
		{"holders-all-faults", func(t *testing.T) (*Figure, error) {
			return HolderPlot(checker.NewTimeline(sample.Read(t, "all-faults").History), nil)
		}},
		{"holders-crowd", func(*testing.T) (*Figure, error) {
			return HolderPlot(checker.NewTimeline(crowd), nil)
		}},
		{"holders-crowd", func(*testing.T) (*Figure, error) {
			return HolderPlot(checker.NewTimeline(crowd), nil)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel() // fonts are shared between plots: the race detector shall see it
			f, err := test.draw(t)
			first := drawFigure(t, f, err)
			f, err = test.draw(t)
			if second := drawFigure(t, f, err); !first.equal(second) {
				t.Error("the second time it looks different")
			}
			sample.Golden(t, test.name+".svg", first.svg)
			sample.Golden(t, test.name+".csv", first.csv)
			goldenPicture(t, test.name, first.png)
			image, err := png.Decode(bytes.NewReader(first.png))
			if err != nil {
				t.Fatal(err)
			}
			if got, want := image.Bounds().Dx(), int(screenWidth)*dotsPerInchPNG/72; got != want {
				t.Errorf("the PNG is %d wide, want %d", got, want)
			}
			rows, err := csv.NewReader(bytes.NewReader(first.csv)).ReadAll()
			if err != nil || len(rows) < 2 {
				t.Errorf("the CSV has %d rows: %v", len(rows), err)
			}
		})
	}
}

// crowd is a history of many clients that take turns, each overlapping the next a little, and of many faults.
func crowd(clients, faultCount int) *history.History {
	h := &history.History{Header: history.Header{
		Scenario: "crowd", Implementation: "some/lock", Seed: 1, Lock: "job", Resource: "store",
	}}
	type timed struct {
		at time.Duration
		e  history.Event
	}
	var all []timed
	add := func(at time.Duration, e history.Event) { all = append(all, timed{at, e}) }
	for i := range clients {
		name := fmt.Sprintf("c%d", i+1)
		at := time.Duration(i) * 100 * time.Millisecond
		for k, e := range []history.Event{
			{Type: history.Invoke, F: history.Acquire},
			{Type: history.OK, F: history.Acquire},
			{Type: history.Invoke, F: history.Release},
			{Type: history.OK, F: history.Release},
		} {
			e.Process, e.Node, e.Key = i, name, "job"
			wait := time.Duration(i*i+1) * time.Millisecond
			add(at+[]time.Duration{0, wait, wait + 120*time.Millisecond, wait + 125*time.Millisecond}[k], e)
		}
	}
	for i := range faultCount {
		add(time.Duration(i)*37*time.Millisecond, history.Event{
			Process: history.ProcessFault, Type: history.Info, F: history.FaultApplied, Node: fmt.Sprintf("c%d", i%clients+1),
			Command: fmt.Sprintf("pause c%d for 60ms at 1s", i%clients+1),
		})
	}
	slices.SortStableFunc(all, func(a, b timed) int { return int(a.at - b.at) })
	for i, x := range all {
		x.e.Index, x.e.Time = int64(i+1), x.at
		h.Events = append(h.Events, x.e)
	}
	return h
}

// TestPlotGrowsWithItsLanes keeps a plot of many clients readable.
func TestPlotGrowsWithItsLanes(t *testing.T) {
	last := 0.0
	for _, clients := range []int{2, 5, 10, 20} {
		f, err := HolderPlot(checker.NewTimeline(crowd(clients, 3)), nil)
		if err != nil {
			t.Fatal(err)
		}
		_, height := f.size()
		if float64(height) <= last {
			t.Errorf("with %d clients the plot is %v points high, no more than with fewer: %v", clients, height, last)
		} else {
			last = float64(height)
		}
	}
}

// TestLabelsDoNotOverlap checks the rows of labels by the widths that they take up.
func TestLabelsDoNotOverlap(t *testing.T) {
	f, err := HolderPlot(checker.NewTimeline(crowd(10, 40)), nil)
	if err != nil {
		t.Fatal(err)
	}
	if f.labelRows() != mostLabelRows || len(f.faults) != 40 {
		t.Fatalf("%d rows of labels of %d faults, want the rows full and 40", f.labelRows(), len(f.faults))
	}
	unlabelled := 0
	width := float64(f.inner() - axisLeft)
	ends := map[int]float64{}
	for _, one := range f.labels() {
		if one.row < 0 {
			unlabelled++
			continue
		}
		need := float64(style(smallSize).Width(one.label))
		from := min(width*(one.from.Seconds()-f.x.low)/(f.x.high-f.x.low), width-need)
		if from < ends[one.row] {
			t.Errorf("the label of the fault at %v lies over another in row %d", one.from, one.row)
		}
		ends[one.row] = from + need
	}
	if want := fmt.Sprintf("%d faults unlabelled", unlabelled); unlabelled == 0 ||
		!strings.Contains(f.unlabelled(), want) {
		t.Errorf("the caption does not say %q: %s", want, f.unlabelled())
	}
}

func TestPlotOfNothing(t *testing.T) {
	if _, err := HolderPlot(checker.NewTimeline(&history.History{}), nil); err == nil {
		t.Error("a history in which nobody asks for a lock was drawn")
	}
}

func TestTicks(t *testing.T) {
	for _, test := range []struct {
		low, high float64
		want      string
	}{
		{0, 10, "0 2 4 6 8 10"},
		{2.01, 2.05, "2.010 2.015 2.020 2.025 2.030 2.035 2.040 2.045 2.050"},
		{0, 0.001, "0.0000 0.0002 0.0004 0.0006 0.0008 0.0010"},
		{0, 3600, "0 500 1000 1500 2000 2500 3000 3500"},
	} {
		var got []string
		for _, tick := range decimals.Ticks(test.low, test.high) {
			got = append(got, tick.Label)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("from %v to %v: got %s, want %s", test.low, test.high, strings.Join(got, " "), test.want)
		}
	}
	for _, test := range []struct {
		low, high float64
		want      string
	}{
		{0.001, 0.02, "1 ms,2 ms,5 ms,10 ms,20 ms"},
		{0.024, 0.046, "25 ms,30 ms,35 ms,40 ms,45 ms"},
		{0.006, 0.017, "10 ms,15 ms"},
		{0.0000008, 12, "1 µs,10 µs,100 µs,1 ms,10 ms,100 ms,1 s,10 s"},
	} {
		var got []string
		for _, tick := range logarithmicTicks(wording.Duration).Ticks(test.low, test.high) {
			if tick.Label != "" {
				got = append(got, tick.Label)
			}
		}
		if strings.Join(got, ",") != test.want {
			t.Errorf("from %v to %v: got %s, want %s", test.low, test.high, strings.Join(got, ","), test.want)
		}
	}
}

func BenchmarkHolderPlotSVG(b *testing.B) {
	h := sample.Read(b, "loser-enters").History
	violation := violationIn(h)
	for b.Loop() {
		f, err := HolderPlot(checker.NewTimeline(h), violation)
		if err == nil {
			err = f.WriteSVG(io.Discard)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}
