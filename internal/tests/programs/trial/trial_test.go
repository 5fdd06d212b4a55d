package trial

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

var (
	trialFlag = flag.Bool("trial", false, "run TestTrial: the default suite on the ports and their twins")
	portsFlag = flag.Bool("ports", false, "run TestPort, which fails for the broken ports that are found")
)

const passed = "no guarantee broken"

// TestPort is the test that a user would write. TestTrial runs it in child processes.
func TestPort(t *testing.T) {
	if !*portsFlag {
		t.Skip("needs -ports")
	}
	ports := maps.Clone(developedWith)
	for _, r := range reports {
		ports[r.name] = r.port // reports with one mechanism share a port
	}
	for _, name := range slices.Sorted(maps.Keys(ports)) {
		t.Run(name+"/broken", func(t *testing.T) { picklock.Test(t, ports[name](true)) })
		t.Run(name+"/twin", func(t *testing.T) { picklock.Test(t, ports[name](false)) })
	}
}

// expect runs one version of a port, which must fail or pass and print want.
func expect(t *testing.T, version string, fails bool, want string) {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0], "-ports", "-test.v",
		"-test.run="+campaign.TestPattern("TestPort/"+version), "-picklock.build=instrumented",
		"-picklock.failfast=true", "-picklock.shrink=0s", "-picklock.out="+t.TempDir())
	output, err := child.CombinedOutput()
	if failed := err != nil; failed != fails || !strings.Contains(string(output), want) {
		t.Errorf("%s: failed = %t (%v), want %t with %q:\n%s", version, failed, err, fails, want, output)
	}
}

// TestTrial measures the rate, and fails if a result differs from the recorded one.
func TestTrial(t *testing.T) {
	if !*trialFlag {
		long.ForRelease(t)
	}
	found, tried := 0, 0
	for _, r := range reports {
		t.Run(r.label(), func(t *testing.T) {
			if tried++; r.since != "" {
				expect(t, r.name+"/broken", !strings.HasPrefix(r.since, "warning "), r.since)
				expect(t, r.name+"/twin", false, passed)
				return
			}
			expect(t, r.name+"/broken", r.found != "", cmp.Or(r.found, passed))
			switch {
			case r.found == "":
			case r.miss != "":
				expect(t, r.name+"/twin", true, "defect")
			default:
				if expect(t, r.name+"/twin", false, passed); !t.Failed() {
					found++
				}
			}
		})
	}
	fmt.Printf("found %d of %d\n", found, tried)
}

// label is the repository's name and the thread's number.
func (r report) label() string {
	parts := strings.Split(r.url, "/")
	return parts[len(parts)-3] + "#" + parts[len(parts)-1]
}
