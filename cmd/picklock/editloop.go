package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/recheck"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// tryLastFailures runs the seeds that failed the locks of --in last time. A campaign with a budget has no time to
// spare, and one that resumes has the same code, so these only compare their results.
func (r *runCommand) tryLastFailures(cmd *cobra.Command, c *campaign.Campaign, p *save.Progress) {
	for _, lock := range r.in.Described() {
		if !r.shard.Whole() || !slices.Contains(c.Implementations, lock.Name) {
			continue
		}
		memory, err := recheck.Open(r.out, cmd.Flag("in").Value.String(), lock.Name)
		note(cmd.ErrOrStderr(), err)
		if r.lastFailures = append(r.lastFailures, memory); r.flags.Budget == 0 && !r.resume && c.Seeds.Len() != 1 {
			memory.Try(cmd.Context(), c, func(result recheck.Result) {
				p.End()
				fmt.Fprintln(cmd.ErrOrStderr(), result)
			})
		}
	}
}

// rememberFailures keeps them for the next run, and returns those of the last that are gone.
func (r *reporter) rememberFailures(errOut io.Writer, rows []*campaign.Row, all []decide.Defect) []recheck.Result {
	var gone []recheck.Result
	for _, memory := range r.lastFailures {
		own, err := memory.Update(rows, all)
		note(errOut, err)
		gone = append(gone, own...)
	}
	return gone
}

// note prints an error that does not affect the result.
func note(errOut io.Writer, err error) {
	if err != nil {
		cli.WriteLine(errOut, "note: ", err.Error())
	}
}
