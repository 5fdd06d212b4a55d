package measure

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Summary is the figures of one run.
type Summary struct {
	// Span lasts from the first acquire until no client waits or holds any more. So the rates of a lock that gets stuck
	// cover the time in which its clients waited in vain.
	Span time.Duration `json:"span"`
	// The results of the calls that asked for a lock.
	Got       int `json:"got"`
	Reentered int `json:"reentered"`
	Refused   int `json:"refused"`
	Unknown   int `json:"unknown"`
	Open      int `json:"open"`
	// Waits is how long those waited who got the lock.
	Waits         Distribution `json:"waits"`
	HandOverTimes Distribution `json:"hand_over_times"`
	Overlaps      Distribution `json:"overlaps"`
	Overtakes     Distribution `json:"overtakes"`
	// MostHolders is how many clients held one key at once, at most, during an overlap; 0 = there was none.
	MostHolders int `json:"most_holders,omitzero"`
	// MostWaiting is how many waited at the same time at most.
	MostWaiting int `json:"most_waiting"`
	// JainGrants and JainHeld are the fairness index of Jain, over all clients that asked, of how often each got the lock
	// and how long each held it. In parts per million: 1,000,000 is even.
	JainGrants int64 `json:"jain_grants"`
	JainHeld   int64 `json:"jain_held"`
	// Handed counts the grants, Requests what the servers executed and WakeUps their notifications, all within the Span.
	// In a whole run, the last two also cover the releases that end after it.
	Handed   int `json:"handed"`
	Requests int `json:"requests"`
	WakeUps  int `json:"wake_ups"`
	// Unfinished is how long the waits had lasted that ended without the lock, or not at all.
	Unfinished Distribution `json:"unfinished,omitempty"`
	// Starved counts the clients that waited for all of the Span or the window, apart from its first hold, while others
	// were served.
	Starved int `json:"starved,omitzero"`
	// Busy is how much of the Span the busiest server worked.
	Busy time.Duration `json:"busy,omitzero"`
	// Steady says that these are the figures of Run.SteadyState.
	Steady bool `json:"steady,omitzero"`
	// NoGrant says that nobody got the lock in the whole run. Error is then the lock's first one, if it had any.
	NoGrant bool   `json:"no_grant,omitzero"`
	Error   string `json:"error,omitempty"`
	// Window is nil unless Steady is set.
	Window *Window `json:"window,omitempty"`
	// Readers and Writers divide the waits. They are nil unless some client asked as a reader.
	Readers *Waiting `json:"readers,omitempty"`
	Writers *Waiting `json:"writers,omitempty"`
	// Loop is nil except for a leader loop. That has no grants and no waits, so of the other figures only Span, Busy,
	// Requests and WakeUps apply to it.
	Loop *Leadership `json:"loop,omitempty"`
}

// Summary takes the figures of the run.
func (r *Run) Summary() *Summary {
	first, last, firstEnd, released := r.End, time.Duration(0), r.End, time.Duration(0)
	for i := range r.Calls {
		if c := &r.Calls[i]; c.Acquires() {
			first, last = min(first, c.Time), max(last, c.Time+c.Took)
		} else if c.F == history.Release {
			released = max(released, c.Time+c.Took)
		}
	}
	for i := range r.Holds {
		last, firstEnd = max(last, r.Holds[i].End), min(firstEnd, r.Holds[i].End)
	}
	if r.Header.Loop != nil {
		last = r.End // a leader is still wanted after all loops have returned
	}
	s := r.summaryOf(first, last)
	if released > last { // the last grant also costs its release
		s.Requests, s.WakeUps = within(r.Requests, first, released), within(r.WakeUps, first, released)
	}
	later := 0
	for i := range r.Calls {
		if c := &r.Calls[i]; c.Acquires() && c.Outcome == Done && c.Time+c.Took >= firstEnd {
			later++
		}
	}
	s.Starved = r.waitingThroughout(firstEnd, later)
	return s
}

