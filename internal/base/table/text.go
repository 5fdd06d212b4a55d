package table

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// Width is the number of terminal columns that text tables fit.
const Width = 80

const (
	gap        = 2
	narrowest  = 30 // a last column that has less room is not wrapped in place
	overflowed = "    "
)

// Text writes rows in aligned columns within Width. The header may be nil. A row of one cell is a heading.
//
// Nothing is truncated. A long last column wraps; columns that do not fit move to an indented line below their row,
// labelled with their header, where the placeholder "-" is left out. Only a word longer than a line exceeds Width.
func Text(out io.Writer, header []string, rows [][]string) {
	widths := columnWidths(append([][]string{header}, rows...))
	aligned, used := 0, 0
	for aligned < len(widths) && (aligned == 0 || used+widths[aligned] <= Width) {
		used += widths[aligned] + gap
		aligned++
	}
	wrapsLast := aligned == len(widths)-1 && Width-used >= narrowest
	write := func(row []string) (rest []string) {
		line, n := "", min(aligned, len(row))
		for i, cell := range row[:n] {
			line += fmt.Sprintf("%-*s", widths[i]+gap, cell)
		}
		if wrapsLast && n < len(row) && strings.TrimSpace(row[n]) != "" {
			Wrap(out, line, strings.Repeat(" ", used), row[n])
			return nil
		}
		fmt.Fprintln(out, strings.TrimRight(line, " "))
		return row[n:]
	}
	if header != nil && len(rows) > 0 {
		write(header)
	}
	for _, row := range rows {
		if len(row) == 1 {
			Wrap(out, "", overflowed, row[0])
			continue
		}
		var parts []string
		for i, cell := range write(row) {
			if cell == "-" || cell == "" {
				continue
			}
			if header != nil {
				cell = strings.ToLower(header[aligned+i]) + ": " + cell
			}
			parts = append(parts, cell)
		}
		indent := overflowed + row[0][:len(row[0])-len(strings.TrimLeft(row[0], " "))]
		Wrap(out, indent, indent, strings.Join(parts, "; "))
	}
}

func columnWidths(rows [][]string) (widths []int) {
	for _, row := range slices.DeleteFunc(rows, func(row []string) bool { return len(row) == 1 }) {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	return widths
}

// Wrap writes text within Width. The first line starts with first and the others with rest.
func Wrap(out io.Writer, first, rest, text string) {
	for _, line := range Lines(Width, first, rest, strings.Fields(text)) {
		fmt.Fprintln(out, line)
	}
}

// Lines joins parts with spaces, and breaks lines between them to fit a width. The first line starts with first and the
// others with rest. No break comes before two colons, which a CI log would take for the start of a command.
func Lines(width int, first, rest string, parts []string) []string {
	if len(parts) == 0 {
		return nil
	}
	lines := []string{first + parts[0]}
	for _, part := range parts[1:] {
		longer := lines[len(lines)-1] + " " + part
		if utf8.RuneCountInString(longer) > width && !strings.HasPrefix(part, "::") {
			lines = append(lines, rest+part)
		} else {
			lines[len(lines)-1] = longer
		}
	}
	return lines
}
