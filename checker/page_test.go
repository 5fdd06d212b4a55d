package checker

import (
	"bytes"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/property/answers"
)

// TestWritePage makes the page of an answer that fits no order, twice: the orders that were tried come from a map, and
// still the bytes are equal. Of a lock whose answers fit there is none.
func TestWritePage(t *testing.T) {
	options, job := Options{Guarantees: Guarantees{Reentrant: true}}, Violation{Key: "job"}
	for seed := range uint64(10) {
		g := generator{clients: 6, operations: 400, reentrant: true, defect: doubleGrant}
		var first, again bytes.Buffer
		for _, page := range []*bytes.Buffer{&first, &again} {
			if written, err := answers.WritePage(page, NewTimeline(g.generate(seed)), options, job); !written || err != nil {
				t.Fatalf("seed %d: there is no page: %v", seed, err)
			}
		}
		for _, want := range []string{": acquire ok", "held by c", "<html"} {
			if !strings.Contains(first.String(), want) {
				t.Errorf("seed %d: the page does not show %q", seed, want)
			}
		}
		if !bytes.Equal(first.Bytes(), again.Bytes()) || first.Len() > 1<<20 {
			t.Errorf("seed %d: two pages of %d and %d bytes differ, or are large", seed, first.Len(), again.Len())
		}
		g.defect = noDefect
		if written, err := answers.WritePage(&again, NewTimeline(g.generate(seed)), options, job); written || err != nil {
			t.Errorf("seed %d: a page of a correct lock was written, %v", seed, err)
		}
	}
}
