package main

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/reports/ci"
)

// onSighting calls a function for each line that announces a defect.
type onSighting func()

func (f onSighting) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(": found ")) {
		f()
	}
	return len(line), nil
}

func TestInterruptKeepsCounterexample(t *testing.T) {
	out := t.TempDir()
	file := filepath.Join(out, "lost.yaml")
	write(t, file, "name: lost\nclients: 2\nlock: {lease: 5s}\nuntil: 9s\nfaults: [restart redis empty at 500ms]\n"+
		"program:\n  c1: [lock, work 2s, unlock]\n  c2: [wait 1s, lock, work 2s, unlock]\n")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var printed bytes.Buffer
	errOut := onSighting(func() {
		if saved, _ := filepath.Glob(filepath.Join(out, "campaign/first-seen/*/*/report.html")); len(saved) == 0 {
			t.Error("a kill at this moment would lose the counterexample")
		}
		interrupt()
	})
	execute(ctx, []string{
		"run", file, "--impl", "redis/setnx-px", "--seeds", "1-5000", "--jobs", "1", "--out", out, "--result-format", "json",
	}, streams{out: &printed, err: errOut})
	result, err := ci.ReadJSON(&printed)
	if err != nil || result.Complete || len(result.Defects) == 0 {
		t.Fatalf("got %+v and %v, want an interrupted campaign with a defect", result, err)
	}
	if _, err := os.Stat(filepath.Join(out, result.Defects[0].Problem.Folder, "report.html")); err != nil {
		t.Error(err)
	}
}

// stalled is a pipe that interrupts the command when it is used, and then blocks until the test has ended.
type stalled struct {
	interrupt func()
	ended     <-chan struct{}
}

func (s stalled) Read([]byte) (int, error) {
	s.interrupt()
	<-s.ended
	return 0, io.ErrClosedPipe
}

func (s stalled) Write(p []byte) (int, error) { return s.Read(p) }

func TestInterruptEndsCommandsThatWaitForAPipe(t *testing.T) {
	directory := t.TempDir()
	history, out := filepath.Join(directory, "h.edn"), filepath.Join(directory, "out")
	write(t, history, "{:process 0 :type :invoke :f :acquire :time 1}\n{:process 0 :type :ok :f :acquire :time 2}\n"+
		"{:process 0 :type :invoke :f :release :time 3}\n")
	for _, args := range [][]string{
		{"check", "-"},
		{"convert", "-", "--out", out},
		{"export", "-", "--out", out},
		{"plot", "-", "--out", out},
		{"export", history, "--trace", "-", "--out", out},
		{"convert", history},
		{"export", history},
		{"plot", history, "--kind", "holders", "--out", out},
	} {
		ctx, interrupt := context.WithCancel(t.Context())
		pipe := stalled{interrupt, t.Context().Done()}
		code := execute(ctx, args, streams{pipe, pipe, io.Discard})
		interrupt()
		left, _ := filepath.Glob(filepath.Join(directory, "*", "*"))
		if code != cli.ExitUnknown || len(left) > 0 {
			t.Errorf("%v: exit code %d, and it has left %v", args, code, left)
		}
	}
}
