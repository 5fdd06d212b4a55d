package chronicle

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// sameClock is how far a clock may be off and still count as right: what it shows is known to the millisecond.
const sameClock = 2 * time.Millisecond

// clocks translates what machines' wall clocks show into times since the start of the run.
type clocks struct {
	Zero  time.Time // what a right clock showed at simulated time 0
	Known bool
}

// readClocks finds out what a right clock shows at time 0. In a simulation every clock is right until a fault sets it,
// and that fault is recorded with the reading before it, so the first reading is right.
func readClocks(header *history.Header, events []history.Event) clocks {
	if header.Checks == nil && !slices.ContainsFunc(events, func(e history.Event) bool {
		return e.F == history.FaultApplied && !e.Clock.IsZero() && ReadFault(e.Command).Kind.SetsClock()
	}) {
		return estimateClocks(events)
	}
	for i := range events {
		if e := &events[i]; !e.Clock.IsZero() {
			return clocks{Zero: e.Clock.Add(-e.Time), Known: true}
		}
	}
	return clocks{}
}

// estimateClocks is for a history from elsewhere, which does not say whose clock is right. It takes what most readings
// agree on, to the millisecond; of several such, the first.
func estimateClocks(events []history.Event) clocks {
	votes := map[int64]int{}
	var best clocks
	most := 0
	for i := range events {
		e := &events[i]
		if e.Clock.IsZero() {
			continue
		}
		zero := e.Clock.Add(-e.Time)
		votes[zero.UnixMilli()]++
	}
	for i := range events {
		e := &events[i]
		if e.Clock.IsZero() {
			continue
		}
		if zero := e.Clock.Add(-e.Time); votes[zero.UnixMilli()] > most {
			most, best = votes[zero.UnixMilli()], clocks{Zero: zero, Known: true}
		}
	}
	return best
}

// Reading renders what a clock shows, empty where it is right or nobody knows.
func (c clocks) Reading(whose string, shown time.Time, at time.Duration) string {
	if !c.Known || shown.IsZero() {
		return ""
	}
	local := shown.Sub(c.Zero)
	if off := local - at; -sameClock < off && off < sameClock {
		return ""
	}
	return whose + " " + quantity.Seconds(local)
}

// At is the local time of a clock that shows so many Unix milliseconds.
func (c clocks) At(unix int64) time.Duration { return time.UnixMilli(unix).Sub(c.Zero) }

// LeaseReading renders what the clock that judges leases shows, empty where it is right.
func (c clocks) LeaseReading(r *history.Record, at time.Duration) string {
	if r == nil || r.Now == 0 {
		return ""
	}
	if r.Judge != "" {
		return c.Reading(r.Judge+"'s clock", time.UnixMilli(r.Now), at)
	}
	return c.Reading("lease clock", time.UnixMilli(r.Now), at)
}

// Until renders when the lease of a record ends, seen from a fact at some time: "until 2.005 s". A deadline by a clock
// that is wrong says so.
func (c clocks) Until(r *history.Record, at time.Duration) string {
	switch {
	case r.Expires == 0:
		return "without an end"
	case !c.Known && r.Now == 0:
		return "with an end"
	case !c.Known:
		return "for " + quantity.Seconds(r.Left())
	case c.LeaseReading(r, at) != "":
		return "until " + quantity.Seconds(c.At(r.Expires)) + " on the lease clock"
	}
	return "until " + quantity.Seconds(c.At(r.Expires))
}

// ReplacedExpired reports whether the record that a fact replaced had expired. Where each client decides that with its
// own clock, what counts is whether the lease had really passed.
func (c *Lock) ReplacedExpired(fact int) bool {
	e := &c.Events[fact]
	if k, _ := slices.BinarySearch(c.Facts, fact); k > 0 && e.Previous != nil && e.Previous.Judge != "" {
		if set := &c.Events[c.Facts[k-1]]; set.Record.Judged() {
			return e.Time > set.Time+set.Record.Left()
		}
	}
	return e.Previous.Lapsed()
}
