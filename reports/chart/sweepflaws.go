package chart

import (
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// flaw is a reason not to compare a point with the others: in some of its runs the lock did not work. The figure
// itself shows it, since figures get copied without their page.
type flaw struct {
	word   string // beside a value or a lock's name
	legend string
	// lead begins the sentence that names the points.
	lead string
	mark draw.GlyphStyle
}

// The marks surround a point, so its own shape stays visible, and a point can have two.
var (
	unsafeFlaw = &flaw{
		"unsafe", "unsafe in some run", "Unsafe", glyph(vermillion, 5.5, polygon{corners: 4, hollow: true}),
	}
	stuckFlaw = &flaw{
		"stuck", "stuck in some run", "Stuck", glyph(vermillion, 5.5, polygon{corners: 4, turn: 0.125, hollow: true}),
	}
	otherFlaw = &flaw{
		"violation", "a violation in some run", "With a violation", glyph(vermillion, 6, polygon{hollow: true}),
	}
	flaws = []*flaw{unsafeFlaw, stuckFlaw, otherFlaw}
)

// flawRadius is how far the largest of their marks reaches from its point.
const flawRadius = 7.15 * vg.Length(1)

func isFlawMark(s series) bool {
	return slices.ContainsFunc(flaws, func(f *flaw) bool { return s.dot == f.mark })
}

// flawOfResult has the marks of a lock in a measurement. Any other violation is an otherFlaw.
var flawOfResult = map[checker.Property]*flaw{
	checker.MutualExclusion: unsafeFlaw, measure.StaleWrite: unsafeFlaw, measure.Stuck: stuckFlaw,
}

// flawOfProperty is the same for runs that lack the table's results: those of jobs, leader loops, the view of a gate,
// and some stored sweeps.
var flawOfProperty = map[checker.Property]*flaw{
	checker.MutualExclusion: unsafeFlaw, checker.OneLeader: unsafeFlaw, checker.GrantExclusivity: unsafeFlaw,
	checker.Resource: unsafeFlaw, checker.ResourceFenced: unsafeFlaw, checker.Invariant: unsafeFlaw,
	checker.LostWakeUp: stuckFlaw, checker.Orphan: stuckFlaw, checker.Recovery: stuckFlaw,
}

func (c *sweepCell) flawOf(shown string) *flaw {
	if c.TableResults {
		return flawOfResult[checker.Property(shown)]
	}
	return flawOfProperty[checker.Property(shown)]
}

// stalled reports whether a steady state that stopped granting counts as stuck by itself.
func (c *sweepCell) stalled(w *measure.Window) bool {
	return !c.TableResults && w != nil && w.Cut == measure.CutByStall
}

func (c *sweepCell) flaws() []*flaw {
	has := map[*flaw]bool{
		unsafeFlaw: c.Figures[holdersKind].N > 0, // also where a fault excuses the overlap
		stuckFlaw:  c.stalled(c.Window),
	}
	for shown := range c.Shown { // order-free: a set
		has[c.flawOf(shown)] = true
	}
	has[otherFlaw] = c.Results[checker.Violated] > 0 && !has[unsafeFlaw] && !has[stuckFlaw]
	return slices.DeleteFunc(slices.Clone(flaws), func(f *flaw) bool { return !has[f] })
}

// flawsOf lists the flaws that the kind marks for any of the cells. It skips nil.
func (k *sweepKind) flawsOf(cells ...*sweepCell) []*flaw {
	if k.ofViolations {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(flaws), func(f *flaw) bool {
		return !slices.ContainsFunc(cells, func(c *sweepCell) bool { return c != nil && slices.Contains(c.flaws(), f) })
	})
}

func flawWords(flaws []*flaw) string {
	var words []string
	for _, f := range flaws {
		words = append(words, f.word)
	}
	return strings.Join(words, ", ")
}

// scaleSetters returns a test of whether a point counts for the axes and the colour scale. A stuck one does not,
// unless the others give no scale: they are all zero, or make less than half a line.
func (s *sweep) scaleSetters(k *sweepKind) func(*sweepCell) bool {
	working := func(c *sweepCell) bool { return !slices.Contains(k.flawsOf(c), stuckFlaw) }
	values := s.only(working).measured(k.point)
	if 2*len(values) < len(s.values) || slices.Max(values) == 0 {
		return func(*sweepCell) bool { return true }
	}
	return working
}

// flawWarning names the points with each flaw, also those that have no value to mark; "" if there are none.
func (s *sweep) flawWarning(k *sweepKind) string {
	var sentences []string
	for _, f := range flaws {
		flawed := s.only(func(c *sweepCell) bool { return slices.Contains(k.flawsOf(c), f) })
		gaps := flawed.gaps(shortfall{runs: func(c *sweepCell) int { return c.Measured }})
		if len(gaps) == 0 {
			continue
		}
		place := func(g gap) string {
			return s.placeTextWith(g, func(*sweepCell) string { return "" }) + f.properties(g.points)
		}
		sentences = append(sentences, f.lead+": "+listGaps(gaps, place)+".")
	}
	return visible.Line(strings.Join(sentences, " "))
}

// properties names the violated properties that give points the flaw, in parentheses after a space.
func (f *flaw) properties(points []*sweepCell) string {
	shown := map[string]bool{}
	for _, c := range points {
		for name := range c.Shown { // order-free: a set
			if name != f.word && (f == otherFlaw || c.flawOf(name) == f) {
				shown[name] = true
			}
		}
	}
	names := slices.Sorted(maps.Keys(shown))
	if len(names) == 0 {
		return ""
	}
	return " (" + strings.Join(names, ", ") + ")"
}
