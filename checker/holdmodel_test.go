package checker

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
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
	if tl.firstConflict(tl.locks[0]) == nil {
		t.Error("Porcupine finds no conflict")
	}
	var page strings.Builder
	_, err = WritePage(&page, tl, Options{}, Violation{Key: "job"})
	if err != nil || !strings.Contains(page.String(), "held by c") {
		t.Errorf("Porcupine's page names no holder: %v", err)
	}
}
