package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// parsed is a flag whose text is read, and refused if it is wrong, with the command line.
type parsed[T any] struct {
	name, text string
	into       *T
	read       func(text string) (T, error)
}

func (p *parsed[T]) String() string { return p.text }

func (p *parsed[T]) Type() string { return "string" }

func (p *parsed[T]) Set(text string) error {
	value, err := p.read(text)
	if errors.As(err, new(usageError)) {
		return err
	} else if err != nil {
		return usage("--%s: %w", p.name, err)
	}
	*p.into, p.text = value, text
	return nil
}

// parse adds a flag that is read by a function.
func parse[T any](cmd *cobra.Command, into *T, name, usage string, read func(string) (T, error)) {
	cmd.Flags().Var(&parsed[T]{name: name, into: into, read: read}, name, usage)
}

// searchFlags are the flags of the commands that run many seeds.
type searchFlags struct {
	in        *lockSource
	seeds     scenarios.Seeds
	next      *bool // whether --seeds says next; nil = the command does not know that
	jobs      int
	budget    time.Duration
	locks     []string
	transport runner.Transport
	queue     string           // where other machines get seeds; "" = they do not
	workers   campaign.Workers // follow from jobs and queue
	oversleep bool
}

// register adds the flags to a command. What a command does not register, it refuses.
func (f *searchFlags) register(cmd *cobra.Command, seeds, locks, out string) {
	flags := cmd.Flags()
	flags.StringSliceVar(&f.locks, "impl", nil, locks)
	parse(cmd, &f.seeds, "seeds", seeds, f.readSeeds)
	f.registerJobs(cmd)
	flags.String("out", "", out)
	f.transport = runner.Direct
	parse(cmd, &f.transport, "transport", "`transport` to the server: direct (fast) or wire (the real client library)",
		runner.ParseTransport)
	flags.Lookup("transport").DefValue = string(runner.Direct)
}

func (f *searchFlags) registerJobs(cmd *cobra.Command) {
	cmd.Flags().IntVar(&f.jobs, "jobs", runtime.GOMAXPROCS(0), "`N` worker processes")
}

func (f *searchFlags) readSeeds(text string) (scenarios.Seeds, error) {
	if f.next != nil {
		if *f.next = text == "next"; *f.next {
			return nil, nil
		}
	}
	return scenarios.ParseSeeds(text)
}

// registerBudget adds the flag that ends a search by time, to the commands whose result is worth something then.
func (f *searchFlags) registerBudget(cmd *cobra.Command) {
	cmd.Flags().DurationVar(&f.budget, "budget", 0,
		"start no new run after this `time`, such as 30s or 5m (default no limit)")
}

// oversleepVariable is the default of --oversleep, as of a test's -picklock.oversleep.
const oversleepVariable = "PICKLOCK_OVERSLEEP"

func (f *searchFlags) registerOversleep(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.oversleep, "oversleep", true, "let waiters of --in skip attempts that cannot succeed")
}

func (f *searchFlags) readOversleep(cmd *cobra.Command) (err error) {
	if text := os.Getenv(oversleepVariable); text != "" && f.oversleep && !cmd.Flags().Changed("oversleep") {
		if f.oversleep, err = strconv.ParseBool(text); err != nil {
			return usage("%s=%q: want true or false", oversleepVariable, text)
		}
	}
	f.oversleep = f.oversleep && f.in.pkg != nil
	return nil
}

// read looks at what no flag shows by itself. Without --seeds it takes the first so many; 0 leaves that to the
// scenarios.
func (f *searchFlags) read(cmd *cobra.Command, seeds int) (err error) {
	if f.locks, err = f.in.lookUp(f.locks); err != nil {
		return err
	}
	if f.seeds.Len() == 1 && f.seeds.At(0) > 0 && f.seeds.At(0)%10 == 0 { // a round number is probably meant as a count
		fmt.Fprintf(cmd.ErrOrStderr(), "note: --seeds %s is one seed; for %[1]s seeds write --seeds 1-%[1]s\n", f.seeds)
	}
	if seeds > 0 && len(f.seeds) == 0 {
		f.seeds = scenarios.SeedsUpTo(seeds)
	}
	if cmd.Flags().Changed("budget") && f.budget <= 0 {
		return usage("--budget %v: want a positive duration, such as 30s", f.budget)
	}
	if f.in.pkg != nil && cmd.Flags().Changed("transport") && f.transport == runner.Direct {
		return usage("--transport direct: a lock of --in uses its real client, which needs wire; leave the flag out")
	}
	if f.queue != "" && cmd.Flags().Changed("jobs") {
		return usage("--jobs cannot be used with --queue: \"picklock work\" has it")
	}
	if err := cmp.Or(f.readOversleep(cmd), f.readJobs()); err != nil {
		return err
	}
	return f.shareOut(cmd.ErrOrStderr())
}

// readJobs makes the workers of this machine.
func (f *searchFlags) readJobs() (err error) {
	const mostJobs = 1024
	if f.jobs < 1 || f.jobs > mostJobs {
		return usage("--jobs %d: want a number from 1 to %d", f.jobs, mostJobs)
	}
	f.workers, err = f.in.workers(f.jobs)
	return err
}

// oneLock is the one lock to test.
func (f *searchFlags) oneLock() (string, error) {
	switch {
	case len(f.locks) == 1:
		return f.locks[0], nil
	case f.in.pkg != nil:
		return "", usage("want one lock, and %s has %s; name one with --impl", f.in.pkg.Name, strings.Join(f.locks, ", "))
	}
	if len(f.locks) == 0 {
		return "", usage("name the lock, as in --impl redis/getset")
	}
	return "", usage("want one lock, such as --impl redis/getset, not %d", len(f.locks))
}

// enough is closed when the budget is spent. It is nil, and so never closed, without a budget.
func (f *searchFlags) enough(ctx context.Context) (<-chan struct{}, context.CancelFunc) {
	if f.budget <= 0 {
		return nil, func() {}
	}
	spent, cancel := context.WithTimeout(ctx, f.budget)
	return spent.Done(), cancel
}

// lookUp looks up the names of locks, so that a wrong one is reported before anything runs, and writes them as the
// catalogue does.
func (in *lockSource) lookUp(names []string) ([]string, error) {
	if in.pkg != nil {
		names = in.pkg.Choose(names)
	}
	var known []string
	for _, name := range names {
		entry, err := in.locks.Catalogue().Lookup(strings.TrimSpace(name))
		if err != nil {
			return nil, usage("--impl: %w", err)
		}
		if slices.Contains(known, entry.Name) {
			return nil, usage("--impl: %s is named twice", entry.Name)
		}
		known = append(known, entry.Name)
	}
	in.chosen = slices.DeleteFunc(slices.Clone(in.described()), func(d campaign.Description) bool {
		return !slices.Contains(known, d.Name)
	})
	return known, nil
}

// outFolder is the folder of --out, or another one without the flag, if it can be written.
func outFolder(cmd *cobra.Command, otherwise string) (string, error) {
	folder := otherwise
	if flag := cmd.Flags().Lookup("out"); flag.Changed {
		if folder = flag.Value.String(); folder == "" {
			return "", usage("--out: want a directory name")
		}
	}
	if err := disk.CheckFolder(folder); err != nil {
		return "", usage("--out: %w", err)
	}
	return folder, nil
}
