package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/kept"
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
			fmt.Fprintf(std.err, "%s: %s\n", programName(), describePanic(cause))
			code = exitInternal
		}
	}()
	root := newRoot(std)
	root.SetArgs(args)
	ran, err := root.ExecuteContextC(ctx)
	message, code := outcome(err)
	if mistake := (usageError{}); errors.As(err, &mistake) {
		message += fmt.Sprintf(" (see %q)", ran.CommandPath()+" --help")
	}
	if message != "" {
		fmt.Fprintf(std.err, "%s: %s\n", programName(), oneLine(visible.WithoutCredentials(message, args...)))
	}
	return code
}

// programName is what the user typed to get here.
func programName() string {
	if len(os.Args) > 0 {
		if name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe"); name != "" && name != "." {
			return name
		}
	}
	return "picklock"
}

func newRoot(std streams) *cobra.Command {
	root := &cobra.Command{
		Use:     programName(),
		Version: version(),
		Long:    "Picklock finds the interleaving that breaks a distributed lock.",
		Example: `Example: picklock hunt dead-record --impl redis/getset
More:    picklock COMMAND --help`,
		Args:          cobra.ArbitraryArgs,
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				cmd.SetOut(std.err)
				_ = cmd.Help()
				return exit(exitUsage)
			}
			return unknownCommand(cmd, args[0])
		},
	}
	root.SetIn(std.in)
	root.SetOut(std.out)
	root.SetErr(std.err)
	root.SetFlagErrorFunc(flagError)
	root.SetHelpFunc(writeHelp)
	root.SetHelpCommand(newHelp(root))
	root.SetVersionTemplate("picklock {{.Version}}\n")
	root.SuggestionsMinimumDistance = 2
	root.CompletionOptions.HiddenDefaultCmd = true
	cobra.EnableCommandSorting = false
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Test a lock", []*cobra.Command{
			takesPackage(newHunt), takesPackage(newRun), takesPackage(newMerge),
			takesPackage(newSweep), takesPackage(newEnvelope), newList(), newInit(),
		}},
		{"Understand a run", []*cobra.Command{
			takesPackage(newReplay), takesPackage(newDebug), takesPackage(newConfirm), newPlot(), newExport(),
		}},
		{"Files and servers", []*cobra.Command{
			newServe(), newServer(), newCalibrate(), newCheck(), newConvert(), takesPackage(newWork),
		}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			command.GroupID = group.title
			root.AddCommand(command)
		}
	}
	for _, command := range append(aliases(), newHerd(), newStrategies(), newWorker()) {
		command.Hidden = true
		root.AddCommand(command)
	}
	acceptFormerFlags(root)
	relaxDurations(root)
	return root
}

// version names this program, the format of its histories and what it was built with.
func version() string {
	return fmt.Sprintf("%s (history schema %d, %s %s/%s)", kept.Version(), history.Schema, runtime.Version(), runtime.GOOS,
		runtime.GOARCH)
}

// noArguments refuses arguments.
func noArguments(_ *cobra.Command, args []string) error {
	if len(args) > 0 {
		return usage("%q: this command takes no arguments", args[0])
	}
	return nil
}

// oneArgument wants one argument and says which.
func oneArgument(what string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) != 1 {
			return usage("want %s, not %d", what, len(args))
		}
		return nil
	}
}
