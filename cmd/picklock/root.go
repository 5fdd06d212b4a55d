package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/histories"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/servers"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/starter"
	"github.com/picklock-dev/picklock/internal/base/panics"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
)

// streams are the standard streams.
type streams struct {
	in       io.Reader
	out, err io.Writer
}

// execute runs one command line and returns its exit code.
func execute(ctx context.Context, args []string, std streams) (code int) {
	defer func() {
		if cause := recover(); cause != nil {
			fmt.Fprintf(std.err, "%s: %s\n", cli.ProgramName(), panics.Describe(cause))
			code = cli.ExitInternal
		}
	}()
	ctx, release := cli.WithHoldings(ctx)
	defer release()
	root := newRoot(std)
	root.SetArgs(args)
	ran, err := root.ExecuteContextC(ctx)
	message, code := cli.Outcome(err)
	if mistake := (cli.UsageError{}); errors.As(err, &mistake) && code == cli.ExitUsage {
		message += fmt.Sprintf(" (see %q)", ran.CommandPath()+" --help")
	}
	if message != "" {
		fmt.Fprintf(std.err, "%s: %s\n", cli.ProgramName(), cli.OneLine(visible.WithoutCredentials(message, args...)))
	}
	return code
}

func newRoot(std streams) *cobra.Command {
	root := &cobra.Command{
		Use:           cli.ProgramName(),
		Version:       version(),
		Long:          "Picklock checks locks for mutual exclusion and linearizability. For example:",
		Example:       "  picklock compare --impl published",
		Args:          cobra.ArbitraryArgs,
		SilenceErrors: true,
		SilenceUsage:  true,

		PersistentPreRun: cli.ProtectInputs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				cmd.SetOut(std.err)
				_ = cmd.Help()
				return cli.Exit(cli.ExitUsage)
			}
			return cli.UnknownCommand(cmd, args[0])
		},
	}
	root.SetIn(std.in)
	root.SetOut(std.out)
	root.SetErr(std.err)
	root.SetFlagErrorFunc(cli.FlagError)
	root.SetHelpFunc(cli.WriteHelp)
	root.SetHelpCommand(cli.NewHelp(root))
	root.SetVersionTemplate("picklock {{.Version}}\n")
	root.CompletionOptions.HiddenDefaultCmd = true
	cobra.EnableCommandSorting = false
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Main commands", []*cobra.Command{
			source.TakesPackage(compare.New), starter.NewInit(), source.TakesPackage(newRun),
			source.TakesPackage(newHunt), source.TakesPackage(plots.NewSweep), source.TakesPackage(newReplay),
			newExplain(), newList(),
		}},
		{"Other commands", []*cobra.Command{
			servers.NewServe(), plots.NewPlot(), source.TakesPackage(plots.NewEnvelope), source.TakesPackage(newDebug),
			source.TakesPackage(newConfirm), source.TakesPackage(newMerge), histories.NewCheck(),
			histories.NewConvert(), histories.NewExport(), servers.NewServer(), plots.NewCalibrate(),
			source.TakesPackage(source.NewWork),
		}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			command.GroupID = group.title
			root.AddCommand(command)
		}
	}
	for _, command := range []*cobra.Command{plots.NewStrategies(), source.NewWorker()} {
		command.Hidden = true
		root.AddCommand(command)
	}
	cli.RelaxDurations(root)
	return root
}

// version names this program, the format of its histories and what it was built with.
func version() string {
	return fmt.Sprintf("%s (history schema %d, %s %s/%s)", artifact.Version(), history.Schema, runtime.Version(),
		runtime.GOOS, runtime.GOARCH)
}
