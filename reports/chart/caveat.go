package chart

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// caveat says what the runs of a cell did not record. ReadSweep attaches it, and figures print it.
type caveat struct {
	Text string `json:"text"`
	// Kinds are the figures that it is about; none means all.
	Kinds []string `json:"kinds,omitempty"`
	// Missing says that the cell has no value for those figures.
	Missing bool `json:"missing,omitzero"`
}

func (c caveat) isAbout(kind string) bool { return len(c.Kinds) == 0 || slices.Contains(c.Kinds, kind) }

// caveats has each sentence about a kind of figure once.
func (t *SweepTotals) caveats(kind string) string {
	var texts []string
	for _, cell := range t.cells {
		for _, c := range cell.Caveats {
			if c.isAbout(kind) && !c.Missing && !slices.Contains(texts, c.Text) {
				texts = append(texts, c.Text)
			}
		}
	}
	return visible.Line(sentences(texts...))
}

// whyMissing says why no cell has a value for a kind of figure; "" if some may have one.
func (t *SweepTotals) whyMissing(kind string) (why string) {
	for _, cell := range t.cells {
		i := slices.IndexFunc(cell.Caveats, func(c caveat) bool { return c.Missing && c.isAbout(kind) })
		if i < 0 {
			return ""
		}
		why = cell.Caveats[i].Text
	}
	return visible.Line(why)
}
