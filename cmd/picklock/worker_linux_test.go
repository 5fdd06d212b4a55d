package main

import (
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/base/pipe"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The input stays open here, because a busy worker would not see its end.
func TestWorkerEndsWithItsParent(t *testing.T) {
	long.ForChange(t)
	input, tasks, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = input.Close(), tasks.Close() })
	parent := exec.CommandContext(t.Context(), "/bin/sh", "-c", "picklock worker; true")
	parent.Stdin = input
	answers, err := pipe.Start(parent)
	if err != nil {
		t.Fatal(err)
	}
	defer answers.Close()
	_ = answers.(*os.File).SetDeadline(time.Now().Add(5 * time.Minute))
	_, _ = tasks.WriteString("{}\n")
	if _, err := answers.Read(make([]byte, 1)); err != nil {
		t.Fatalf("the worker does not answer: %v", err)
	}
	_, _ = parent.Process.Kill(), parent.Wait()
	if _, err := io.Copy(io.Discard, answers); err != nil {
		t.Errorf("the worker outlives its parent: %v", err)
	}
}
