package main

import (
	"cmp"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// reporter has the flags that run and merge share.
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
	verbose      bool
	keeping      string
	resume       bool
	out          string                // output directory
	home         string                // the same, unless another campaign is running in this one
	conflict     *outdir.ConflictError // why out is not the usual one
	shrinkBudget time.Duration
	failOn       severity.Level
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
	r.out, err = r.outFolder(cmd)
	if err != nil {
		return err
	}
	if r.conflict != nil {
		cli.WriteLine(cmd.ErrOrStderr(), "note: ", r.conflict.File+" "+r.conflict.Why+", so this goes to "+r.out)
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
	if err := r.checkOutputs(r.out); err != nil {
		return err
	}
	if r.newBaseline != "" && !r.shard.Whole() {
		return cli.Usage(`--write-baseline needs all shards: give it to "picklock merge"`)
	}
	if r.newBaseline != "" {
		if err := r.checkNewBaseline(); err != nil {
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

// checkOutputs refuses an output that would replace another.
func (r *reporter) checkOutputs(out string) error {
	outputs := ci.Outputs("--result-format", r.formats)
	outputs = append(outputs, disk.Output{Option: "--write-baseline", Path: r.newBaseline})
	if r.recording && r.in.Pkg != nil {
		outputs = append(outputs, disk.Output{Option: "--record", Path: r.in.Pkg.RecordFile()})
	}
	return gate.CheckOutputs(out, outputs...)
}

// checkNewBaseline lets --write-baseline replace the baseline that was read, and no other input.
func (r *reporter) checkNewBaseline() error {
	earlier, _ := os.Stat(cmp.Or(r.baselineFile, r.newBaseline))
	next, _ := os.Stat(r.newBaseline)
	if disk.IsInput(r.newBaseline) && !os.SameFile(earlier, next) {
		return disk.InputError(r.newBaseline)
	}
	return disk.CheckFolder(filepath.Dir(r.newBaseline))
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

// recordVariable is the default of --record, as it is of the option in a test.
const recordVariable = "PICKLOCK_RECORD"

// readRecords reads the file of passing cases beside the test of --in, and checks that --record can replace it.
func (r *reporter) readRecords(cmd *cobra.Command) (err error) {
	if text := os.Getenv(recordVariable); text != "" && !cmd.Flags().Changed("record") {
		if r.recording, err = strconv.ParseBool(text); err != nil {
			return cli.Usage("%s %s: want true or false", recordVariable, text)
		}
	}
	switch {
	case r.recording && (r.in.Pkg == nil || r.baselineFile != "" || r.newBaseline != ""):
		return cli.Usage("--record needs --in and no baseline; --write-baseline puts the record into the baseline")
	case r.recording && !r.shard.Whole():
		return cli.Usage(`--record needs all shards: give it to "picklock merge"`)
	case r.in.Pkg == nil:
		return nil
	}
	file := r.in.Pkg.RecordFile()
	if r.records, err = passing.ReadFile(file); err != nil || !r.recording {
		return err
	}
	r.records = nil
	if err := disk.CheckFolder(filepath.Dir(file)); err != nil {
		return cli.Usage("--record: %w", err)
	}
	return nil
}
