// Package manual reads and writes the generated tables of docs/guides/libraries.md.
package manual

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
)

// Each table follows its marker, and ends at an empty line.
const (
	Simulated = "<!-- generated: simulated -->"
	Real      = "<!-- generated: real -->"
)

// What a cell can say.
const (
	OK        = "ok"
	NotTested = "not tested"
	Overlap   = "overlap"
	Stale     = "stale"
	Refused   = "refused"
	Stuck     = "stuck"
	Failed    = "failed"

	inapplicable = "-"
)

var badResults = []string{Overlap, Stale, Refused, Stuck, Failed}

// Cell words a set of bad results.
func Cell(results []string) string {
	ordered := slices.DeleteFunc(slices.Clone(badResults), func(r string) bool { return !slices.Contains(results, r) })
	return cmp.Or(strings.Join(ordered, " "), OK)
}

// Lacks returns the bad results of another cell that a cell does not have.
func Lacks(cell, other string) []string {
	return slices.DeleteFunc(strings.Fields(other), func(r string) bool {
		return !slices.Contains(badResults, r) || slices.Contains(strings.Fields(cell), r)
	})
}

// Table has a cell for each row and column. The zero value is empty.
type Table struct {
	Rows, Columns []string
	cells         map[[2]string]string
}

// Get returns a cell.
func (t *Table) Get(row, column string) string {
	return cmp.Or(t.cells[[2]string{row, column}], inapplicable)
}

// Set changes a cell, and appends its row and its column if they are new.
func (t *Table) Set(row, column, cell string) {
	if t.cells == nil {
		t.cells = map[[2]string]string{}
	}
	if !slices.Contains(t.Rows, row) {
		t.Rows = append(t.Rows, row)
	}
	if !slices.Contains(t.Columns, column) {
		t.Columns = append(t.Columns, column)
	}
	t.cells[[2]string{row, column}] = cell
}

// Update replaces some columns of the rows that a newer table has, and describes each cell that changes.
func (t *Table) Update(newer *Table, columns []string) (changes []string) {
	for _, row := range newer.Rows {
		for _, column := range columns {
			if was, is := t.Get(row, column), newer.Get(row, column); was != is {
				changes = append(changes, fmt.Sprintf("%s, %s: %q is now %q", row, column, was, is))
				t.Set(row, column, is)
			}
		}
	}
	return changes
}

// Arrange puts the rows into the given order, and drops all others.
func (t *Table) Arrange(rows []string) {
	t.Rows = slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return !slices.Contains(t.Rows, row) })
}

// Markdown ends with a newline.
func (t *Table) Markdown() string {
	line := func(first string, rest []string) string {
		return "| " + first + " | " + strings.Join(rest, " | ") + " |\n"
	}
	text := line("Library", t.Columns) + line("---", slices.Repeat([]string{"---"}, len(t.Columns)))
	for _, row := range t.Rows {
		var cells []string
		for _, column := range t.Columns {
			cells = append(cells, t.Get(row, column))
		}
		text += line(row, cells)
	}
	return text
}

// Read reads the table that follows a marker.
func Read(page, marker string) (*Table, error) {
	lines, from, to, err := locate(page, marker)
	if err != nil {
		return nil, err
	}
	split := func(line string) []string { return strings.Split(strings.Trim(line, "| \r\n"), " | ") }
	t := &Table{}
	for i := from + 2; i < to; i++ {
		columns, cells := split(lines[from]), split(lines[i])
		if len(cells) != len(columns) {
			return nil, fmt.Errorf("%s:%d: the row has %d cells; want %d", page, i+1, len(cells), len(columns))
		}
		if slices.Contains(t.Rows, cells[0]) {
			return nil, fmt.Errorf("%s:%d: the row %q comes twice", page, i+1, cells[0])
		}
		for k := 1; k < len(cells); k++ {
			t.Set(cells[0], columns[k], cells[k])
		}
	}
	return t, nil
}

// Write replaces the table that follows a marker.
func (t *Table) Write(page, marker string) error {
	lines, from, to, err := locate(page, marker)
	if err != nil {
		return err
	}
	return os.WriteFile(page, []byte(strings.Join(slices.Replace(lines, from, to, t.Markdown()), "")), 0o644)
}

// locate returns the lines of a page, and the range of those that are the table.
func locate(page, marker string) (lines []string, from, to int, err error) {
	text, err := os.ReadFile(page)
	if err != nil {
		return nil, 0, 0, err
	}
	lines = slices.Collect(strings.Lines(string(text)))
	from = 1 + slices.IndexFunc(lines, func(line string) bool { return strings.TrimSpace(line) == marker })
	if from == 0 {
		return nil, 0, 0, fmt.Errorf("%s lacks the line %s", page, marker)
	}
	for to = from; to < len(lines) && strings.TrimSpace(lines[to]) != ""; {
		to++
	}
	return lines, from, to, nil
}
