package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

func TestInterruptedSweep(t *testing.T) {
	long.ForChange(t)
	folder := t.TempDir()
	process, stdout, stderr := start(t, "sweep", "zk-herd", "--impl", "zk/polling,zk/herd", "--vary", "clients=2",
		"--seeds", "1-1000000", "--jobs", "1", "--width", "85mm", "--out", folder)
	if line, err := stderr.ReadString('\n'); err != nil || !strings.HasPrefix(line, "sweeping: ") {
		t.Fatalf("it says %q, %v, want its progress", line, err)
	}
	if err := process.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	go io.Copy(io.Discard, stderr)
	printed, _ := io.ReadAll(stdout)
	process.Wait()
	if code := process.ProcessState.ExitCode(); code != cli.ExitUnknown {
		t.Errorf("the exit code is %d, want %d", code, cli.ExitUnknown)
	}
	for name, text := range map[string]string{
		"the output":  strings.ReplaceAll(string(printed), "\n", " "),
		"the caption": read(t, filepath.Join(folder, plots.CaptionsFile)),
		"the page":    read(t, filepath.Join(folder, plots.SweepPageFile)),
	} {
		if !strings.Contains(text, "all of zk/herd") {
			t.Errorf("%s does not name the lock that never ran", name)
		}
	}
}
