package main

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// runCommand is "run" with its flags.
type runCommand struct {
	reporter
	flags        source.SearchFlags
	twice        bool
	strategy     string
	pinned       string // folder of replay files
	next         bool   // take seeds that no such run had before
	mostFailures int
}

func newRun(in *source.LockSource) *cobra.Command {
	r := &runCommand{reporter: reporter{in: in}, flags: source.SearchFlags{In: in}}
	cmd := &cobra.Command{
		Use:   "run [SCENARIO...]",
		Short: "Run scenarios and check the results",
		Long: `Run tests each scenario against its locks with many seeds, for CI. It fails if
there is an unexpected violation or a known bug is missed. A SCENARIO is a name
from "picklock list" or a YAML file. The default is every built-in scenario, or
with --in the suite for that package's locks.

Regression cases run first: the replay files and scripts below the directory
"scenarios". After fixing a bug, change "violated" to "holds" in its file.

A failing run ranks its defects, each with a fix, a counterexample and an HTML
report. A row is one lock in one scenario. The first unexpected violation of up
to five rows is saved too, and the first seed of some expected bugs; --keep
saves more.

A --budget that ends before the default seeds makes the result unknown. With
--in, what is left after them goes to further seeds.

--resume continues an interrupted or killed run. To use several machines, run
--shard on each and then "picklock merge", or use --queue.

` + cli.ExitHelp,
		Example: `  picklock run
  picklock run --in ./mylock --seeds 1-1000
  picklock run dead-record ./mine.yaml --seeds 1-500
  picklock run --impl redis/getset-repaired --transport wire
  picklock run --result-format text,junit=junit.xml --budget 5m`,
		RunE: r.run,
	}
	r.flags.Next, in.OnFailedTests = &r.next, r.tellFailedTests
	r.flags.Register(cmd, "`seeds` to run, such as 1-500 or 7,9, or next: 1000 that earlier runs have not "+
		"used (default as many as each scenario needs)",
		"`locks` to test, with commas (default those that the scenario names)",
		"output `directory`, also for --resume (default "+cli.OutputFolder+")")
	r.flags.RegisterTransport(cmd)
	r.flags.RegisterBudget(cmd)
	r.flags.RegisterQueue(cmd)
	r.flags.RegisterOversleep(cmd)
	flags := cmd.Flags()
	r.register(cmd)
	cli.Parse(cmd, &r.shard, "shard", "run one `part` of the seeds, such as 1/4", campaign.ParseShard)
	cli.Parse(cmd, &r.strategy, "strategy", "`strategy` for all seeds: "+strings.Join(strategy.Names(), ", ")+
		", "+strategy.Mixed+" (default the scenario's)",
		func(name string) (string, error) { return name, strategy.Check(name) })
	flags.BoolVar(&r.twice, "twice", false, "run every seed twice and compare")
	flags.BoolVar(&r.resume, "resume", false, "continue the run in the directory of --out")
	flags.IntVar(&r.mostFailures, "max-failures", 0, "stop after `N` rows have failed (default never)")
	cli.Parse(cmd, &r.keeping, "keep", "`runs` to save: unexpected (violations), first (also the first of "+
		"each row) or all (default unexpected; a single run is always saved)", parseKeeping)
	flags.StringVar(&r.pinned, "pinned", search.PinnedFolder, "`directory` of regression cases (\"\" = none)")
	return cmd
}

func (r *runCommand) run(cmd *cobra.Command, args []string) error {
	c, err := r.campaign(cmd, args)
	if err != nil {
		return err
	}
	cases, err := r.regressionCases(cmd, c.Implementations)
	if err != nil {
		return err
	}
	if c, err = r.attachJournal(cmd, args, c); err != nil {
		return err
	}
	defer c.Journal.Close()
	enough, cancel := r.flags.Enough(cmd.Context())
	defer cancel()
	bar := save.NewProgress(cmd.ErrOrStderr(), "running").Within(r.flags.Left()).Promptly(r.in.Pkg != nil)
	defer bar.End()
	c.MostFailures, c.Enough, c.NameDefects, c.Progress = r.mostFailures, enough, true, r.followRows(bar)
	c.TakeTurns = r.in.Pkg != nil && r.mostFailures == 0 // that limit counts the rows in their order

	o := r.options(cmd, c, bar)
	o.Besides, o.RegressionCases, o.Program = r.in.FailedTests(), cases, cmd.Flag("in").Value.String()
	// A campaign with a budget has no time to spare, and one that resumes has the same code.
	o.RetryFailures = r.flags.Budget == 0 && !r.resume && c.Seeds.Len() != 1
	if r.spendsBudget(args) {
		o.SpendUntil = time.Now().Add(r.flags.Left())
	}
	return r.runGate(cmd, o)
}

