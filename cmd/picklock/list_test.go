package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestListHasTheWholeSuite(t *testing.T) {
	files, _ := filepath.Glob("../../scenarios/suite/*.yaml")
	if len(files) == 0 {
		t.Fatal("the suite's files have moved")
	}
	listed := wholeSuite()
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		if !slices.ContainsFunc(listed, func(s *scenarios.Scenario) bool { return s.Name == name }) {
			t.Errorf("list leaves out %s", name)
		}
	}
}
