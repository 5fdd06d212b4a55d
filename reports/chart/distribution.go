package chart

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/stats"
	"github.com/picklock-dev/picklock/reports/wording"
)

// waitPlot draws how long those who got a lock had waited for it.
func waitPlot(samples []Sample) (*Figure, error) {
	all := pool(samples, (*measure.Run).Waits, stats.WaitPercentiles...)
	return waits(&Figure{
		title: seriesTitle("Wait", samples), note: sharesNote(all, "successful acquire"),
		caption: "Only successful acquires are drawn. Of all acquires" + eachLock(samples, outcomesNote) + ".",
	}, all)
}

// sharesNote says what the shares of each lock are taken of.
func sharesNote(all []pooled, noun string) string {
	var values, runs []int
	for _, d := range all {
		values, runs = append(values, d.N), append(runs, d.runs)
	}
	note := "Of " + wording.Counts(slices.Min(values), slices.Max(values), noun) + " in " +
		wording.Counts(slices.Min(runs), slices.Max(runs), "run")
	if len(all) > 1 {
		note += " per lock"
	}
	return note + "."
}

// outcomesNote counts the acquires of a lock by their outcome.
func outcomesNote(samples []Sample) string {
	count := map[measure.Outcome]int{}
	for _, s := range samples {
		for k := range s.Calls {
			if c := &s.Calls[k]; c.Acquires() {
				count[c.Outcome]++
			}
		}
	}
	text := fmt.Sprintf("%d succeeded", count[measure.Done])
	for _, o := range outcomes[1:] {
		if count[o.outcome] > 0 {
			text += fmt.Sprintf(", %d %s", count[o.outcome], o.counted)
		}
	}
	return text
}

// eachLock puts together what a caption says of each lock, which it names if there are several.
func eachLock(samples []Sample, note func([]Sample) string) (text string) {
	all := groups(samples)
	for i, g := range all {
		text += [...]string{": ", "; "}[min(i, 1)]
		if len(all) > 1 {
			text += g.name + " "
		}
		text += note(g.samples)
	}
	return text
}

// durationsOf is an axis for the values of some locks.
func durationsOf(label string, all []pooled) axis {
	least, most := int64(math.MaxInt64), int64(0)
	for _, d := range all {
		if d.N > 0 {
			least, most = min(least, d.Quantile(0)), max(most, d.Quantile(1000))
		}
	}
	return durationAxis(label, time.Duration(least), time.Duration(most))
}

// handoffPlot draws how long handoffs took.
func handoffPlot(samples []Sample) (*Figure, error) {
	all := pool(samples, (*measure.Run).HandOverTimes, stats.HandoffPercentiles...)
	return handoffs(&Figure{title: seriesTitle("Handoff time", samples), note: sharesNote(all, "handoff")}, all, "")
}

