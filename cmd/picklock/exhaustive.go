package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/exhaustive"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// exhaustiveStrategy is the value of --strategy that enumerates schedules instead of running seeds.
const exhaustiveStrategy = "exhaustive"

func (h *huntCommand) isExhaustive() bool { return slices.Contains(h.strategies, exhaustiveStrategy) }

// checkExhaustive refuses flags that do not apply to the chosen kind of search.
func (h *huntCommand) checkExhaustive(cmd *cobra.Command) error {
	flags, problem := []string{"deviations", "all"}, "needs"
	if h.isExhaustive() {
		flags, problem = []string{"seeds", "jobs", "queue"}, "cannot be used with"
	}
	if i := slices.IndexFunc(flags, cmd.Flags().Changed); i >= 0 {
		return cli.Usage("--%s %s --strategy %s", flags[i], problem, exhaustiveStrategy)
	}
	if h.deviations < 0 {
		return cli.Usage("--deviations %d: want zero or more", h.deviations)
	}
	return nil
}

// showExhaustive shows the share of sampled states that is explored. That grows too unevenly to predict the time left.
func showExhaustive(p *save.Progress, now exhaustive.Progress) {
	state := fmt.Sprintf("%d runs, %d states", now.Runs, now.States)
	switch {
	case now.Checked > 0:
		p.Show(p.Bar(float64(now.Checked)/float64(now.Checks)) +
			fmt.Sprintf("cross-check %d of %d", now.Checked, now.Checks))
	case now.Schedules > 0:
		p.Show(p.Bar(float64(now.Done)/float64(now.Schedules)) +
			fmt.Sprintf("%d of %d schedules with %s", now.Done, now.Schedules, quantity.Plural(now.Deviations, "deviation")))
	case now.Sampled > 0:
		share := float64(now.Covered) / float64(now.Sampled)
		p.Show(p.Bar(share) + fmt.Sprintf("%s, %d %% of a sample", state, int(100*share)))
	default:
		p.Show(state)
	}
}

// sayBounds says what a bounded search has left out.
func sayBounds(say func(format string, args ...any), r *exhaustive.Result) {
	say("deviations were chosen among %s; the lock's random numbers were not varied", r.Schedules)
	if r.Narrowed {
		say("of the scenario's ranges of durations, only the lower end was tried")
	}
	if r.NextRuns > 0 {
		say("--deviations %d takes %s", r.Deviations+1, quantity.Plural(r.Runs+r.NextRuns, "run"))
	}
}

// searchError makes a lock that hangs or kills its worker a violation, as in any hunt.
func searchError(cmd *cobra.Command, err error) error {
	if _, crashed := errors.AsType[*lockcode.Crash](err); crashed {
		err = cli.Fail(cli.ExitViolation, err.Error())
	}
	return cmp.Or(cli.Interrupted(cmd), err)
}

// exhaust searches the campaign's scenario exhaustively and reports the first violation.
func (h *huntCommand) exhaust(cmd *cobra.Command, c *campaign.Campaign) error {
	ctx, p := cmd.Context(), save.NewProgress(cmd.ErrOrStderr(), "searching")
	if h.flags.Budget > 0 {
		limited, cancel := context.WithTimeout(ctx, h.flags.Budget)
		defer cancel()
		ctx = limited
	}
	x := &exhaustive.Search{
		Scenario: c.Scenarios[0], Implementation: c.Implementations[0], Transport: c.Transport, All: h.all,
		Locks: c.Locks, PlainBuild: h.flags.In.Pkg != nil && !h.flags.In.Pkg.Clocks,
		Wanted:   runner.Wanted{Property: checker.Property(h.property), Mechanism: h.mechanism},
		Progress: func(now exhaustive.Progress) { showExhaustive(p, now) },
	}
	if cmd.Flags().Changed("deviations") {
		x.Bound = &h.deviations
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a simulation is fastest on one processor
	// The search looks at its context only between runs.
	r, err := cli.UntilSoonAfterInterrupt(cmd.Context(), func() (*exhaustive.Result, error) { return x.Run(ctx) })
	if p.End(); err != nil {
		return searchError(cmd, err)
	}
	for _, lock := range h.flags.In.Described() {
		if lock.Name == x.Implementation && lock.Draft != "" {
			r.Doubt = cmp.Or(r.Doubt, "a draft cannot pass: "+lock.Draft)
		}
	}
	return h.reportSearch(cmd, x, r)
}

// reportSearch says what an exhaustive search covered, or explains the violation that it found.
func (h *huntCommand) reportSearch(cmd *cobra.Command, x *exhaustive.Search, r *exhaustive.Result) (err error) {
	out := cmd.OutOrStdout()
	size := quantity.Plural(r.Runs, "run") + " and " + quantity.Plural(r.States, "state")
	if h.mechanism != "" {
		r.Properties += " by " + h.mechanism
	}
	say := func(format string, args ...any) { table.Wrap(out, "", "  ", fmt.Sprintf(format, args...)) }
	for _, fault := range r.Idle {
		if r.Found == nil && r.Doubt == "" {
			cli.WriteLine(cmd.ErrOrStderr(), "note: ", fmt.Sprintf("%q was never injected; check its trigger", fault))
		}
	}
	switch {
	case r.Complete():
		say("complete after %s: %s never violates %s in %s, with %s", size, h.flags.Named[0], r.Properties,
			x.Scenario.Name, r.Schedules)
		say("cross-check: random walks reached %d of these states, and no other", r.Walked)
		say("the lock's random backoff was not enumerated; only the cross-check varied it")
		return nil
	case r.Found == nil && r.Doubt != "":
		say("unknown after %s: %s", size, r.Doubt)
		if r.Deviations >= 0 {
			say("no violation with %s, among %s", exhaustive.AtMost(r.Deviations), r.Schedules)
		}
		return cli.Exit(cli.ExitUnknown)
	case r.Found == nil:
		say("not complete: no violation of %s in %s with %s", r.Properties, size, r.Bounded)
		sayBounds(say, r)
		return nil
	case r.Missed:
		say("found by the random cross-check, after %s without a violation", size)
	case h.all:
		say("found in %d of %s", r.Violations, size)
	default:
		say("found after %s", size)
	}
	found := artifact.Finding{Setup: *r.Found}
	err = found.Repeat(1, func(outcome *runner.Outcome) (runner.Choice, bool) { return outcome.Find(r.Wanted) })
	if errors.Is(err, artifact.ErrNotReproduced) {
		return cli.Fail(cli.ExitNotDeterministic, "the violation did not recur when its run was replayed")
	}
	if err != nil {
		return cli.Internal(err)
	}
	place := filepath.Join(x.Scenario.Name, cli.FileName(x.Implementation), "schedule")
	return h.explain(cmd, place, found)
}
