// Command table installs the libraries of docs/guides/libraries.md, and searches or replays the cells of their table
// with "picklock compare". It prints those cells as Markdown.
package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

const deepSeeds = "1-50"

var (
	check   = flag.Bool("check", false, "replay the stored counterexamples, and fail if the manual's rows differ")
	rewrite = flag.Bool("rewrite", false, "store each row and put it into the manual as soon as it is searched")
	columns = flag.String("columns", "", "only these `faults`, with commas")
	lease   = flag.String("lease", "", "search with this `lease`, such as 30s, in place of each row's default")
	seeds   = flag.String("seeds", "", "search with these `seeds` (default "+deepSeeds+")")
	show    = flag.Bool("show", false, "print the counterexamples; without -lease and -seeds, replay the stored ones")
	out     = flag.String("out", "picklock-out/libraries", "`directory` for the page and the counterexamples of each row")
	jobs    = flag.Int("jobs", runtime.GOMAXPROCS(0), "`number` of worker processes")
)

func main() {
	log.SetFlags(0)
	flag.Usage = func() {
		log.Print("usage: go -C examples run ./libraries/table [FLAG]... [LIBRARY[/ADAPTER]]...")
		flag.PrintDefaults()
	}
	var words []string
	for flag.Parse(); flag.NArg() > 0; { // flags may also follow a library
		words = append(words, flag.Arg(0))
		_ = flag.CommandLine.Parse(flag.Args()[1:]) // it exits after an error
	}
	err := run(words)
	if err != nil {
		log.Fatal("table: ", err)
	}
}

func namedColumns() []string { return strings.Fields(strings.ReplaceAll(*columns, ",", " ")) }
func replays() bool          { return *check || *show && !*rewrite && *lease == "" && *seeds == "" }

func checkFlags() error {
	switch {
	case *check && (*rewrite || *seeds != ""):
		return errors.New("-check replays the stored cases; leave out -rewrite and -seeds")
	case *lease != "" && (*check || *rewrite):
		return errors.New("the manual has the default leases; leave out -lease")
	case !replays() && !*rewrite: // a search takes files and single cases too
		return nil
	}
	var known []string
	for _, c := range catalog.Columns {
		known = append(known, c.Name)
	}
	for _, name := range namedColumns() {
		if !slices.Contains(known, name) {
			return fmt.Errorf("-columns: the table has no column %q; want one of %s", name, strings.Join(known, ", "))
		}
	}
	return nil
}

func run(words []string) error {
	rows, errRows := catalog.Select(words)
	checkout, errCheckout := catalog.FindCheckout()
	dir, errDir := filepath.Abs(*out)
	if err := cmp.Or(checkFlags(), errRows, errCheckout, errDir); err != nil {
		return err
	}
	stored, err := cells.Read(checkout.Cells())
	if err == nil && *check {
		err = manual.Check(checkout, stored)
	}
	if err == nil {
		err = buildPicklock(checkout, dir)
	}
	if err != nil {
		return err
	}
	var table cells.Table
	for _, row := range rows {
		own, errRow := runRow(checkout, dir, row, stored)
		if errRow != nil { // the other rows take long, so one run should report them all
			err = errors.Join(err, fmt.Errorf("%s: %w", row.Name(), errRow))
			continue
		}
		table = append(table, own...)
		if *rewrite {
			stored = stored.Update(own)
			err = errors.Join(err, manual.Publish(checkout, stored))
		}
	}
	if len(table) > 0 {
		fmt.Print(manual.Markdown(table))
	}
	return err
}

func runRow(checkout catalog.Checkout, dir string, row catalog.Row, stored cells.Table) (own cells.Table, err error) {
	c, err := newComparer(checkout, dir, row)
	if err != nil {
		return nil, err
	}
	log.Printf("%s (%s)", row.Label(c.version), row.Name())
	if replays() {
		own = slices.DeleteFunc(stored.Row(row.Name()), func(c *cells.Cell) bool {
			return *columns != "" && !slices.Contains(namedColumns(), c.Column)
		})
		err = c.replay(own)
	} else {
		own, err = c.search(stored)
		warnOfMissedResults(own, stored)
	}
	if err == nil && *show {
		for _, cell := range own {
			printWithoutCounterexample(cell)
		}
		fmt.Println()
	}
	return own, err
}
