package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// comparer runs the checkout's own picklock on one row.
type comparer struct {
	checkout catalog.Checkout
	picklock string
	row      catalog.Row
	version  string
	dir      string
	source   []string // the flags that load the row's adapters
}

func buildPicklock(checkout catalog.Checkout, dir string) error {
	return catalog.Run(string(checkout), "go", "build", "-o", filepath.Join(dir, "picklock"), "./cmd/picklock")
}

// newComparer installs the row's library.
func newComparer(checkout catalog.Checkout, dir string, row catalog.Row) (*comparer, error) {
	version, err := checkout.Version(row.Library)
	c := &comparer{
		checkout: checkout, picklock: filepath.Join(dir, "picklock"), row: row, version: version,
		dir: filepath.Join(dir, row.Name()), source: []string{"--in", "./libraries/compare"},
	}
	if err != nil || row.Language == catalog.Go {
		return c, err
	}
	in, err := checkout.Install(row.Library, filepath.Join(dir, row.ID))
	c.source = []string{"--in", in.Adapters}
	switch row.Language {
	case catalog.Python:
		c.source = append(c.source, "--runtime", in.Python)
	case catalog.Java:
		c.source = append(c.source, "--classpath", in.Classpath)
	}
	return c, err
}

// compare runs "picklock compare" with an output directory, and returns its cells.
func (c *comparer) compare(dir string, output io.Writer, arguments ...string) (cells.Table, error) {
	lock := c.row.Adapter
	if c.row.Language != catalog.Go {
		lock = string(c.row.Language) + "/" + lock
	}
	flags := []string{"compare", "--impl", lock, "--plots=false", "--jobs", strconv.Itoa(*jobs), "--out", dir}
	command := exec.Command(c.picklock, slices.Concat(flags, c.source, arguments)...)
	command.Dir, command.Stdout, command.Stderr = c.checkout.Path("examples"), output, os.Stderr
	command.Env = append(command.Environ(), "COMPARE=1", "SMALL_POOL=1") // for the Go rows, and for Redisson
	err := command.Run()
	if err != nil {
		return nil, fmt.Errorf("picklock compare: %w", err)
	}
	table, err := readOutput(os.DirFS(dir))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	for _, cell := range table {
		cell.Row, cell.Version = c.row.Name(), c.version
	}
	return table, nil
}

// search computes the cells that the flags select. By default, a cell gets at least as many seeds as it has had.
func (c *comparer) search(stored cells.Table) (cells.Table, error) {
	table, err := c.searchWith(c.dir, cmp.Or(*seeds, deepSeeds), c.columns()...)
	if err != nil || *seeds != "" {
		return table, err
	}
	for _, cell := range table {
		old := stored.Find(cell.Row, cell.Column)
		if old == nil || old.Search.Seeds <= cell.Search.Seeds {
			continue
		}
		deeper, err := c.searchWith(filepath.Join(c.dir, cell.Column), fmt.Sprint("1-", old.Search.Seeds), cell.Column)
		if err != nil {
			return nil, err
		}
		*cell = *deeper[0]
	}
	return table, nil
}

// columns are by default those of the catalog, which has only the ones that apply to every library of a server.
func (c *comparer) columns() (names []string) {
	if named := namedColumns(); len(named) > 0 {
		return named
	}
	for _, column := range catalog.Columns {
		if c.row.ZooKeeper || !column.ZooKeeperOnly {
			names = append(names, column.Name)
		}
	}
	return names
}

func (c *comparer) searchWith(dir, seeds string, columns ...string) (cells.Table, error) {
	arguments := append([]string{"--seeds", seeds}, columns...)
	if *lease != "" {
		arguments = append(arguments, "--lease", *lease)
	}
	table, err := c.compare(dir, os.Stderr, arguments...)
	if !*show {
		return table, err
	}
	for _, cell := range table {
		for _, each := range cell.Search.Counterexamples {
			err = errors.Join(err, printCounterexample(dir, cell.Column, each))
		}
	}
	return table, err
}
