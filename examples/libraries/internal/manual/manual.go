// Package manual generates the table of libraries in docs/guides/libraries.md.
package manual

import (
	"fmt"
	"os"
	"strings"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// marker precedes a table, which ends at an empty line.
const marker = "<!-- generated from examples/libraries/cells.jsonl -->"

const guide = "docs/guides/libraries.md"

// arrange returns the cells in the order of the catalog, without those that it no longer has.
func arrange(table cells.Table) (kept cells.Table) {
	for _, row := range catalog.Rows {
		for _, column := range catalog.Columns {
			if c := table.Find(row.Name(), column.Name); c != nil {
				kept = append(kept, c)
			}
		}
	}
	return kept
}

// Publish writes the data file and the page.
func Publish(checkout catalog.Checkout, table cells.Table) error {
	table = arrange(table)
	err := table.Write(checkout.Cells())
	if err != nil {
		return err
	}
	_, generated, err := generate(checkout.Path(guide), table)
	if err != nil {
		return err
	}
	return os.WriteFile(checkout.Path(guide), []byte(generated), 0o644)
}

// Check fails if the page does not show the table.
func Check(checkout catalog.Checkout, table cells.Table) error {
	current, generated, err := generate(checkout.Path(guide), table)
	if err == nil && current != generated {
		return fmt.Errorf("%s differs from cells.jsonl; run go -C examples test ./libraries/table -args -rewrite", guide)
	}
	return err
}

func generate(path string, table cells.Table) (current, generated string, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", "", err
	}
	current = strings.ReplaceAll(string(text), "\r\n", "\n")
	before, rest, _ := strings.Cut(current, marker)
	_, after, found := strings.Cut(rest, "\n\n")
	if !found {
		return "", "", fmt.Errorf("%s: want the line %s, a table and an empty line", path, marker)
	}
	return current, before + marker + "\n" + Markdown(table) + "\n" + after, nil
}
