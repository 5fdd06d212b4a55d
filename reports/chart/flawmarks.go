package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/reports/sweep"
)

// flawMark is how a figure shows a flaw.
type flawMark struct {
	legend string
	glyph  draw.GlyphStyle
}

// flawMarks surround a point, so its own shape stays visible, and a point can have two.
var flawMarks = map[*sweep.Flaw]flawMark{
	sweep.UnsafeFlaw: {"unsafe in some run", glyph(vermillion, 5.5, polygon{corners: 4, hollow: true})},
	sweep.StuckFlaw:  {"stuck in some run", glyph(vermillion, 5.5, polygon{corners: 4, turn: 0.125, hollow: true})},
	sweep.OtherFlaw:  {"a violation in some run", glyph(vermillion, 6, polygon{hollow: true})},
}

// flawRadius is how far the largest of their marks reaches from its point.
const flawRadius = 7.15 * vg.Length(1)

func isFlawMark(s series) bool {
	for _, mark := range flawMarks { // order-free: any one suffices
		if s.dot == mark.glyph {
			return true
		}
	}
	return false
}

// scaleSetters returns a test of whether a point counts for the axes and the colour scale. A stuck one does not,
// unless the others give no scale: they are all zero, or make less than half a line.
func (s *sweepGrid) scaleSetters(k *sweepKind) func(*sweep.Cell) bool {
	working := func(c *sweep.Cell) bool { return !slices.Contains(k.FlawsOf(c), sweep.StuckFlaw) }
	values := s.Only(working).Values(k.Point)
	if 2*len(values) < len(s.values) || slices.Max(values) == 0 {
		return func(*sweep.Cell) bool { return true }
	}
	return working
}
