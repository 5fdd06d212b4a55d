package story

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestWrappedFitsTheTerminal(t *testing.T) {
	words := strings.Repeat("several short words ", 12)
	s := Story{
		Headline: words, Title: words, Conclusion: words, Sections: []Section{{Title: "state", Lines: []string{words}}},
		Steps: []Step{{Number: 1, Time: time.Second, Who: "c1 (restarted 2 times)", Text: words, Detail: words}},
	}
	for _, columns := range []int{40, 60, 80, 200} {
		text := s.Wrapped(columns)
		for line := range strings.SplitSeq(text, "\n") {
			if len(line) > columns {
				t.Errorf("%d columns: %q", columns, line)
			}
		}
		if !slices.Equal(strings.Fields(text), strings.Fields(s.String())) {
			t.Errorf("%d columns: the words differ:\n%s", columns, text)
		}
	}
}
