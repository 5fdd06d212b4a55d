// Package compare is the command that gives every lock the same workload and the same faults, and makes one table of
// what happened. Package anomaly has the check behind its cells.
package compare

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const defaultSeeds = 10

const help = `Compare gives each lock the same workload and the same faults, and prints one
table of what happened. It excuses nothing. A cell counts the runs with

  overlap   two clients relied on the lock at once
  stale     the resource accepted a write of an earlier holder after one of a
            later holder; it checks fencing tokens where the lock has them
  stuck     after the faults, a client waited in vain while nobody held the lock

A run counts only if its fault hit a contended lock. Each bad cell has a
counterexample that "picklock replay" repeats.

Each column is a scenario. Name some to run only those, or print one with
"picklock list compare/pause", change it, and pass the file.

The exit code is 0 whatever the locks do.`

type command struct {
	flags source.SearchFlags
	plots bool
}

// New makes the command compare.
func New(in *source.LockSource) *cobra.Command {
	c := &command{flags: source.SearchFlags{In: in, Compares: true}}
	cmd := &cobra.Command{
		Use:   "compare [FAULT|FILE]...",
		Short: "Show which lock survives which fault, and plot their contention",
		Long:  help,
		Example: `  picklock compare
  picklock compare pause failover --impl redis/setnx-px,redis/locker
  picklock compare --in ./mylock --impl TestMyLock,redis/locker
  picklock compare long-pause.yaml --seeds 1-100 --plots=false`,
		RunE: c.run,
	}
	c.flags.Register(cmd, fmt.Sprintf("`seeds` of each cell (default 1-%d)", defaultSeeds),
		"`locks` to compare, with commas (default all built-in ones, or all of --in)",
		"output `directory` (default "+cli.OutputFolder+"/compare)")
	cmd.Flags().Lookup("transport").Hidden = true
	cmd.Flags().BoolVar(&c.plots, "plots", true, "also measure and plot contention and overload")
	return cmd
}

func (c *command) run(cmd *cobra.Command, args []string) error {
	if cmd.Flags().Changed("transport") {
		return cli.Usage("--transport: compare runs each lock with its real client; leave the flag out")
	}
	if err := c.flags.Read(cmd, defaultSeeds); err != nil {
		return err
	}
	folder, err := cli.OutFolder(cmd, filepath.Join(cli.OutputFolder, "compare"))
	if err != nil {
		return err
	}
	t, err := c.plan(cmd, args)
	if err != nil {
		return err
	}
	if err := c.fill(cmd, t); err != nil {
		return interrupted(cmd, err)
	}
	t.writeText(cmd.OutOrStdout(), save.TerminalWidth(cmd.OutOrStdout()))
	if err := c.saveCounterexamples(cmd, t, folder); err != nil {
		return interrupted(cmd, err)
	}
	var plots []plot
	if c.plots {
		if plots, err = c.drawPlots(cmd, t, folder); err != nil {
			return interrupted(cmd, err)
		}
	}
	if err := t.writeFiles(folder, plots); err != nil {
		return cli.Internal(err)
	}
	c.sayWritten(cmd.OutOrStdout(), t, folder)
	return nil
}

// fill makes the runs of all cells.
func (c *command) fill(cmd *cobra.Command, t *table) error {
	progress := save.NewProgress(cmd.ErrOrStderr(), "comparing")
	defer progress.End()
	t.runs = &campaign.Comparison{
		Locks: c.flags.In.Locks, Seeds: c.flags.Seeds, Workers: c.flags.Workers, Progress: progress.Runs,
	}
	cells := t.applicable()
	for _, cell := range cells {
		t.runs.Entrants = append(t.runs.Entrants, cell.entrant)
	}
	observed, err := t.runs.Run(cmd.Context())
	for i := range observed {
		cells[i].Observations = observed[i]
	}
	return err
}

func interrupted(cmd *cobra.Command, err error) error {
	if cmd.Context().Err() != nil {
		return cli.Fail(cli.ExitUnknown, "interrupted; the table and its page were not written")
	}
	return err
}
