package chronicle

import (
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// TestOverlapsOfKinds has clients acquire a second apart and hold until 9s.
func TestOverlapsOfKinds(t *testing.T) {
	for _, test := range []struct {
		permits int
		calls   []history.Event
		want    string
	}{
		{1, []history.Event{{Read: true}, {Read: true}, {}}, "[{2s 9s [0 1 2]}]"},
		{2, []history.Event{{}, {}, {}}, "[{2s 9s [0 1 2]}]"},
		{1, []history.Event{{Keys: "a"}, {Keys: "b"}, {Keys: "c a"}}, "[{2s 9s [0 2]}]"},
	} {
		h := &history.History{Header: history.Header{Permits: test.permits}}
		for i, e := range test.calls {
			e.Process, e.Time, e.F, e.Key = i, time.Duration(i)*time.Second, history.Acquire, "job"
			for _, e.Type = range []history.Type{history.Invoke, history.OK} {
				e.Index = int64(len(h.Events))
				h.Events = append(h.Events, e)
			}
		}
		h.Events = append(h.Events, history.Event{
			Index: 99, Time: 9 * time.Second, Process: history.ProcessFault, Type: history.Info, F: history.WorkloadEnd,
		})
		if got := fmt.Sprint(Of(checker.NewTimeline(h), "job").Overlaps()); got != test.want {
			t.Errorf("%d permits: got %s, want %s", test.permits, got, test.want)
		}
	}
}
