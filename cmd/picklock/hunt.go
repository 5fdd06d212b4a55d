package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jonboulle/clockwork"
	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// huntCommand is "hunt" with its flags.
type huntCommand struct {
	flags      source.SearchFlags
	shrinking  shrinkFlags
	property   string
	mechanism  string
	strategies []string
	noShrink   bool
	deviations int
	all        bool
	runs       string // output directory
	folder     string // for the run itself; "" = a directory below runs
}

// huntSeeds is how many seeds a hunt tries unless it is told otherwise.
const huntSeeds = 1000

func newHunt(in *source.LockSource) *cobra.Command {
	h := &huntCommand{flags: source.SearchFlags{In: in}, shrinking: shrinkFlags{in: in}}
	cmd := &cobra.Command{
		Use:   "hunt [SCENARIO] --impl LOCK | --in PACKAGE",
		Short: "Find a seed that breaks a lock, and shrink it",
		Long: `Hunt runs seeds until one violates a property. It shrinks that run, prints the
counterexample, and saves the replay file, history, trace and HTML report.

With --in it tests a lock that a package's test passes to picklock.Test. Without
a SCENARIO it then searches the whole suite.

With a SCENARIO, seeds rotate through the scheduling strategies.
--strategy exhaustive enumerates the schedules of a small scenario instead.

Exit codes:
  0   no violation was found
  1   a violation was found
  2   the lock was not exercised, the search was interrupted, or its budget
      ended before the default seeds of the suite`,
		Example: `  picklock hunt --in ./mylock
  picklock hunt dead-record --impl redis/getset
  picklock hunt late-release --in ./mylock --seeds 1-10000
  picklock hunt dead-record --impl redis/getset --find R1 --out found
  picklock hunt paused-holder --impl redis/getset --find R13 --budget 1m`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && cmd.Flags().Changed("in") {
				return nil
			}
			return cli.OneArgument("one scenario")(cmd, args)
		},
		RunE: h.run,
	}
	h.flags.Register(cmd, fmt.Sprintf("`seeds` to try, such as 1-500 (default 1-%d)", huntSeeds),
		"`lock` to test; see \"picklock list\"", "output `directory` (default "+cli.OutputFolder+"/SCENARIO/LOCK/seed-N)")
	h.flags.RegisterTransport(cmd)
	h.flags.RegisterBudget(cmd)
	h.flags.RegisterOversleep(cmd)
	h.flags.RegisterQueue(cmd)
	flags := cmd.Flags()
	flags.StringVar(&h.property, "property", "", "find only violations of this `property`, such as mutual-exclusion")
	flags.StringVar(&h.mechanism, "find", "", "find only this known `bug`, such as R1, or a property")
	cli.Parse(cmd, &h.strategies, "strategy", "`strategies` to rotate through: "+strings.Join(strategy.Names(), ", ")+
		"; or "+exhaustiveStrategy+" (default those that suit the scenario)", readStrategies)
	flags.BoolVar(&h.noShrink, "no-shrink", false, "report the run without shrinking it")
	flags.IntVar(&h.deviations, "deviations", 0, "limit an exhaustive search to `N` deviations from the fastest schedule")
	flags.BoolVar(&h.all, "all", false, "continue an exhaustive search and count all violations")
	h.shrinking.register(cmd)
	return cmd
}

// readStrategies reads strategies with commas between them.
func readStrategies(text string) ([]string, error) {
	names := strings.Split(text, ",")
	for _, name := range names {
		if err := strategy.Check(name); err != nil && text != exhaustiveStrategy {
			return nil, fmt.Errorf("%w, or %s alone", err, exhaustiveStrategy)
		}
	}
	return names, nil
}

