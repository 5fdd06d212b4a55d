//go:build picklock

package picklock

// Only a build with this tag links the engine, so the plain build of a user's test does not compile it.
import (
	_ "github.com/picklock-dev/picklock/internal/harness/driver" // it runs the gate and the workers
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var (
	_ simulator    = runner.Simulator{}
	_ redisClients = redisclient.Linked{}
)
