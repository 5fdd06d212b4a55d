package checker

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
)

// TestPorcupineAlone gives Porcupine a run of the broken lock of examples/textbook, without the sweep.
func TestPorcupineAlone(t *testing.T) {
	text, err := os.ReadFile("testdata/careless.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	h, err := history.Decode(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	tl := NewTimeline(&h)
	if exclusion.FirstConflict(tl, tl.Locks[0]) == nil {
		t.Error("Porcupine finds no conflict")
	}
	var page strings.Builder
	_, err = answers.WritePage(&page, tl, Options{}, Violation{Key: "job"})
	if err != nil || !strings.Contains(page.String(), "held by c") {
		t.Errorf("Porcupine's page names no holder: %v", err)
	}
}

func TestPorcupineDecidesLongHistories(t *testing.T) {
	g := generator{clients: 2, operations: 4 * bounded.MaxOperations, blocking: true}
	if v := verdictOn(NewTimeline(g.generate(1)), MutualExclusion); v.Result != Holds || v.By[0] != findings.ByPorcupine {
		t.Errorf("by %v, %v", v.By, v)
	}
}
