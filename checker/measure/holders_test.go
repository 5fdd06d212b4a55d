package measure

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

func TestMostHolders(t *testing.T) {
	for _, test := range []struct {
		turns         string // a client's first letter acquires, and its second releases
		permits, want int
	}{
		{"aabb", 1, 0},
		{"abab", 1, 2},
		{"abacbc", 1, 2},
		{"abcabc", 1, 3},
		{"abab", 2, 0},
		{"abcabc", 2, 3},
	} {
		h, holds := &history.History{Header: history.Header{Lock: "job", Permits: test.permits}}, map[rune]bool{}
		for _, client := range test.turns {
			e := history.Event{Process: int(client), Node: string(client), F: history.Acquire, Key: "job"}
			if holds[client] {
				e.F = history.Release
			}
			holds[client] = true
			for _, e.Type = range []history.Type{history.Invoke, history.OK} {
				e.Index, e.Time = int64(len(h.Events)+1), time.Duration(len(h.Events))*time.Second
				h.Events = append(h.Events, e)
			}
		}
		run, err := Of(checker.NewTimeline(h))
		if err != nil {
			t.Fatal(err)
		}
		if got := run.Summary().MostHolders; got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}
