// Package manual generates the tables of libraries in the README and in docs/guides/libraries.md.
package manual

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// marker precedes a table, which ends at an empty line.
const marker = "<!-- generated from examples/libraries/cells.jsonl -->"

// page is a file of the manual with its part of the table.
type page struct {
	path  string
	table cells.Table
	words func(*cells.Cell) string
}

func pagesOf(checkout catalog.Checkout, table cells.Table) []page {
	return []page{
		{checkout.Path("docs/guides/libraries.md"), table, markedWords},
		{checkout.Path("README.md"), arrange(table, inReadme), plainWords},
	}
}

// inReadme takes a library's last row on one server, which switches the most on.
func inReadme(row catalog.Row, column catalog.Column) bool {
	for _, other := range slices.Backward(catalog.Rows) {
		if other.Title == row.Title && other.Servers <= 1 {
			return other == row && column.InReadme
		}
	}
	return false
}

// arrange returns some cells in the order of the catalog, without those that it no longer has.
func arrange(table cells.Table, keep func(catalog.Row, catalog.Column) bool) (kept cells.Table) {
	for _, row := range catalog.Rows {
		for _, column := range catalog.Columns {
			if c := table.Find(row.Name(), column.Name); c != nil && keep(row, column) {
				kept = append(kept, c)
			}
		}
	}
	return kept
}

// Publish writes the data file and both pages.
func Publish(checkout catalog.Checkout, table cells.Table) error {
	table = arrange(table, func(catalog.Row, catalog.Column) bool { return true })
	err := table.Write(checkout.Cells())
	if err != nil {
		return err
	}
	for _, p := range pagesOf(checkout, table) {
		_, generated, err := p.generate()
		if err == nil {
			err = os.WriteFile(p.path, []byte(generated), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Check fails if a page does not show the table.
func Check(checkout catalog.Checkout, table cells.Table) error {
	for _, p := range pagesOf(checkout, table) {
		current, generated, err := p.generate()
		if err != nil {
			return err
		}
		if current != generated {
			return fmt.Errorf("%s differs from cells.jsonl; run go -C examples test ./libraries/table -args -rewrite", p.path)
		}
	}
	return nil
}

func (p page) generate() (current, generated string, err error) {
	text, err := os.ReadFile(p.path)
	if err != nil {
		return "", "", err
	}
	current = strings.ReplaceAll(string(text), "\r\n", "\n")
	before, rest, _ := strings.Cut(current, marker)
	_, after, found := strings.Cut(rest, "\n\n")
	if !found {
		return "", "", fmt.Errorf("%s: want the line %s, a table and an empty line", p.path, marker)
	}
	return current, before + marker + "\n" + markdown(p.table, p.words) + "\n" + after, nil
}
