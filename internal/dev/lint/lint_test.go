package main

import (
	"testing"

	"golang.org/x/tools/go/analysis/analysistest"
)

// TestRules holds what each rule finds in its own folder against the comments there; elsewhere it finds nothing.
func TestRules(t *testing.T) {
	for _, a := range analyzers() {
		t.Run(a.Name, func(t *testing.T) {
			const module = "github.com/picklock-dev/picklock/"
			analysistest.Run(t, analysistest.TestData(), a, module+"impl/"+a.Name, module+"cmd")
		})
	}
}
