package locktest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Package is a package whose tests describe locks.
type Package struct {
	Name   string                 // a folder or an import path
	Clocks bool                   // package time shows the clock of the machine that asks
	Debug  bool                   // build for a debugger
	Flags  []string               // what a command needs beside --in to find the same locks
	Locks  []campaign.Description // those that are tested
	Failed []FailedTest

	Program   string        // the test binary, once it is there
	Build     string        // a file that changes whenever the locks do
	Catalogue *runner.Locks // the built-in locks and its own
	testbuild.Variables

	folder    string
	temporary string
	worker    func(context.Context) *exec.Cmd // of Foreign
	runs      campaign.TestBinary
}

// Open builds the test binary and asks it for its locks. What the compiler or a test says goes to messages.
// Close ends the processes and removes the files, also after an error.
func (p *Package) Open(ctx context.Context, messages io.Writer) error {
	if err := p.find(ctx); err != nil {
		return err
	}
	var err error
	p.temporary, err = os.MkdirTemp("", "picklock-")
	if err == nil {
		err = os.Mkdir(p.workersTemporary(), 0o700)
	}
	if err != nil {
		return err
	}
	build, flags, err := testbuild.FromGoFlags(ctx, p.folder, p.temporary)
	if err != nil {
		return err
	}
	tests, err := build.TestsOfLocks()
	if err != nil {
		return err
	}
	p.Program = filepath.Join(p.temporary, "locks.test.exe") // Windows wants the ending
	if err := p.buildAndIdentify(ctx, build, flags, messages); err != nil {
		return err
	}
	if err := p.describe(ctx, tests, messages); err != nil {
		return err
	}
	p.register()
	return nil
}

func (p *Package) register() {
	p.runs.Command = p.Worker
	for _, lock := range p.Locks {
		p.Catalogue = p.runs.Add(p.Catalogue, lock)
	}
}

// Workers run the locks of an open package.
func (p *Package) Workers(number int) campaign.Workers { return p.runs.Workers(number) }

// Close ends what Open has begun.
func (p *Package) Close() {
	p.runs.Close()
	if p.temporary != "" {
		_ = os.RemoveAll(p.temporary)
	}
}

// find finds the folder of the package. A folder may be in another module than the present one.
func (p *Package) find(ctx context.Context) error {
	info, err := os.Stat(p.Name)
	isFolder := err == nil && info.IsDir()
	if err == nil && !isFolder && filepath.Ext(p.Name) != "" && filepath.Ext(p.Name) != ".go" {
		return errors.New("want the directory of a Go package, or a file that ends in .py, .js, .cjs, .mjs, .ts or .java")
	}
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("building its tests needs the go command, which is not in PATH")
	}
	if first, _, _ := strings.Cut(p.Name, "/"); first == "." || first == ".." || filepath.IsAbs(p.Name) {
		if !isFolder {
			return errors.New("there is no such directory; want one package, as a directory or an import path")
		}
		p.folder = p.Name
		return nil
	}
	list := exec.CommandContext(ctx, "go", "list", "-find", "-f", "{{.Dir}}", p.Name)
	var message strings.Builder
	list.Stderr = &message
	folder, err := list.Output()
	switch p.folder = strings.TrimSpace(string(folder)); {
	case err != nil && isFolder:
		return fmt.Errorf("there is no package of this name; for the directory, write ./%s", p.Name)
	case err != nil:
		return errors.New(strings.TrimSpace(message.String()))
	case strings.Contains(p.folder, "\n"):
		return errors.New("these are several packages; want one")
	}
	return nil
}

// build makes the test binary.
func (p *Package) build(ctx context.Context, build testbuild.Build, messages io.Writer) (err error) {
	if build.Plain = !p.Clocks; p.Clocks {
		flags := []string{"-ldflags=-w"}
		if p.Debug {
			flags = []string{"-ldflags=", "-gcflags=-N -l"}
		}
		build.Flags = append(flags, build.Flags...) // the user's -ldflags replace ours
	}
	p.Variables, err = build.Compile(ctx, p.Program, messages)
	if errors.Is(err, testbuild.ErrUnavailable) {
		return fmt.Errorf("%w; --build plain uses the plain build", err)
	}
	return err
}

