//go:build linux

// Package realservers repeats cells of docs/guides/libraries.md on real Redis and ZooKeeper. The libraries run as
// processes, with the adapters and the leases of the table.
package realservers

import (
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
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
	labels, err := checkout.Labels()
	check(t, err)
	simulated, err := manual.Read(checkout.Page(), manual.Simulated)
	check(t, err)
	published, err := manual.Read(checkout.Page(), manual.Real)
	check(t, err)
	seen := &observations{results: map[[2]string][]string{}}
	if *rewrite {
		t.Cleanup(func() { seen.publish(t, checkout.Page(), labels) })
	}
	programs := &programs{checkout: checkout, dir: t.TempDir(), built: map[string][]string{}}
	for i, row := range catalog.Rows {
		for _, column := range columnsOf(row) {
			t.Run(row.Name()+"/"+column, func(t *testing.T) {
				if row.Hangs && !*hanging {
					t.Skip("it often gets stuck before the fault; -hanging tries it")
				}
				c := cell{
					row: row, column: column, program: programs.contender(t, row.Library),
					simulated: simulated.Get(labels[i], column), published: published.Get(labels[i], column),
				}
				t.Parallel()
				results, complete := c.confirm(t)
				if complete {
					seen.add(labels[i], column, results)
				}
			})
		}
	}
}

func (f fault) appliesTo(row catalog.Row) bool { return f.only == nil || f.only(row) }

func columnsOf(row catalog.Row) (columns []string) {
	for _, f := range faults {
		if f.appliesTo(row) && !slices.Contains(columns, f.column) {
			columns = append(columns, f.column)
		}
	}
	return columns
}

// cell is one library under one kind of fault, with what the manual says of the simulation and of real servers.
type cell struct {
	row                  catalog.Row
	column               string
	program              []string
	simulated, published string
}

// confirm repeats the cell's trials until they have shown all its published results. The results are incomplete if
// a trial did not finish, or if -run left it out.
func (c cell) confirm(t *testing.T) (results []string, complete bool) {
	var missing []string
	for range tries {
		shown, finished := c.runTrials(t)
		results = append(results, shown...)
		missing = manual.Lacks(manual.Cell(results), c.published)
		if !finished || len(missing) == 0 {
			return results, finished
		}
	}
	if !*rewrite {
		t.Errorf("the manual says that real servers show %v, which did not recur in %d tries", missing, tries)
	}
	return results, true
}

func (c cell) runTrials(t *testing.T) (all []string, finished bool) {
	unfinished := 0
	for _, f := range faults {
		if f.column != c.column || !f.appliesTo(c.row) {
			continue
		}
		unfinished++
		t.Run(f.name, func(t *testing.T) {
			results := newTrial(t, c.row, c.program).run(f)
			unfinished--
			all = append(all, results...)
			shown := manual.Cell(results)
			t.Logf("real: %s; table: %s", shown, c.simulated)
			if len(manual.Lacks(c.simulated, shown)) > 0 {
				t.Error("the real servers show a result that the table lacks")
			}
			// This control keeps a test that can see nothing from passing, even with -rewrite.
			if c.row.Expires && c.column == "long-work" && !slices.Contains(results, manual.Overlap) {
				t.Error("work beyond the lease had no overlap")
			}
		})
	}
	return all, unfinished == 0
}

// observations has the bad results of all finished trials, by row and column.
type observations struct {
	mutex   sync.Mutex
	results map[[2]string][]string
}

func (o *observations) add(row, column string, results []string) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.results[[2]string{row, column}] = results
}

func (o *observations) publish(t *testing.T, page string, labels []string) {
	table, err := manual.Read(page, manual.Real)
	check(t, err)
	for _, f := range faults {
		for _, row := range labels {
			if results, tried := o.results[[2]string{row, f.column}]; tried {
				table.Set(row, f.column, manual.Cell(results))
			}
		}
	}
	table.Arrange(labels)
	check(t, table.Write(page, manual.Real))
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
