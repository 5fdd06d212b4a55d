package document

import "testing"

// TestQuote checks words that YAML would take for something else.
func TestQuote(t *testing.T) {
	for text, want := range map[string]string{
		"job": "job", "on": `"on"`, "true": `"true"`, "12": `"12"`, "/lock": "/lock", "": `""`, "a: b": `"a: b"`,
		"a\nb\"": `"a\nb\""`, "{x}<&>": `"{x}<&>"`, "1s": "1s", "5": `"5"`,
	} {
		if got := Quote(text); got != want {
			t.Errorf("Quote(%q) = %s, want %s", text, got, want)
		}
	}
}
