//go:build linux

package realservers

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/anomaly"
)

// recorder keeps the history of a trial, and plays the resource.
type recorder struct {
	start time.Time

	mutex        sync.Mutex
	events       []history.Event
	highestToken int64
}

func (r *recorder) now() time.Duration { return time.Since(r.start) }

func (r *recorder) add(e history.Event) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	e.Index, e.Time = int64(len(r.events)+1), r.now()
	if e.F == history.Applied {
		e.Accepted = e.Token >= r.highestToken
		r.highestToken = max(r.highestToken, e.Token)
	}
	r.events = append(r.events, e)
}

func (r *recorder) note(f string) {
	r.add(history.Event{Process: history.ProcessFault, Type: history.Info, F: f})
}

func (r *recorder) snapshot() []history.Event {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.Clone(r.events)
}

// check judges the history as if the trial ended now.
func (r *recorder) check(grace time.Duration) anomaly.Report {
	events := r.snapshot()
	events = append(events, history.Event{
		Index: int64(len(events) + 1), Time: r.now(), Process: history.ProcessFault, F: history.WorkloadEnd,
	})
	return anomaly.Check(&history.History{Header: history.Header{Checks: &history.Checks{Grace: grace}}, Events: events})
}

func (r *recorder) String() string {
	var text strings.Builder
	for _, e := range r.snapshot() {
		fmt.Fprintf(&text, "\n%8.3f %s %s %v %s", e.Time.Seconds(), e.Node, e.F, e.Type, e.Error)
		if e.Token != 0 {
			fmt.Fprint(&text, " token ", e.Token)
		}
		if e.Deadline != 0 {
			fmt.Fprintf(&text, " until %.3f", e.Deadline.Seconds())
		}
	}
	return text.String()
}
