//go:build linux

// Package realservers repeats cells of docs/guides/libraries.md on real Redis and ZooKeeper. The libraries run as
// processes, with the adapters and the leases of the table.
package realservers

import (
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

var (
	rewrite = flag.Bool("rewrite", false, "put what the real servers show into the manual")
	hanging = flag.Bool("hanging", false, "also try the libraries that often get stuck without a fault")
)

// tries is how often the trials of a cell may run until each of its published results has recurred.
const tries = 3

// TestCells has a subtest LIBRARY/ADAPTER/COLUMN/FAULT for each trial.
func TestCells(t *testing.T) {
	long.ForRelease(t)
	checkout, err := catalog.FindCheckout()
	check(t, err)
	table, err := cells.Read(checkout.Cells())
	check(t, err)
	if *rewrite {
		t.Cleanup(func() { check(t, manual.Publish(checkout, table)) })
	}
	programs := &programs{checkout: checkout, dir: t.TempDir(), built: map[string][]string{}}
	for _, row := range catalog.Rows {
		for _, published := range table.Row(row.Name()) {
			if !slices.Contains(columnsOf(row), published.Column) {
				if published.Real != nil {
					t.Errorf("%s, %s is published as confirmed, but has no trial", row.Name(), published.Column)
				}
				continue
			}
			t.Run(row.Name()+"/"+published.Column, func(t *testing.T) {
				if row.Hangs && !*hanging {
					t.Skip("it often gets stuck before the fault; -hanging tries it")
				}
				c := cell{Cell: published, row: row, program: programs.contender(t, row.Library)}
				t.Parallel()
				seen, complete := c.confirm(t)
				if complete {
					published.Real = seen
				}
			})
		}
	}
}

func (f fault) appliesTo(row catalog.Row) bool {
	return !row.Sentinel && (f.only == nil || f.only(row))
}

func columnsOf(row catalog.Row) (columns []string) {
	for _, f := range faults {
		if f.appliesTo(row) && !slices.Contains(columns, f.column) {
			columns = append(columns, f.column)
		}
	}
	return columns
}

// cell is a published cell, with the program that tries it.
type cell struct {
	*cells.Cell

	row     catalog.Row
	program []string
}

// confirm repeats the cell's trials until they have shown all its published results. The results are incomplete if
// a trial did not finish, or if -run left it out.
func (c cell) confirm(t *testing.T) (seen *cells.Trial, complete bool) {
	seen = &cells.Trial{}
	var missing []cells.Result
	for range tries {
		finished := c.runTrials(t, seen)
		if c.Real != nil {
			missing = cells.Without(c.Real.Results, seen.Results)
		}
		if !finished || len(missing) == 0 {
			return seen, finished
		}
	}
	if !*rewrite {
		t.Errorf("the manual says that real servers show %v, which did not recur in %d tries", missing, tries)
	}
	return seen, true
}

func (c cell) runTrials(t *testing.T, seen *cells.Trial) (finished bool) {
	unfinished := 0
	for _, f := range faults {
		if f.column != c.Column || !f.appliesTo(c.row) {
			continue
		}
		unfinished++
		t.Run(f.name, func(t *testing.T) {
			shown := newTrial(t, c.row, c.program).run(f)
			unfinished--
			seen.Results = cells.Ordered(append(seen.Results, shown.Results...))
			seen.LongestOverlap = max(seen.LongestOverlap, shown.LongestOverlap)
			t.Logf("real: %v; table: %v", shown.Results, c.Results())
			if len(cells.Without(shown.Results, c.Results())) > 0 {
				t.Error("the real servers show a result that the table lacks")
			}
			if c.Brief() && shown.LongestOverlap >= 1 && !*rewrite {
				t.Errorf("an overlap of %g s is not brief", shown.LongestOverlap)
			}
			// This control keeps a test that can see nothing from passing, even with -rewrite.
			if c.row.Expires && c.Column == "long-work" && !slices.Contains(shown.Results, cells.Overlap) {
				t.Error("work beyond the lease had no overlap")
			}
		})
	}
	return unfinished == 0
}

// programs installs and builds only what the selected trials need.
type programs struct {
	checkout catalog.Checkout
	dir      string
	built    map[string][]string // by the file of the adapters
}

// contender returns a command line without its last three arguments.
func (p *programs) contender(t *testing.T, l catalog.Library) []string {
	if p.built[l.File] == nil {
		p.built[l.File] = p.build(t, l)
	}
	return p.built[l.File]
}

func (p *programs) build(t *testing.T, l catalog.Library) []string {
	if l.Language == catalog.Go {
		check(t, catalog.Run(".", "go", "build", "-o", p.dir, "../internal/contender"))
		return []string{filepath.Join(p.dir, "contender")}
	}
	dir, hosts := filepath.Join(p.dir, l.ID), p.checkout.Path("examples/guests/table/real")
	in, err := p.checkout.Install(l, dir)
	check(t, err)
	switch l.Language {
	case catalog.Python:
		return []string{in.Python, hosts + "/contender.py", in.Adapters}
	case catalog.Node:
		return []string{long.Program(t, "node"), hosts + "/contender.cjs", in.Adapters}
	}
	check(t, catalog.Run(dir, long.Program(t, "javac"), "-J-XX:TieredStopAtLevel=1", "-proc:none", "-d", ".", "-cp", in.Classpath,
		"-sourcepath", p.checkout.Path("internal/harness/guest/shims/java"), in.Adapters, hosts+"/Contender.java"))
	return []string{
		long.Program(t, "java"), "-Xmx100m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
		"-Djdk.net.hosts.file=/etc/hosts", // no DNS queries
		"-Dio.lettuce.core.epoll=false",   // the class path has the older epoll library of ZooKeeper
		"-cp", dir + ":" + in.Classpath, "Contender", strings.TrimSuffix(l.File, ".java"),
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
