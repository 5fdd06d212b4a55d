package chart

import (
	"slices"
	"sort"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	legendGap = 18 * vg.Length(1)
	// longestLegendEntry, in lines, keeps an absurd name from making an absurd figure.
	longestLegendEntry = 20
)

// legend lays out the named series in rows. A name that is too wide continues on rows without a swatch.
func (f *Figure) legend() [][]series {
	var rows [][]series
	var seen []string
	used := f.inner()
	for _, s := range slices.Concat(f.series, f.faultMarks()) {
		if s.name == "" || slices.Contains(seen, s.name) {
			continue
		}
		seen = append(seen, s.name)
		lines := wrapName(visible.Line(s.name), f.inner()-swatchWidth-legendGap)
		s.name = lines[0]
		if used += s.legendWidth(); used > f.inner() || len(lines) > 1 {
			rows, used = append(rows, nil), s.legendWidth()
		}
		rows[len(rows)-1] = append(rows[len(rows)-1], s)
		for _, line := range lines[1:] {
			rows, used = append(rows, []series{{name: line}}), f.inner()
		}
	}
	return rows
}

func (s *series) legendWidth() vg.Length {
	return swatchWidth + style(smallSize).Width(s.name) + legendGap
}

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
