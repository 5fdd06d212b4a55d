package main

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/disk"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// sweepCommand is "sweep" with its flags.
type sweepCommand struct {
	flags   searchFlags
	figures figureFlags
	vary    [][]scenarios.Variation
	find    string
}

// What a sweep takes by default, and the table that it writes.
const (
	sweepSeeds    = 10
	sweepScenario = "contention"
	findPlot      = "violated"
	sweepFile     = "sweep.csv"
)

// sweepLocks are compared where neither the scenario nor a flag names locks: on each server one that polls and one that
// is woken.
var sweepLocks = []string{"redis/setnx-px", "redis/pubsub", "zk/polling", "zk/fair-repaired"}

func newSweep(in *lockSource) *cobra.Command {
	s := &sweepCommand{flags: searchFlags{in: in}}
	cmd := &cobra.Command{
		Use:   "sweep [SCENARIO] --vary clients=2,4,8",
		Short: "Compare locks as clients, latency or a fault vary",
		Long: `Sweep runs several locks with the same seeds while a quantity grows. It compares
throughput, waits, handoffs, requests, wake-ups and fairness: in a table, in
plots, and in sweep.csv with one row for each run. Without a SCENARIO clients
contend for one lock without faults.

Quantities are clients=2,4,8 (further clients do what the last one does),
lease=1s,10s, latency=1ms,2ms..5ms (one-way message latency), and a fault
with ? for its number. It replaces the same fault of the scenario, or is added.
A semaphore also has permits=1,2,4, and a read-write lock readers=0%,50%,100%.
A second --vary runs all combinations, with plots for each of its values.

Sweep counts the runs with a violation, or with --find those that show one bug.
Violations do not change the exit code: it is 0, or 2 if a run failed.`,
		Example: `  picklock sweep --vary clients=2,4,8,16,32,64
  picklock sweep --vary clients=2,10 --vary latency=1ms,5ms --in ./mylock
  picklock sweep dead-record --find R1 --vary latency=1ms,2ms --seeds 1-400
  picklock sweep renewal --vary 'pause c1 for ? at 1s=500ms,1s,2s'
  picklock sweep zk-herd --vary clients=2,20,200 --seeds 1 --width 85mm`,
		Args: cobra.MaximumNArgs(1),
		RunE: s.run,
	}
	s.flags.register(cmd, fmt.Sprintf("`seeds` of each combination (default 1-%d)", sweepSeeds),
		"`locks` to compare, with commas (default those that the scenario names, or "+strings.Join(sweepLocks, ", ")+")",
		"output `directory` (default "+outputFolder+"/sweep/SCENARIO/QUANTITY)")
	s.flags.registerBudget(cmd)
	s.figures.register(cmd)
	parse(cmd, &s.find, "find", "count only runs that violate this `property` or show this bug pattern, such as R1",
		knownFinding)
	parse(cmd, &s.vary, "vary", "`quantity` to vary and its values, such as clients=2,4,8", s.another)
	return cmd
}

// knownFinding checks what a mechanism or a property is called.
func knownFinding(name string) (string, error) {
	if !mechanism.Known(name) && !checker.Property(name).Known() {
		return "", fmt.Errorf("want a property, or a bug such as R1; docs/verdicts.md and FAULTS.md have them")
	}
	return name, nil
}

// another reads one more quantity to vary.
func (s *sweepCommand) another(text string) ([][]scenarios.Variation, error) {
	values, err := scenarios.ParseVariations(text)
	if err != nil {
		return nil, err
	}
	for _, before := range s.vary {
		if before[0].Quantity == values[0].Quantity {
			return nil, fmt.Errorf("%s is varied twice; give all its values at once, with commas", values[0].Quantity)
		}
	}
	return append(s.vary, values), nil
}

