package near

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

func TestNames(t *testing.T) {
	for _, test := range []struct{ word, known, want string }{
		{"puase", "crash pause clock", "pause"},
		{"reids", "redis timeserver", "redis"},
		{"aftr", "before after at", "after"}, // at is two slips away
		{"c9", "c1 c2", "c1 c2"},
		{"c9", "c1 redis", "c1"},
		{"x", "a", ""},           // nothing in common
		{"abd", "xyd", ""},       // two slips are too many for a short word
		{"abcdef", "abcxyz", ""}, // three slips
		{"", "at on", ""},        // nothing was written
		{"silnt", "silent", "silent"},
		{"silennnt", "silent", "silent"},
		{"silennnnt", "silent", "silent"}, // three slips in nine letters
		{"redis/set-nx-px", "redis/setnx-px zk/fair", "redis/setnx-px"},
		{strings.Repeat("a", 65), strings.Repeat("a", 65), ""},
	} {
		if got := strings.Join(Names(test.word, strings.Fields(test.known)), " "); got != test.want {
			t.Errorf("near to %q among %s: %q, want %q", test.word, test.known, got, test.want)
		}
	}
	if got := Meant("c9", []string{"c1", "c2"}); got != `did you mean "c1" or "c2"?` {
		t.Error(got)
	}
}

// TestDistance compares with the definition, spelt out by recursion.
func TestDistance(t *testing.T) {
	var slow func(a, b string) int
	slow = func(a, b string) int {
		if a == "" || b == "" {
			return len(a) + len(b)
		}
		wrong := 1
		if a[0] == b[0] {
			wrong = 0
		}
		least := min(wrong+slow(a[1:], b[1:]), 1+slow(a[1:], b), 1+slow(a, b[1:]))
		if len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0] {
			least = min(least, 1+slow(a[2:], b[2:]))
		}
		return least
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b := rapid.StringMatching("[ab]{0,6}").Draw(t, "a"), rapid.StringMatching("[ab]{0,6}").Draw(t, "b")
		if got, want := distance(a, b), slow(a, b); got != want {
			t.Fatalf("%q to %q: %d, want %d", a, b, got, want)
		}
	})
}
