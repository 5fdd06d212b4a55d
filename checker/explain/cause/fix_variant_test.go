package cause

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// Other code refers to variants by their IDs, so a change to the list should be deliberate.
func TestVariantsKeepTheirIDs(t *testing.T) {
	var worded traits
	for _, w := range traitWords {
		worded |= w.traits
	}
	var ids []string
	for _, r := range allRepairs() {
		for i, v := range r.variants("") {
			if slices.Contains(ids, v.ID) || !worded.has(r.steps[i].needs) || strings.ContainsAny(v.When+v.Text, "[{") {
				t.Errorf("%+v repeats an ID, or lacks words", v)
			}
			ids = append(ids, v.ID)
		}
	}
	slices.Sort(ids)
	sample.Golden(t, "variants.txt", []byte(strings.Join(ids, "\n")+"\n"))
}
