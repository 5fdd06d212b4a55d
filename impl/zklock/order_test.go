package zklock

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// TestPlaces sorts what the server has given out one after the other.
func TestPlaces(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		next := rapid.Int32().Draw(t, "first")
		var made []string
		for range rapid.IntRange(0, 8).Draw(t, "nodes") {
			made = append(made, fmt.Sprintf("lock-%010d", next))
			next += rapid.Int32Range(1, 1000).Draw(t, "gap")
		}
		listed := append(rapid.Permutation(made).Draw(t, "order"), "config", "a-0000000001")
		var got []string
		for _, place := range (&site{name: "lock-"}).places(listed) {
			got = append(got, place.name)
		}
		if diff := cmp.Diff(made, got); diff != "" {
			t.Fatal(diff)
		}
	})
}
