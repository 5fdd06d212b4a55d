//go:build unix

package main

import (
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// hangUp runs a campaign to its end. Once a worker has answered, all its processes get two hangups, as from a terminal.
func hangUp(t *testing.T, process *exec.Cmd) (said string, code int) {
	t.Helper()
	handled := make(chan os.Signal, 1)
	signal.Notify(handled, syscall.SIGHUP) // if the tests run under nohup, the process must not inherit that
	defer signal.Stop(handled)
	var output strings.Builder
	process.Stdout, process.Stderr, process.SysProcAttr = &output, &output, &syscall.SysProcAttr{Setpgid: true}
	err := process.Start()
	if err != nil {
		t.Fatal(err)
	}
	for text := []byte(nil); len(text) == 0; time.Sleep(10 * time.Millisecond) {
		text, _ = os.ReadFile(filepath.Join(process.Dir, "picklock-out/campaign/results.jsonl"))
	}
	_, _ = syscall.Kill(-process.Process.Pid, syscall.SIGHUP), syscall.Kill(-process.Process.Pid, syscall.SIGHUP)
	_ = process.Wait()
	return output.String(), process.ProcessState.ExitCode()
}

func TestHangupIsAnInterrupt(t *testing.T) {
	long.ForChange(t)
	dir := t.TempDir()
	said, code := hangUp(t, processIn(t, dir, endlessRun+" --result-format text,junit=junit.xml"))
	if code != cli.ExitUnknown || !strings.Contains(read(t, filepath.Join(dir, "junit.xml")), "interrupted") {
		t.Errorf("it exits %d: %s", code, said)
	}
}

func TestNohupIgnoresAHangup(t *testing.T) {
	long.ForChange(t)
	process := exec.CommandContext(t.Context(), "sh", "-c",
		"trap '' HUP; exec picklock run dead-record --impl redis/setnx-px --seeds 1-300 --jobs 1")
	process.Dir = t.TempDir()
	said, code := hangUp(t, process)
	if code != cli.ExitExpected {
		t.Errorf("it exits %d: %s", code, said)
	}
}
