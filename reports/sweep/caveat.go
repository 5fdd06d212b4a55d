package sweep

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/wording"
)

// Caveat says what the runs of a cell did not record. Read attaches it, and figures print it.
type Caveat struct {
	Text string
	// Kinds are the figures that it is about; none means all.
	Kinds []string
	// Missing says that the cell has no value for those figures.
	Missing bool
}

func (c Caveat) isAbout(kind string) bool { return len(c.Kinds) == 0 || slices.Contains(c.Kinds, kind) }

// caveats has each sentence about a kind of figure once.
func (t *Totals) caveats(kind string) string {
	var texts []string
	for _, cell := range t.Cells {
		for _, c := range cell.Caveats {
			if c.isAbout(kind) && !c.Missing && !slices.Contains(texts, c.Text) {
				texts = append(texts, c.Text)
			}
		}
	}
	return visible.Line(wording.Sentences(texts...))
}

// whyMissing says why no cell has a value for a kind of figure; "" if some may have one.
func (t *Totals) whyMissing(kind string) (why string) {
	for _, cell := range t.Cells {
		i := slices.IndexFunc(cell.Caveats, func(c Caveat) bool { return c.Missing && c.isAbout(kind) })
		if i < 0 {
			return ""
		}
		why = cell.Caveats[i].Text
	}
	return visible.Line(why)
}
