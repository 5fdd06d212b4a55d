// Command table installs the libraries of docs/guides/libraries.md, runs "picklock compare" on each, and prints the table
// as Markdown.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

var (
	check   = flag.Bool("check", false, "fail if the manual's rows differ")
	rewrite = flag.Bool("rewrite", false, "put each row into the manual as soon as it is computed")
	columns = flag.String("columns", "", "compute only these `faults`, with commas")
	lease   = flag.String("lease", "", "give every row this `lease`, such as 30s, in place of its default")
	seeds   = flag.String("seeds", "", "`seeds` of the search, such as 1-50")
	show    = flag.Bool("show", false, "print the counterexample of each bad result")
	out     = flag.String("out", "picklock-out/libraries", "`directory` for the page and the counterexamples of each row")
	jobs    = flag.Int("jobs", runtime.GOMAXPROCS(0), "`number` of worker processes")
)

func main() {
	log.SetFlags(0)
	flag.Usage = func() {
		log.Print("usage: go -C examples run ./libraries/table [FLAG]... [LIBRARY[/ADAPTER]]...")
		flag.PrintDefaults()
	}
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal("table: ", err)
	}
}

func run() error {
	if *check && *rewrite {
		return errors.New("-check and -rewrite exclude each other")
	}
	if *lease != "" && (*check || *rewrite) {
		return errors.New("the manual has the default leases; leave out -lease")
	}
	rows, err := catalog.Select(flag.Args())
	if err != nil {
		return err
	}
	checkout, err := catalog.FindCheckout()
	if err != nil {
		return err
	}
	labels, err := checkout.Labels()
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(*out)
	if err != nil {
		return err
	}
	c := comparer{checkout: checkout, dir: dir, jobs: *jobs, columns: strings.Fields(strings.ReplaceAll(*columns, ",", " "))}
	c.show = *show
	if *lease != "" {
		c.flags = append(c.flags, "--lease", *lease)
	}
	if *seeds != "" {
		c.flags = append(c.flags, "--seeds", *seeds)
	}
	if err := c.build(); err != nil {
		return err
	}
	table := &manual.Table{}
	for _, row := range rows {
		if err := c.addRow(table, labels[slices.Index(catalog.Rows, row)], row); err != nil {
			return fmt.Errorf("%s: %w", row.Name(), err)
		}
		if *rewrite {
			if err := rewritePage(checkout.Page(), table, labels); err != nil {
				return err
			}
		}
	}
	fmt.Print(table.Markdown())
	if *rewrite {
		return rewriteSummary(checkout, labels)
	}
	if *check {
		return checkPage(checkout.Page(), table)
	}
	return nil
}

// update also empties the cells of a column that is gone, unless only some were computed.
func update(published, computed *manual.Table) (changes []string) {
	if *columns != "" {
		return published.Update(computed, computed.Columns)
	}
	return published.Update(computed, slices.Concat(published.Columns, computed.Columns))
}

func rewritePage(page string, computed *manual.Table, labels []string) error {
	published, err := manual.Read(page, manual.Simulated)
	if err != nil {
		return err
	}
	update(published, computed)
	published.Arrange(labels)
	return published.Write(page, manual.Simulated)
}

func checkPage(page string, computed *manual.Table) error {
	published, err := manual.Read(page, manual.Simulated)
	if err != nil {
		return err
	}
	changes := update(published, computed)
	if len(changes) > 0 {
		return fmt.Errorf("%s is outdated; read the new counterexamples, and use -rewrite\n%s", page, strings.Join(changes, "\n"))
	}
	return nil
}