func (h *huntCommand) run(cmd *cobra.Command, args []string) error {
	if err := h.checkExhaustive(cmd); err != nil {
		return err
	}
	c, err := h.campaign(cmd, args)
	if err != nil {
		return err
	}
	if err := h.flags.SetOptions(c); err != nil {
		return err
	}
	if h.isExhaustive() {
		return h.exhaust(cmd, c)
	}
	enough, cancel := h.flags.Enough(cmd.Context())
	defer cancel()
	p := save.NewProgress(cmd.ErrOrStderr(), "hunting").Within(h.flags.Left()).Promptly(h.flags.In.Pkg != nil)
	c.Enough, c.Progress, c.Clock = enough, p.Campaign, clockwork.NewRealClock()
	rows, err := c.Run(cmd.Context())
	p.End()
	if err != nil {
		return err
	}
	result := h.decide(rows, len(args) > 0 || cmd.Flags().Changed("seeds"))
	if h.flags.In.WriteCrash(cmd.OutOrStdout(), result.Crash) {
		return cli.Exit(cli.ExitViolation)
	}
	if len(args) > 0 {
		sayUntested(cmd.ErrOrStderr(), c, rows[0], result.Catch != nil)
	}
	if found := result.Catch; found != nil {
		if len(args) == 0 {
			fmt.Fprintf(cmd.OutOrStdout(), "%s breaks %s\n", found.Scenario.Name, found.Implementation)
		}
		return h.report(cmd, c, found)
	}
	ran, own := 0, 0
	for _, row := range rows {
		ran, own = ran+row.Ran, own+row.Seeds.Len()
	}
	if cmd.Context().Err() != nil {
		return cli.Fail(cli.ExitUnknown, fmt.Sprintf("interrupted after %d of %s, nothing found", ran,
			quantity.Plural(own, "seed")))
	}
	writeNotFound(cmd.OutOrStdout(), c, result.Rows, ran)
	if len(rows) > 1 {
		writeCampaignGaps(cmd.OutOrStdout(), result)
	}
	for _, line := range summary.Objections(result.Defects) {
		fmt.Fprintln(cmd.OutOrStdout(), line)
	}
	writeBesides(cmd.OutOrStdout(), h.flags.In.FailedTests())
	return cli.Exit(summary.ExitCode(result.Conclusion))
}

// sayUntested names the faults that no seed has injected, and what a fruitless hunt could not have found.
func sayUntested(out io.Writer, c *campaign.Campaign, row *campaign.Row, found bool) {
	for _, fault := range row.NeverInjected() {
		isSaid := func(r campaign.Reason) bool {
			return r.Kind == campaign.KindUntested && strings.Contains(r.Text, fault)
		}
		if found || !slices.ContainsFunc(row.Judgement.Reasons, isSaid) {
			cli.WriteLine(out, "note: ", fmt.Sprintf("%q was never injected; check its trigger", fault))
		}
	}
	lock, _ := c.Locks.Lookup(row.Implementation) // the hunt has run it
	for _, wanted := range c.Until {
		why := campaign.Unmeasurable(row.Scenario, lock, cmp.Or(wanted.Mechanism, string(wanted.Property)))
		if why != "" && !found {
			cli.WriteLine(out, "note: ", why)
		}
	}
}

// notHunted are the kinds of reasons that a hunt lists, and does not fail for: it fails for its catch.
var notHunted = []campaign.Kind{campaign.KindViolated, campaign.KindLeak}

// decide tolerates what the hunt is not for.
func (h *huntCommand) decide(rows []*campaign.Row, ownSeeds bool) decide.Result {
	o := decide.Options{
		Locks: h.flags.In.Described(), Besides: summary.ConcludeBesides(h.flags.In.FailedTests()),
		Tolerate: slices.Clone(notHunted), OwnSeeds: ownSeeds,
	}
	if h.property != "" || h.mechanism != "" {
		o.Tolerate = append(o.Tolerate, campaign.KindWarning)
	}
	return gate.Decide(rows, o)
}

