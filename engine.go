//go:build picklock

package picklock

import (
	_ "github.com/picklock-dev/picklock/internal/harness/driver" // it runs the gate and the workers
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var _ simulator = runner.Simulator{}
