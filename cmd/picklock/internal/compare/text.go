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

const defaultWidth = 80

// textColumn has a line for each row of the table.
type textColumn struct {
	name  string
	lines []string
	width int // with the gap that follows
}

func newTextColumn(name string, lines []string, gap int) textColumn {
	c := textColumn{name: name, lines: lines}
	for _, line := range lines {
		c.width = max(c.width, utf8.RuneCountInString(line)+gap)
	}
	return c
}

// writeText writes the table for a terminal of some width; 0 is the default.
func (t *table) writeText(out io.Writer, width int) {
	width = cmp.Or(width, defaultWidth)
	names := newTextColumn("", t.shortNames(), 1)
	for i, r := range t.rows {
		fmt.Fprintf(out, "%-*s %s\n", names.width, names.lines[i], strings.Join(t.notes(r), "; "))
	}
	fmt.Fprintln(out)
	if wide := t.textColumns(true); fitting(wide, width-names.width) == len(wide) {
		header := strings.Repeat(" ", names.width)
		for _, c := range wide {
			header += fmt.Sprintf("%-*s", c.width, c.name)
		}
		fmt.Fprintln(out, strings.TrimRight(header, " "))
		t.writeRows(out, names, wide)
	} else {
		t.writeNarrow(out, names, width)
	}
	for _, r := range t.legend() {
		if r.letter != r.word {
			r.meaning = r.word + ": " + r.meaning
		}
		fmt.Fprintf(out, "%-2s  %s\n", r.letter, r.meaning)
	}
	for i, sentence := range append(t.summary(), t.failures()...) {
		if i == 0 {
			fmt.Fprintln(out)
		}
		texttable.Wrap(out, "", "  ", visible.Line(sentence))
	}
}

// shortNames gives a lock only its options if it stands below the same lock without them.
func (t *table) shortNames() (names []string) {
	plain := ""
	for _, r := range t.rows {
		name := r.lock.String()
		if options, same := strings.CutPrefix(name, plain+":"); same && r.lock.Name == plain {
			name = "  with " + options
		} else {
			plain = name
		}
		names = append(names, visible.Line(name))
	}
	return names
}

// textColumns are as wide as their cells, or also as their names.
func (t *table) textColumns(wide bool) (columns []textColumn) {
	for i, c := range t.columns {
		lines := make([]string, len(t.rows))
		for k, r := range t.rows {
			for _, result := range r.cells[i].results() {
				lines[k] += result.letter
			}
		}
		if wide {
			columns = append(columns, newTextColumn(c.name, append(lines, c.name), 2))
		} else {
			columns = append(columns, newTextColumn(c.name, lines, 1))
		}
	}
	return columns
}

// fitting counts the first columns for which there is room. The last needs no gap.
func fitting(columns []textColumn, room int) int {
	for i, c := range columns {
		room -= c.width
		if room < -1 {
			return i
		}
	}
	return len(columns)
}

// writeNarrow names the columns on a staircase. It needs several blocks only if the cells alone are too wide.
func (t *table) writeNarrow(out io.Writer, names textColumn, width int) {
	const corner = " -+"
	// A few long names get a line of their own, if the table then fits into one block.
	const leastNameWidth = 16
	room := width + 1
	for _, c := range t.textColumns(false) {
		room -= c.width
	}
	if room >= leastNameWidth {
		names.width = min(names.width, room)
	}
	for columns := t.textColumns(false); len(columns) > 0; {
		end := 0
		for _, c := range columns { // each name must fit to the left of its column
			names.width = max(names.width, len(c.name+corner)-1-end)
			end += c.width
		}
		block := columns[:max(fitting(columns, width-names.width), 1)]
		columns, end = columns[len(block):], names.width
		for _, c := range block {
			end += c.width
		}
		bars := ""
		for _, c := range slices.Backward(block) {
			end -= c.width
			gap := strings.Repeat(" ", c.width-1)
			fmt.Fprintln(out, strings.TrimRight(fmt.Sprintf("%*s%s%s", end+1, c.name+corner, gap, bars), " "))
			bars = "|" + gap + bars
		}
		t.writeRows(out, names, block)
	}
}

func (t *table) writeRows(out io.Writer, names textColumn, columns []textColumn) {
	for i := range t.rows {
		if heading := t.heading(i); heading != "" {
			fmt.Fprintf(out, "%s:\n", heading)
		}
		var line strings.Builder
		name := names.lines[i]
		if utf8.RuneCountInString(name) >= names.width {
			fmt.Fprintln(out, name)
			name = ""
		}
		fmt.Fprintf(&line, "%-*s", names.width, name)
		for _, c := range columns {
			fmt.Fprintf(&line, "%-*s", c.width, c.lines[i])
		}
		fmt.Fprintln(out, strings.TrimRight(line.String(), " "))
	}
	fmt.Fprintln(out)
}

func (c *command) sayWritten(out io.Writer, t *table, folder string) {
	page := "the table and its counterexamples"
	if c.plots {
		page = "the table, its counterexamples and the plots"
	}
	fmt.Fprintf(out, "\nwritten to %s:\n  %-12s  %s\n  %-12s  the table, also as .md, .pdf, .png and .svg\n",
		visible.Line(folder), pageFile, page, tableName+".csv")
	fmt.Fprintf(out, "  %-12s  for how long each fault blocks each lock\n", downtimeName+".png")
	for _, cell := range t.applicable() {
		for _, r := range anomalyResults {
			if saved := cell.saved[r]; saved.place != "" {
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