// campaign reads the flags and loads the scenario, or the suite of --in.
func (h *huntCommand) campaign(cmd *cobra.Command, args []string) (*campaign.Campaign, error) {
	if err := h.flags.Read(cmd, huntSeeds); err != nil {
		return nil, err
	}
	if err := h.shrinking.check(); err != nil {
		return nil, err
	}
	lock, err := h.flags.OneLock()
	if err != nil {
		return nil, err
	}
	folder, err := cli.OutFolder(cmd, cli.OutputFolder)
	if err != nil {
		return nil, err
	}
	h.runs = folder
	if cmd.Flags().Changed("out") && cli.HoldsRuns(folder) {
		err = index.Check(folder)
	} else if cmd.Flags().Changed("out") {
		h.runs, h.folder, err = cli.OutputFolder, folder, cli.ClaimRun(cmd)(folder)
	}
	if err != nil {
		return nil, cli.Usage("--out: %w", err)
	}
	c := &campaign.Campaign{
		Implementations: []string{lock}, Seeds: h.flags.Seeds, Transport: h.flags.Transport, Workers: h.flags.Workers,
		Locks: h.flags.In.Locks, Oversleep: h.flags.Oversleep, Brief: h.flags.Oversleep,
	}
	if len(args) == 0 {
		for _, flag := range []string{"property", "find", "strategy"} {
			if cmd.Flags().Changed(flag) {
				return nil, cli.Usage("--%s needs a SCENARIO argument", flag)
			}
		}
		c.Until = []runner.Wanted{{}}
		c.Scenarios, err = h.flags.In.Suite("")
		return c, err
	}
	scenario, err := h.flags.In.LoadScenario(args[0])
	if err != nil {
		return nil, err
	}
	c.Scenarios, c.Strategies = []*scenarios.Scenario{scenario}, h.strategies
	if len(c.Strategies) == 0 {
		c.Strategies = campaign.Portfolio(scenario, lock)
	}
	if c.Until, err = campaign.Prey(scenario, lock, h.property, h.mechanism); err != nil {
		return nil, err
	}
	supplied := slices.ContainsFunc(h.flags.In.Described(), func(d campaign.Description) bool { return d.Name == lock })
	if supplied && mechanism.Known(h.mechanism) && (scenario.Server != scenarios.RedisMachine || scenario.Servers > 1) {
		return nil, cli.Usage("--find %s: your own lock gets bug patterns only on one Redis server; use --property, or "+
			"\"picklock run\" for the names of its defects", h.mechanism)
	}
	return c, runner.Check(runner.Setup{Scenario: scenario, Implementation: lock, Locks: c.Locks, Seed: 1})
}

// writeNotFound says that the seeds do not show what the hunt is for, what else they show, and of one scenario how near
// they came to where locks break, so that nobody takes a search that never came there for a pass.
func writeNotFound(out io.Writer, c *campaign.Campaign, rows []*campaign.Row, ran int) {
	with := quantity.Plural(len(rows), "scenario")
	if len(rows) == 1 {
		with = rows[0].Scenario.Name
	}
	var wants, besides []string
	for _, w := range c.Until {
		wants = append(wants, cmp.Or(w.Mechanism, string(w.Property)))
	}
	what, end := "nothing found", ""
	for _, row := range rows {
		for _, reason := range row.Judgement.Reasons {
			if reason.Kind == campaign.KindWarning && len(reason.Defects) > 0 && end == "" {
				end = ", but a strict warning:"
			}
			if reason.Kind == campaign.KindViolated && wants[0] != "" {
				what, end = strings.Join(wants, ", ")+" not found", ", but other violations:"
			}
			matters := reason.Conclusion != campaign.AsExpected || slices.Contains(notHunted, reason.Kind)
			if text := reason.Text; len(rows) == 1 {
				besides = append(besides, text)
			} else if matters && row.Ran > 0 && reason.Kind != campaign.KindEndedEarly {
				besides = append(besides, row.Scenario.Name+": "+text)
			}
		}
	}
	fmt.Fprintf(out, "%s in %s of %s with %s%s\n", what, quantity.Plural(ran, "seed"), rows[0].Implementation, with, end)
	for _, text := range besides {
		cli.WriteLine(out, "  ", text)
	}
	for i, seeds := range rows[0].Marks {
		if len(rows) == 1 {
			fmt.Fprintf(out, "  %s: in %d of %s\n", strategy.AllMarks()[i], seeds, quantity.Plural(ran, "seed"))
		}
	}
}

