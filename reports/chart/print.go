package chart

import (
	"cmp"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/reports/wording"
)

// leastPlotHeight has room for a title, the axes, their labels and a few ticks.
const leastPlotHeight = 131 * vg.Length(1)

// WithHeight returns the figure with this height in all, including its legend and notes. If that would leave the plot
// too little room, the figure is as low as it can be. A diagram keeps its own height. Height has the result.
func (f *Figure) WithHeight(height vg.Length) *Figure {
	sized := *f
	sized.wantedHeight = height
	return &sized
}

// Height is that of the whole figure.
func (f *Figure) Height() vg.Length {
	_, height := f.size()
	return height
}

// WithoutNotes returns the figure without the text below its legend. The legend, marks and labels stay.
func (f *Figure) WithoutNotes() *Figure {
	bare := *f
	bare.notesMoved = true
	return &bare
}

// Notes is the text that a figure for paper has below its legend, unless it is drawn WithoutNotes.
func (f *Figure) Notes() string { return wording.Sentences(f.warning, f.flaws, f.note+f.unlabelled()) }

// bodyHeight is that of the plot or diagram with its title. Around is what the rest of the figure takes up.
func (f *Figure) bodyHeight(width, around, scale vg.Length) vg.Length {
	if f.diagram != nil {
		return f.diagram.height(f.inner()) + f.diagramTitle()
	}
	tickRows := spaced{f.x, f.inner() - axisLeft}.extraHeight()
	if f.wantedHeight == 0 {
		return cmp.Or(f.height, min(plotHeight, width*2/3)) + tickRows
	}
	least := cmp.Or(f.leastHeight, f.height, leastPlotHeight)
	if f.title == "" {
		least -= titleSize + 8
	}
	return max(f.wantedHeight/scale-around, least+tickRows)
}
