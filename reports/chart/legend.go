package chart

import (
	"slices"
	"sort"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	legendGap = 10 * vg.Length(1)
	// longestLegendEntry, in lines, keeps an absurd name from making an absurd figure.
	longestLegendEntry = 20
)

// legendEntry is a series at its distance from the left edge.
type legendEntry struct {
	series

	left vg.Length
}

// legend lays out the named series in aligned columns, with as few rows as fit. If a wide entry allows only one column,
// the entries before it may still have several. A name that is wider than the figure continues on rows without a
// swatch.
func (f *Figure) legend() (rows [][]legendEntry) {
	var all []legendEntry
	for _, s := range slices.Concat(f.series, f.faultMarks()) {
		s.name = visible.Line(s.name)
		if s.name != "" && !slices.ContainsFunc(all, func(e legendEntry) bool { return e.name == s.name }) {
			all = append(all, legendEntry{series: s})
		}
	}
	rows = f.inColumns(all)
	if rows != nil {
		return rows
	}
	wide := slices.IndexFunc(all, func(e legendEntry) bool { return 2*e.legendWidth()+legendGap > f.inner() })
	rows = f.inColumns(all[:max(wide, 0)])
	if rows != nil {
		all = all[wide:]
	}
	for _, e := range all {
		for _, line := range wrapName(e.name, f.inner()-swatchWidth-legendGap) {
			e.name, e.left = line, 0
			rows, e = append(rows, []legendEntry{e}), legendEntry{}
		}
	}
	return rows
}

// inColumns returns nil unless at least two columns fit.
func (f *Figure) inColumns(all []legendEntry) [][]legendEntry {
	for n := 1; n < len(all); n++ {
		columns := (len(all) + n - 1) / n
		if columns <= int(f.inner()/swatchWidth) && alignColumns(all, columns) <= f.inner() {
			return slices.Collect(slices.Chunk(all, columns))
		}
	}
	return nil
}

// alignColumns deals entries to columns, row by row, and returns the width of all.
func alignColumns(all []legendEntry, columns int) (width vg.Length) {
	for column := range columns {
		left := width
		for i := column; i < len(all); i += columns {
			all[i].left, width = left, max(width, left+all[i].legendWidth()+legendGap)
		}
	}
	return width - legendGap
}

func (s *series) legendWidth() vg.Length { return swatchWidth + 4 + style(smallSize).Width(s.name) }

// wrapName breaks a name at spaces, or within a word that is wider than a line.
func wrapName(name string, width vg.Length) (lines []string) {
	small := style(smallSize)
	for small.Width(name) > width && len(lines) < longestLegendEntry-1 {
		runes := []rune(name)
		n := sort.Search(len(runes), func(i int) bool { return small.Width(string(runes[:i+1])) > width })
		line := string(runes[:max(n, 1)])
		if space := strings.LastIndexByte(line, ' '); space > 0 {
			line = line[:space]
		}
		lines, name = append(lines, line), strings.TrimSpace(name[len(line):])
	}
	return append(lines, fit(name, small, width))
}