// report runs the seed that was found again and explains it.
func (h *huntCommand) report(cmd *cobra.Command, c *campaign.Campaign, row *campaign.Row) error {
	out, catch := cmd.OutOrStdout(), row.Catch
	place := cli.SeedPlace(row.Scenario.Name, row.Implementation, catch.Seed)
	found, err := cli.UntilSoonAfterInterrupt(cmd.Context(), func() (artifact.Finding, error) {
		return artifact.Reproduce(row, c.Until...)
	})
	if err != nil && cmd.Context().Err() != nil {
		return cli.Fail(cli.ExitViolation, fmt.Sprintf("interrupted before the violation in seed %d of %s was saved",
			catch.Seed, row.Scenario.Name))
	}
	if err != nil && !errors.Is(err, artifact.ErrNotReproduced) {
		return cli.Internal(fmt.Errorf("seed %d failed, but %w", catch.Seed, err))
	}
	if found.Nondeterministic {
		fmt.Fprintf(out, "seed %d failed, and ran differently when it was run again\n", catch.Seed)
	}
	if err != nil || found.Nondeterministic && h.flags.In.Pkg == nil { // a user's violation counts even so
		showDivergence(out, found.Setup, filepath.Join(h.runs, reports.FreePlace(h.runs, place)))
		return cli.Exit(cli.ExitNotDeterministic)
	}
	fmt.Fprintf(out, "found in seed %d, after %s\n", catch.Seed, quantity.Plural(row.Ran, "seed"))
	if n := row.Failures.Seeds; n > 0 {
		fmt.Fprintf(out, "%s before it could not be finished\n", quantity.Plural(n, "seed"))
	}
	return h.explain(cmd, place, found)
}

// explain writes the folder of the run that was found, shrinks it and tells the story. Without --out the folder has its
// place among all runs.
func (h *huntCommand) explain(cmd *cobra.Command, place string, found artifact.Finding) error {
	if h.folder == "" {
		place = outdir.Free(place, func(place string) error { return cli.ClaimRun(cmd)(filepath.Join(h.runs, place)) })
	}
	folder := cmp.Or(h.folder, filepath.Join(h.runs, place))
	run := found.Run()
	indexed := h.runs
	if h.folder != "" {
		indexed = ""
	}
	origin := originOf(h.flags.In, folder, indexed)
	origin.Shrunk = !h.noShrink
	err := save.WriteRun(folder, run, origin)
	if err == nil && h.folder == "" {
		err = save.Publish(h.runs, place)
	}
	if err != nil {
		return cli.Internal(err)
	}
	if h.noShrink {
		writeCounterexample(h.flags.In, cmd.OutOrStdout(), run, folder)
		return cli.Exit(cli.ExitViolation)
	}
	shrunk := filepath.Join(folder, cli.ShrunkFolder)
	result := h.shrinking.shrink(cmd, found.Shrink(), folder, shrunk, indexed)
	_, missing := os.Stat(filepath.Join(shrunk, cli.ReportFile))
	if missing != nil { // its link would lead nowhere
		origin.Shrunk = false
		return cmp.Or(result, save.WriteRun(folder, run, origin))
	}
	return result
}

// writeCounterexample prints a saved run's counterexample and where its files are.
func writeCounterexample(in *source.LockSource, out io.Writer, run reports.Run, folder string) {
	fmt.Fprintf(out, "\n%s\n", artifact.Text(run, save.TerminalWidth(out)))
	cli.WriteLine(out, "written to ", folder)
	writePagePaths(out, folder)
	fmt.Fprintf(out, "run it again with: %s\n", in.Again("replay", folder))
}
