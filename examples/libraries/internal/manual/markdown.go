package manual

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// Markdown shows the rows and the columns in which the table has a cell.
func Markdown(table cells.Table) string {
	columns := columnsOf(table)
	headers, includes := []string{"Library", "Lease"}, []string{"", ""}
	for _, c := range columns {
		headers, includes = append(headers, c.Name), append(includes, "*"+c.Includes+"*")
	}
	lines := [][]string{headers, slices.Repeat([]string{"---"}, len(headers)), includes}
	for _, row := range catalog.Rows {
		own := table.Row(row.Name())
		if len(own) == 0 {
			continue
		}
		line := []string{row.Label(own[0].Version), fmt.Sprintf("%g s", own[0].Search.Lease)}
		if row.NoLease {
			line[1] = "none"
		}
		for _, c := range columns {
			line = append(line, markedWords(own.Find(row.Name(), c.Name)))
		}
		lines = append(lines, line)
	}
	var text strings.Builder
	for _, line := range lines {
		text.WriteString("| " + strings.Join(line, " | ") + " |\n")
	}
	return text.String()
}

func columnsOf(table cells.Table) []catalog.Column {
	columns := slices.DeleteFunc(slices.Clone(catalog.Columns), func(column catalog.Column) bool {
		return !slices.ContainsFunc(table, func(c *cells.Cell) bool { return c.Column == column.Name })
	})
	for _, c := range table {
		if !slices.ContainsFunc(columns, func(column catalog.Column) bool { return column.Name == c.Column }) {
			columns = append(columns, catalog.Column{Name: c.Column, Includes: "your file or case"})
		}
	}
	return columns
}

// names are those of "picklock compare", where they differ from the keys in its files.
var names = map[cells.Result]string{
	cells.Overlap: "two holders", cells.Stale: "stale write", cells.Refused: "token refused", cells.Fenced: "needs tokens",
}

func nameOf(r cells.Result) string { return cmp.Or(names[r], string(r)) }

func markedWords(c *cells.Cell) string {
	if c == nil {
		return "-"
	}
	var all []string
	for _, result := range c.Results() {
		word := nameOf(result)
		if result == cells.Overlap && c.Brief() {
			word += " briefly"
		}
		if c.Confirmed(result) {
			word = "**" + word + "**"
		}
		if c.OnlyReal(result) {
			word += "†"
		}
		all = append(all, word)
	}
	return strings.Join(all, ", ")
}
