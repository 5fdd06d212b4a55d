// Command cite measures counterexamples. It reads the results of the command mutation from standard input, shrinks the
// first kill of each mutant, and counts the counterexamples that cite the changed function:
//
//	go run . -lease 1s > kills.jsonl && go run ./cite -lease 1s < kills.jsonl
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

const generated = "./_mutants"

var (
	lease = flag.Duration("lease", 0, "the lease with which the mutants were killed")
	out   = flag.String("out", "", "a directory for counterexamples and shrunk runs; those in it are not shrunk again")
)

// mutant is a line of the input.
type mutant struct {
	ID, Form, File, Function, Language string
	HeldOut                            bool
	Kills                              []struct {
		Scenario string
		Seed     uint64
	}
}

// failure is a shrunk run, as far as its counterexample needs it.
type failure struct {
	History  *history.History
	Choice   runner.Choice
	Evidence *evidence.Log
	Runs     int
	Complete bool
}

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "cite:", err)
		os.Exit(1)
	}
}

func run() error {
	tests := &locktest.Package{Name: generated, Clocks: true}
	defer tests.Close()
	var scores scores
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var m mutant
		if err := input.Decode(&m); err != nil {
			return fmt.Errorf("standard input: %w", err)
		}
		if len(m.Kills) == 0 {
			continue
		}
		f, err := failureOf(tests, m)
		if errors.Is(err, errNoCounterexample) {
			fmt.Println(m.ID, err)
			scores.skipped++
			continue
		} else if err != nil {
			return err
		}
		s := artifact.Story(&runner.Outcome{Timeline: checker.NewTimeline(f.History), Evidence: f.Evidence}, f.Choice)
		if err := errors.Join(scores.add(m, f, s), save(m.ID+".txt", []byte(s.String()))); err != nil {
			return err
		}
	}
	return scores.print()
}

func save(name string, data []byte) error {
	if *out == "" {
		return nil
	}
	return errors.Join(os.MkdirAll(*out, 0o777), os.WriteFile(filepath.Join(*out, name), data, 0o666))
}

func failureOf(tests *locktest.Package, m mutant) (f *failure, err error) {
	if data, err := os.ReadFile(filepath.Join(*out, m.ID+".json")); *out != "" && err == nil {
		f = new(failure)
		return f, json.Unmarshal(data, f)
	}
	if tests.Program == "" {
		if err := errors.Join(os.Setenv("LEASE", lease.String()), tests.Open(context.Background(), os.Stderr)); err != nil {
			return nil, err
		}
	}
	if f, err = shrink(tests, m); err != nil {
		return nil, fmt.Errorf("%w: %w", errNoCounterexample, err)
	}
	data, err := json.Marshal(f)
	return f, errors.Join(err, save(m.ID+".json", data))
}

var errNoCounterexample = errors.New("has no counterexample")

func shrink(tests *locktest.Package, m mutant) (f *failure, err error) {
	i := slices.IndexFunc(tests.Locks, func(d campaign.Description) bool { return d.Name == "TestMutant/"+m.Form })
	if i < 0 {
		return nil, fmt.Errorf("there is no form %q", m.Form)
	}
	lock := tests.Locks[i]
	worker := &campaign.TestBinary{Command: func(ctx context.Context) *exec.Cmd {
		c := locktest.Worker(ctx, tests.Program, generated, []string{lock.Test})
		c.Env = append(c.Env, "MUTANT="+m.ID)
		return c
	}}
	defer worker.Close()
	worker.Register(lock)
	found := artifact.Finding{Setup: runner.Setup{Implementation: lock.Name, Seed: m.Kills[0].Seed, Trace: sim.HashOnly}}
	for _, s := range lock.Suite() {
		if s.Name == m.Kills[0].Scenario {
			found.Setup.Scenario, found.Setup.Strategy = s, s.Strategy
			found.Setup.Oversleep = runner.OversleepOf(s, found.Setup.Seed)
			found.Setup.Oversleep.Brief = true
		}
	}
	if found.Setup.Scenario == nil {
		return nil, fmt.Errorf("there is no scenario %q", m.Kills[0].Scenario)
	}
	if found.Outcome, err = runner.Finish(new(testing.T), found.Setup); err != nil {
		return nil, err
	}
	found.Choice, _ = found.Outcome.Find(runner.Wanted{})
	s, err := found.Shrink().Run(new(testing.T))
	if err != nil {
		return nil, err
	}
	return &failure{s.Outcome.Timeline.History, s.Choice, s.Outcome.Evidence, s.Runs, s.Complete}, nil
}
