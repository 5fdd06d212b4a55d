package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// options are those of a gate that follow from the flags of run and merge.
func (r *reporter) options(cmd *cobra.Command, c *campaign.Campaign, bar *save.Progress) gate.Options {
	o := gate.Options{
		Campaign: *c, Locks: r.in.Described(), Rule: gate.AsRecorded, PlainBuild: r.in.Pkg != nil && !r.in.Pkg.Clocks,
		Records: r.records, WriteBaseline: r.newBaseline, ShrinkBudget: r.shrinkBudget, SaveMinor: true,
		Out: r.out, FirstSeen: r.shard.Folder(r.out),
		Store: &store{in: r.in, out: r.out, keeping: r.keeping, errOut: cmd.ErrOrStderr()},
		Rerun: r.rerun, Timed: r.verbose, Columns: save.TerminalWidth(cmd.OutOrStdout()),
		Console: console{cmd.ErrOrStderr(), bar},
	}
	o.Campaign.Baseline, o.Campaign.Strict, o.Campaign.FailOn = r.baseline, r.strict, r.failOn
	if r.recording {
		o.WriteRecord = r.in.Pkg.RecordFile()
	}
	return o
}

// runGate runs a gate, and gives its result in words, in files and as an exit code.
func (r *reporter) runGate(cmd *cobra.Command, o gate.Options) error {
	result, err := gate.Run(cmd.Context(), o)
	_, isOption := errors.AsType[*gate.WriteError](err)
	switch {
	case errors.Is(err, gate.ErrIncomplete):
		return cli.Usage("--%w", err)
	case isOption:
		return cli.Internal(fmt.Errorf("--%w", err))
	case err != nil:
		return err
	}
	if r.baseline = result.Baseline; result.Recorded != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), result.Recorded)
	}
	if err := publishFirst(r.out, result.Counterexamples); err != nil {
		return cli.Internal(err)
	}
	report, printed := result.Campaign(), false
	report.Stopped = !report.Complete && cmd.Context().Err() == nil && slices.ContainsFunc(result.Rows, hasError)
	err = ci.Write(cmd.OutOrStdout(), r.formats, report, func(out io.Writer) {
		printed = true
		r.writeText(cmd.Context(), &paragraphs{out: out}, &result, report)
	})
	if err != nil {
		err = cli.Internal(fmt.Errorf("--result-format %w", err))
	}
	if !printed { // JSON has only the first line of a crash's report
		r.in.WriteCrash(cmd.ErrOrStderr(), result.Crash)
		writeConditions(cmd.ErrOrStderr(), &result)
	}
	if err := cmp.Or(err, r.keepResult(report, true)); err != nil {
		return err
	}
	if result.BaselineUnwritten {
		why := r.newBaseline + " was not written, since the campaign did not run all its seeds"
		return cli.Fail(cmp.Or(report.ExitCode, cli.ExitUnknown), why)
	}
	return cli.Exit(report.ExitCode)
}

// hasError reports whether a row has an error that a resumed campaign would keep.
func hasError(row *campaign.Row) bool {
	return row.Failures.Seeds+row.CutShort.Seeds > 0 || row.Shows(string(checker.LockCode))
}

// keepResult writes the result to the folder of the campaign, and brings the index up to date if asked to.
func (r *reporter) keepResult(result *ci.Campaign, indexed bool) error {
	err := resultKind.WriteFiles(r.shard.Folder(r.out), disk.File{
		Name: index.ResultFile, Write: func(w io.Writer) error { return ci.WriteJSON(w, result) },
	})
	if err == nil && indexed {
		err = index.Write(r.out)
	}
	if err != nil {
		return cli.Internal(disk.Plain(err))
	}
	return nil
}

// tellFailedTests writes the machine-readable result of a package whose failed tests have left no lock to run.
func (r *reporter) tellFailedTests(cmd *cobra.Command, exitCode int) error {
	if err := r.readFormats(); err != nil {
		return err
	}
	if err := r.checkOutputs(cmp.Or(cmd.Flag("out").Value.String(), cli.OutputFolder)); err != nil {
		return err
	}
	s := summary.Summary{Besides: r.in.FailedTests()}
	s.Conclusion, s.Complete = campaign.NothingRan, true
	result := s.Campaign()
	result.ExitCode = exitCode
	return ci.Write(cmd.OutOrStdout(), r.formats, result, func(io.Writer) {})
}

// rerun is the command that shows what a reason is about. It is a hunt for a violation, since a run could accept that.
func (r *reporter) rerun(row *campaign.Row, reason campaign.Reason) string {
	in, violated := r.in, reason.Kind == campaign.KindViolated
	words := []string{"run", row.Scenario.Word()}
	if violated {
		words[0] = "hunt"
	}
	words = append(words, "--impl", in.Written(row.Implementation, row.Scenario), "--seeds", reason.Seeds.String())
	if violated && reason.Mechanism != "" {
		words = append(words, "--find", reason.Mechanism, "--strategy", row.Strategy)
	} else if violated {
		words = append(words, "--property", string(reason.Property), "--strategy", row.Strategy)
	} else if reason.Kind == campaign.KindWarning && len(reason.Defects) > 0 { // otherwise the command would pass
		words = append(words, "--strict", strings.Join(reason.Defects, ","))
	}
	if row.Transport != runner.Direct {
		words = append(words, "--transport", string(row.Transport))
	}
	if in.Pkg != nil && !row.Oversleep && row.Scenario.Source == "" {
		words = append(words, "--oversleep=false")
	}
	if reason.Conclusion == campaign.NotDeterministic {
		words = append(words, "--twice")
	}
	return in.Again(words...)
}
