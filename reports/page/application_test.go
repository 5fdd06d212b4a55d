package page_test

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// pageOfCall has one call of c1, and an event for each F.
func pageOfCall(header history.Header, fs ...string) *spacetime.Page {
	h := &history.History{Header: header}
	for i, f := range append([]string{history.Acquire}, fs...) {
		h.Events = append(h.Events, history.Event{
			Index: int64(i + 1), Time: time.Duration(i) * time.Second, Node: "c1", Type: history.Info, F: f, Key: "k",
		})
	}
	h.Events[0].Type = history.Invoke
	return page.New(checker.NewTimeline(h), nil, nil, nil)
}

func TestStoreHasALane(t *testing.T) {
	p := pageOfCall(history.Header{Job: &history.Job{}}, history.Access, history.Asserted)
	if lane := p.Lanes[p.Events[1].Lane]; lane != (spacetime.Lane{Name: "store", Server: true}) {
		t.Errorf("the access is on the lane %+v", lane)
	}
	if lane := p.Events[2].Lane; lane != spacetime.None {
		t.Errorf("the invariant is on the lane %+v", p.Lanes[lane])
	}
}

func TestRepeatedDutiesAreFolded(t *testing.T) {
	const duty = history.Duty
	p := pageOfCall(history.Header{Loop: &history.Loop{}}, duty, duty, duty, duty, history.Stop, duty, duty)
	if !slices.Equal(p.Folded, []int{2, 3}) || p.Events[1].Label != "duty ×3" {
		t.Errorf("the events %v are folded behind %q", p.Folded, p.Events[1].Label)
	}
}
