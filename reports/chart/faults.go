package chart

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/wording"
)

// The bounds on what is drawn of faults.
const (
	mostFaults    = 300
	mostLabelRows = 5
	widestLabel   = 300 * vg.Length(1)
	labelHeight   = 12 * vg.Length(1)
)

// fault is what went wrong for a while or, if both times are equal, at one instant.
type fault struct {
	event    int // position
	from, to time.Duration
	label    string
	row      int // of the label above the plot, as labels says; negative = there is no room for one
}

// faultsOf are the faults of a run and, if there were any, the moment at which all was healed.
func faultsOf(tl *timeline.Timeline) []fault {
	var all []fault
	for i := range tl.Events {
		e := &tl.Events[i]
		if e.F == history.FaultApplied {
			all = append(all, fault{event: i, from: e.Time, to: chronicle.FaultEnd(tl, i), label: wording.FaultLabel(e)})
		} else if e.F == history.Healed && len(all) > 0 {
			all = append(all, fault{event: i, from: e.Time, to: e.Time, label: "no new faults"})
		}
	}
	return all
}

// detail is the fault's text in a CSV.
func (f fault) detail(e *history.Event) string {
	if e.F == history.Healed {
		return cmp.Or(e.Command, "healed")
	}
	return cmp.Or(e.Command, f.label)
}

// addFaults marks faults over an axis of time.
func (f *Figure) addFaults(all []fault) {
	if left := len(all) - mostFaults; left > 0 {
		f.caption += fmt.Sprintf(" %s not drawn, the first %d are.", quantity.Plural(int64(left), "fault"), mostFaults)
		all = all[:mostFaults]
	}
	f.faults = all
}

// labels gives each fault the lowest row in which its label does not lie over another.
func (f *Figure) labels() []fault {
	width := f.inner() - axisLeft
	var ends []vg.Length // of the last label in each row
	all := slices.Clone(f.faults)
	for i := range all {
		one := &all[i]
		one.label = fit(one.label, style(smallSize), min(width, widestLabel))
		need := style(smallSize).Width(one.label) + 10
		at := width * vg.Length((one.from.Seconds()-f.x.low)/(f.x.high-f.x.low))
		at = max(min(at, width-need), 0)
		one.row = slices.IndexFunc(ends, func(end vg.Length) bool { return end <= at })
		if one.row < 0 && len(ends) < mostLabelRows {
			one.row, ends = len(ends), append(ends, 0)
		}
		if one.row >= 0 {
			ends[one.row] = at + need
		}
	}
	return all
}

// labelRows is how many rows the labels take up.
func (f *Figure) labelRows() (rows int) {
	for _, one := range f.labels() {
		rows = max(rows, one.row+1)
	}
	return rows
}

// unlabelled is the end of the caption where there was no room for all labels.
func (f *Figure) unlabelled() string {
	n := 0
	for _, one := range f.labels() {
		if one.row < 0 {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" %s unlabelled for lack of space.", quantity.Plural(int64(n), "fault"))
}

// faultLasts names the shade over the time for which a fault lasts.
const faultLasts = "fault active"

// faultMarks are the faults as bands, which lie below the data, and as lines, which lie on them.
func (f *Figure) faultMarks() []series {
	if len(f.faults) == 0 {
		return nil
	}
	bands := series{fill: pale(grey, 40)}
	lines := series{name: "fault", line: draw.LineStyle{Color: grey, Width: 0.75, Dashes: []vg.Length{3, 2}}}
	for _, one := range f.faults {
		from, to := max(one.from.Seconds(), f.x.low), min(one.to.Seconds(), f.x.high)
		if from < to {
			bands.name = faultLasts
			bands.areas = append(bands.areas, area{from, to, f.y.low, f.y.high})
		}
		if one.from.Seconds() >= f.x.low {
			lines.lines = append(lines.lines, plotter.XYs{{X: from, Y: f.y.low}, {X: from, Y: f.y.high}})
		}
	}
	return []series{bands, lines}
}

// faultLabels writes above the plot what the faults are.
type faultLabels []fault

// Plot implements plot.Plotter.
func (l faultLabels) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	for _, one := range l {
		if one.row < 0 {
			continue
		}
		width := style(smallSize).Width(one.label)
		left := max(min(x(one.from.Seconds())+3, c.Max.X-width), c.Min.X)
		y := c.Max.Y + labelHeight*vg.Length(one.row)
		c.SetColor(color.White)
		c.Fill(vg.Rectangle{Min: vg.Point{X: left - 1, Y: y + 0.5}, Max: vg.Point{X: left + width + 1, Y: y + 11.5}}.Path())
		c.FillText(style(smallSize), vg.Point{X: left, Y: y + 3}, one.label)
	}
}
