package chart

import (
	"math"
	"math/cmplx"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// inkCanvas records the boxes of what is drawn, in points on paper. A point z is drawn at z*turn + shift.
type inkCanvas struct {
	recorder.Canvas

	turn, shift complex128
	saved       [][2]complex128
	shapes      []vg.Rectangle // the first is the background
	texts       []vg.Rectangle
	words       []string
}

func complexOf(p vg.Point) complex128 { return complex(float64(p.X), float64(p.Y)) }

func (c *inkCanvas) Push()                { c.saved = append(c.saved, [2]complex128{c.turn, c.shift}) }
func (c *inkCanvas) Rotate(angle float64) { c.turn *= cmplx.Rect(1, angle) }
func (c *inkCanvas) Scale(x, _ float64)   { c.turn *= complex(x, 0) }
func (c *inkCanvas) Translate(p vg.Point) { c.shift += complexOf(p) * c.turn }
func (c *inkCanvas) Stroke(path vg.Path)  { c.Fill(path) }

func (c *inkCanvas) Pop() {
	last := len(c.saved) - 1
	c.turn, c.shift, c.saved = c.saved[last][0], c.saved[last][1], c.saved[:last]
}

func (c *inkCanvas) box(points ...vg.Point) vg.Rectangle {
	far := vg.Length(math.Inf(1))
	box := vg.Rectangle{Min: vg.Point{X: far, Y: far}, Max: vg.Point{X: -far, Y: -far}}
	for _, p := range points {
		z := complexOf(p)*c.turn + c.shift
		x, y := vg.Length(real(z)), vg.Length(imag(z))
		box.Min = vg.Point{X: min(box.Min.X, x), Y: min(box.Min.Y, y)}
		box.Max = vg.Point{X: max(box.Max.X, x), Y: max(box.Max.Y, y)}
	}
	return box
}

func (c *inkCanvas) Fill(path vg.Path) {
	var points []vg.Point
	for _, part := range path {
		if around := square(part.Pos, part.Radius); part.Type != vg.CloseComp {
			points = append(points, around.Min, around.Max)
		}
	}
	c.shapes = append(c.shapes, c.box(points...))
}

// FillString takes a line from its descenders to the top of its capitals.
func (c *inkCanvas) FillString(face font.Face, at vg.Point, text string) {
	size := face.Font.Size
	low, high := at.Sub(vg.Point{Y: 0.21 * size}), at.Add(vg.Point{X: face.Width(text), Y: 0.73 * size})
	c.texts = append(c.texts, c.box(low, high))
	c.words = append(c.words, text)
}

// everyFigure has one figure of each kind.
func everyFigure(t *testing.T) map[string]*Figure {
	all := map[string]*Figure{}
	add := func(name string) func(*Figure, error) {
		return func(f *Figure, err error) {
			if err != nil {
				t.Fatal(name, err)
			}
			all[name] = f
		}
	}
	totals := totalsOf(sweepOf(t))
	for _, kind := range SweepKinds() {
		add("sweep " + kind)(totals.Draw(kind))
	}
	totals.Labels = map[string]string{"clients": strings.Repeat("a long label ", 9)}
	add("long label")(totals.Draw(requestsKind))
	for _, m := range sparseSweep().HeatMaps() {
		all[m.Name] = m.Figure
	}
	race, _ := getSetRace(t, 5)
	faulty := sampleOf(t, sample.Read(t, "all-faults").History, checker.Holds)
	add("faults")(DrawPlot(holdersKind, faulty))
	for _, kind := range PlotKinds() {
		switch kind {
		case clockKind:
			drifting := busy(3, 50, "some/queue")
			for i := range drifting.Events {
				e := &drifting.Events[i]
				e.Clock = time.Unix(0, 0).Add(e.Time + e.Time/10*time.Duration(e.Process/2))
			}
			add(kind)(DrawPlot(kind, sampleOf(t, drifting, checker.Holds)))
		case holdersKind, sequenceKind, overlapKind:
			add(kind)(DrawPlot(kind, race))
		default:
			add(kind)(DrawPlot(kind, sampleOf(t, busy(6, 90, "some/queue"), checker.Holds)))
		}
	}
	skew := PhaseAxis{Name: "skew c2", Duration: true}
	add("threshold")(ThresholdPlot("", skew, []Probe{{Value: 1e8, Seeds: 9}, {Value: 1e9, Seeds: 2, Broke: true}}))
	add("phase")(PhasePlot(&Phase{
		X: skew, Y: PhaseAxis{Name: "lease", Duration: true}, Predicted: &PhaseBound{Factor: 1, Formula: "skew c2 = lease"},
		Cells: []PhaseCell{{0, 1e9, 9, 0, 0}, {1e9, 1e9, 9, 4, 2}, {0, 2e9, 9, 0, 9}, {1e9, 2e9, 9, 9, 0}},
	}))
	curves := &Curves{XLabel: "clients", YLabel: "requests per handoff", LogY: true}
	curves.Add("some/lock", 2, 3)
	curves.Add("some/lock", 1000, 1000)
	add("curves")(curves.Figure())
	return all
}

func TestLayoutInPrint(t *testing.T) {
	const clearance = 0.7 * vg.Millimeter
	for name, f := range everyFigure(t) {
		f = f.ForPaper(85*vg.Millimeter, "")
		ink := &inkCanvas{turn: 1}
		f.draw(ink)
		width, height := f.size()
		inside := func(r vg.Rectangle) bool {
			return min(r.Min.X, r.Min.Y, width-r.Max.X, height-r.Max.Y) >= clearance
		}
		for _, shape := range ink.shapes[1:] {
			if !inside(shape) {
				t.Errorf("%s: a shape at %v is at the edge of %v by %v", name, shape, width, height)
			}
		}
		for i, text := range ink.texts {
			if !inside(text) {
				t.Errorf("%s: %q at %v is at the edge of %v by %v", name, ink.words[i], text, width, height)
			}
			if overlaps(text, ink.texts[:i]) > 0 {
				t.Errorf("%s: %q lies on another text", name, ink.words[i])
			}
		}
		legend := f.legend()
		for _, row := range legend {
			for i, e := range row {
				if e.left != legend[0][i].left || i > 0 && e.left < row[i-1].left+row[i-1].legendWidth() {
					t.Errorf("%s: the legend's %q is out of its column", name, e.name)
				}
			}
		}
	}
}

// A figure for print has no caption, so it has to count the runs behind its shares itself.
func TestSharesCountTheirRuns(t *testing.T) {
	figures := everyFigure(t)
	for name, want := range map[string]string{
		"sweep violated": "2 runs per point", "sweep utilization": "2 runs per point", "sweep wait-cdf": "over 2 runs",
		"violated-map": "0 of 4", "wait": "in 1 run", "fairness": "in 1 run", "phase": "7 to 9 runs", "threshold": "9 runs",
	} {
		if shown := strings.Join(drawnTexts(figures[name]), " "); !strings.Contains(shown, want) {
			t.Errorf("%s lacks %q: %s", name, want, shown)
		}
	}
}
