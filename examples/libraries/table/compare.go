package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

// comparer runs the checkout's own "picklock compare".
type comparer struct {
	checkout catalog.Checkout
	dir      string
	jobs     int
	columns  []string // none means all
	flags    []string
	show     bool
}

func (c comparer) picklock() string { return filepath.Join(c.dir, "picklock") }

func (c comparer) build() error {
	return catalog.Run(string(c.checkout), "go", "build", "-o", c.picklock(), "./cmd/picklock")
}

// source installs a row's library, and returns the flags that load its adapters.
func (c comparer) source(row catalog.Row) ([]string, error) {
	if row.Language == catalog.Go {
		return []string{"--in", "./libraries/compare"}, nil
	}
	in, err := c.checkout.Install(row.Library, filepath.Join(c.dir, row.ID))
	flags := []string{"--in", in.Adapters}
	switch row.Language {
	case catalog.Python:
		flags = append(flags, "--runtime", in.Python)
	case catalog.Java:
		flags = append(flags, "--classpath", in.Classpath)
	}
	return flags, err
}

func (c comparer) addRow(table *manual.Table, label string, row catalog.Row) error {
	source, err := c.source(row)
	if err != nil {
		return err
	}
	dir := filepath.Join(c.dir, row.Name())
	lock := row.Adapter
	if row.Language != catalog.Go {
		lock = string(row.Language) + "/" + lock
	}
	flags := []string{"compare", "--impl", lock, "--plots=false", "--jobs", strconv.Itoa(c.jobs), "--out", dir}
	log.Print(label)
	if err := c.command(flags, source, c.flags, c.columns).Run(); err != nil {
		return fmt.Errorf("picklock compare: %w", err)
	}
	if err := c.showCounterexamples(dir, source); err != nil {
		return err
	}
	file, err := os.Open(filepath.Join(dir, "compare.csv"))
	if err != nil {
		return err
	}
	defer file.Close()
	if err := readRow(table, label, file); err != nil {
		return fmt.Errorf("%s: %w", file.Name(), err)
	}
	return nil
}

func (c comparer) command(arguments ...[]string) *exec.Cmd {
	command := exec.Command(c.picklock(), slices.Concat(arguments...)...)
	command.Dir, command.Stdout, command.Stderr = c.checkout.Path("examples"), os.Stderr, os.Stderr
	command.Env = append(command.Environ(), "COMPARE=1", "SMALL_POOL=1") // for the Go rows, and for Redisson
	return command
}

func (c comparer) showCounterexamples(dir string, source []string) error {
	if !c.show {
		return nil
	}
	runs, err := fs.Glob(os.DirFS(dir), "runs/*/*/*")
	if err != nil {
		return err
	}
	for _, run := range runs {
		fmt.Printf("\n== %s\n", run)
		command := c.command([]string{"replay", filepath.Join(dir, run)}, source)
		command.Stdout = os.Stdout
		err := command.Run()
		if err != nil && command.ProcessState.ExitCode() != 1 { // 1 says that the run violates a property
			return fmt.Errorf("picklock replay %s: %w", run, err)
		}
	}
	return nil
}

// resultFields are the fields of compare.csv that count the runs with a bad result.
var resultFields = []struct{ field, result string }{
	{"overlap", manual.Overlap},
	{"stale_write", manual.Stale},
	{"refused", manual.Refused},
	{"stuck", manual.Stuck},
	{"failed", manual.Failed},
}

// readRow reads the compare.csv of one lock.
func readRow(table *manual.Table, label string, file io.Reader) error {
	records, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return err
	}
	if len(records) < 2 || !slices.Contains(records[0], "fault") {
		return errors.New("it has no cells")
	}
	for _, record := range records[1:] {
		fields := map[string]string{}
		for i, name := range records[0] {
			fields[name] = record[i]
		}
		cell, err := readCell(fields)
		if err != nil {
			return err
		}
		table.Set(label, fields["fault"], cell)
	}
	return nil
}

func readCell(fields map[string]string) (string, error) {
	var results []string
	for _, f := range resultFields {
		runs, err := count(fields, f.field)
		if err != nil {
			return "", err
		}
		if runs > 0 {
			results = append(results, f.result)
		}
	}
	runs, err := count(fields, "runs")
	if runs == 0 && len(results) == 0 {
		return manual.NotTested, err
	}
	return manual.Cell(results), err
}

func count(fields map[string]string, name string) (uint64, error) {
	n, err := strconv.ParseUint(fields[name], 10, 64)
	if err != nil {
		return 0, fmt.Errorf("the field %s of %q is %q; want a count", name, fields["fault"], fields[name])
	}
	return n, nil
}
