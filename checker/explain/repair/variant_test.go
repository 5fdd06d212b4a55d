package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// Other code refers to variants by their IDs, so a change to the list should be deliberate.
func TestVariantsKeepTheirIDs(t *testing.T) {
	all := append(slices.Clone(table), threadRace)
	for _, r := range flawRepairs {
		all = append(all, r.Repair)
	}
	var worded traits
	for _, w := range traitWords {
		worded |= w.traits
	}
	var ids []string
	for _, r := range all {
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
