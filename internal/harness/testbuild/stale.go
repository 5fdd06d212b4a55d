package testbuild

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
)

// current is set once the running binary is known to be built from the sources beside it.
var current atomic.Bool

// checkSources returns ErrUnavailable unless the present sources give the running binary. A binary of go test -c may be
// older than they are, and its worker would then test other code. The go command is given a copy as its output, which
// it leaves as it is if that is up to date.
func (b Build) checkSources(ctx context.Context, executable, scratch string) error {
	if current.Load() {
		return nil
	}
	running, err := os.ReadFile(executable)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	again := filepath.Join(scratch, "picklock-plain.exe")
	defer os.Remove(again)
	if err := os.WriteFile(again, running, 0o700); err != nil {
		return err
	}
	flags, env := recordedSettings()
	inherited := slices.DeleteFunc(slices.Clone(b.Flags), func(flag string) bool { return flag == smallBinary })
	inherited = append(inherited, "-overlay="+b.overlayFile)
	patterns, _ := b.covered(ctx)
	command := exec.Command("go", slices.Concat([]string{"test", "-c", "-vet=off", "-o", again}, flags, inherited,
		coverFlags(patterns))...)
	command.Dir, command.Env = b.Folder, append(os.Environ(), env...)
	err = Run(ctx, command, io.Discard)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if rebuilt, _ := os.ReadFile(again); err != nil || !bytes.Equal(rebuilt, running) {
		return fmt.Errorf("%w: the sources in %s do not give this test binary: build it again there", ErrUnavailable,
			b.Folder)
	}
	current.Store(true)
	return nil
}

// recordedSettings are the flags and variables of the go command that the running binary has recorded.
func recordedSettings() (flags, env []string) {
	info, _ := debug.ReadBuildInfo()
	for _, s := range info.Settings {
		switch setting := s.Key + "=" + s.Value; {
		case setting == "-buildmode=exe", s.Key == "-cover": // stating these would change the build
		case strings.HasPrefix(s.Key, "-"):
			flags = append(flags, setting)
		case strings.HasPrefix(s.Key, "GO"), strings.HasPrefix(s.Key, "CGO_") && s.Value != "":
			env = append(env, setting)
		}
	}
	return flags, env
}
