// Package compare is the command that gives every lock the same workload and the same faults, and makes one table of
// what happened. Package table fills it. This one has the flags, the counterexamples, the text and the files.
package compare

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/scenarios/table"
)

const helpBeforeLegend = `Compare gives each lock the same faults, at every moment of an acquire, a hold
and a release. It then searches the good cells with drawn cases. Porcupine
checks each history for mutual exclusion, and each overlap for linearizability.
Nothing is excused, and a holder stops only if its lock tells it to. The
terminal lists each lock's flaws, and the page adds plots. A cell says

`

const helpAfterLegend = `
Each flaw and bad result has a counterexample that "picklock replay" repeats.
An interrupt keeps the finished cells.

Name some columns to run only those. Or print one with "picklock list
compare/pause", change it, and pass the file. That works for a single case too,
such as compare/pause/after/waiter/acquire-1.

Each seed draws 10 cases for each good cell. A cell of the default table draws
only 1 for each seed, unless there are more than 10 seeds.

The exit code is 0 whatever the locks do.`

func help() string {
	var text strings.Builder
	text.WriteString(helpBeforeLegend)
	for _, r := range fullLegend {
		if r.Kind != "" || r == table.NoWorse || slices.Contains(table.GoodResults, r) {
			head := fmt.Sprintf("  %-13s  ", r.Name)
			terminal{out: &text}.wrap(head, strings.Repeat(" ", len(head)), strings.Fields(r.Meaning))
		}
	}
	return text.String() + helpAfterLegend
}

type command struct {
	flags source.SearchFlags
	plots bool
	lease time.Duration // 0 without --lease
	// addsLockers says that the user's locks are not named, and get the Lockers for comparison.
	addsLockers bool
}

// New makes the command compare.
func New(in *source.LockSource) *cobra.Command {
	c := &command{flags: source.SearchFlags{In: in, Compares: true}}
	cmd := &cobra.Command{
		Use:   "compare [FAULT|FILE]...",
		Short: "Show which lock survives which fault, and plot their contention",
		Long:  help(),
		Example: `  picklock compare --impl published
  picklock compare pause,failover --impl redis/setnx-px,redis/locker
  picklock compare --in ./mylock
  picklock compare long-pause.yaml --seeds 1-100 --plots=false`,
		RunE: c.run,
	}
	c.flags.Register(cmd,
		fmt.Sprintf("`seeds` of the enumerated and the drawn cases (default 1-%d)", table.DefaultSeeds),
		"`locks` to compare, with commas, or the families "+strings.Join(table.FamilyNames(), ", ")+
			" (default all built-in ones, or those of --in and the Locker of their server)",
		"output `directory` (default "+cli.OutputFolder+"/compare)")
	cli.Parse(cmd, &c.lease, "lease", "`lease` of every lock (default 10s, or that of the lock of --in)", table.ParseLease)
	cmd.Flags().BoolVar(&c.plots, "plots", true,
		"also measure and plot contention and overload; --plots=false does not")
	return cmd
}

func (c *command) run(cmd *cobra.Command, args []string) error {
	if err := c.pointToLibraries(); err != nil {
		return err
	}
	c.addsLockers = c.flags.In.Pkg != nil && len(c.flags.Locks) == 0
	c.flags.Locks = table.ExpandFamilies(c.flags.Locks)
	if err := c.flags.Read(cmd, table.DefaultSeeds); err != nil {
		return err
	}
	folder, err := cli.ResultFolder(cmd, filepath.Join(cli.OutputFolder, "compare"), checkFolder)
	if err != nil {
		return err
	}
	stage := &outdir.Stage{Dir: folder}
	defer stage.Close()
	t, err := c.plan(cmd, args)
	if err != nil {
		return interrupted(cmd, err, nothingFinished)
	}
	err = c.fill(cmd, t, stage)
	if err != nil && cmd.Context().Err() != nil {
		return writeFinishedCells(cmd, t, stage)
	} else if err != nil {
		return err
	}
	out := terminalOf(cmd)
	folder, err = c.write(cmd, t, stage)
	if err != nil {
		out.writeResult(t)
		return err
	}
	out.writeReplay(t, folder, func(dir string) string { return c.flags.In.Again("replay", dir) })
	out.writeResult(t)
	fmt.Fprintln(out.out)
	cli.WriteLine(out.out, "Open the page: ", filepath.Join(folder, pageFile))
	return nil
}

// plan makes the empty table.
func (c *command) plan(cmd *cobra.Command, columns []string) (*comparison, error) {
	in := c.flags.In
	empty, err := table.Plan(cmd.Context(), table.Request{
		Named: c.flags.Named, AddLockers: c.addsLockers, Columns: columns, Seeds: c.flags.Seeds, Lease: c.lease,
		Locks: in.Locks, UsersLocks: in.Described(), Workers: c.flags.Workers, CheckOptions: in.CheckOptions,
		Note: func(text string) { cli.WriteLine(cmd.ErrOrStderr(), "note: ", text) },
	})
	if err != nil {
		return nil, err
	}
	t := newComparison(empty)
	t.in = in
	// Node's code runs on one thread. The plain build of a Go lock cannot preempt it.
	if in.Pkg != nil && t.Rows[0].Lock.OfUser() && !guest.HasOneThread(in.Pkg.Name) {
		words := append([]string{cli.ProgramName(), "run", "--in", in.Pkg.Name}, in.Pkg.Flags...)
		t.preemptingCommand = visible.Shell(words...)
	}
	return t, nil
}

func terminalOf(cmd *cobra.Command) terminal {
	return terminal{out: cmd.OutOrStdout(), width: save.TerminalWidth(cmd.OutOrStdout())}
}

// fill prints each row as soon as it is complete. Its flaws come from its counterexamples.
func (c *command) fill(cmd *cobra.Command, t *comparison, counterexamples *outdir.Stage) error {
	out := terminalOf(cmd)
	out.paragraph(introduction, "")
	progress := save.NewProgress(cmd.ErrOrStderr(), "comparing")
	err := t.Fill(cmd.Context(), table.Listener{
		Progress: func(begun, all int) { progress.Count(begun, all, "case group") },
		Cell: func(r table.Row, c *table.Cell) error {
			progress.End()
			err := cmp.Or(t.explainCell(cmd, r, c, counterexamples), cmd.Context().Err())
			if err == nil && r.Lock.OfUser() && !r.Complete() {
				writeCell(cmd.ErrOrStderr(), t, c)
			}
			return err
		},
		Row: func(index int) error {
			out.writeRow(t, index)
			return nil
		},
	})
	progress.End()
	if err == nil {
		out.writeSummary(t)
	}
	return err
}

// write draws the plots, and publishes the table even if they have failed. It returns the directory.
func (c *command) write(cmd *cobra.Command, t *comparison, stage *outdir.Stage) (string, error) {
	draft, err := stage.Draft()
	if err != nil {
		return "", cli.Internal(err)
	}
	var plots []plot
	var undrawn error
	if c.plots {
		plots, undrawn = c.drawPlots(cmd, t, draft)
	}
	folder := tableKind.Destination(stage.Dir, undrawn == nil)
	err = t.publish(draft, folder, plots)
	if err != nil || undrawn == nil {
		return folder, err
	}
	state := folder + " has the table and its counterexamples, but not all plots"
	return folder, interrupted(cmd, fmt.Errorf("%w; %s", undrawn, state), state)
}

func interrupted(cmd *cobra.Command, err error, state string) error {
	if cmd.Context().Err() != nil {
		return cli.Fail(cli.ExitUnknown, "interrupted; "+state)
	}
	return err
}
