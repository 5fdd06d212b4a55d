//go:build unix

package main

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

func TestLauncherForwardsSignals(t *testing.T) {
	platform, err := exec.Command("node", "-p", "process.platform + '-' + process.arch").Output()
	if err != nil {
		long.Missing(t, "it needs Node: %v", err)
	}
	dir := t.TempDir()
	program := filepath.Join(dir, strings.TrimSpace(string(platform)), "picklock")
	const script = `#!/usr/bin/env node
process.on('SIGINT', () => process.exit(10));
process.on('SIGTERM', () => process.exit(11));
process.on('SIGHUP', () => process.exit(12));
process.stdin.resume();
console.log('ready');
`
	_ = os.Mkdir(filepath.Dir(program), 0o777)
	for path, text := range map[string][]byte{program: []byte(script), filepath.Join(dir, "picklock.cjs"): launcher} {
		if err := os.WriteFile(path, text, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	for signal, want := range map[syscall.Signal]int{syscall.SIGINT: 11, syscall.SIGTERM: 10, syscall.SIGHUP: 12} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		command := exec.CommandContext(ctx, "node", filepath.Join(dir, "picklock.cjs"))
		_, _ = command.StdinPipe() // the script ends when Wait closes it
		out, _ := command.StdoutPipe()
		if err := command.Start(); err != nil {
			t.Fatal(err)
		}
		_, _ = bufio.NewReader(out).ReadString('\n')
		_ = command.Process.Signal(signal)
		if _ = command.Wait(); command.ProcessState.ExitCode() != want {
			t.Errorf("after %v it ends with %v, want %d", signal, command.ProcessState, want)
		}
	}
}
