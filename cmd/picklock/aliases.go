package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/servers"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/impl/timeserver"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// This file keeps the command lines of earlier releases working. The first was named lockstep.

// formerFlags has for each command the old names of its flags, with the current ones.
var formerFlags = map[string]map[string]string{
	"run":        {"format": "result-format"},
	"merge":      {"format": "result-format"},
	"check":      {"format": "input-format", "output": "result-format"},
	"convert":    {"format": "input-format"},
	"envelope":   {"paper": "predicted"},
	"strategies": {"most": "range-size"},
	"herd":       {"seed": "seeds"},
}

// acceptFormerFlags lets each command take its old names. Help shows only the current ones.
func acceptFormerFlags(root *cobra.Command) {
	for _, cmd := range root.Commands() {
		cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
			return pflag.NormalizedName(cmp.Or(formerFlags[cmd.Name()][name], name))
		})
	}
}

// aliases returns the old spellings of current commands.
func aliases() []*cobra.Command {
	return []*cobra.Command{
		source.TakesPackage(diffAlias),
		alias("version", "--version", cli.NoArguments, func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(cmd.OutOrStdout(), cli.ProgramName(), version())
			return err
		}),
		source.TakesPackage(shrinkAlias), timeServerAlias(), zooKeeperAlias(),
	}
}

func alias(use, current string, args cobra.PositionalArgs, run func(*cobra.Command, []string) error) *cobra.Command {
	return &cobra.Command{
		Use: use, Long: `This is an older spelling of "picklock ` + current + `".`, Args: args, RunE: run,
	}
}

func diffAlias(in *source.LockSource) *cobra.Command {
	return alias("diff A B", "replay A --against B", cobra.ExactArgs(2), func(cmd *cobra.Command, args []string) error {
		return compareRuns(in, cmd.OutOrStdout(), args[0], args[1])
	})
}

func shrinkAlias(in *source.LockSource) *cobra.Command {
	replay := newReplay(in)
	cmd := alias("shrink FILE|DIR", "replay --shrink", replay.Args, replay.RunE)
	_ = replay.Flags().Set("shrink", "true")
	for _, name := range []string{"shrink-budget", "shrink-runs", "out"} {
		flag := *replay.Flags().Lookup(name)
		flag.Name = strings.TrimPrefix(name, "shrink-")
		cmd.Flags().AddFlag(&flag)
	}
	return cmd
}

const listenUsage = "loopback `address` and port; port 0 picks a free one"

func timeServerAlias() *cobra.Command {
	var listen string
	cmd := alias("timeserver", "server time", cli.NoArguments, func(cmd *cobra.Command, _ []string) error {
		server := timeserver.Server{Clock: clockwork.NewRealClock()}
		return servers.Serve(cmd, listen, "time server on %s", server.Serve)
	})
	cmd.Flags().StringVar(&listen, "listen", servers.OnPort(9999), listenUsage)
	return cmd
}

func zooKeeperAlias() *cobra.Command {
	var listen string
	var settings zookeeper.Settings
	cmd := alias("zookeeper", "server zookeeper", cli.NoArguments, func(cmd *cobra.Command, _ []string) error {
		if settings.Tick < time.Millisecond || settings.Tick > time.Hour {
			return cli.Usage("--tick %v: want 1ms to 1h", settings.Tick)
		}
		server, _, err := runner.RecordZooKeeper("", []string{"client"}, settings, servers.TellFault(cmd))
		if err != nil {
			return cli.Internal(err)
		}
		return servers.Serve(cmd, listen, "ZooKeeper on %s", func(ctx context.Context, listener net.Listener) error {
			return server.Serve(ctx, []net.Listener{listener})
		})
	})
	cmd.Flags().StringVar(&listen, "listen", servers.OnPort(2181), listenUsage)
	cmd.Flags().DurationVar(&settings.Tick, "tick", zookeeper.DefaultTick, "unit of session timeouts")
	return cmd
}
