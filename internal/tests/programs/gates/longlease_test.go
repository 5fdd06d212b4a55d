package gates

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/effort"
)

// TestLongestLeases runs correct programs with the longest leases allowed. The length alone must reach no limit.
func TestLongestLeases(t *testing.T) {
	directory, command := unpack(t, "longlease")
	python := installRedisPy(t, directory)
	run(t, directory, long.Program(t, "npm"), "ci", "--ignore-scripts", "--no-audit", "--prefer-offline")
	for _, file := range []string{"weekly.py", "weekly.js", "hour_lock.py"} {
		t.Run(file, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "effort")
			t.Setenv(effort.Variable, log)
			run(t, directory, command, gateOf(file, python)...)
			total, err := effort.Sum(log)
			if err != nil || total.Simulations == 0 || total.Requests > affordableRequests*total.Simulations {
				t.Errorf("%d requests in %d simulations (%v)", total.Requests, total.Simulations, err)
			}
		})
	}
}

// affordableRequests bounds the mean of a simulation. A waiter of hour_lock.py that made all its attempts would send
// 36,000 in each lease.
const affordableRequests = 600

// TestLongLeaseKeepsWarnings checks that late waiters neither hide nor cause the warnings that time them.
func TestLongLeaseKeepsWarnings(t *testing.T) {
	directory, command := unpack(t, "longlease")
	python := installRedisPy(t, directory)
	for warning, broken := range map[string]string{
		"missed-timeout": "python/WallClock", "ignores-context": "python/Heedless", "self-blocking": "python/SelfBlocking",
	} {
		for lock, want := range map[string]int{"python/Lock": 0, broken: 1} {
			arguments := append(gateOf("timed_locks.py", python), "--impl", lock, "--strict", warning, warning)
			gate := exec.CommandContext(t.Context(), command, arguments...)
			gate.Dir = directory
			output, _ := gate.CombinedOutput()
			if got := gate.ProcessState.ExitCode(); got != want {
				t.Errorf("%s exits %d under %s, want %d:\n%s", lock, got, warning, want, output)
			}
		}
	}
}

// gateOf is the arguments that run the default suite on a file in Python or Node.
func gateOf(file, python string) []string {
	arguments := []string{"run", "--shrink-budget", "0s", "--in", file}
	if filepath.Ext(file) == ".py" {
		arguments = append(arguments, "--runtime", python)
	}
	return arguments
}

// installRedisPy returns a Python with the redis-py that the programs were written for.
func installRedisPy(t *testing.T, directory string) string {
	t.Helper()
	python := filepath.Join(directory, "venv", "bin", "python")
	run(t, directory, long.Program(t, "python3"), "-m", "venv", "venv")
	run(t, directory, python, "-m", "pip", "install", "--quiet", "redis==8.2.1")
	return python
}