// spendsBudget reports whether the budget adds to the default seeds of the suite. Otherwise it only limits the run.
func (r *runCommand) spendsBudget(args []string) bool {
	return r.flags.Budget > 0 && r.in.Pkg != nil && len(args) == 0 && len(r.flags.Seeds) == 0 && !r.next &&
		r.shard.Whole() && !r.resume && r.flags.Queue == "" && r.newBaseline == ""
}

// campaign reads the flags and loads the scenarios.
func (r *runCommand) campaign(cmd *cobra.Command, args []string) (*campaign.Campaign, error) {
	stored := r.stored(cmd, args)
	if stored != nil {
		r.flags.Locks = stored.Implementations // the package's other locks may have other suites
	}
	err := r.flags.Read(cmd, 0)
	if err != nil {
		return nil, err
	}
	c := &campaign.Campaign{
		Seeds: r.flags.Seeds, Implementations: r.flags.Locks, Transport: r.flags.Transport, Strategy: r.strategy,
		Workers: r.flags.Workers, Twice: r.twice, Shard: r.shard, Clock: clockwork.NewRealClock(), Locks: r.in.Locks,
		Oversleep: r.flags.Oversleep, Brief: r.flags.Oversleep,
	}
	if cmd.Flags().Changed("max-failures") && r.mostFailures < 1 {
		return nil, cli.Usage("--max-failures %d: want a number above zero", r.mostFailures)
	}
	if stored != nil {
		c.Scenarios, c.Only = stored.Scenarios, stored.Only
	} else if len(args) == 0 && r.in.Pkg != nil {
		c.SetSuites(r.in.Described())
	} else if len(args) == 0 {
		c.Scenarios = scenarios.Library()
	}
	for _, word := range args {
		scenario, err := r.in.LoadScenario(word)
		if err != nil {
			return nil, err
		}
		c.Scenarios = append(c.Scenarios, scenario)
	}
	if len(args) > 0 {
		err = r.in.CheckFit(c)
	}
	return c, cmp.Or(r.read(cmd), err, r.flags.SetOptions(c))
}

// regressionCases reads the replay files and scripts of --pinned, without those of locks that are not chosen.
func (r *runCommand) regressionCases(cmd *cobra.Command, locks []string) (all []gate.RegressionCase, err error) {
	if r.pinned == "" {
		return nil, nil
	}
	if info, err := os.Stat(r.pinned); cmd.Flags().Changed("pinned") && (err != nil || !info.IsDir()) {
		return nil, cli.Usage("--pinned: there is no directory %s", r.pinned)
	}
	files, err := search.Pinned(r.pinned)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		c, err := r.in.Files().ReadCase(file)
		if err != nil {
			return nil, err
		}
		if len(locks) == 0 || slices.Contains(locks, c.Implementation) {
			all = append(all, gate.RegressionCase{Case: c, Command: r.in.Again("replay", file)})
		}
	}
	return all, nil
}

// followRows logs the rows that are finished, and keeps their result in the campaign's directory while it runs, so
// that "picklock serve" can show that too.
func (r *runCommand) followRows(bar *save.Progress) func(campaign.Progress) {
	var finished []*campaign.Row
	written := time.Time{}
	return func(now campaign.Progress) {
		if now.Finished != nil {
			bar.Row(now.Finished, r.verbose)
			finished = append(finished, now.Finished)
		}
		if time.Since(written) < time.Second {
			return
		}
		first := written.IsZero() // the index may still show the pass of an earlier campaign
		written = time.Now()
		partial := summary.Summary{
			Result: decide.Rows(finished, decide.Options{Partial: true}), Locks: r.in.Described(), Rerun: r.rerun,
			Timed: r.verbose,
		}
		partial.Defects, partial.Complete = nil, false // the defects have no counterexamples yet
		result := partial.Campaign()
		result.Seeds, result.AllSeeds = now.Done, now.All
		result.Now = &ci.Now{Speed: bar.Speed(now.Done), Workers: now.Workers, Violated: now.Violated}
		_ = r.keepResult(result, first) // the last one counts
	}
}
