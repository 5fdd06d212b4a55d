package source

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// greeting is what a guest's worker answers before it reads tasks, if a flag asks for a part of it.
type greeting struct {
	Introduction guest.Introduction
	Sample       guest.Sample
	// Serves says that the worker goes on.
	Serves bool
}

func guestWorker(program string, launch guest.Launch, flags ...string) func(context.Context) *exec.Cmd {
	argument, _ := json.Marshal(launch) // it has only plain values
	return func(ctx context.Context) *exec.Cmd {
		c := exec.CommandContext(ctx, program, append([]string{"worker", "guest", string(argument)}, flags...)...)
		c.Args[0], c.Env = os.Args[0], campaign.WorkerEnvironment()
		return c
	}
}

// guestWorkerCommand is the worker for the locks of a guest.
type guestWorkerCommand struct{ introduces, samples bool }

func newGuestWorker() *cobra.Command {
	var w guestWorkerCommand
	cmd := &cobra.Command{Use: "guest LAUNCH", Hidden: true, Args: cli.OneArgument("the command of a guest"), RunE: w.run}
	cmd.Flags().BoolVar(&w.introduces, "introduce", false, "first print what the file declares")
	cmd.Flags().BoolVar(&w.samples, "sample", false, "first print the hash of a short run of each lock")
	return cmd
}

func (w *guestWorkerCommand) run(cmd *cobra.Command, args []string) (err error) {
	campaign.LeaveSignalsToParent()
	var launch guest.Launch
	if err := json.Unmarshal([]byte(args[0]), &launch); err != nil || len(launch.Args) == 0 {
		return cli.Usage("only picklock itself starts this command")
	}
	var g *guest.Guest
	var hello greeting
	if w.introduces {
		g, hello.Introduction = guest.Introduce(cmd.Context(), launch)
	} else if g, err = guest.Start(cmd.Context(), launch); err != nil {
		return err
	}
	if g != nil {
		defer g.Close()
		g.ShareProcessor()
	}
	if g != nil && w.samples {
		if hello.Sample, err = g.Sample(); err != nil {
			return err
		}
	}
	if hello.Serves = g.CanServe(); w.introduces || w.samples {
		if err := json.NewEncoder(answers.Writer).Encode(hello); err != nil || !hello.Serves {
			return err
		}
	}
	worker := campaign.NewWorker(cmd.InOrStdin(), answers.Writer)
	worker.Afresh = func(run func()) error { return g.Afresh(cmd.Context(), run) }
	for _, lock := range g.Locks {
		worker.Locks = worker.Locks.With(lock.Entry)
	}
	_, err = worker.Serve("")
	return err
}
