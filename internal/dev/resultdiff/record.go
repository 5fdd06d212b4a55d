package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The entries of a step's directory.
const (
	stdoutFile   = "stdout.txt"
	outDirectory = "out"
)

const guestsVariable = "PICKLOCK_GUEST_EXAMPLES"

// recording is the output of one version with one number of workers. It is kept as the commands wrote it, so a
// change to the readers needs no new runs.
type recording struct {
	store string
	tree  tree
	jobs  int
}

func (r recording) directory() string {
	return filepath.Join(r.store, fmt.Sprintf("%.12s-jobs%d", r.tree.id, r.jobs))
}

// stepDirectory exists only if the step has finished. A step with other arguments gets another one.
func (r recording) stepDirectory(p part, s step) string {
	return filepath.Join(r.directory(), fmt.Sprintf("%s-%s-%.3x", p.name, s.name, sha256.Sum256([]byte(s.args))))
}

// work is a path in the directory in which all versions are built and run. Because it is the same for all, so are the
// paths in their output, and Go's build cache serves the packages that they share.
func (r recording) work(elements ...string) string {
	return filepath.Join(r.store, "work", filepath.Join(elements...))
}

// complete runs the steps that the recording lacks.
func (r recording) complete(ctx context.Context, parts []part) (err error) {
	isMissing := func(p part, s step) bool {
		_, err := os.Stat(r.stepDirectory(p, s))
		return err != nil
	}
	isIncomplete := func(p part) bool { return slices.ContainsFunc(p.steps, func(s step) bool { return isMissing(p, s) }) }
	if !slices.ContainsFunc(parts, isIncomplete) {
		return nil
	}
	err = os.MkdirAll(r.directory(), 0o755)
	if err != nil {
		return err
	}
	err = os.Mkdir(r.work(), 0o755)
	if err != nil {
		return fmt.Errorf("%w; wait for the other resultdiff, or remove the directory if there is none", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.work())) }()
	err = r.build(ctx)
	if err != nil {
		return err
	}
	for _, p := range parts {
		for _, s := range p.steps {
			if !isMissing(p, s) {
				continue
			}
			err = r.record(ctx, p, s)
			if err != nil {
				return fmt.Errorf("part %s: %w\ncorrect that, or leave the part out of -parts", p.name, err)
			}
		}
	}
	return nil
}

func (r recording) build(ctx context.Context) error {
	err := r.tree.export(ctx, r.work("tree"))
	if err != nil {
		return err
	}
	// Node looks for libraries beside the program.
	installed := os.Getenv(guestsVariable)
	if installed != "" {
		err = os.Symlink(filepath.Join(installed, "node", "node_modules"), r.work("tree", "node_modules"))
		if err != nil {
			return err
		}
	}
	command := exec.CommandContext(ctx, "go", "build", "-o", r.work("picklock"), "./cmd/picklock")
	command.Dir = r.work("tree")
	output, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("go build: %w\n%s", err, output)
	}
	log.Printf("  build: %s", cpuTime(command))
	return nil
}

// missingRuntime is how a row of the corpus fails without its language.
var missingRuntime = regexp.MustCompile(`(?m)_test\.go:\d+: (needs [^-].*)$`)

func (r recording) record(ctx context.Context, p part, s step) error {
	err := os.Mkdir(r.work("step"), 0o755)
	if err != nil {
		return err
	}
	command, results, err := r.command(ctx, s)
	if err != nil {
		return err
	}
	var stdout, stderr bytes.Buffer
	command.Stdout = &stdout
	command.Stderr = &stderr
	command.Env = environment()
	// picklock stops its workers at an interrupt.
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	command.WaitDelay = 10 * time.Second
	err = command.Run()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	code := command.ProcessState.ExitCode()
	if !slices.Contains(results, code) {
		return fmt.Errorf("%s: %w\n%s%s", command, err, &stdout, &stderr)
	}
	missing := missingRuntime.FindSubmatch(stdout.Bytes())
	if s.corpus && missing != nil {
		return fmt.Errorf("a row %s", missing[1])
	}
	_, err = os.Stat(r.work("step", outDirectory))
	if err != nil {
		return fmt.Errorf("%s wrote no files\n%s%s", command, &stdout, &stderr)
	}
	err = os.WriteFile(r.work("step", stdoutFile), fmt.Appendf(stdout.Bytes(), "%s%d\n", exitCodePrefix, code), 0o644)
	if err != nil {
		return err
	}
	log.Printf("  %s %s: %s", p.name, s.name, cpuTime(command))
	return os.Rename(r.work("step"), r.stepDirectory(p, s))
}

// command also returns the exit codes that stand for a result. Any other is an error.
func (r recording) command(ctx context.Context, s step) (command *exec.Cmd, results []int, err error) {
	args := strings.Fields(s.args)
	jobs := strconv.Itoa(r.jobs)
	if s.corpus {
		args = append([]string{"test", "-vet=off", "-count=1", "-timeout=0", "-v", "-parallel", jobs}, args...)
		args = append(args, ".", "-twins=false", "-snapshot", r.work("step", outDirectory))
		command = exec.CommandContext(ctx, "go", args...)
		command.Dir, err = findCorpus(r.work("tree"))
		return command, []int{0, 1}, err
	}
	for i := range args {
		args[i] = strings.Replace(args[i], "$TREE", r.work("tree"), 1)
	}
	if !s.serial {
		args = append(args, "--jobs", jobs)
	}
	command = exec.CommandContext(ctx, r.work("picklock"), append(args, "--out", outDirectory)...)
	command.Dir = r.work("step")
	return command, []int{0, 1, 2, 3, 5}, nil
}

// environment leaves out the variables by which a user changes picklock's runs. CI turns the corpus's skips for a
// missing language into failures, and BROKEN adds the textbook's faulty lock.
func environment() []string {
	kept := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "PICKLOCK_") && !strings.HasPrefix(variable, guestsVariable+"=")
	})
	return append(kept, "CI=true", "BROKEN=1")
}

// findCorpus searches, because the versions can have the package in different places.
func findCorpus(root string) (string, error) {
	var found []string
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && entry.Name() == "corpus" {
			found = append(found, path)
		}
		return err
	})
	if err != nil {
		return "", err
	}
	if len(found) != 1 {
		return "", fmt.Errorf("want one directory named corpus, found %q", found)
	}
	return found[0], nil
}

func cpuTime(command *exec.Cmd) string {
	return fmt.Sprintf("%.0f CPU s", (command.ProcessState.UserTime() + command.ProcessState.SystemTime()).Seconds())
}
