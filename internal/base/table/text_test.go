package table

import (
	"strings"
	"testing"
)

func TestLines(t *testing.T) {
	got := Lines(10, "- ", "  ", []string{"één twee", "a", "longer word", "::b", "c"})
	if want := "- één twee|  a|  longer word ::b|  c"; strings.Join(got, "|") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestText(t *testing.T) {
	long, words := strings.Repeat("x", 70), strings.Repeat("word ", 14)
	for name, test := range map[string]struct {
		header []string
		rows   [][]string
		want   string
	}{
		"empty":   {[]string{"A", "B"}, nil, ""},
		"aligned": {[]string{"A", "B"}, [][]string{{"a heading"}, {"5µs", "1"}}, "A    B\na heading\n5µs  1\n"},
		"wrapped": {nil, [][]string{{"name", words + "last more"}}, "name  " + words + "last\n      more\n"},
		"overflow": {
			[]string{"A", "B", "C"},
			[][]string{{long, "too long to fit", "1"}, {"y", "-", "-"}},
			"A\n" + long + "\n    b: too long to fit; c: 1\ny\n",
		},
	} {
		var out strings.Builder
		if Text(&out, test.header, test.rows); out.String() != test.want {
			t.Errorf("%s: got\n%swant\n%s", name, &out, test.want)
		}
	}
}
