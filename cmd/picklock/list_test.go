package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestListHasTheWholeSuite(t *testing.T) {
	long.ForChange(t)
	files, _ := filepath.Glob("../../scenarios/suite/*.yaml")
	if len(files) == 0 {
		t.Fatal("the suite's files have moved")
	}
	listed := source.WholeSuite("")
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		if !slices.ContainsFunc(listed, func(s *scenarios.Scenario) bool { return s.Name == name }) {
			t.Errorf("list leaves out %s", name)
		}
	}
}

// Building all suites takes far longer than reading one file, and only a name can be that of a scenario in them.
func TestRefusingAFileBuildsNoSuite(t *testing.T) {
	file := filepath.Join(t.TempDir(), "crowd.yaml")
	load := func(clients string, valid bool) float64 {
		write(t, file, "name: crowd\nclients: "+clients+"\nprogram: {others: [lock, unlock]}\n")
		return testing.AllocsPerRun(1, func() {
			if _, err := new(source.LockSource).LoadScenario(file); (err == nil) != valid {
				t.Errorf("with %s clients: %v", clients, err)
			}
		})
	}
	if refused, read := load("1001", false), load("2", true); refused > 10*read {
		t.Errorf("refusing a file takes %v allocations, and reading one %v", refused, read)
	}
}
