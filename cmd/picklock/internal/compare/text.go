package compare

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	texttable "github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	defaultWidth = 80
	headerLines  = 2
	columnGap    = 2
)

// textColumn has the lines of one column, the header first.
type textColumn []string

func (c textColumn) width() (width int) {
	for _, line := range c {
		width = max(width, utf8.RuneCountInString(line))
	}
	return width + columnGap
}

// writeText writes the table in as many blocks of columns as the width needs; 0 is the default width.
func (t *table) writeText(out io.Writer, width int) {
	names, columns := t.textColumns()
	for len(columns) > 0 {
		block, room := []textColumn{names}, cmp.Or(width, defaultWidth)+columnGap-names.width()
		for len(columns) > 0 && (len(block) == 1 || columns[0].width() <= room) {
			block, room, columns = append(block, columns[0]), room-columns[0].width(), columns[1:]
		}
		for i := range names {
			if !slices.ContainsFunc(block[1:], func(c textColumn) bool { return c[i] != resultElsewhere.word }) {
				continue
			}
			var line strings.Builder
			for _, c := range block {
				fmt.Fprintf(&line, "%-*s", c.width(), c[i])
			}
			if text := strings.TrimRight(line.String(), " "); text != "" {
				fmt.Fprintln(out, text)
			}
		}
		fmt.Fprintln(out)
	}
	for _, r := range t.legend() {
		if r.letter != r.word {
			r.meaning = r.word + ": " + r.meaning
		}
		fmt.Fprintf(out, "%-2s  %s\n", r.letter, r.meaning)
	}
	fmt.Fprintln(out, strings.ReplaceAll(t.method(), ". ", ".\n"))
	for _, failure := range t.failures() {
		texttable.Wrap(out, "", "  ", visible.Line(failure))
	}
}

func (t *table) textColumns() (names textColumn, columns []textColumn) {
	names = make(textColumn, headerLines)
	for _, r := range t.rows {
		names = append(names, visible.Line(r.lock.String()))
	}
	for i, c := range t.columns {
		header := strings.SplitAfterN(c.name, "-", headerLines)
		lines := append(make(textColumn, headerLines-len(header)), header...)
		for _, r := range t.rows {
			var parts []string
			for _, l := range t.labels(r.cells[i]) {
				if l.letter == l.word {
					parts = append(parts, l.String())
				} else {
					parts = append(parts, l.letter+l.count)
				}
			}
			lines = append(lines, strings.Join(parts, " "))
		}
		columns = append(columns, lines)
	}
	return names, columns
}

func (c *command) sayWritten(out io.Writer, t *table, folder string) {
	page := "the table and its counterexamples"
	if c.plots {
		page = "the table, its counterexamples and the plots"
	}
	fmt.Fprintf(out, "\nwritten to %s:\n  %-11s  %s\n  %-11s  the table, also as .md, .pdf, .png and .svg\n",
		visible.Line(folder), pageFile, page, tableName+".csv")
	for _, cell := range t.applicable() {
		for _, r := range anomalyResults {
			if saved := cell.saved[r.kind]; saved.place != "" {
				fmt.Fprintf(out, "replay a counterexample, such as:\n  %s\n",
					c.flags.In.Again("replay", filepath.Join(folder, saved.place)))
				return
			}
		}
	}
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
