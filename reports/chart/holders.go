package chart

import (
	"fmt"
	"image/color"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/wording"
)

// The places of holds and of leases within a lane of height 1.
const (
	holdTop     = 0.40
	holdBottom  = -0.05
	leaseTop    = -0.14
	leaseBottom = -0.34
)

// HolderPlot draws who believed they held the lock when, around a violation or, if it is nil, in a whole run: a lane
// for each client with its holds and, below them, the lease of the server's record while that names it. Overlaps of
// holds are marked, and so are GETSET requests, faults and crashes.
func HolderPlot(tl *timeline.Timeline, violation *checker.Violation) (*Figure, error) {
	const most = 20_000 // events of a whole run
	events := len(tl.Events)
	if violation == nil && events > most {
		tl = checker.NewTimeline(&history.History{Header: tl.Header, Events: tl.Events[:most]})
	}
	d, err := newHolding(tl.Unexcused(), violation)
	if err != nil {
		return nil, err
	}
	f := &Figure{
		x: timeAxis(d.from, d.to), y: laneAxis(d.machines), rows: d.rows(), caption: "The whole run.",
		warning: stoppedHoldersWarning(tl),
	}
	words := wordsOf(&tl.Header)
	f.title = words.title + d.c.Key + ofRun(&tl.Header)
	if tl.Header.ServerOnly {
		words, f.title, f.x.label = grants, grants.title+d.c.Key, "time (s)"
	}
	laneHeight := 34 * vg.Length(1)
	if len(d.machines) > 10 {
		laneHeight = 22
	}
	f.height = frameHeight + laneHeight*vg.Length(len(d.machines))
	if violation != nil {
		f.caption = "The run " + quantity.Span(d.from, d.to) + ", around the violation."
	} else if events > most {
		f.caption = fmt.Sprintf("The run until %s: the first %d of %d events.", quantity.Seconds(d.to), most,
			events)
	}
	f.series = d.series(f.y, words)
	f.addFaults(d.faults)
	if violation != nil {
		f.detail = d.enlarged(f, words)
	}
	if f.detail != nil {
		f.height += f.detail.height
	}
	return f, nil
}

// nobodyHolds says what it means that nobody gets in, by the kind of violation.
var nobodyHolds = map[string]string{
	findings.KindStuck: "waiters but no holder", findings.KindStarvation: "a waiter starves",
	findings.KindPending: "a call does not return",
}

// holdWords say what it is to hold.
type holdWords struct {
	title, one, several string
	end                 string // "" = it depends on how a hold ends
}

var (
	beliefs = holdWords{"Holders of ", "client holds the lock", "holds overlap", ""}
	// grants are those of a history that only has what the server saw.
	grants = holdWords{"Server-side grants of ", "granted and not released", "grants overlap", ""}
	// works are those of a job, which may work without the lock.
	works = holdWords{"Work of ", "does the work", "work overlaps", "its work ends"}
)

func wordsOf(h *history.Header) holdWords {
	if h.Job != nil {
		return works
	}
	return beliefs
}

