package source

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// NewWorker is the command that others start this program with, once for each worker.
func NewWorker() *cobra.Command {
	worker := &cobra.Command{
		Use:    "worker",
		Short:  "Run seeds for another picklock process",
		Hidden: true,
		Args:   cli.NoArguments,

		PersistentPreRun: func(*cobra.Command, []string) { go exitWithParent(os.Getppid()) },
		RunE: func(cmd *cobra.Command, _ []string) error {
			campaign.LeaveSignalsToParent()
			if err := campaign.ServeWorker(cmd.InOrStdin(), answers.Writer); err != nil {
				return cli.Internal(err)
			}
			return nil
		},
	}
	worker.AddCommand(newGuestWorker())
	return worker
}

// exitWithParent ends a worker whose parent was killed, as by a second interrupt. It would otherwise finish its block
// of seeds first, which can take minutes. A guest ends with its worker.
func exitWithParent(parent int) {
	for os.Getppid() == parent {
		time.Sleep(time.Second)
	}
	os.Exit(1)
}

// workers starts this program again, or the test binary of --in, each time on one processor.
func (in *LockSource) workers(number int) (campaign.Workers, error) {
	if in.Pkg != nil {
		return in.Pkg.Workers(number), nil
	}
	program, err := os.Executable()
	if err != nil {
		return campaign.Workers{}, cli.Internal(fmt.Errorf("cannot find this program to start workers from: %w", err))
	}
	return campaign.Workers{
		Number: number,
		Command: func(ctx context.Context) *exec.Cmd {
			c := exec.CommandContext(ctx, program, "worker")
			c.Args[0], c.Env = os.Args[0], campaign.WorkerEnvironment()
			return c
		},
	}, nil
}
