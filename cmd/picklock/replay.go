package main

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// replayCommand is "replay" with its flags.
type replayCommand struct {
	in              *source.LockSource
	transport       runner.Transport
	against, out    string
	rewrite, shrink bool
	shrinking       shrinkFlags
}

func newReplay(in *source.LockSource) *cobra.Command {
	r := &replayCommand{in: in, shrinking: shrinkFlags{in: in}}
	cmd := &cobra.Command{
		Use:        "replay FILE|DIR",
		Short:      "Replay, shrink or compare saved runs",
		SuggestFor: []string{"shrink", "diff"},
		Long: `Replay repeats a saved run and prints its counterexample. The run is identical
if the lock is deterministic and neither it nor picklock has changed.

--shrink removes the faults, clients and operations that the violation does not
need, and saves the result with an editable script, shrunk.txt.

--against shows the first event at which two runs differ, and its causes. Each
can be a run directory, a replay file, a script or a trace.

A script includes its expected events and result; --rewrite updates them.

Exit codes:
  0   no violation, or the runs are the same
  1   the violation was reproduced, or the runs differ
  3   a script's result differs from the one that it records
  5   the run was nondeterministic`,
		Example: `  picklock replay picklock-out/latest
  picklock replay picklock-out/latest --shrink
  picklock replay replay.txt --against trace.jsonl
  picklock replay shrunk.txt --rewrite
  picklock replay picklock-out/late-release/TestMyLock/seed-3 --in ./mylock`,
		Args: cli.OneArgument("one replay file or script, or a directory with a replay file"),
		RunE: r.run,
	}
	flags := cmd.Flags()
	flags.BoolVar(&r.shrink, "shrink", false, "shrink the run")
	r.shrinking.register(cmd)
	flags.StringVar(&r.out, "out", "",
		"`directory` for the report and plots (default with --shrink "+cli.ShrunkFolder+
			" beside the replay file, else none)")
	flags.StringVar(&r.against, "against", "", "compare with this `run`")
	flags.BoolVar(&r.rewrite, "rewrite", false, "update the script")
	cli.Parse(cmd, &r.transport, "transport", "`transport` to use: direct or wire (default that of the file)",
		runner.ParseTransport)
	return cmd
}

func (r *replayCommand) run(cmd *cobra.Command, args []string) error {
	if err := r.check(cmd); err != nil {
		return err
	}
	out, name := cmd.OutOrStdout(), args[0]
	if r.out != "" && !r.shrink {
		if cli.HoldsRuns(r.out) {
			return cli.Usage("--out: %s holds other results, and replay writes one run; name a new directory, such as %s", r.out,
				filepath.Join(r.out, "replayed"))
		} else if err := cli.ClaimRun(cmd)(r.out); err != nil {
			return cli.Usage("--out: %w", err)
		}
	}
	if r.shrink {
		return r.shrinkReplay(cmd, name)
	}
	return cli.DoUntilInterrupted(cmd.Context(), func() error { return r.replayUnchanged(out, name) })
}

// replayUnchanged does all but shrinking, which saves what it has after an interrupt.
func (r *replayCommand) replayUnchanged(out io.Writer, name string) error {
	text, _ := textfile.Read(name, textfile.MaxReplay) // whoever reads it next says what is wrong
	switch script := search.IsScript(text); {
	case r.against != "":
		return compareRuns(r.in, out, name, r.against)
	case script && r.transport != "":
		return cli.Usage("--transport: a script has its own, write transport=%s into its run", r.transport)
	case script:
		return r.replayScript(out, name)
	case r.rewrite:
		return cli.Usage("--rewrite needs a script, and %s is not one", name)
	}
	return r.replay(out, name)
}

// traced has the engine trace a run whose folder is wanted.
func (r *replayCommand) traced(setup *runner.Setup) {
	if r.out != "" {
		setup.Trace = sim.Full
	}
}

// keep writes the folder of a run that was replayed, if one is wanted.
func (r *replayCommand) keep(out io.Writer, run reports.Run) error {
	if r.out == "" {
		return nil
	}
	if err := save.WriteRun(r.out, run, originOf(r.in, r.out, "")); err != nil {
		return cli.Internal(err)
	}
	cli.WriteLine(out, "written to ", r.out)
	writePagePaths(out, r.out)
	return nil
}

// check refuses flags that do not go together.
func (r *replayCommand) check(cmd *cobra.Command) error {
	var given []string
	for _, name := range []string{"shrink", "against", "rewrite", "transport"} {
		if cmd.Flags().Changed(name) {
			given = append(given, name)
		}
	}
	if len(given) > 1 {
		return cli.Usage("--%s and --%s cannot be used together", given[0], given[1])
	}
	for _, name := range []string{"shrink-budget", "shrink-runs"} {
		if cmd.Flags().Changed(name) && !r.shrink {
			return cli.Usage("--%s needs --shrink", name)
		}
	}
	if cmd.Flags().Changed("out") && !r.shrink {
		if _, err := cli.OutFolder(cmd, ""); err != nil {
			return err
		}
	}
	return r.shrinking.check()
}

