package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	counts "github.com/picklock-dev/picklock/scenarios/effort"
)

// Without oversleeping, each simulation of this seed has tens of thousands of requests, and there are several.
func TestStuckSeedsSendFewRequests(t *testing.T) {
	long.ForRelease(t)
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, lock := range []struct {
		name, defect string
		requests     int
	}{
		{"TestPolling", "stuck/leaked/failed-release", 20_000},
		{"TestSpinning", "stuck/retrying/release", 80_000},
		{"TestChurning", "code/spin-loop/no-wait", 150_000},
	} {
		t.Run(lock.name, func(t *testing.T) {
			log, command := filepath.Join(t.TempDir(), "effort"), exec.CommandContext(t.Context(), program)
			command.Args = []string{
				"picklock", "run", "lost-release", "--in", "./testdata/stuck", "--impl", lock.name, "--seeds", "1",
				"--jobs", "1", "--shrink-budget", "0s", "--out", t.TempDir(),
			}
			command.Env = append(os.Environ(), counts.Variable+"="+log)
			output, _ := command.CombinedOutput() // it exits with 1
			if total, err := counts.Sum(log); err != nil || total.Requests > lock.requests ||
				!strings.Contains(string(output), lock.defect) {
				t.Errorf("want %s within %d requests, got %d (%v):\n%s", lock.defect, lock.requests, total.Requests, err, output)
			}
		})
	}
}
