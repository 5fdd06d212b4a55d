// Package requests is the request log of a run. It ties each request to the call of the lock that it was sent for.
//
// A goroutine carries the call that started it (see sim.Process.Work), so most requests name their call. The others
// come from a goroutine of a client library, and have a known sender only if one call alone can have made them.
package requests

import (
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// Thread is a thread of a client machine. Begin, Keep and Latest are for its own goroutine, and the fields for the
// engine's.
type Thread struct {
	Process int // its number in the history
	Machine string
	Clock   func() time.Time
	// Holds says that it relies on a hold, Dead that its machine has crashed.
	Holds, Dead bool
	// Renewals counts the requests that its machine has sent outside of calls while it held.
	Renewals int

	latest, won atomic.Pointer[Call]
}

// Begin starts a call. Nested is a re-acquire or an inner release.
func (t *Thread) Begin(kind faults.Call, nested bool) *Call {
	c := &Call{Thread: t, Kind: kind, Nested: nested}
	t.latest.Store(c)
	return c
}

// Latest is the thread's latest call; nil before the first.
func (t *Thread) Latest() *Call { return t.latest.Load() }

// Keep names the call that has begun the thread's present hold.
func (t *Thread) Keep(won *Call) {
	t.won.Store(won)
	if won != nil {
		won.won.Store(true)
	}
}

// Call is one call of a thread to its lock. Its fields after Of are the engine's.
type Call struct {
	Thread *Thread
	Kind   faults.Call
	Nested bool
	// Of is the runner's record of the call of a job, if this is its first part.
	Of any
	// Index is that of its invocation in the history.
	Index int64
	// ID is the history.Event.CallID of the call of a job or a loop that it is a part of.
	ID int64
	// Requests counts those that it sent before it returned, Own those of them that came from its own goroutines.
	Requests, Own int64
	// Winner is the place of the last of them that changed the server's data.
	Winner int64
	// Answered says that the latest reply to one of them was no failure.
	Answered bool
	// Handed says that a release has set the TTL of a lock key since the call began, and HandedAt when one last did.
	Handed   bool
	HandedAt time.Duration
	// Lease is also for the goroutine of the thread.
	Lease Lease

	returned  atomic.Bool
	won       atomic.Bool
	next      atomic.Pointer[Call]
	atServer  []serverCount
	late      int  // requests sent after it returned
	delegated bool // its requests come from the goroutine of the acquire
}

// Continue hands the goroutines of a call on to the next. One call of a job is recorded as several.
func (c *Call) Continue(next *Call) { c.next.Store(next) }

// Current is the call that the goroutines of c work for by now.
func (c *Call) Current() *Call {
	for next := c.next.Load(); next != nil; next = c.next.Load() {
		c = next
	}
	return c
}

// Caller numbers the call's thread, for a lock that keeps a thread of its own for each.
func (c *Call) Caller() int { return c.Thread.Process }

type serverCount struct {
	server   string
	requests int64
}

// Return ends the call. What its goroutines send from now on is a renewal or a cleanup.
func (c *Call) Return() { c.returned.Store(true) }

func (c *Call) open() bool { return c != nil && !c.returned.Load() }

// count counts a request to a server, and returns how many that makes.
func (c *Call) count(server string) int64 {
	for i := range c.atServer {
		if at := &c.atServer[i]; at.server == server {
			at.requests++
			return at.requests
		}
	}
	c.atServer = append(c.atServer, serverCount{server, 1})
	return 1
}

// role tells the roles of nested calls from those of outer ones.
func (c *Call) role() faults.Call {
	switch {
	case c.Kind == faults.Acquire && c.Nested:
		return faults.Reentry
	case c.Kind == faults.Release && c.Nested:
		return faults.InnerRelease
	case c.Kind == faults.Release:
		return faults.OuterRelease
	}
	return c.Kind
}

// IsUnderWay reports whether the call, or the one that continues it, has not returned.
func (c *Call) IsUnderWay() bool { return c.Current().open() }

// GaveUp reports whether the call, which may be nil, is an outer acquire that has returned without a hold or work.
func (c *Call) GaveUp() bool {
	if c == nil || c.Kind != faults.Acquire || c.Nested || c.open() || c.won.Load() || c.next.Load() != nil {
		return false
	}
	return c.ID == 0 || c.Thread.Latest() != c || !c.Thread.Holds // or it is a job at work
}