// describe asks the tests for their locks.
func (p *Package) describe(ctx context.Context, tests []string, messages io.Writer) error {
	file := p.Program + ".locks"
	ask := exec.Command(p.Program, "-test.run="+campaign.TestPattern(tests...), "-test.timeout=10m", framed)
	ask.Dir, ask.Env = p.folder, append(os.Environ(), campaign.DescribeVariable+"="+file)
	var printed strings.Builder
	failure := testbuild.Run(ctx, ask, &printed)
	if exit, is := errors.AsType[*exec.ExitError](failure); is && exit.ExitCode() == 1 { // a failed assertion
		p.Failed = failedTests(printed.String())
	} else if failure != nil {
		fmt.Fprint(messages, strings.ReplaceAll(printed.String(), frameMark, ""))
		return errors.New("its tests crashed or timed out while their locks were listed, so some may be missing")
	}
	for _, f := range p.Failed {
		fmt.Fprintln(messages, artifact.Lines("--- FAIL: "+f.Name+"\n"+f.Output))
	}
	var err error
	if p.Locks, err = campaign.ReadDescriptions(file); err != nil {
		return err
	}
	if len(p.Locks) == 0 {
		why := "end"
		if failure != nil {
			why = "fail"
		}
		return fmt.Errorf("%s: the tests %s before they call picklock.Test", strings.Join(tests, ", "), why)
	}
	const built = "devel" // from source: its version says nothing
	theirs, ours := p.Locks[0], artifact.Version()
	if theirs.Protocol != campaign.Protocol || theirs.Version != ours && theirs.Version != built && ours != built {
		return fmt.Errorf("its module requires picklock %s and this is %s; run "+
			"\"go run github.com/picklock-dev/picklock/cmd/picklock\" in its directory", theirs.Version, ours)
	}
	return nil
}

// Worker starts the test binary as a worker. It goes through its tests again and again, so that it comes to each lock
// whenever a run of that is next.
func (p *Package) Worker(ctx context.Context) *exec.Cmd {
	if p.worker != nil {
		return p.worker(ctx)
	}
	var tests []string
	for _, lock := range p.Locks {
		tests = append(tests, lock.Test)
	}
	const forEver = "-test.count=1000000000"
	c := Worker(ctx, p.Program, p.folder, tests, forEver)
	SetTemporary(c, p.workersTemporary())
	return c
}

func (p *Package) workersTemporary() string { return filepath.Join(p.temporary, "tmp") }

// TemporaryVariable names the temporary directory that a worker has been given. Confined code may write there.
const TemporaryVariable = "PICKLOCK_WORKER_TEMP"

// SetTemporary gives a worker a directory for t.TempDir and os.TempDir. The caller removes it, which a worker that is
// killed could not do.
func SetTemporary(worker *exec.Cmd, dir string) {
	worker.Env = append(worker.Env, "GOTMPDIR="+dir, "TMPDIR="+dir, TemporaryVariable+"="+dir)
}

// Worker starts a test binary as the worker for the locks of some of its tests.
func Worker(ctx context.Context, program, folder string, tests []string, flags ...string) *exec.Cmd {
	// With -test.v the message of t.Error is written at once, before the worker dies of it.
	own := []string{"-test.run=" + campaign.TestPattern(tests...), "-test.timeout=0", "-test.v", "-test.paniconexit0"}
	c := exec.CommandContext(ctx, program, append(own, flags...)...)
	race := "GORACE=" + os.Getenv("GORACE") + " halt_on_error=1 log_path=stderr atexit_sleep_ms=0"
	c.Dir, c.Env = folder, append(campaign.WorkerEnvironment(), campaign.ServeVariable+"=1", race)
	return c
}

// Choose leaves only the locks with these names, if one of them is there, and only the failures of their tests. Without
// names it returns those of all locks.
func (p *Package) Choose(names []string) []string {
	chosen := slices.DeleteFunc(slices.Clone(p.Locks), func(d campaign.Description) bool {
		return !slices.Contains(names, d.Name)
	})
	if len(chosen) > 0 {
		p.Locks = chosen
	}
	p.Failed = slices.DeleteFunc(p.Failed, func(f FailedTest) bool {
		return len(names) > 0 && !slices.ContainsFunc(chosen, func(d campaign.Description) bool { return f.Concerns(d.Test) })
	})
	if len(names) == 0 {
		for _, lock := range p.Locks {
			names = append(names, lock.Name)
		}
	}
	return names
}

// Suite returns the scenarios of the suite for the chosen locks, or the one with this name; none = it has no such.
func (p *Package) Suite(name string) ([]*scenarios.Scenario, error) {
	var suite []*scenarios.Scenario
	same := func(a, b *scenarios.Scenario) bool { return bytes.Equal(a.Text, b.Text) }
	for i, lock := range p.Locks {
		own := slices.DeleteFunc(lock.Suite(), func(s *scenarios.Scenario) bool { return name != "" && s.Name != name })
		if i > 0 && !slices.EqualFunc(suite, own, same) {
			return nil, fmt.Errorf("%s and %s have different guarantees, so each has a suite of its own; name one",
				p.Locks[0].Name, lock.Name)
		}
		suite = own
	}
	return suite, nil
}
