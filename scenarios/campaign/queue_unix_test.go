//go:build unix

package campaign

import (
	"os/exec"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestQueueKilledWhileStarting(t *testing.T) {
	starts := 0
	c := testCampaign(t, Workers{Queue: func() *exec.Cmd {
		if starts++; starts < queueTries {
			return exec.Command("/bin/sh", "-c", "kill -9 $$")
		}
		return testQueue("be a queue").Queue()
	}}, calm)
	c.Seeds = scenarios.SeedsUpTo(3)
	if row := runCampaign(t, c)[0]; row.Ran != 3 {
		t.Errorf("%d seeds ran, want 3", row.Ran)
	}
}
