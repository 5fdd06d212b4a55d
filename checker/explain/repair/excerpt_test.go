package repair

import "testing"

func TestEachExcerptHasCode(t *testing.T) {
	for _, e := range excerpts {
		if e.Code() == "" {
			t.Errorf("%s has no code; add it to the table in internal/tests/programs/repairs", e.ID)
		}
	}
}
