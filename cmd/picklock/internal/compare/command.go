// Package compare is the command that gives every lock the same workload and the same faults, and makes one table of
// what happened. Package anomaly has the check behind its cells.
package compare

import (
	"cmp"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
)

const defaultSeeds = 10

const help = `Compare gives each lock the same faults, at every moment of an acquire, a hold
and a release. It then searches the good cells with drawn cases, and prints one
table of what happened. It excuses nothing, and a holder stops only if its lock
tells it to. A cell is "ok", or says

  fenced    ok, but only the resource's token check stopped a late write
  gives up  ok, but without any fault the holder had to give up its work
  overlap   two clients relied on the lock at once
  stale     the resource accepted a write of an earlier holder after one of a
            later holder; it checks fencing tokens where the lock has them
  stuck     after the faults, a client waited in vain while nobody held the lock
  refused   the resource rejected the token of the rightful holder

A case that is bad without its fault does not count. Each bad result has a
counterexample that "picklock replay" repeats.

Name some columns to run only those. Or print one with "picklock list
compare/pause", change it, and pass the file. That works for a single case too,
such as compare/pause/after/waiter/acquire-1.

The exit code is 0 whatever the locks do.`

type command struct {
	flags source.SearchFlags
	plots bool
	lease time.Duration // 0 without --lease
}

// New makes the command compare.
func New(in *source.LockSource) *cobra.Command {
	c := &command{flags: source.SearchFlags{In: in, Compares: true}}
	cmd := &cobra.Command{
		Use:   "compare [FAULT|FILE]...",
		Short: "Show which lock survives which fault, and plot their contention",
		Long:  help,
		Example: `  picklock compare
  picklock compare pause,failover --impl redis/setnx-px,redis/locker
  picklock compare --in ./mylock --impl TestMyLock,redis/locker --lease 30s
  picklock compare long-pause.yaml --seeds 1-100 --plots=false`,
		RunE: c.run,
	}
	c.flags.Register(cmd,
		fmt.Sprintf("`seeds`; each draws %d cases for each good cell (default 1-%d)", drawsPerSeed, defaultSeeds),
		"`locks` to compare, with commas (default all built-in ones, or all of --in)",
		"output `directory` (default "+cli.OutputFolder+"/compare)")
	cmd.Flags().Lookup("transport").Hidden = true
	cli.Parse(cmd, &c.lease, "lease", "`lease` of every lock (default 10s, or what a lock of --in declares)", parseLease)
	cmd.Flags().BoolVar(&c.plots, "plots", true, "also measure and plot contention and overload")
	return cmd
}

func (c *command) run(cmd *cobra.Command, args []string) error {
	if cmd.Flags().Changed("transport") {
		return cli.Usage("--transport: compare runs each lock with its real client; leave the flag out")
	}
	if err := c.pointToLibraries(); err != nil {
		return err
	}
	if err := c.flags.Read(cmd, defaultSeeds); err != nil {
		return err
	}
	folder, err := cli.OutFolder(cmd, filepath.Join(cli.OutputFolder, "compare"))
	if err != nil {
		return err
	}
	t, err := c.plan(cmd, args)
	if err == nil {
		err = c.fill(cmd, t)
	}
	if err != nil {
		return interrupted(cmd, err, "the table was not finished, and nothing was written")
	}
	t.writeText(cmd.OutOrStdout(), save.TerminalWidth(cmd.OutOrStdout()))
	if err := c.write(cmd, t, folder); err != nil {
		return interrupted(cmd, err, folder+" has the table, but not all of its counterexamples and plots")
	}
	c.sayWritten(cmd.OutOrStdout(), t, folder)
	return nil
}

func (c *command) fill(cmd *cobra.Command, t *table) error {
	progress := save.NewProgress(cmd.ErrOrStderr(), "comparing")
	defer progress.End()
	return t.fill(cmd.Context(), func(begun, all int) { progress.Count(begun, all, "case group") })
}

// write begins with the table, and renews its page after each further part, also after one that has failed.
func (c *command) write(cmd *cobra.Command, t *table, folder string) error {
	if err := cmp.Or(t.writeFiles(folder), removeOutdated(folder)); err != nil {
		return cli.Internal(err)
	}
	err := c.saveCounterexamples(cmd, t, folder)
	err = cmp.Or(err, t.savePage(folder, nil))
	if err != nil || !c.plots {
		return err
	}
	plots, err := c.drawPlots(cmd, t, folder)
	return cmp.Or(err, t.savePage(folder, plots))
}

func interrupted(cmd *cobra.Command, err error, state string) error {
	if cmd.Context().Err() != nil {
		return cli.Fail(cli.ExitUnknown, "interrupted; "+state)
	}
	return err
}