func (s *sweepCommand) run(cmd *cobra.Command, args []string) error {
	ctx := cmd.Context()
	sweep, err := s.sweep(cmd, append(args, sweepScenario)[0])
	if err != nil {
		return err
	}
	folder, err := outFolder(cmd, filepath.Join(outputFolder, "sweep", sweep.Entrants[0].Scenario.Name))
	if err != nil {
		return err
	}
	table, err := disk.NewSpool()
	if err != nil {
		return internal(err)
	}
	defer table.Close()
	enough, cancel := s.flags.enough(ctx)
	defer cancel()
	sweep.Enough = enough
	p := newProgress(cmd.ErrOrStderr(), "sweeping")
	ran, all := 0, 0
	sweep.Progress = func(done, total int) {
		ran, all = done, total
		p.runs(done, total)
	}
	totals := &chart.SweepTotals{Table: table}
	err = sweep.Each(ctx, func(run measure.SweepRun) error {
		if err := totals.Add(run); err != nil {
			return internal(err)
		}
		return nil
	})
	p.end()
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return &exitError{exitUnknown, fmt.Sprintf("interrupted after %d of %s; nothing was written", ran,
			quantity.Plural(all, "run"))}
	case ran == 0:
		return &exitError{exitNothingRan, "the budget ended before any run finished; nothing was written"}
	}
	out := cmd.OutOrStdout()
	if ran < all {
		fmt.Fprintf(out, "the budget ended after %d of %s\n\n", ran, quantity.Plural(all, "run"))
	}
	if !cmd.Flags().Changed("out") {
		folder = s.ownFolder(folder, table)
	}
	workload := filepath.Join(folder, scenarios.ScenarioFile)
	if err := disk.ReplaceText(workload, string(sweep.Entrants[0].Scenario.YAML())); err != nil {
		return internal(err)
	}
	return s.write(out, folder, totals, table)
}

// sweep reads the flags and loads the scenario, for each lock the one that is for its server.
func (s *sweepCommand) sweep(cmd *cobra.Command, word string) (*campaign.Sweep, error) {
	if err := s.flags.read(cmd, sweepSeeds); err != nil {
		return nil, err
	}
	if len(s.vary) == 0 {
		return nil, usage("--vary: want a quantity and its values, such as clients=2,4,8")
	}
	locks := s.flags.locks
	if len(locks) == 0 && word != sweepScenario {
		scenario, err := s.flags.in.loadScenario(word)
		if err != nil {
			return nil, err
		}
		for _, e := range scenario.Implementations {
			locks = append(locks, e.Implementation)
		}
		if len(locks) == 0 {
			return nil, usage("--impl: scenario %s names no lock; name some", scenario.Name)
		}
	} else if len(locks) == 0 {
		locks = sweepLocks
	}
	sweep := &campaign.Sweep{
		Variations: s.vary, Seeds: s.flags.seeds, Transport: s.flags.transport, Workers: s.flags.workers,
		Find: s.find, Locks: s.flags.in.locks,
	}
	for _, lock := range locks {
		scenario, err := s.flags.in.scenarioFor(word, lock)
		if err != nil {
			return nil, err
		}
		sweep.Entrants = append(sweep.Entrants, campaign.Entrant{Scenario: scenario, Implementation: lock})
	}
	return sweep, nil
}

// ownFolder is a folder for this sweep: its quantities name it, and a number if another sweep has that name already.
func (s *sweepCommand) ownFolder(base string, table *disk.Spool) string {
	var quantities []string
	for _, values := range s.vary {
		quantities = append(quantities, fileName(string(values[0].Quantity)))
	}
	base = filepath.Join(base, strings.Join(quantities, "-"))
	for n, folder := 2, base; ; n++ {
		if !table.Conflicts(filepath.Join(folder, sweepFile)) {
			return folder
		}
		folder = fmt.Sprintf("%s-%d", base, n)
	}
}

// write writes table and plots. Where several quantities were varied and there are several locks, each value of the
// others has a folder of plots.
func (s *sweepCommand) write(out io.Writer, folder string, totals *chart.SweepTotals, table *disk.Spool) error {
	failed := totals.WriteText(out)
	fmt.Fprintln(out)
	summary := disk.File{Name: index.SummaryFile, Write: totals.WriteSummary}
	if err := disk.Replace(folder, disk.File{Name: sweepFile, Write: table.CopyTo}, summary); err != nil {
		return internal(fmt.Errorf("cannot write the table %s: %w", filepath.Join(folder, sweepFile), err))
	}
	kinds := chart.SweepKinds()
	if s.find != "" { // the figure that was asked for comes first
		kinds = append([]string{findPlot}, slices.DeleteFunc(kinds, func(kind string) bool { return kind == findPlot })...)
	}
	for besides, part := range totals.Parts {
		_, err := s.figures.draw(out, filepath.Join(folder, fileName(besides)), kinds, part.Draw)
		if err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "\nwritten to %s:\n  %s (one row per run), %s (this table), %s,\n"+
		"  and each plot as .svg, .png, .pdf and .csv\n", folder, sweepFile, index.SummaryFile, scenarios.ScenarioFile)
	if s.find != "" {
		fmt.Fprintf(out, "the plot for --find %s is %q\n", s.find, findPlot)
	}
	if failed != nil {
		return &exitError{exitUnknown, fmt.Sprintf("a run failed: %s, %s, seed %d: %s", failed.Implementation,
			failed.Varied(), failed.Seed, failed.Error)}
	}
	return nil
}
