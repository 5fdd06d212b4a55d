package main

import (
	"fmt"
	"io/fs"
	"log"
	"os"
	"path"
	"path/filepath"

	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// printCounterexample prints what a run of "picklock compare" has saved under the name of one of its columns.
func printCounterexample(dir, column string, c cells.Counterexample) error {
	fmt.Printf("\n== %s: the case %s with the seed %d\n\n", c.Result, c.Case, c.Seed)
	if c.Result == cells.Failed {
		fmt.Printf("The run did not finish. %s gives the reason.\n", filepath.Join(dir, "index.html"))
		return nil
	}
	saved, _ := fs.Glob(os.DirFS(dir), path.Join("runs", column, "*", string(c.Result)))
	if len(saved) != 1 {
		return fmt.Errorf("%s has no saved run of %s; it did not repeat", dir, c.Case)
	}
	run := filepath.Join(dir, saved[0])
	story, err := os.ReadFile(filepath.Join(run, "story.txt"))
	if err != nil {
		return err
	}
	fmt.Printf("%s\nIts timeline and trace are in %s\n", story, run)
	return nil
}

// printWithoutCounterexample explains the results of a cell that no simulated run shows.
func printWithoutCounterexample(c *cells.Cell) {
	if len(c.Search.Counterexamples) == 0 {
		fmt.Printf("\n== %s: no counterexample in %d simulated runs\n", c.Column, c.Search.Runs)
	}
	if c.Missed != nil {
		fmt.Printf("\n== %s: real servers showed %v\n\n%s\n", c.Column, c.Missed.Results, c.Missed.Method)
	}
}

// warnOfMissedResults keeps a new search from hiding what only real servers have shown.
func warnOfMissedResults(searched, stored cells.Table) {
	for _, c := range searched {
		if old := stored.Find(c.Row, c.Column); old != nil && old.Missed != nil {
			log.Printf("note: under %s, real servers showed %v with version %s and a lease of %g s, "+
				"which a search can miss. %s", c.Column, old.Missed.Results, old.Version, old.Search.Lease, old.Missed.Method)
		}
	}
}