// handoffs draws a row with a box for each lock.
func handoffs(f *Figure, all []pooled, scale Scale) (*Figure, error) {
	if total(all) == 0 {
		return nil, errors.New("there was no handoff: no hold ended while a client waited")
	}
	whiskers := series{name: "5th to 95th percentile", line: draw.LineStyle{Color: black, Width: 1}}
	boxes := series{name: "quartiles", fill: paleGrey, line: whiskers.line}
	medians := series{name: "median", line: draw.LineStyle{Color: black, Width: 2.5}}
	extremes := series{name: "minimum and maximum", dot: circle(grey, 1.75)}
	f.x, f.rows = boxAxis("handoff time", all), handoffRows(all)
	intervals, bars := intervalBars{figure: f, of: "the median", noun: "median"}, intervalSeries(grey)
	var names, counts []string
	for i, d := range all {
		names, counts = append(names, d.words), append(counts, quantity.Plural(d.N, "handoff"))
		if d.N == 0 {
			continue
		}
		y, at := lane(i, len(all)), func(q int) float64 { return stats.AxisSeconds(d.Quantile(q)) }
		intervals.add(&bars, d.Quantile(median), d.factors[median], y-0.32)
		whiskers.lines = append(whiskers.lines, plotter.XYs{{X: at(50), Y: y}, {X: at(950), Y: y}})
		for _, q := range []int{50, 950} {
			whiskers.lines = append(whiskers.lines, plotter.XYs{{X: at(q), Y: y - 0.1}, {X: at(q), Y: y + 0.1}})
		}
		boxes.areas = append(boxes.areas, area{at(250), at(750), y - 0.18, y + 0.18})
		medians.lines = append(medians.lines, plotter.XYs{{X: at(500), Y: y - 0.18}, {X: at(500), Y: y + 0.18}})
		extremes.dots = append(extremes.dots, plotter.XY{X: at(0), Y: y}, plotter.XY{X: at(1000), Y: y})
	}
	if scale == Linear {
		f.x = f.x.on(Linear)
		f.x.label = "handoff time"
	}
	beyond := f.confine(&extremes)
	f.y, f.height = laneAxis(names, counts...), frameHeight+38*vg.Length(max(len(all), 2))
	f.leastHeight = frameHeight + f.y.lanesHeight()
	if intervals.drawn > 0 {
		bars.name = "interval of the median"
	}
	f.series = []series{whiskers, boxes, medians, extremes, bars}
	f.caption = "From the end of a hold to the next grant, while a client waits." + f.caption
	intervals.explain(all)
	if beyond {
		const note = " An extreme beyond the axis stands at its edge, with its value in brackets."
		f.loose.around, f.caption, f.note = f.series, f.caption+note, f.note+note
	}
	return f, nil
}

// boxAxis is a logarithmic axis for the whiskers of some locks. It also covers each extreme that lies within half their
// span of them; a farther one would squeeze the boxes.
func boxAxis(label string, all []pooled) axis {
	low, high := math.Inf(1), 0.0
	var extremes []float64
	for _, d := range all {
		if d.N > 0 {
			low, high = min(low, stats.AxisSeconds(d.Quantile(50))), max(high, stats.AxisSeconds(d.Quantile(950)))
			extremes = append(extremes, stats.AxisSeconds(d.Quantile(0)), stats.AxisSeconds(d.Quantile(1000)))
		}
	}
	reach := math.Sqrt(high / low)
	from, to := low/reach, high*reach
	for _, extreme := range extremes {
		if from == to || extreme >= from && extreme <= to {
			low, high = min(low, extreme), max(high, extreme)
		}
	}
	x := durationAxis(label, 0, 0)
	room := max(1.001, math.Pow(high/low, 0.08))
	if high == low {
		room = 1.25
	}
	x.low, x.high = low/room, high*room
	return x
}

// confine moves the dots that lie beyond the axis of time to its edge, with a label. It reports whether any do.
func (f *Figure) confine(s *series) bool {
	for i, dot := range s.dots {
		s.dots[i].X = f.x.confined(dot.X)
		if s.dots[i] == dot {
			continue
		}
		text := wording.Duration(stats.Round(dot.X, 2))
		if dot.X == stats.AxisSeconds(0) {
			text = "up to " + text
		}
		label := looseLabel{at: s.dots[i], text: "[" + text + "]", color: grey, clearance: 3}
		f.loose.labels = append(f.loose.labels, label)
	}
	return len(f.loose.labels) > 0
}

func handoffRows(all []pooled) [][]string {
	rows := [][]string{slices.Concat([]string{
		"implementation", "handoffs", "least_s", "p5_s", "p25_s", "p50_s", "p75_s", "p95_s", "p99_s", "greatest_s",
	}, intervalColumns(stats.HandoffPercentiles), besidesNames(all[0].besides))}
	for _, d := range all {
		row := []string{d.name, strconv.Itoa(d.N)}
		for _, q := range slices.Concat([]int{0}, stats.HandoffPercentiles, []int{1000}) {
			row = append(row, wording.IfKnown(wording.Seconds(d.Quantile(q)), d.N > 0))
		}
		row = append(row, strconv.Itoa(d.runs))
		for _, q := range stats.HandoffPercentiles {
			row = append(row, intervalCells(d.Quantile(q), d.factors[q])...)
		}
		rows = append(rows, append(row, besidesValues(d.besides)...))
	}
	return rows
}

