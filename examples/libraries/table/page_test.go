package main

import (
	"os"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

func published(t *testing.T) (catalog.Checkout, cells.Table) {
	t.Helper()
	checkout, err := catalog.FindCheckout()
	must(t, err)
	table, err := cells.Read(checkout.Cells())
	must(t, err)
	return checkout, table
}

func TestPage(t *testing.T) {
	checkout, table := published(t)
	if *rewrite {
		must(t, manual.Publish(checkout, table))
	}
	must(t, manual.Check(checkout, table))
}

func TestCatalogHasTheBuiltInColumns(t *testing.T) {
	checkout, _ := published(t)
	files, err := os.ReadDir(checkout.Path("scenarios/table/cases/columns"))
	must(t, err)
	// The column reentry applies only to some locks, so the table of libraries leaves it out.
	files = slices.DeleteFunc(files, func(file os.DirEntry) bool { return file.Name() == "reentry.yaml" })
	if len(files) != len(catalog.Columns) {
		t.Errorf("compare has %d columns, and the catalog %d", len(files), len(catalog.Columns))
	}
	for _, file := range files {
		if !slices.ContainsFunc(catalog.Columns, func(c catalog.Column) bool { return c.Name+".yaml" == file.Name() }) {
			t.Errorf("the catalog lacks %s", file.Name())
		}
	}
}

// leastDraws is half of what the guide states, since a draw whose fault hits nothing does not count.
func leastDraws(row catalog.Row) uint {
	if row.Language == catalog.Java && !row.ZooKeeper {
		return 50
	}
	return 250
}

func TestStoredCellsAreComplete(t *testing.T) {
	checkout, table := published(t)
	for _, row := range catalog.Rows {
		version, err := checkout.Version(row.Library)
		must(t, err)
		tried := slices.ContainsFunc(table.Row(row.Name()), func(c *cells.Cell) bool { return c.Real != nil })
		if !tried && !row.Hangs && !row.Sentinel {
			t.Errorf("%s has not run on real servers", row.Name())
		}
		for _, column := range catalog.Columns {
			switch c := table.Find(row.Name(), column.Name); {
			case column.ZooKeeperOnly && !row.ZooKeeper:
			case c == nil || c.Version != version:
				t.Errorf("%s, %s: the version %q has not been searched", row.Name(), column.Name, version)
			case c.Real != nil && len(cells.Without(c.Real.Results, c.Results())) > 0:
				t.Errorf("%s, %s is %v, but real servers show %v", c.Row, c.Column, c.Results(), c.Real.Results)
			case c.Search.Bad() == nil && c.Search.Drawn < leastDraws(row):
				t.Errorf("%s, %s is good after only %d drawn cases", c.Row, c.Column, c.Search.Drawn)
			}
		}
	}
}
