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

func guestWorker(program string, launch guest.Launch, flags ...string) func(context.Context) *exec.Cmd {
	argument, _ := json.Marshal(launch) // it has only plain values
	return func(ctx context.Context) *exec.Cmd {
		c := exec.CommandContext(ctx, program, append([]string{"worker", "guest", string(argument)}, flags...)...)
		c.Args[0], c.Env = os.Args[0], campaign.WorkerEnvironment()
		return c
	}
}

func newGuestWorker() *cobra.Command {
	var w guest.Worker
	cmd := &cobra.Command{Use: "guest LAUNCH", Hidden: true, Args: cli.OneArgument("the command of a guest")}
	cmd.Flags().BoolVar(&w.Introduces, "introduce", false, "first print what the file declares")
	cmd.Flags().BoolVar(&w.Samples, "sample", false, "first print the hash of a short run of each lock")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		campaign.LeaveSignalsToParent()
		var launch guest.Launch
		err := json.Unmarshal([]byte(args[0]), &launch)
		if err != nil || len(launch.Args) == 0 {
			return cli.Usage("only picklock itself starts this command")
		}
		return w.Serve(cmd.Context(), launch, cmd.InOrStdin(), answers.Writer)
	}
	return cmd
}