// replay runs a replay file and tells the result.
func (r *replayCommand) replay(out io.Writer, name string) error {
	file, setup, err := r.in.Files().ReadReplay(name)
	if err != nil {
		return err
	}
	setup.Transport = cmp.Or(r.transport, setup.Transport)
	setup.Trace = sim.Full // for the commands and source lines of the counterexample
	played, err := file.Play(new(testing.T), setup)
	if err != nil {
		return cli.Internal(fmt.Errorf("replay %s: %w", name, err))
	}
	var run reports.Run
	if played.Shows {
		run = artifact.Of(setup, played.Outcome, played.Choice)
		fmt.Fprintf(out, "%s\n", artifact.Text(run, save.TerminalWidth(out)))
	} else {
		run = save.RunOf(setup, played.Outcome, "")
	}
	sameProgram := isThisBuild(file.Program) && r.in.Pkg == nil // the lock of a test changes without a version
	r.writeSameness(out, file, played, setup.Transport)
	switch {
	case played.OtherPattern:
		cli.WriteLine(out, "violation reproduced: ", string(file.Property)+", but no longer by "+file.Mechanism)
	case played.Shows:
		cli.WriteLine(out, "violation reproduced: ", file.Violation())
	case file.Holds && isExcused(played.Outcome, file.Property):
		cli.WriteLine(out, "excused after a fault, so not violated, as the file says: ", file.Violation())
	case file.Holds:
		cli.WriteLine(out, "not violated, as the file says: ", file.Violation())
	default:
		cli.WriteLine(out, "violation not reproduced: ", file.Violation())
	}
	if text, warns := played.Outcome.Warnings[scenarios.HungCall]; warns && file.Property == checker.Recovery {
		cli.WriteLine(out, "warning hung-call: ", text)
	}
	if err := r.keep(out, run); err != nil {
		return err
	}
	if played.Timeline.Header.HasTableResults() {
		results := strings.Join(artifact.TableResults(played.Outcome), "; ")
		cli.WriteLine(out, "result with nothing excused: ", cmp.Or(results, "ok"))
	}
	switch {
	case !played.Same && sameProgram && setup.Transport == file.Transport && !file.Holds:
		return cli.Exit(cli.ExitNotDeterministic)
	case !played.Same && r.in.Pkg == nil && !repeats(setup, played.Hash):
		return cli.Fail(cli.ExitNotDeterministic, "the run is nondeterministic: two replays had different traces")
	case played.Shows:
		return cli.Exit(cli.ExitViolation)
	default:
		return nil
	}
}

func isExcused(outcome *runner.Outcome, p checker.Property) bool {
	return slices.ContainsFunc(outcome.Verdicts, func(v checker.Verdict) bool { return v.Property == p && v.ByExcuse })
}

var thisVersion = artifact.Version()

// isThisBuild reports whether a version identifies this very program. Unversioned builds all share one name.
func isThisBuild(version string) bool {
	return version == thisVersion && version != "devel" && !strings.HasSuffix(version, "+dirty")
}

// repeats tells a changed simulator from a nondeterministic one.
func repeats(setup runner.Setup, hash uint64) bool {
	outcome, err := runner.Finish(new(testing.T), setup)
	return err == nil && outcome.Hash == hash
}

// replayScript runs a script and holds what comes out against what it says.
func (r *replayCommand) replayScript(out io.Writer, name string) error {
	script, err := r.in.Files().ReadScript(name)
	if err != nil {
		return err
	}
	r.traced(&script.Setup)
	outcome, events, err := script.Play(new(testing.T))
	if err != nil {
		return cli.Internal(fmt.Errorf("replay %s: %w", name, err))
	}
	same := events == script.Expected || !r.rewrite && script.Matches(events)
	fmt.Fprint(out, events)
	if err := r.keep(out, save.RunOf(script.Setup, outcome, "")); err != nil {
		return err
	}
	switch {
	case same:
		cli.WriteLine(out, "\n", "the run is as "+name+" says")
	case r.rewrite:
		script.Expected = events
		if err := disk.UpdateText(name, script.String()); err != nil {
			return cli.Internal(err)
		}
		cli.WriteLine(out, "\n", "updated "+name)
	default:
		fmt.Fprintf(out, "\n%s\nupdate the script with: %s\n", script.Difference(events),
			r.in.Again("replay", name, "--rewrite"))
		if !script.HasResult(events) {
			return cli.Exit(cli.ExitDiffers)
		}
	}
	if checker.Overall(outcome.Verdicts) == checker.Violated {
		return cli.Exit(cli.ExitViolation)
	}
	return nil
}

// writeSameness says whether it was the run of the file.
func (r *replayCommand) writeSameness(
	out io.Writer, file *search.Replay, played *search.Played, over runner.Transport,
) {
	why := "the file, its scenario or picklock has changed"
	switch {
	case played.Same:
		fmt.Fprintf(out, "the same run: hash %016x\n", played.Hash)
		return
	case over != file.Transport:
		fmt.Fprintf(out, "the trace differs: this run used the transport %s, and the recorded one %s\n", over, file.Transport)
		return
	case r.in.Pkg != nil:
		why = "the lock, the scenario or picklock has changed"
	case file.Program != thisVersion:
		why = fmt.Sprintf("picklock %s wrote it and this is %s", visible.Line(file.Program), thisVersion)
	}
	fmt.Fprintf(out, "the trace differs: hash %016x, recorded %016x; %s\n", played.Hash, file.Hash, why)
	for _, caveat := range file.Caveats {
		cli.WriteLine(out, "note: ", caveat)
	}
}

// play runs a replay file until the command is interrupted.
func play(cmd *cobra.Command, name string, file *search.Replay, setup runner.Setup) (*search.Played, error) {
	return cli.UntilInterrupted(cmd.Context(), func() (*search.Played, error) {
		played, err := file.Play(new(testing.T), setup)
		if err != nil {
			return nil, cli.Internal(fmt.Errorf("%s %s: %w", cmd.Name(), name, err))
		}
		return played, nil
	})
}
