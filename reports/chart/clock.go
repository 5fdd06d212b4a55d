package chart

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/plot/plotter"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

const (
	clockKind = "clock"
	maxClocks = 12 // more lines could not be told apart
)

// clockTrack is the offset of one machine's wall clock from simulated time, in seconds.
type clockTrack struct {
	machine string
	points  plotter.XYs
}

// add appends a point. Of collinear points only the ends are kept.
func (t *clockTrack) add(x, y float64) {
	if n := len(t.points); n >= 2 && x > t.points[n-2].X {
		a, b := t.points[n-2], t.points[n-1]
		if math.Abs(a.Y+(b.X-a.X)/(x-a.X)*(y-a.Y)-b.Y) < 1e-6 {
			t.points = t.points[:n-1]
		}
	}
	t.points = append(t.points, plotter.XY{X: x, Y: y})
}

func (t clockTrack) largestOffset() float64 {
	_, _, low, high := plotter.XYRange(t.points)
	return max(high, -low)
}

// clockTracks returns the offsets in the page's trace or, without one, those of the readings in its history.
func clockTracks(p *spacetime.Page) (tracks []clockTrack, traced bool) {
	traced = slices.ContainsFunc(p.Events, func(e spacetime.Event) bool { return e.Entry != 0 })
	tracks = make([]clockTrack, len(p.Lanes))
	for _, e := range p.Events {
		if !e.SkewKnown || e.Lane == spacetime.None || traced != (e.Entry != 0) {
			continue
		}
		t, at := &tracks[e.Lane], max(e.Time, 0).Seconds()
		if n := len(t.points); e.Bent && n > 0 {
			t.add(at, t.points[n-1].Y) // a step is vertical
		}
		t.machine = p.Lanes[e.Lane].Name
		t.add(at, e.Skew.Seconds())
	}
	return slices.DeleteFunc(tracks, func(t clockTrack) bool { return len(t.points) == 0 }), traced
}

var errAccurate = errors.New("no clock was off by a millisecond or more")

// clocksAgree reports whether all clock readings of a history put its start within half a millisecond of the first.
func clocksAgree(events []history.Event) bool {
	var start time.Time
	for i := range events {
		switch e := &events[i]; {
		case e.Clock.IsZero():
		case start.IsZero():
			start = e.Clock.Add(-e.Time)
		case (e.Clock.Sub(start) - e.Time).Abs() >= time.Millisecond/2:
			return false
		}
	}
	return true
}

// clockPlot draws the offset of each machine's wall clock.
func clockPlot(s Sample) (*Figure, error) {
	if s.Page == nil {
		if clocksAgree(s.Timeline.Events) { // a page is expensive for a long history
			return nil, errAccurate
		}
		s.Page = page.New(s.Timeline, nil, nil, nil)
	}
	tracks, traced := clockTracks(s.Page)
	f := &Figure{
		title: "Clock offsets" + ofRun(&s.Header), x: timeAxis(0, s.End),
		rows:    [][]string{{"machine", "from_s", "to_s", "first_s", "last_s", "least_s", "greatest_s"}},
		caption: "Offsets from simulated time, from the trace and without jitter.",
	}
	if !traced {
		f.caption = "Offsets of the clock readings in the history from the time that most of them agree on."
	}
	low, high := 0.0, 0.0
	for _, t := range tracks {
		for i, from := range t.points {
			to, row := t.points[min(i+1, len(t.points)-1)], []string{t.machine}
			for _, seconds := range []float64{from.X, to.X, from.Y, to.Y, min(from.Y, to.Y), max(from.Y, to.Y)} {
				row = append(row, strconv.FormatFloat(seconds, 'f', 9, 64))
			}
			f.rows, low, high, f.x.high = append(f.rows, row), min(low, from.Y), max(high, from.Y), max(f.x.high, from.X)
		}
	}
	const visible = 0.001
	tracks = slices.DeleteFunc(tracks, func(t clockTrack) bool { return t.largestOffset() < visible })
	if len(tracks) == 0 {
		return nil, errAccurate
	}
	f.y = axis{label: "clock ahead by (s)", low: low - (high-low)*0.06, high: high + (high-low)*0.06, ticks: decimals}
	if f.caption += " Accurate clocks are not drawn."; len(tracks) > maxClocks {
		f.caption += fmt.Sprintf(" Of the other %d, the %d with the largest offsets are.", len(tracks), maxClocks)
		slices.SortStableFunc(tracks, func(a, b clockTrack) int { return cmp.Compare(b.largestOffset(), a.largestOffset()) })
		tracks = tracks[:maxClocks]
	}
	for i, t := range tracks {
		line := curve(i)
		line.Color = clients[clientColor(t.machine, i)]
		f.series = append(f.series, series{
			name: t.machine, line: line, lines: []plotter.XYs{t.points}, dot: circle(line.Color, 1.5), dots: t.points,
		})
	}
	return f, nil
}

// tracedClocks returns the page of a run whose faults set a clock, and nil for any other run or without a trace.
func tracedClocks(run *reports.Run) *spacetime.Page {
	setsClock := func(fault string) bool { return chronicle.ReadFault(fault).Kind.SetsClock() }
	var text bytes.Buffer
	if run.Trace == nil || !slices.ContainsFunc(run.Timeline.Header.Plan, setsClock) || run.Trace(&text) != nil {
		return nil
	}
	trace, _ := spacetime.ReadTrace(&text) // the HTML report says so if it cannot be read
	return page.New(run.Timeline, nil, nil, trace)
}
