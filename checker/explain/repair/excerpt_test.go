package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestEachExcerptHasCodeAndKnownNames(t *testing.T) {
	known := cause.Names()
	for _, w := range scenarios.Warnings() {
		known = append(known, string(w))
	}
	for _, e := range excerpts {
		if e.Code() == "" {
			t.Errorf("%s has no code; add it to the table in internal/tests/programs/repairs", e.ID)
		}
		for pattern := range strings.FieldsSeq(e.names) {
			if !slices.ContainsFunc(known, func(name string) bool { return cause.Matches(pattern, name) }) {
				t.Errorf("%s is for %s, which is no name", e.ID, pattern)
			}
		}
	}
}