// series are the marks as they are drawn.
func (d *holding) series(y axis, words holdWords) []series {
	away := series{name: faultLasts, fill: pale(grey, 70)}
	during := series{ // behind the holds, which keep their colours
		name: words.several, fill: pale(vermillion, 85), hatched: true, line: draw.LineStyle{Color: vermillion, Width: 0.6},
	}
	without := series{fill: pale(orange, 60)}
	hold := eachClient(words.one, func(c color.NRGBA) series { return series{fill: c} })
	lease := eachClient("owner on the server", func(c color.NRGBA) series {
		return series{fill: pale(c, 110), line: draw.LineStyle{Color: c, Width: 0.5}}
	})
	over := eachClient("lease expired, key remains", func(c color.NRGBA) series {
		return series{fill: color.White, line: draw.LineStyle{Color: c, Width: 0.75, Dashes: []vg.Length{2, 1.5}}}
	})
	swaps := map[string]*series{
		overExpired: {name: "GETSET on an expired lock", dot: glyph(black, 4.5, draw.TriangleGlyph{})},
		overValid:   {name: "GETSET on a valid lock", dot: glyph(vermillion, 4.5, draw.PyramidGlyph{})},
		overNothing: {name: "GETSET on no key", dot: glyph(black, 3, draw.RingGlyph{})},
	}
	crash := series{name: "crash", dot: draw.GlyphStyle{Color: black, Radius: 4.5, Shape: cross{}}}
	clip := func(t time.Duration) float64 { return min(max(t, d.from), d.to).Seconds() }
	colored := func(all []series, m mark) *series { return &all[clientColor(d.machines[m.lane], m.lane)] }
	// put adds an area between two heights of the mark's lane, or over all lanes.
	put := func(s *series, m mark, bottom, top float64) {
		middle := lane(m.lane, len(d.machines))
		if m.lane < 0 {
			middle, bottom, top = 0, y.low, y.high
		}
		s.areas = append(s.areas, area{clip(m.from), clip(m.to), middle + bottom, middle + top})
	}
	for _, m := range d.marks {
		switch {
		case m.kind == claimed:
			put(colored(hold, m), m, holdBottom, holdTop)
		case m.kind == leased:
			put(colored(lease, m), m, leaseBottom, leaseTop)
		case m.kind == leaseOver:
			put(colored(over, m), m, leaseBottom, leaseTop)
		case m.kind == overlap:
			put(&during, m, 0, 0)
		case m.kind == nobody:
			without.name = nobodyHolds[m.detail]
			put(&without, m, 0, 0)
		case m.lane < 0:
		case m.kind == swapped:
			middle := lane(m.lane, len(d.machines)) + (leaseTop+leaseBottom)/2
			swaps[m.detail].dots = append(swaps[m.detail].dots, plotter.XY{X: clip(m.from), Y: middle})
		case m.kind == crashed:
			middle := lane(m.lane, len(d.machines)) + (holdTop+holdBottom)/2
			crash.dots = append(crash.dots, plotter.XY{X: clip(m.from), Y: middle})
		case m.to > m.from:
			put(&away, m, -0.5, 0.5)
		}
	}
	all := marked(away, during, without)
	for _, layer := range [][]series{hold, lease, over} {
		if marks := marked(layer[:len(clients)]...); len(marks) > 0 {
			const mostColours = 3
			explanation := layer[len(clients)]
			explanation.parts = marks[:min(len(marks), mostColours)]
			all = append(append(all, marks...), explanation)
		}
	}
	return append(all, marked(*swaps[overExpired], *swaps[overValid], *swaps[overNothing], crash)...)
}

// eachClient is a kind of mark in the colour of each client. The last series has no marks, and explains them.
func eachClient(meaning string, mark func(color.NRGBA) series) []series {
	var all []series
	for _, c := range clients {
		all = append(all, mark(c))
	}
	return append(all, series{name: meaning})
}

// enlarged returns a second panel around the longest overlap, if that is too short to be seen well; otherwise nil.
func (d *holding) enlarged(whole *Figure, words holdWords) *Figure {
	const leastShare, margin = 20, 3 // of the axis, inverted; in lengths of the overlap
	var longest mark
	for _, m := range d.marks {
		if m.kind == overlap && m.to-m.from > longest.to-longest.from {
			longest = m
		}
	}
	length := longest.to - longest.from
	if length == 0 || length >= (d.to-d.from)/leastShare {
		return nil
	}
	near := &holding{
		c: d.c, machines: d.machines, from: max(longest.from-margin*length, d.from), to: min(longest.to+margin*length, d.to),
	}
	for _, m := range d.marks {
		near.add(m)
	}
	x := whole.x
	x.label, x.low, x.high = x.label+", enlarged around the overlap", near.from.Seconds(), near.to.Seconds()
	return &Figure{
		x: x, y: whole.y, series: near.series(whole.y, words), height: 50 + 22*vg.Length(len(d.machines)),
	}
}

// marked leaves out series without marks.
func marked(all ...series) []series {
	return slices.DeleteFunc(all, func(s series) bool { return len(s.areas)+len(s.dots) == 0 })
}

// rows are the marks as a table.
func (d *holding) rows() [][]string {
	rows := [][]string{{"kind", "machine", "process", "start_s", "end_s", "detail"}}
	for _, m := range d.marks {
		machine, process := "", ""
		if m.lane >= 0 {
			machine = d.machines[m.lane]
		}
		if m.process >= 0 {
			process = strconv.Itoa(m.process)
		}
		rows = append(rows, []string{
			m.kind, machine, process, wording.Seconds(int64(m.from)), wording.Seconds(int64(m.to)), m.detail,
		})
	}
	return rows
}
