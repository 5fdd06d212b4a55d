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
)

// waitPlot draws how long those who got a lock had waited for it.
func waitPlot(samples []Sample) (*Figure, error) {
	all := pool(samples, (*measure.Run).Waits)
	f, err := waits(seriesTitle("Acquire latency", samples), all)
	if err == nil {
		f.note = sharesNote(all, samples, "successful acquire")
		f.caption += " Of all acquires" + eachLock(samples, outcomesNote) + "."
	}
	return f, err
}

// sharesNote says what the shares of each lock are taken of.
func sharesNote(all []pooled, samples []Sample, noun string) string {
	var values, runs []int
	for i, g := range groups(samples) {
		values, runs = append(values, all[i].n), append(runs, len(g.samples))
	}
	note := "Of " + countsWords(slices.Min(values), slices.Max(values), noun) + " in " +
		countsWords(slices.Min(runs), slices.Max(runs), "run")
	if len(all) > 1 {
		note += " per lock"
	}
	return note + "."
}

// waits draws the share that had got the lock within a time.
func waits(title string, all []pooled) (*Figure, error) {
	if total(all) == 0 {
		return nil, errors.New("no acquire succeeded")
	}
	f := &Figure{
		title: title, x: durationsOf("acquire latency", all),
		y: shareAxis("cumulative share of acquires"), rows: distributionRows("wait_s", all, secondsOf),
		caption: "Only successful acquires are drawn.",
	}
	for i, d := range all {
		level, seen := 0.0, 0
		line := plotter.XYs{{X: f.x.low}}
		for v, n := range d.Counts {
			seen += n
			before := level
			level = float64(seen) / float64(d.n)
			line = append(line, plotter.XY{X: onAxis(v), Y: before}, plotter.XY{X: onAxis(v), Y: level})
		}
		line = append(line, plotter.XY{X: f.x.high, Y: level})
		f.series = append(f.series, series{name: d.name, line: curve(i), lines: []plotter.XYs{line}})
	}
	return f, nil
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

func secondsOf(ns int64) string { return quantity.Decimal(time.Duration(ns), 9) }
func countOf(n int64) string    { return strconv.FormatInt(n, 10) }

// durationsOf is an axis for the values of some locks.
func durationsOf(label string, all []pooled) axis {
	least, most := int64(math.MaxInt64), int64(0)
	for _, d := range all {
		if d.n > 0 {
			least, most = min(least, d.Quantile(0)), max(most, d.Quantile(1000))
		}
	}
	return durationAxis(label, time.Duration(least), time.Duration(most))
}

// handoffPlot draws how long handoffs took.
func handoffPlot(samples []Sample) (*Figure, error) {
	return handoffs(seriesTitle("Handoff time", samples), pool(samples, (*measure.Run).HandOverTimes))
}

// handoffs draws a row with a box for each lock.
func handoffs(title string, all []pooled) (*Figure, error) {
	if total(all) == 0 {
		return nil, errors.New("there was no handoff: no hold ended while a client waited")
	}
	whiskers := series{name: "5th to 95th percentile", line: draw.LineStyle{Color: black, Width: 1}}
	boxes := series{name: "quartiles", fill: skyBlue, line: whiskers.line}
	medians := series{name: "median", line: draw.LineStyle{Color: black, Width: 2.5}}
	extremes := series{name: "minimum and maximum", dot: circle(grey, 1.75)}
	var names, counts []string
	rows := [][]string{{
		"implementation", "handoffs", "least_s", "p5_s", "p25_s", "p50_s", "p75_s", "p95_s", "p99_s", "greatest_s",
	}}
	for i, d := range all {
		names, counts = append(names, fit(d.name, style(labelSize), 130)), append(counts, quantity.Plural(d.n, "handoff"))
		row := []string{d.name, strconv.Itoa(d.n)}
		for _, q := range []int{0, 50, 250, 500, 750, 950, 990, 1000} {
			row = append(row, secondsOf(d.Quantile(q)))
		}
		rows = append(rows, row)
		if d.n == 0 {
			continue
		}
		y, at := lane(i, len(all)), func(q int) float64 { return onAxis(d.Quantile(q)) }
		whiskers.lines = append(whiskers.lines, plotter.XYs{{X: at(50), Y: y}, {X: at(950), Y: y}})
		for _, q := range []int{50, 950} {
			whiskers.lines = append(whiskers.lines, plotter.XYs{{X: at(q), Y: y - 0.1}, {X: at(q), Y: y + 0.1}})
		}
		boxes.areas = append(boxes.areas, area{at(250), at(750), y - 0.25, y + 0.25})
		medians.lines = append(medians.lines, plotter.XYs{{X: at(500), Y: y - 0.25}, {X: at(500), Y: y + 0.25}})
		extremes.dots = append(extremes.dots, plotter.XY{X: at(0), Y: y}, plotter.XY{X: at(1000), Y: y})
	}
	return &Figure{
		title: title, x: durationsOf("handoff time", all), y: laneAxis(names, counts...), rows: rows,
		height: frameHeight + 34*vg.Length(max(len(all), 2)), series: []series{whiskers, boxes, medians, extremes},
		caption: "From the end of a hold to the next grant, while a client waits.",
	}, nil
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
		y: shareAxis("share of waiters"), rows: distributionRows("overtaken", all, countOf),
		note: sharesNote(all, samples, "wait"),
		caption: "Jain's index of grants and of time held" + eachLock(samples, jainNote) +
			". An index of 1 means equal shares, 1/n that one of n clients got everything.",
	}
	width := 0.8 / float64(len(all))
	for i, d := range all {
		bars := series{name: d.name, fill: curve(i).Color}
		for v, n := range d.Counts {
			left := float64(v) - 0.4 + float64(i)*width
			bars.areas = append(bars.areas, area{left, left + width, 0, float64(n) / float64(d.n)})
		}
		f.series = append(f.series, bars)
	}
	return f, nil
}

// jainNote gives the fairness index of a lock, of several runs the least.
func jainNote(samples []Sample) string {
	grants, held := int64(million), int64(million)
	for _, s := range samples {
		summary := s.Summary()
		grants, held = min(grants, summary.JainGrants), min(held, summary.JainHeld)
	}
	text := decimal(float64(grants)/million, 3) + " and " + decimal(float64(held)/million, 3)
	if len(samples) > 1 {
		text += " at least"
	}
	return text
}

// million is what a fairness index of 1 is counted as.
const million = 1_000_000

func decimal(x float64, digits int) string { return strconv.FormatFloat(x, 'f', digits, 64) }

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
		rows:    distributionRows("overlap_s", all, secondsOf),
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
			counts[int(binOf(onAxis(v))-first)] += n
		}
		bars := series{name: d.name, fill: curve(i).Color}
		for k, count := range counts {
			share := func(i int) float64 { return edge(first + float64(k) + 0.95*float64(i)/float64(len(all))) }
			if count > 0 {
				bars.areas = append(bars.areas, area{share(i), share(i + 1), 0, float64(count)})
			}
		}
		most = max(most, slices.Max(counts))
		f.series = append(f.series, bars)
	}
	f.y = axis{label: "overlaps", high: float64(most) * 1.08, ticks: wholeNumbers}
	return f, nil
}
