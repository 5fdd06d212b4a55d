package gates

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/effort"
)

// TestLongestLeases runs correct programs with the longest leases allowed. The length alone must reach no limit.
func TestLongestLeases(t *testing.T) {
	directory, command := unpack(t, "51a622b8")
	python := installRedisPy(t, directory)
	for _, file := range []string{"weekly.py", "weekly.js", "hour_lock.py"} {
		t.Run(file, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "effort")
			t.Setenv(effort.Variable, log)
			run(t, directory, command, gateOf(file, python)...)
			simulations, requests, err := effort.Sum(log)
			if err != nil || simulations == 0 || requests > affordableRequests*simulations {
				t.Errorf("%d requests in %d simulations (%v)", requests, simulations, err)
			}
		})
	}
}

// affordableRequests bounds the mean of a simulation. A waiter of hour_lock.py that made all its attempts would send
// 36,000 in each lease.
const affordableRequests = 600

// TestLongLeaseKeepsWarnings checks that late waiters neither hide nor cause the warnings that time them.
func TestLongLeaseKeepsWarnings(t *testing.T) {
	directory, command := unpack(t, "51a622b8")
	python := installRedisPy(t, directory)
	file, err := filepath.Abs("testdata/timed_locks.py")
	if err != nil {
		t.Fatal(err)
	}
	for warning, broken := range map[string]string{
		"missed-timeout": "python/WallClock", "ignores-context": "python/Heedless", "self-blocking": "python/SelfBlocking",
	} {
		for lock, want := range map[string]int{"python/Lock": 0, broken: 1} {
			arguments := append(gateOf(file, python), "--impl", lock, "--strict", warning, warning)
			gate := exec.CommandContext(t.Context(), command, arguments...)
			gate.Dir = directory
			output, _ := gate.CombinedOutput()
			if got := gate.ProcessState.ExitCode(); got != want {
				t.Errorf("%s exits %d under %s, want %d:\n%s", lock, got, warning, want, output)
			}
		}
	}
}
