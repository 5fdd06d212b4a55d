package search

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func mustLoad(t *testing.T, word string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Load(word)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// mustRun runs a setup that can be run.
func mustRun(t *testing.T, setup runner.Setup) *runner.Outcome {
	t.Helper()
	outcome, err := runner.Run(t, setup)
	if err == nil {
		err = outcome.Err
	}
	if err != nil {
		t.Fatalf("%s of %s, seed %d, %s: %v", setup.Implementation, setup.Scenario.Name, setup.Seed, setup.Strategy, err)
	}
	return outcome
}

// builtIn reads the files of built-in locks.
var builtIn Files

func playCase(t *testing.T, file string) (*PinnedRun, error) {
	c, err := builtIn.ReadCase(file)
	if err != nil {
		return nil, err
	}
	run, _, err := c.Play(t)
	return run, err
}
