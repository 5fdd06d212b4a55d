package realhistory

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Recorder keeps the history of a trial, and plays the resource.
type Recorder struct {
	Start time.Time

	mutex        sync.Mutex
	events       []history.Event
	highestToken int64
}

// Now returns the current time of the history.
func (r *Recorder) Now() time.Duration { return time.Since(r.Start) }

// Add appends an event, and returns its time.
func (r *Recorder) Add(e history.Event) time.Duration {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	e.Index, e.Time = int64(len(r.events)), r.Now()
	if e.F == history.Applied {
		e.Accepted = e.Token >= r.highestToken
		r.highestToken = max(r.highestToken, e.Token)
	}
	r.events = append(r.events, e)
	return e.Time
}

// Note records a step of a fault.
func (r *Recorder) Note(f string) {
	r.Add(history.Event{Process: history.ProcessFault, Type: history.Info, F: f})
}

// Events returns a copy of the history so far.
func (r *Recorder) Events() []history.Event {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.Clone(r.events)
}

// Check checks the history as if the trial ended now.
func (r *Recorder) Check(grace time.Duration) Finding {
	events := r.Events()
	events = append(events, history.Event{
		Index: int64(len(events)), Time: r.Now(), Process: history.ProcessFault, F: history.WorkloadEnd,
	})
	return Check(events, grace)
}

func (r *Recorder) String() string {
	var text strings.Builder
	for _, e := range r.Events() {
		fmt.Fprintf(&text, "\n%8.3f %s %s %s %v %s", e.Time.Seconds(), e.Node, e.F, e.Key, e.Type, e.Error)
		if e.Token != 0 {
			fmt.Fprint(&text, " token ", e.Token)
		}
		if e.Deadline != 0 {
			fmt.Fprintf(&text, " until %.3f", e.Deadline.Seconds())
		}
	}
	return text.String()
}
