package testbuild

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// StartFolder is where the test binary was started: under go test, the directory of its package.
var StartFolder, _ = os.Getwd()

// Self is the twin of the running test binary that has the engine.
type Self struct {
	Program string
	// Covering is a second binary that only collects coverage, if Program cannot; see Build.Verbatim.
	Covering string
	Variables
}

// workFolder matches the directory in which go test keeps a test binary until the test ends.
var workFolder = regexp.MustCompile(`/go-build\d+/b\d+$`)

// BuildSelf builds the running test's package with the flags that it was built with. Under go test that happens once
// per package; a binary that was started by hand builds for each test, in temporary.
func BuildSelf(ctx context.Context, temporary func() string) (*Self, error) {
	return buildSelf(ctx, Instrumented, temporary)
}

// BuildPlainSelf is BuildSelf without the instrumentation.
func BuildPlainSelf(ctx context.Context, temporary func() string) (*Self, error) {
	return buildSelf(ctx, Plain, temporary)
}

func buildSelf(ctx context.Context, kind string, temporary func() string) (*Self, error) {
	executable, err := os.Executable()
	folder := filepath.Dir(executable)
	byHand := err != nil || !workFolder.MatchString(filepath.ToSlash(folder))
	if byHand {
		folder = temporary()
	}
	self := &Self{Program: filepath.Join(folder, "picklock-"+kind+"-worker.exe")}
	record := filepath.Join(folder, "picklock-"+kind+"-worker.json")
	if text, err := os.ReadFile(record); err == nil && json.Unmarshal(text, self) == nil {
		return self, nil
	}
	build, err := ownBuild(ctx, folder)
	if err == nil && byHand {
		err = build.checkSources(ctx, executable, folder)
	}
	if err != nil {
		return nil, err
	}
	var messages strings.Builder
	build.Plain = kind == Plain
	covering := build
	patterns, covered := build.covered(ctx)
	selection := build.forWorker(ctx, patterns, covered)
	covering.Flags = slices.Concat(build.Flags, coverFlags(selection))
	if testing.CoverMode() != "" && !build.Plain && build.Rewrites(ctx, slices.Concat(covered, selection)) {
		covering.Verbatim, self.Covering = true, filepath.Join(folder, "picklock-coverage.exe")
		_, err = covering.Compile(ctx, self.Covering, &messages)
	} else {
		build = covering
	}
	if err == nil {
		self.Variables, err = build.Compile(ctx, self.Program, &messages)
	}
	if err != nil {
		return nil, fmt.Errorf("%w%s", err, strings.TrimRight("\n"+messages.String(), "\n"))
	}
	text, _ := json.Marshal(self)
	return self, os.WriteFile(record, text, 0o600)
}

// smallBinary leaves out the debug information, which is a third of a warm build.
const smallBinary = "-ldflags=-w"

// ownBuild reconstructs how the running binary was built.
func ownBuild(ctx context.Context, scratch string) (Build, error) {
	b := Build{Folder: StartFolder}
	if _, err := exec.LookPath("go"); err != nil {
		return b, fmt.Errorf("%w: the go command is not in PATH", ErrUnavailable)
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b, fmt.Errorf("%w: the test was not built by the go command", ErrUnavailable)
	}
	linker := smallBinary
	recorded := true // with -trimpath, the linker's flags are only in GOFLAGS or on the command line
	for _, s := range info.Settings {
		switch s.Key {
		case "-tags", "-race", "-msan", "-asan", "-gcflags":
			b.Flags = append(b.Flags, s.Key+"="+s.Value)
		case "-ldflags":
			linker = s.Key + "=" + s.Value
		case "-trimpath":
			recorded = false
		}
	}
	if recorded {
		b.Flags = append(b.Flags, linker)
	}
	arguments, workingFolder := goCommandLine()
	err := b.inherit(append(splitGoFlags(goFlags(ctx, b.Folder)), arguments...), workingFolder, scratch)
	if err != nil {
		return b, err
	}
	list := exec.CommandContext(ctx, "go", append([]string{"list", "-find"}, b.plainFlags()...)...)
	list.Dir = b.Folder
	out, err := list.Output()
	if ctx.Err() != nil {
		return b, ctx.Err()
	}
	if err != nil || info.Path != strings.TrimSpace(string(out))+".test" && info.Path != "command-line-arguments.test" {
		return b, fmt.Errorf("%w: the test's sources are not in %s", ErrUnavailable, b.Folder)
	}
	return b, nil
}

// VisibleFlags are the build flags that a command must repeat to see a failure of the running test again.
func VisibleFlags() (flags []string) {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" || s.Key == "-race" {
				flags = append(flags, strings.TrimSuffix(s.Key+"="+s.Value, "=true"))
			}
		}
	}
	return flags
}

func readJSON(name string, into any) error {
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
