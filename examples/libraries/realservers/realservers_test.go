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

// TestCells has a subtest LIBRARY/ADAPTER/COLUMN/FAULT for each trial.
func TestCells(t *testing.T) {
	long.ForRelease(t)
	checkout, err := catalog.FindCheckout()
	check(t, err)
	labels, err := checkout.Labels()
	check(t, err)
	simulated, err := manual.Read(checkout.Page(), manual.Simulated)
	check(t, err)
	seen := &observations{results: map[[2]string][]string{}}
	if *rewrite {
		t.Cleanup(func() { seen.publish(t, checkout.Page(), labels) })
	}
	programs := &programs{checkout: checkout, dir: t.TempDir(), built: map[string][]string{}}
	for i, row := range catalog.Rows {
		for _, f := range faults {
			if f.only != nil && !f.only(row) {
				continue
			}
			t.Run(row.Name()+"/"+f.column+"/"+f.name, func(t *testing.T) {
				if row.Hangs && !*hanging {
					t.Skip("it often gets stuck before the fault; -hanging tries it")
				}
				program := programs.contender(t, row.Library)
				t.Parallel()
				results := newTrial(t, row, program).run(f)
				seen.add(labels[i], f.column, results)
				shown, cell := manual.Cell(results), simulated.Get(labels[i], f.column)
				t.Logf("real: %s; table: %s", shown, cell)
				if len(manual.Lacks(cell, shown)) > 0 {
					t.Error("the real servers show a result that the table lacks")
				}
				// This control keeps a test that can see nothing from passing.
				if row.Expires && f.column == "long-work" && !slices.Contains(results, manual.Overlap) {
					t.Error("work beyond the lease had no overlap")
				}
			})
		}
	}
}

// observations has the bad results of all finished trials, by row and column.
type observations struct {
	mutex   sync.Mutex
	results map[[2]string][]string
}

func (o *observations) add(row, column string, results []string) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	cell := [2]string{row, column}
	o.results[cell] = append(o.results[cell], results...)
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