// fairnessPlot draws how often a waiter was overtaken, and says how evenly the lock was shared.
func fairnessPlot(samples []Sample) (*Figure, error) {
	all := pool(samples, (*measure.Run).Overtakes)
	if total(all) == 0 {
		return nil, errors.New("no waiter acquired a lock")
	}
	most := int64(1)
	for _, d := range all {
		most = max(most, d.Quantile(1000))
	}
	f := &Figure{
		title: seriesTitle("Overtakes per waiter", samples),
		x: axis{
			label: "later requests granted first", low: -0.5, high: float64(most) + 0.5, ticks: wholeNumbers,
		},
		y: shareAxis("share of waiters"), rows: distributionRows("overtaken", all, wording.Integer),
		note: sharesNote(all, "wait"),
		caption: "Jain's index of grants and of time held" + eachLock(samples, jainNote) +
			". An index of 1 means equal shares, 1/n that one of n clients got everything.",
	}
	width := 0.8 / float64(len(all))
	for i, d := range all {
		bars := series{name: d.name, fill: d.look.Color}
		for v, n := range d.Counts {
			left := float64(v) - 0.4 + float64(i)*width
			bars.areas = append(bars.areas, area{left, left + width, 0, float64(n) / float64(d.N)})
		}
		f.series = append(f.series, bars)
	}
	return f, nil
}

// jainNote gives the fairness index of a lock, of several runs the least.
func jainNote(samples []Sample) string {
	grants, held := int64(stats.JainScale), int64(stats.JainScale)
	for _, s := range samples {
		summary := s.Summary()
		grants, held = min(grants, summary.JainGrants), min(held, summary.JainHeld)
	}
	text := wording.Decimal(float64(grants)/stats.JainScale, 3) + " and " +
		wording.Decimal(float64(held)/stats.JainScale, 3)
	if len(samples) > 1 {
		text += " at least"
	}
	return text
}

// overlapBins is how many bars of a histogram of overlaps make a power of ten.
const overlapBins = 5

// overlapPlot draws how long it lasted when two or more believed they held the lock.
func overlapPlot(samples []Sample) (*Figure, error) {
	all := pool(samples, (*measure.Run).Overlaps)
	if total(all) == 0 {
		return nil, errors.New("no holds overlap")
	}
	f := &Figure{
		title: seriesTitle("Overlapping holds", samples), x: durationsOf("overlap duration", all),
		rows: distributionRows("overlap_s", all, wording.Seconds), note: sharesNote(all, "overlap"),
		caption: fmt.Sprintf("%s in all; %d bins per decade.", quantity.Plural(total(all), "overlap"), overlapBins),
	}
	edge := func(bin float64) float64 { return math.Pow(10, bin/overlapBins) }
	binOf := func(seconds float64) float64 { return math.Floor(math.Log10(seconds) * overlapBins) }
	first := binOf(f.x.low)
	f.x.low, f.x.high = edge(first), edge(binOf(f.x.high)+1)
	most := 0
	for i, d := range all {
		counts := make([]int, int(binOf(f.x.high)-first)+1)
		for v, n := range d.Counts {
			counts[int(binOf(stats.AxisSeconds(v))-first)] += n
		}
		bars := series{name: d.name, fill: d.look.Color}
		for k, count := range counts {
			share := func(i int) float64 { return edge(first + float64(k) + 0.95*float64(i)/float64(len(all))) }
			if count > 0 {
				bars.areas = append(bars.areas, area{share(i), share(i + 1), 0, float64(count)})
			}
		}
		most = max(most, slices.Max(counts))
		f.series = append(f.series, bars)
	}
	f.y = countAxis("overlaps", float64(most))
	return f, nil
}
