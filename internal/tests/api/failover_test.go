package api_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestFailoverIsReported expects a lost hold to be logged as a limitation, unless the lock claims to be Replicated.
func TestFailoverIsReported(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		name, want string
		replicated bool
	}{
		{"claimed", "1. overlap/lost/failover", true},
		{"unclaimed", "limitation: a promoted replica", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			const chosen = "FAILOVER"
			if os.Getenv(chosen) != "" {
				picklock.Test(t, picklock.Lock{Lease: time.Second, Replicated: test.replicated, New: newSetNX})
				return
			}
			c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestFailoverIsReported$/^"+test.name+"$",
				"-test.v", "-picklock.scenario=server-failover", "-picklock.seeds=8", "-picklock.shrink=0s",
				"-picklock.out="+t.TempDir())
			c.Env = append(os.Environ(), chosen+"=1")
			if out, _ := c.CombinedOutput(); !strings.Contains(string(out), test.want) {
				t.Errorf("want %q:\n%s", test.want, out)
			}
		})
	}
}
