package compare

import (
	"context"
	"os"
	"os/exec"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// withMemoryLimit is for the workers of the built-in locks. They let garbage grow to four times their live memory,
// which is too much for the whole table.
func withMemoryLimit(workers campaign.Workers) campaign.Workers {
	start := workers.Command
	if start == nil || os.Getenv("GOMEMLIMIT") != "" {
		return workers
	}
	workers.Command = func(ctx context.Context) *exec.Cmd {
		command := start(ctx)
		command.Env = append(command.Environ(), "GOMEMLIMIT=400MiB")
		return command
	}
	return workers
}
