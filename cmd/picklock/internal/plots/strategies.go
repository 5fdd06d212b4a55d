package plots

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// portfolio stands for the strategies that hunt rotates through.
const portfolio = "portfolio"

type strategiesCommand struct {
	locks, strategies []string
	ranges, most      int
}

// knownBug is one entry of a scenario's find.
type knownBug struct {
	scenario   *scenarios.Scenario
	lock, what string
}

// effort is the median cost of finding a bug. A range without it counts with its full length.
type effort struct {
	seeds, missed int
	time          time.Duration
}

// NewStrategies makes the command strategies.
func NewStrategies() *cobra.Command {
	s := &strategiesCommand{}
	cmd := &cobra.Command{
		Use:   "strategies [SCENARIO...]",
		Short: "Compare how many seeds each strategy needs to find known bugs",
		Long: `Strategies searches for each known bug of the scenarios with each strategy, in
several ranges of seeds. It prints the median number of seeds, and writes a plot
and a CSV file that also has the median time. A star marks a bug that was missed
in at least half of the ranges. "portfolio" rotates strategies as hunt does.`,
		Example: "  picklock strategies dead-record --strategy uniform,deadline --ranges 5",
		RunE:    s.run,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&s.locks, "impl", nil, "`locks` to search (default all)")
	flags.StringSliceVar(&s.strategies, "strategy", append(strategy.Names(), portfolio), "`strategies` to compare")
	flags.IntVar(&s.ranges, "ranges", 20, "search `N` ranges of seeds")
	flags.IntVar(&s.most, "range-size", 2000, "`N` seeds per range")
	flags.String("out", "", "output `directory` (default "+cli.OutputFolder+"/strategies)")
	return cmd
}

// bugs validates the flags and lists the bugs to search for.
func (s *strategiesCommand) bugs(args []string) (bugs []knownBug, err error) {
	if s.locks, err = new(source.LockSource).LookUp(s.locks); err != nil {
		return nil, err
	}
	for _, name := range s.strategies {
		if err := strategy.Check(name); err != nil && name != portfolio {
			return nil, cli.Usage("--strategy: %w, %s", err, portfolio)
		}
	}
	if s.ranges < 1 || s.most < 1 || len(s.strategies) == 0 {
		return nil, cli.Usage("want at least one strategy, and --ranges and --range-size above zero")
	}
	var all []*scenarios.Scenario
	if len(args) == 0 {
		all = scenarios.Library()
	}
	for _, word := range args {
		scenario, err := scenarios.Load(word)
		if err != nil {
			return nil, err
		}
		all = append(all, scenario)
	}
	for _, scenario := range all {
		for _, e := range scenario.Implementations {
			for _, find := range e.Find {
				if len(s.locks) == 0 || slices.Contains(s.locks, e.Implementation) {
					bugs = append(bugs, knownBug{scenario, e.Implementation, find.What})
				}
			}
		}
	}
	if len(bugs) == 0 {
		return nil, cli.Fail(cli.ExitNothingRan, "nothing ran: the scenarios list no known bug of these locks")
	}
	return bugs, nil
}

func (s *strategiesCommand) run(cmd *cobra.Command, args []string) error {
	bugs, err := s.bugs(args)
	if err != nil {
		return err
	}
	folder, err := cli.ResultFolder(cmd, filepath.Join(cli.OutputFolder, "strategies"), figureKind("strategies").Check)
	if err != nil {
		return err
	}
	curves := &chart.Curves{
		Title: "Seeds needed by each strategy", XLabel: "seeds", YLabel: "known bugs found",
		Caption: fmt.Sprintf("%s; medians of %s of seeds.", quantity.Plural(len(bugs), "known bug"),
			quantity.Plural(s.ranges, "range")),
		Table: [][]string{{
			"scenario", "implementation", "find", "strategy", "ranges", "missed", "median_seeds", "median_time_s",
		}},
	}
	header, rows := []string{"SCENARIO", "LOCK", "FIND"}, make([][]string, len(bugs))
	for i, bug := range bugs {
		rows[i] = []string{bug.scenario.Name, bug.lock, bug.what}
	}
	p := save.NewProgress(cmd.ErrOrStderr(), "searching")
	for k, name := range s.strategies {
		var found []int
		for i, bug := range bugs {
			p.Count(k*len(bugs)+i, len(s.strategies)*len(bugs), "measurement")
			e, err := s.measure(cmd, bug, name)
			if err != nil {
				p.End()
				return err
			}
			mark := "*"
			if 2*e.missed < s.ranges {
				mark, found = "", append(found, e.seeds)
			}
			rows[i] = append(rows[i], fmt.Sprint(mark, e.seeds))
			curves.Table = append(curves.Table, []string{
				bug.scenario.Name, bug.lock, bug.what, name, fmt.Sprint(s.ranges), fmt.Sprint(e.missed), fmt.Sprint(e.seeds),
				quantity.Decimal(e.time, 6),
			})
		}
		slices.Sort(found)
		for n, seeds := range slices.Concat([]int{1}, found, []int{s.most}) {
			curves.Add(name, float64(seeds), float64(min(n, len(found))))
		}
		header = append(header, strings.ToUpper(name))
	}
	p.End()
	table.Text(cmd.OutOrStdout(), header, rows)
	return (&figureFlags{cmd: cmd}).write(cmd.OutOrStdout(), folder, "strategies", curves.Figure, nil)
}

// measure searches for a bug with one strategy in every range.
func (s *strategiesCommand) measure(cmd *cobra.Command, bug knownBug, name string) (e effort, err error) {
	rotation, wanted := []string{name}, runner.Wanted{Property: checker.Property(bug.what)}
	if name == portfolio {
		rotation = campaign.Portfolio(bug.scenario, bug.lock)
	}
	if mechanism.Known(bug.what) {
		wanted = runner.Wanted{Mechanism: bug.what}
	}
	var seeds []int
	var times []time.Duration
	for k := range s.ranges {
		start, ran, found := time.Now(), 0, false
		for ; ran < s.most && !found; ran++ {
			seed := uint64(k*s.most + ran + 1)
			outcome, err := runner.Finish(new(testing.T), runner.Setup{
				Scenario: bug.scenario, Implementation: bug.lock, Seed: seed, Strategy: rotation[ran%len(rotation)],
			})
			if err != nil {
				return e, cli.Internal(fmt.Errorf("%s with %s, seed %d: %w", bug.scenario.Name, bug.lock, seed, err))
			} else if err := cli.Interrupted(cmd); err != nil {
				return e, err
			}
			_, found = outcome.Find(wanted)
		}
		if seeds, times = append(seeds, ran), append(times, time.Since(start)); !found {
			e.missed++
		}
	}
	slices.Sort(seeds)
	slices.Sort(times)
	e.seeds, e.time = seeds[s.ranges/2], times[s.ranges/2]
	return e, nil
}
