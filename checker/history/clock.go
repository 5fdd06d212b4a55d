package history

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// Clock is what a wall clock that judges leases showed during a run. That is the clock of the server which was the
// primary at the time, or that of the time server for a lock that asks it.
type Clock struct {
	// Server is that of Event.Server.
	Server string `json:"server,omitzero"`
	// Readings were taken at the start, at the end, and before and after each change. The clock ran evenly between two.
	Readings []Reading `json:"readings"`
}

// Reading is what a clock showed at a simulated time.
type Reading struct {
	Time  time.Duration `json:"time"`
	Shows time.Time     `json:"shows"`
	// Error is how far jitter or a coarse tick can move a reading to either side, from here to the next one.
	Error time.Duration `json:"error,omitzero"`
}

// At returns the reading at a time, after any change at that time. Outside the readings, the clock runs right.
func (c *Clock) At(t time.Duration) Reading {
	next := c.after(t)
	if len(c.Readings) == 0 {
		return Reading{Time: t, Shows: time.Time{}.Add(t)}
	}
	r := c.Readings[max(next-1, 0)]
	passed := t - r.Time
	if next > 0 && next < len(c.Readings) {
		end := c.Readings[next]
		passed = share(end.Shows.Sub(r.Shows), passed, end.Time-r.Time)
	}
	return Reading{Time: t, Shows: r.Shows.Add(passed), Error: r.Error}
}

// Passes returns the earliest time at which a span that began at a time can be over on this clock.
//
// Say 10 s begin at 1 s. If the clock jumps ahead by 3 s meanwhile, they are over at 8 s. If it runs twice as fast,
// they are over at 6 s.
func (c *Clock) Passes(from, span time.Duration) time.Duration {
	r := c.At(from)
	end := r.Shows.Add(span - r.Error)
	for _, next := range c.Readings[c.after(from):] {
		left, passed := end.Sub(r.Shows)-r.Error, next.Shows.Sub(r.Shows)
		if left <= 0 {
			return r.Time
		} else if left <= passed {
			return r.Time + share(next.Time-r.Time, left, passed)
		}
		r = next
	}
	return r.Time + min(max(end.Sub(r.Shows)-r.Error, 0), math.MaxInt64/2)
}

// Span converts a simulated time span to this clock, at the rate that it had at a time.
func (c *Clock) Span(at, simulated time.Duration) time.Duration {
	next := c.after(at)
	if next == 0 || next == len(c.Readings) {
		return simulated
	}
	from, to := c.Readings[next-1], c.Readings[next]
	return share(simulated, to.Shows.Sub(from.Shows), to.Time-from.Time)
}

// after is the index of the first reading that is later than a time.
func (c *Clock) after(t time.Duration) int {
	i := slices.IndexFunc(c.Readings, func(r Reading) bool { return r.Time > t })
	if i < 0 {
		return len(c.Readings)
	}
	return i
}

// share is d*part/whole without overflow. It is 0 unless all three are positive.
func share(d, part, whole time.Duration) time.Duration {
	if min(d, part, whole) <= 0 {
		return 0
	}
	high, low := bits.Mul64(uint64(d), uint64(part))
	if high >= uint64(whole) {
		return math.MaxInt64
	}
	quotient, _ := bits.Div64(high, low, uint64(whole))
	return time.Duration(min(quotient, math.MaxInt64))
}
