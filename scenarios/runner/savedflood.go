package runner

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// paceWatch finds the flood that ended a saved run of 70aa7684, whose hash depends on that moment. No new run has one.
// A flood was a call with many requests, at a pace that would have used half of the limit on events.
type paceWatch struct {
	calls map[*sim.Node]*watchedCall
	flood string
}

type watchedCall struct {
	call *requests.Call
	sent []usage // for each request
}

type usage struct {
	at     time.Duration
	events int64
}

// sends counts a request, unless a waiter has sent it. A nil watch counts none.
func (w *paceWatch) sends(r *run, m *sim.Message) {
	if w == nil || w.flood != "" || isHousekeeping(m) {
		return
	}
	c := r.clientOn(m.Client())
	if c == nil || slices.ContainsFunc(r.recorder.waiting, func(other *client) bool { return other.node == c.node }) {
		return
	}
	watched := w.calls[c.node]
	if watched == nil || watched.call != c.calls.Latest() {
		watched = &watchedCall{call: c.calls.Latest()}
		w.calls[c.node] = watched
	}
	now := usage{r.world.Now(), r.usedEvents()}
	for range max(len(m.Requests()), 1) {
		watched.sent = append(watched.sent, now)
	}
	n, percent := len(watched.sent), int64(50)
	if n < r.eventLimit/100 {
		return
	}
	first, middle := watched.sent[0], watched.sent[n/2]
	if 3*(now.at-middle.at) < 2*(middle.at-first.at) { // the latter half came 1.5 times as fast
		percent = 5
	}
	if now.reaches(int64(r.eventLimit)*percent/100, r.scenario.Until, middle) {
		w.flood = fmt.Sprintf("one call on %s sends %d requests in the first %v", c.node.Name(), n,
			now.at.Round(time.Millisecond))
	}
}

// reaches reports whether a run gets to a limit by a time, if it keeps the pace that it has had since an earlier usage.
func (u usage) reaches(limit int64, by time.Duration, earlier usage) bool {
	if u.events >= limit {
		return true
	}
	more := u.events - earlier.events
	return more > 0 && (u.at-earlier.at)/time.Duration(more) < (by-u.at)/time.Duration(limit-u.events)
}
