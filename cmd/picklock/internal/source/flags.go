package source

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// SearchFlags are the flags of the commands that run many seeds.
type SearchFlags struct {
	In        *LockSource
	Seeds     scenarios.Seeds
	Next      *bool // whether --seeds says next; nil = the command does not know that
	jobs      int
	Budget    time.Duration
	Locks     []string
	Named     []campaign.NamedLock // Locks with their options, after Read
	Compares  bool                 // a lock may be named several times, with different options
	Transport runner.Transport
	Queue     string           // where other machines get seeds; "" = they do not
	Workers   campaign.Workers // follow from jobs and queue
	Oversleep bool
}

// Register adds the flags to a command. What a command does not register, it refuses.
func (f *SearchFlags) Register(cmd *cobra.Command, seeds, locks, out string) {
	flags := cmd.Flags()
	flags.StringSliceVar(&f.Locks, "impl", nil, locks+"; LOCK:OPTION=VALUE sets an option")
	cli.Parse(cmd, &f.Seeds, "seeds", seeds, f.readSeeds)
	f.registerJobs(cmd)
	flags.String("out", "", out)
	f.Transport = runner.Direct
}

// RegisterTransport adds the flag --transport, to the commands that leave that choice to the user.
func (f *SearchFlags) RegisterTransport(cmd *cobra.Command) {
	cli.Parse(cmd, &f.Transport, "transport", "`transport` to the server: direct (fast) or wire (the real client library)",
		runner.ParseTransport)
	cmd.Flags().Lookup("transport").DefValue = string(runner.Direct)
}

func (f *SearchFlags) registerJobs(cmd *cobra.Command) {
	cmd.Flags().IntVar(&f.jobs, "jobs", runtime.GOMAXPROCS(0), "`N` worker processes")
}

func (f *SearchFlags) readSeeds(text string) (scenarios.Seeds, error) {
	if f.Next != nil {
		if *f.Next = text == "next"; *f.Next {
			return nil, nil
		}
	}
	return scenarios.ParseSeeds(text)
}

// RegisterBudget adds the flag that ends a search by time, to the commands whose result is worth something then.
func (f *SearchFlags) RegisterBudget(cmd *cobra.Command) {
	f.In.budget = &f.Budget
	cmd.Flags().DurationVar(&f.Budget, "budget", 0,
		"start no new run after this `time`, such as 30s or 5m (default no limit)")
}

// oversleepVariable is the default of --oversleep, as of a test's -picklock.oversleep.
const oversleepVariable = "PICKLOCK_OVERSLEEP"

// RegisterOversleep adds the flag --oversleep.
func (f *SearchFlags) RegisterOversleep(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.Oversleep, "oversleep", true,
		"let waiters of --in skip attempts that cannot succeed; --oversleep=false does not")
}

func (f *SearchFlags) readOversleep(cmd *cobra.Command) (err error) {
	if text := os.Getenv(oversleepVariable); text != "" && f.Oversleep && !cmd.Flags().Changed("oversleep") {
		if f.Oversleep, err = strconv.ParseBool(text); err != nil {
			return cli.Usage("%s=%q: want true or false", oversleepVariable, text)
		}
	}
	f.Oversleep = f.Oversleep && f.In.Pkg != nil
	return nil
}

// Read looks at what no flag shows by itself. Without --seeds it takes the first so many; 0 leaves that to the
// scenarios.
func (f *SearchFlags) Read(cmd *cobra.Command, seeds int) error {
	if err := f.readLocks(); err != nil {
		return err
	}
	if f.Seeds.Len() == 1 && f.Seeds.At(0) > 0 && f.Seeds.At(0)%10 == 0 { // a round number is probably meant as a count
		fmt.Fprintf(cmd.ErrOrStderr(), "note: --seeds %s is one seed; for %[1]s seeds write --seeds 1-%[1]s\n", f.Seeds)
	}
	if seeds > 0 && len(f.Seeds) == 0 {
		f.Seeds = scenarios.SeedsUpTo(seeds)
	}
	if cmd.Flags().Changed("budget") && f.Budget <= 0 {
		return cli.Usage("--budget %v: want a positive duration, such as 30s", f.Budget)
	}
	if f.In.Pkg != nil && cmd.Flags().Changed("transport") && f.Transport == runner.Direct {
		return cli.Usage("--transport direct: a lock of --in uses its real client, which needs wire; leave the flag out")
	}
	if f.Queue != "" && cmd.Flags().Changed("jobs") {
		return cli.Usage("--jobs cannot be used with --queue: \"picklock work\" has it")
	}
	if err := cmp.Or(f.readOversleep(cmd), f.readJobs()); err != nil {
		return err
	}
	return f.shareOut(cmd.ErrOrStderr())
}

// readJobs makes the workers of this machine.
func (f *SearchFlags) readJobs() (err error) {
	const mostJobs = 1024
	if f.jobs < 1 || f.jobs > mostJobs {
		return cli.Usage("--jobs %d: want a number from 1 to %d", f.jobs, mostJobs)
	}
	f.Workers, err = f.In.workers(f.jobs)
	return err
}

// OneLock is the one lock to test.
func (f *SearchFlags) OneLock() (string, error) {
	switch {
	case len(f.Locks) == 1:
		return f.Locks[0], nil
	case f.In.Pkg != nil:
		return "", cli.Usage("want one lock, and %s has %s; name one with --impl", f.In.Pkg.Name, strings.Join(f.Locks, ", "))
	}
	if len(f.Locks) == 0 {
		return "", cli.Usage("name the lock, as in --impl redis/getset")
	}
	return "", cli.Usage("want one lock, such as --impl redis/getset, not %d", len(f.Locks))
}

// Enough is closed when the budget is spent. It is nil, and so never closed, without a budget.
func (f *SearchFlags) Enough(ctx context.Context) (<-chan struct{}, context.CancelFunc) {
	if f.Budget <= 0 {
		return nil, func() {}
	}
	spent, cancel := f.In.withinBudget(ctx)
	return spent.Done(), cancel
}

// Left is the rest of the budget, once Enough has been called; 0 without a budget.
func (f *SearchFlags) Left() time.Duration {
	return min(max(f.Budget-time.Since(f.In.compiled), 1), f.Budget)
}

// LookUp looks up the names of locks, so that a wrong one is reported before anything runs, and writes them as the
// catalogue does.
func (in *LockSource) LookUp(names []string) ([]string, error) {
	if in.Pkg != nil {
		names = in.Pkg.Choose(names)
	}
	var known []string
	for _, name := range names {
		entry, err := in.Locks.Catalogue().Lookup(strings.TrimSpace(name))
		if err != nil {
			return nil, cli.Usage("--impl: %w", err)
		}
		if slices.Contains(known, entry.Name) {
			return nil, cli.Usage("--impl: %s is named twice", entry.Name)
		}
		known = append(known, entry.Name)
	}
	in.chosen = slices.DeleteFunc(slices.Clone(in.Described()), func(d campaign.Description) bool {
		return !slices.Contains(known, d.Name)
	})
	return known, nil
}
