// Command mutation measures the suite: it mutates the Go and Lua of the correct locks in ../forms, and prints as JSON
// lines which scenario kills each mutant. See README.md.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/tests/programs/mutation/less"
	"github.com/picklock-dev/picklock/scenarios"
)

// generated is the package with all mutants. The go command leaves it out of "./...".
const generated = "./_mutants"

var (
	list     = flag.Bool("list", false, "write "+generated+" and print the mutants without running them")
	matrix   = flag.Bool("matrix", false, "find the first kill of every scenario, not only the first of all")
	original = flag.Bool("original", false, "run the unchanged locks: a kill is a false alarm")
	lease    = flag.Duration("lease", 0, "the lease of the locks (default 10s); shorter is cheaper")
	seeds    = flag.String("seeds", "", "the seeds of each scenario, such as 1001-1100 (default: those of go test)")
	total    = flag.Int("total", 0, "run this many of -seeds per lock, in the proportions of the default seeds")
	only     = flag.String("scenarios", "", "run only these scenarios, with commas")
	timeout  = flag.Duration("timeout", 10*time.Minute, "the time limit for each mutant")
	kinds    = flag.Bool("kinds", false, "mutate the read-write locks, semaphores, multi-key and extendable locks")
	until    = flag.Bool("until", true, "keep the locks' Until; without it the suite dates their holds")
	declared = flag.Bool("less", false, "with -original: run each lock without each optional method and guarantee")
	sampling = flag.Int("sample", 1, "run one in this many scenarios, other ones for each lock")
	jobs     = flag.Int("jobs", runtime.GOMAXPROCS(0), "worker processes")
)

func main() {
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: go run . [flags] [tuning | held-out | FORM | without-PART | ID]...")
		flag.PrintDefaults()
	}
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "mutation:", err)
		os.Exit(1)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if *kinds {
		subjects = kindSubjects
	}
	mutants, err := generate("../forms", generated)
	if err != nil {
		return err
	}
	switch {
	case *declared && !*original:
		return errors.New("-less needs -original")
	case *sampling < 1:
		return fmt.Errorf("-sample %d: want 1 or more", *sampling)
	}
	b := &bench{jobs: *jobs, timeout: *timeout, matrix: *matrix, total: *total, sample: *sampling}
	b.only = strings.Fields(strings.ReplaceAll(*only, ",", " "))
	if *seeds != "" {
		if b.seeds, err = scenarios.ParseSeeds(*seeds); err != nil {
			return fmt.Errorf("-seeds: %w", err)
		}
	}
	if *total > b.seeds.Len() {
		return fmt.Errorf("-total %d needs as many -seeds to choose from, such as 10001-%d", *total, 10000+*total)
	}
	if !*list || *original {
		err := b.open(ctx, lease.String(), *declared)
		defer b.tests.Close()
		if err != nil {
			return err
		}
	}
	if *original {
		mutants = b.unchanged()
	}
	if mutants, err = selected(mutants, flag.Args()); err != nil {
		return err
	}
	return report(ctx, b, mutants)
}

// selected returns the mutants that any of the words names, or all if there is none.
func selected(all []Mutant, words []string) ([]Mutant, error) {
	names := func(word string, m Mutant) bool {
		lock, part, _ := strings.Cut(m.Form, "-without-")
		return slices.Contains([]string{m.ID, m.Form, lock, "without-" + part}, word) ||
			word == "held-out" && m.HeldOut || word == "tuning" && !m.HeldOut
	}
	for _, word := range words {
		if !slices.ContainsFunc(all, func(m Mutant) bool { return names(word, m) }) {
			return nil, fmt.Errorf("%q names no mutant: see -list", word)
		}
	}
	return slices.DeleteFunc(all, func(m Mutant) bool {
		return len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool { return names(word, m) })
	}), nil
}

func report(ctx context.Context, b *bench, mutants []Mutant) (err error) {
	out, tested, killed, unsupported := json.NewEncoder(os.Stdout), 0, 0, 0
	out.SetEscapeHTML(false)
	for _, m := range mutants {
		result := Result{Mutant: m}
		if !*list {
			if result, err = b.test(ctx, m); errors.Is(err, less.ErrAbsent) {
				continue
			} else if err != nil {
				return err
			}
		}
		tested++
		killed += min(len(result.Kills), 1)
		unsupported += min(len(result.Unsupported), 1)
		if err := out.Encode(result); err != nil {
			return err
		}
	}
	switch {
	case *original && killed > 0:
		return fmt.Errorf("%d of %d unchanged locks were blamed", killed, tested)
	case unsupported > 0:
		return fmt.Errorf("%d of %d counterexamples say what their runs do not show", unsupported, killed)
	case !*list:
		fmt.Fprintf(os.Stderr, "%d of %d killed\n", killed, tested)
	}
	return nil
}
