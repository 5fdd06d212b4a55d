package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func newMerge(in *source.LockSource) *cobra.Command {
	r := &reporter{in: in}
	cmd := &cobra.Command{
		Use:   "merge DIR...",
		Short: "Combine the results of sharded runs",
		Long: `Merge combines the results of "picklock run --shard" into the result that one
machine would have reported. Each DIR is the --out directory of such a run; all
shards must be present. If the shards ran with --in, give it here too.

Given one unsharded run, it reports that run again, for example in another
format or against another baseline.

` + cli.ExitHelp,
		Example: `  picklock merge picklock-out
  picklock merge part-1 part-2 part-3 --result-format text,junit=junit.xml`,
		RunE: r.merge,
	}
	r.register(cmd)
	cmd.Flags().String("out", cli.OutputFolder, "`directory` for counterexamples and the merged result")
	return cmd
}

func (r *reporter) merge(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return cli.Usage("want the output directories of the shards, such as %s", cli.OutputFolder)
	}
	if err := r.read(cmd); err != nil {
		return err
	}
	var journals []*campaign.Journal
	for _, dir := range args {
		found, err := campaign.FindJournals(dir)
		if err != nil {
			return err
		}
		journals = append(journals, found...)
	}
	merged, err := campaign.Merge(journals...)
	if err != nil {
		return err
	}
	c, err := merged.Campaign()
	if err != nil {
		return err
	}
	c.Locks = r.in.Locks
	o := r.options(cmd, c, save.NewProgress(cmd.ErrOrStderr(), "merging"))
	besides, complete := shardResults(journals)
	o.Besides = besides
	if o.Rows, err = o.Campaign.Judge(complete); err != nil {
		return fmt.Errorf("%s: %w; a campaign that ran with --in needs it here too", merged.Dir(), err)
	}
	build := r.in.Build()
	if i := slices.IndexFunc(journals, func(j *campaign.Journal) bool { return j.Build() != build }); i >= 0 {
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", journals[i].Dir()+" was recorded by another build; reporting its results")
	}
	return r.runGate(cmd, o)
}

// shardResults reads what journals lack from the result files next to them: the regression cases and failed tests,
// and whether every shard ran to its end or to its budget. A shard without a readable result is incomplete.
func shardResults(journals []*campaign.Journal) (others []ci.Row, complete bool) {
	complete = true
	for _, j := range journals {
		result, err := readResult(j.Dir())
		if err != nil {
			complete = false
			continue
		}
		complete = complete && result.Complete && result.LeftOut == result.OutOfBudget()+result.NotChecked()
		for _, row := range summary.BesidesOf(result) {
			same := func(other ci.Row) bool {
				return other.File == row.File && other.Implementation == row.Implementation && other.Passed == row.Passed
			}
			if !slices.ContainsFunc(others, same) {
				others = append(others, row)
			}
		}
	}
	return others, complete
}
