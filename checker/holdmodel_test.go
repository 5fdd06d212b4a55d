package checker

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/linearizability"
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
	for _, whole := range []bool{false, true} {
		if got := tl.porcupineOnHolds(tl.locks[0], whole); got != linearizability.Illegal {
			t.Errorf("with whole calls = %v, Porcupine answers %v", whole, got)
		}
	}
	var page strings.Builder
	if _, err := WritePage(&page, tl, Options{}, "job"); err != nil || !strings.Contains(page.String(), "held by c") {
		t.Errorf("Porcupine's page names no holder: %v", err)
	}
}