// summaryOf takes the figures of a span. Its calls are those that began in it or never returned. Overlaps are those of
// the whole run, like the verdicts.
func (r *Run) summaryOf(from, to time.Duration) *Summary {
	s := &Summary{
		Span: max(to-from, 0), Busy: r.busiest(from, to), Requests: within(r.Requests, from, to),
		WakeUps: within(r.WakeUps, from, to),
	}
	s.NoGrant, s.Error = r.grantsNothing()
	if r.Header.Loop != nil {
		s.Loop = r.leadership(to)
		return s
	}
	s.HandOverTimes, s.Overlaps, s.MostHolders = r.handoffsAfter(from), r.Overlaps(), r.mostHolders()
	for i, waiting := range r.Queue() {
		if r.Events[i].Time >= from {
			s.MostWaiting = max(s.MostWaiting, waiting)
		}
	}
	s.JainGrants, s.JainHeld = r.fairness(from)
	span := *r
	span.Calls = slices.DeleteFunc(slices.Clone(r.Calls), func(c Call) bool {
		return !c.Acquires() || c.Time < from && c.Outcome != Open
	})
	counts := [...]*int{
		Done: &s.Got, Reentered: &s.Reentered, Refused: &s.Refused, Unknown: &s.Unknown, Open: &s.Open,
	}
	for i := range span.Calls {
		*counts[span.Calls[i].Outcome]++
	}
	all := span.waiting(anyCall)
	s.Handed, s.Waits, s.Unfinished, s.Overtakes = s.Got, all.Granted, all.Unfinished, span.Overtakes()
	if slices.ContainsFunc(span.Calls, func(c Call) bool { return c.Read }) {
		s.Readers = span.waiting(func(c *Call) bool { return c.Read })
		s.Writers = span.waiting(func(c *Call) bool { return !c.Read })
	}
	return s
}

// grantsNothing reports whether no acquire succeeded and no loop led, and then has the first error of the lock.
func (r *Run) grantsNothing() (nothing bool, firstError string) {
	for i := range r.Events {
		switch e := &r.Events[i]; {
		case e.F == history.Duty || e.Type == history.OK && (e.F == history.Acquire || e.F == history.TryAcquire):
			return false, ""
		case e.ByClient() || e.F == history.Abort || e.F == history.Unsupported:
			firstError = cmp.Or(firstError, e.Error)
		}
	}
	return true, firstError
}

// fairness is Jain's index of the grants and of the holding times from an instant on, by machine.
func (r *Run) fairness(from time.Duration) (ofGrants, ofHeld int64) {
	grants, held := map[string]int64{}, map[string]int64{}
	for i := range r.Calls {
		if c := &r.Calls[i]; c.Acquires() {
			machine := cmp.Or(c.Node, r.Name(c.Process)) // other tools record no machines
			grants[machine] += map[bool]int64{true: 1}[c.Outcome == Done && c.Time+c.Took >= from]
			held[machine] += 0
		}
	}
	for i := range r.Holds {
		if h := &r.Holds[i]; h.Start >= from {
			held[cmp.Or(h.Node, r.Name(h.Process))] += int64(h.End - h.Start)
		}
	}
	// order-free: the index is the same in any order
	return jain(slices.Collect(maps.Values(grants))), jain(slices.Collect(maps.Values(held)))
}

// waitingThroughout counts the calls that waited from a time to the end of the run, in which there were so many grants.
func (r *Run) waitingThroughout(from time.Duration, grants int) (n int) {
	for i := range r.Calls {
		if c := &r.Calls[i]; grants > 1 && c.Waits() && c.Outcome == Open && c.Time <= from && c.end == timeline.None {
			n++
		}
	}
	return n
}

func within(times []time.Duration, from, to time.Duration) (n int) {
	for _, t := range times {
		if from <= t && t <= to {
			n++
		}
	}
	return n
}

// jain is the fairness index of Jain, (sum x)^2 / (n * sum x^2), in parts per million: 1,000,000 where all have the
// same, 1,000,000/n where one has it all. Where nobody has anything all have the same. Values are not below zero.
func jain(values []int64) int64 {
	sum, most := int64(0), int64(0)
	for _, v := range values {
		most = max(most, v)
	}
	// The square of the sum has to fit into 64 bits: values are scaled down together, which leaves the index as it is up
	// to rounding.
	drop := max(bits.Len64(uint64(most))+bits.Len(uint(len(values)))-32, 0)
	squares := uint64(0)
	for _, v := range values {
		v >>= drop
		sum += v
		squares += uint64(v) * uint64(v)
	}
	if squares == 0 {
		return million
	}
	high, low := bits.Mul64(uint64(sum)*uint64(sum), million)
	quotient, _ := bits.Div64(high, low, uint64(len(values))*squares)
	return int64(quotient)
}

const million = 1_000_000
