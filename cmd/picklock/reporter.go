package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/internal/explain/severity"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/defects"
	"github.com/picklock-dev/picklock/internal/harness/recheck"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// reporter reports the result of a campaign, for run and merge.
type reporter struct {
	in           *source.LockSource
	formatNames  []string
	formats      []ci.Format
	baselineFile string
	baseline     *campaign.Baseline
	newBaseline  string // file to write
	recording    bool
	records      passing.Records // beside the test of --in
	shard        campaign.Shard
	strict       []scenarios.Warning
	ownSeeds     bool // the campaign does not have the default ones
	verbose      bool
	keeping      string
	out          string // output directory
	shrinkBudget time.Duration
	failOn       severity.Level
	firstSeen    defects.FirstSeen
	lastFailures []*recheck.Memory
}

func (r *reporter) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringSliceVar(&r.formatNames, "result-format", ci.Formats()[:1],
		"output `formats`, such as text,junit=junit.xml: "+strings.Join(ci.Formats(), ", "))
	flags.StringVar(&r.baselineFile, "baseline", "", "`file` of accepted defects: each must occur, and no other")
	flags.StringVar(&r.newBaseline, "write-baseline", "", "accept this run's defects and write them to a `file`")
	flags.BoolVar(&r.recording, "record", false,
		"write the cases that pass beside the test of --in; they must then keep passing")
	flags.DurationVar(&r.shrinkBudget, "shrink-budget", search.ShrinkTimeCap,
		"`time` limit for shrinking the counterexamples of all defects; 0s for none")
	cli.Parse(cmd, &r.strict, "strict", "`warnings` that fail the run: all, or names with commas", scenarios.ParseWarnings)
	cli.Parse(cmd, &r.failOn, "fail-on", "`level` from which a defect fails the run: critical, high, medium or low "+
		"(default low)", severity.ParseLevel)
	flags.BoolVarP(&r.verbose, "verbose", "v", false,
		"add every row with its time, counts, signatures, and what a pass did not check")
}

// read validates the flags before anything runs.
func (r *reporter) read(cmd *cobra.Command) (err error) {
	if r.out, err = cli.OutFolder(cmd, cli.OutputFolder); err != nil {
		return err
	}
	if err := r.readFormats(); err != nil {
		return err
	}
	if err := r.readShrinkBudget(cmd); err != nil {
		return err
	}
	if level := os.Getenv(failOnVariable); level != "" && r.failOn == "" {
		if r.failOn, err = severity.ParseLevel(level); err != nil {
			return cli.Usage("%s: %w", failOnVariable, err)
		}
	}
	if err := r.readRecords(cmd); err != nil {
		return err
	}
	if r.newBaseline != "" {
		if err := disk.CheckFolder(filepath.Dir(r.newBaseline)); err != nil {
			return cli.Usage("--write-baseline: %w", err)
		}
		if _, err := os.Stat(r.newBaseline); err == nil && r.baselineFile == "" {
			r.baselineFile = r.newBaseline // keep the reasons that were written into it
		}
	}
	if r.baselineFile != "" {
		r.baseline, err = campaign.ReadBaselineFor(r.in.Locks, r.baselineFile)
	}
	return err
}

// failOnVariable is the default of --fail-on, as it is of the option in a test.
const failOnVariable = "PICKLOCK_FAILON"

// shrinkVariable is the default of --shrink-budget, as it is of the option in a test.
const shrinkVariable = "PICKLOCK_SHRINK"

func (r *reporter) readShrinkBudget(cmd *cobra.Command) (err error) {
	name, text := "--shrink-budget", r.shrinkBudget.String()
	if value := os.Getenv(shrinkVariable); value != "" && !cmd.Flags().Changed("shrink-budget") {
		name, text = shrinkVariable, value
		r.shrinkBudget, err = quantity.ParseDuration(value)
	}
	if err != nil || r.shrinkBudget < 0 {
		return cli.Usage("%s %s: want a duration, such as 10s", name, text)
	}
	return nil
}

func (r *reporter) readFormats() (err error) {
	if r.formats, err = ci.ParseFormats(r.formatNames); err != nil {
		return cli.Usage("--result-format %w", err)
	}
	return nil
}

// updateBaseline implements --write-baseline, and evaluates the rows under the new baseline.
func (r *reporter) updateBaseline(rows []*campaign.Row) error {
	if r.newBaseline == "" {
		return nil
	}
	updated := decide.Accepting(r.baseline, rows, r.deciding(),
		"recorded by picklock "+artifact.Version()+"; no reason given yet")
	err := passing.WriteFile(r.newBaseline, updated.String())
	if err == nil {
		r.baseline, err = campaign.ReadBaselineFor(r.in.Locks, r.newBaseline)
	}
	if err != nil {
		return cli.Internal(fmt.Errorf("--write-baseline: %w", err))
	}
	for _, row := range rows {
		row.Rejudge(r.baseline)
	}
	return nil
}

func (r *reporter) writeBaselineSummary(out io.Writer, rows []*campaign.Row) {
	if r.baseline == nil || len(r.baseline.Known) == 0 && len(r.baseline.Defects) > 0 {
		return
	}
	tried, occurred := 0, 0
	for _, row := range rows {
		for _, k := range row.Known {
			if row.Ran > 0 {
				tried++
			}
			if row.Shows(k.What) {
				occurred++
			}
		}
	}
	text := fmt.Sprintf("%s: %d of %d known violations occurred", r.baseline.Source, occurred, tried)
	if rest := len(r.baseline.Known) - tried; rest > 0 {
		text += fmt.Sprintf(", %d more in rows that were not run", rest)
	}
	cli.WriteLine(out, "baseline ", text)
}
