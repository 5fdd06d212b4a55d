// Package launch is the part of picklock.Test that the plain build of a user's test has: the flags, the workers' build
// and the test's log. The gate runs in a process of that build, so the engine is compiled only once.
//
// This package must import no part of the engine.
package launch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/harness/live/pace"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
)

// Engine is package driver.
type Engine interface {
	// Answer describes a lock or runs its seeds, for the process that has started this one.
	Answer(t *testing.T, lock impl.Entry, r Request) error
	// Gate runs the gate. The last message is Done.
	Gate(r Request, send func(Message))
}

// Linked is nil unless this binary has the engine, as with the build tag testbuild.EngineTag.
var Linked Engine

// Test tests a lock, or does what the process that started this one asks for. servers and lease are the lock's.
// The lease is 0 if the lock declares none, and the entry then has the default.
func Test(t *testing.T, entry impl.Entry, servers int, lease time.Duration) {
	t.Helper()
	chance.Prepare(t)
	options, err := readOptions()
	r := newRequest(t, entry, servers, lease, options)
	switch {
	case err != nil:
		err = errors.Join(err, removeResults(options.Format))
	case os.Getenv(declared.DescribeVariable)+os.Getenv(declared.ServeVariable) == "":
		err = runGate(t, r)
	case Linked == nil:
		err = errors.New(`the command is older than this module's picklock; run ` +
			`"go run github.com/picklock-dev/picklock/cmd/picklock" in its directory`)
	default:
		err = Linked.Answer(t, entry, r)
	}
	if err != nil {
		t.Fatalf("picklock: %v", err)
	}
}

// calls counts the calls of Test in each running test.
var calls = map[*testing.T]int{} // tests that get here are not parallel

// LockName names a lock after its test. A test's further locks are numbered, or a worker would run the first for all.
func LockName(t *testing.T) string {
	name := strings.NewReplacer("!", "-", "+", "-").Replace(t.Name())
	if calls[t]++; calls[t] > 1 {
		return fmt.Sprintf("%s.%d", name, calls[t])
	}
	t.Cleanup(func() { delete(calls, t) })
	return name
}

// unreported are the locks that got no result from the engine. The next result files list them.
var unreported []Unreported

// runGate fails the test for what the gate finds. An error says that it could not look.
func runGate(t *testing.T, r Request) error {
	t.Helper()
	if logsInputs() {
		r.InputLogs = t.TempDir()
	}
	var done Message
	err := r.build(t)
	if err == nil {
		r.Unreported = unreported
		done, err = logMessages(t, start(r))
	}
	if err != nil {
		unreported = append(unreported, Unreported{r.Lock.Name, err.Error()})
		return errors.Join(err, removeResults(r.Options.Format))
	}
	unreported = nil
	if done.Text != "" {
		return errors.New(done.Text)
	}
	adoptResults(r.Options.Format)
	return adoptInputs(t, r.InputLogs, done.Inputs)
}

// logMessages passes the gate's output on to the test, and returns its last message.
func logMessages(t *testing.T, messages <-chan Message) (last Message, err error) {
	t.Helper()
	for last = range messages {
		switch last.Kind {
		case Log:
			t.Log(last.Text)
		case Error:
			t.Error(last.Text)
		case Fail:
			t.Fail()
		case Progress:
			fmt.Fprint(t.Output(), last.Text)
		case Stdout:
			fmt.Print(last.Text)
		case Stderr:
			fmt.Fprint(os.Stderr, last.Text)
		}
	}
	if last.Kind != Done {
		return last, fmt.Errorf("unknown: the process of the gate has ended early: %s", last.Text)
	}
	return last, nil
}

// build makes the workers' binary. With -v it says now and then that it is still busy.
func (r *Request) build(t *testing.T) (err error) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if !r.SeedsEnd.IsZero() {
		defer time.AfterFunc(time.Until(r.SeedsEnd), cancel).Stop()
	}
	log := pace.NewLog(r.Began)
	pace.While(func() { r.Build, err = chooseBuild(ctx, r.Options.Build, t.TempDir) }, func() {
		if now := time.Now(); r.Verbose && log.Due(now, pace.Building) {
			fmt.Fprintf(t.Output(), "%v: %s\n", now.Sub(r.Began).Round(time.Second), pace.Building)
		}
	})
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("incomplete: -timeout ended during the %s build, which takes minutes the first time: "+
			"raise -timeout", cmp.Or(r.Options.Build, testbuild.Instrumented))
	}
	return err
}

func chooseBuild(ctx context.Context, kind string, temporary func() string) (*testbuild.Self, error) {
	switch kind {
	case testbuild.Plain:
		return plainBuild(ctx, temporary)
	case "", testbuild.Instrumented:
		return instrumentedBuild(ctx, temporary)
	}
	return nil, fmt.Errorf("-picklock.build %s: want %s or %s", kind, testbuild.Instrumented, testbuild.Plain)
}

// plainBuild takes this binary if it has the engine.
func plainBuild(ctx context.Context, temporary func() string) (*testbuild.Self, error) {
	if Linked != nil {
		program, err := os.Executable()
		return &testbuild.Self{Program: program}, err
	}
	self, err := testbuild.BuildPlainSelf(ctx, temporary)
	if errors.Is(err, testbuild.ErrUnavailable) {
		reason := strings.TrimPrefix(err.Error(), testbuild.ErrUnavailable.Error()+": ")
		return nil, fmt.Errorf("unknown: this test binary has no simulator, and %s; build it with -tags %s", reason,
			testbuild.EngineTag)
	} else if err != nil {
		return nil, fmt.Errorf("the plain build failed: %w", err)
	}
	return self, nil
}

func instrumentedBuild(ctx context.Context, temporary func() string) (*testbuild.Self, error) {
	self, err := testbuild.BuildSelf(ctx, temporary)
	switch {
	case err == nil:
		return self, nil
	case errors.Is(err, testbuild.ErrNotLinked):
		return nil, fmt.Errorf("unknown: %w", err)
	case errors.Is(err, testbuild.ErrUnavailable):
		return nil, fmt.Errorf("unknown: %w; -picklock.build=plain runs without it, and finds fewer bugs", err)
	}
	return nil, fmt.Errorf("the instrumented build failed (-picklock.build=plain runs without it): %w", err)
}

// removeResults removes the files of -picklock.result-format, which could show the pass of another run or lock.
func removeResults(formats string) (err error) {
	for _, file := range resultFiles(formats) {
		if info, missing := os.Lstat(file); missing == nil && info.Mode().IsRegular() {
			err = errors.Join(err, os.Remove(file))
		}
	}
	return err
}

// resultFiles are the paths that -picklock.result-format names.
func resultFiles(formats string) (files []string) {
	for word := range strings.SplitSeq(formats, ",") {
		if _, file, _ := strings.Cut(word, "="); file != "" {
			files = append(files, ResultFile(file))
		}
	}
	return files
}

// ResultFile is the path of a file of -picklock.result-format. It is relative to the package, also if a test changes
// its directory.
func ResultFile(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(testbuild.StartFolder, name)
}
