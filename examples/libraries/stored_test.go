package libraries

import (
	"strings"
	"testing"
)

// 821d2c2b did not preempt a dependency's calls of sync/atomic, so its run never reached the file's site #18.
func TestReplayWithFewerSites(t *testing.T) {
	t.Setenv(flawed, "1")
	out := goCommand(t, "-C", "../..", "run", "./cmd/picklock", "replay",
		"examples/libraries/testdata/821d2c2b/preempted.replay", "--in", "./examples/libraries")
	if !strings.Contains(out, "the same run") {
		t.Errorf("want the recorded run:\n%s", out)
	}
}
