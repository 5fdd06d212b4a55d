package main

import (
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The input stays open here, because a busy worker would not see its end.
func TestWorkerEndsWithItsParent(t *testing.T) {
	long.ForChange(t)
	pipe := func() (r, w *os.File) {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _, _ = r.Close(), w.Close() })
		return r, w
	}
	input, tasks := pipe()
	answers, output := pipe()
	parent := exec.CommandContext(t.Context(), "/bin/sh", "-c", "picklock worker; true")
	parent.Stdin, parent.Stdout = input, output
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	_, _ = output.Close(), answers.SetDeadline(time.Now().Add(5*time.Minute))
	_, _ = tasks.WriteString("{}\n")
	if _, err := answers.Read(make([]byte, 1)); err != nil {
		t.Fatalf("the worker does not answer: %v", err)
	}
	_, _ = parent.Process.Kill(), parent.Wait()
	if _, err := io.Copy(io.Discard, answers); err != nil {
		t.Errorf("the worker outlives its parent: %v", err)
	}
}
