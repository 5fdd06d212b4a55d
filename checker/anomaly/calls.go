package anomaly

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// instant is a point in a history. Events have the even orders, so that a deadline can pass between two of them.
type instant struct {
	order int64
	time  time.Duration
}

func at(e *history.Event) instant { return instant{2 * e.Index, e.Time} }

// hold is a time in which a client relied on the lock. It begins when an acquire returns. It ends when the client
// calls the release, reaches its deadline, is told of a loss, or crashes.
type hold struct {
	call *history.Event // the acquire, which says what is held
	// grant began the hold, in reply to request. Both are the renewal if that has revived an expired hold.
	request, grant *history.Event
	end            instant
	// crashed says that a crash ended the hold, and deadline is the one that the lock had given it by then, or 0.
	crashed  bool
	deadline time.Duration
}

// write is a write to the resource, with the hold under which its client sent it.
type write struct {
	sent, arrived *history.Event
	hold          *hold
}

// attempt is one call of the lock. Its result is history.Invoke for as long as it is open.
type attempt struct {
	call   *history.Event
	until  time.Duration
	result history.Type
}

// servedWait is the attempts of a wait, and the return that has ended it.
type servedWait struct {
	attempts []attempt
	end      *history.Event
}

// client is what one process believes of one of its holds.
type client struct {
	process int
	// call is its latest call of the lock, and acquired the acquire that it has not released yet.
	call, acquired *history.Event
	// hold is nil while it does not rely on the lock, and latest is its latest hold.
	hold, latest *hold
	deadline     time.Duration
	// waiting has its attempts since it was last served. It has asked until askedUntil, and still does if inCall.
	waiting    []attempt
	askedUntil time.Duration
	inCall     bool
	served     []servedWait
	// asking is the first of its acquires since one had a result.
	asking *history.Event
}

// calls is all that the checks need of a history.
type calls struct {
	clients        []*client
	holds          []*hold         // in the order of their grants
	writes         []write         // those that reached the resource, in the order of its log
	inFlight       map[int][]write // by process
	healed         *history.Event
	contendedUntil time.Duration
	waits          []Span // for the lock; an acquire that fails with an error does not end one
	cutShort       bool

	bySlot       map[[2]int]*client // by process and slot
	contenders   int                // the clients that are in a call or have acquired
	nextDeadline time.Duration      // no hold has an earlier one
}

func readCalls(h *history.History) *calls {
	r := &calls{inFlight: map[int][]write{}, contendedUntil: -1, bySlot: map[[2]int]*client{}, nextDeadline: never}
	last, ended := instant{}, false
	for i := range h.Events {
		e := &h.Events[i]
		if e.F == history.Applied {
			r.readApplied(e)
		}
		if ended { // what follows are late writes, and calls with which the checker probes the lock
			continue
		}
		r.passTime(e)
		switch last = at(e); {
		case e.F == history.WorkloadEnd:
			ended = true
		case e.F == history.Healed, e.F == history.Allowance && e.Command == history.AllowPacketLoss:
			r.healed = e
		case e.F == history.Crash:
			r.readCrash(e)
		case e.ByClient():
			c := r.client(e)
			r.contenders -= c.contends()
			r.readCall(c, e)
			r.contenders += c.contends()
		}
	}
	for _, c := range r.clients {
		c.askUntil(last.time)
		c.endHold(instant{math.MaxInt64, last.time})
		r.endWait(c)
	}
	// A client that learns of a loss as its acquire returns has never relied on the lock.
	r.holds = slices.DeleteFunc(r.holds, func(h *hold) bool { return h.end == at(h.grant) })
	return r
}

func (r *calls) client(e *history.Event) *client {
	slot := [2]int{e.Process, e.Hold}
	if r.bySlot[slot] == nil {
		r.bySlot[slot] = &client{process: e.Process}
		r.clients = append(r.clients, r.bySlot[slot])
	}
	return r.bySlot[slot]
}

// contends is 1 if the client wants or holds the lock, and otherwise 0.
func (c *client) contends() int {
	if c.inCall || c.acquired != nil {
		return 1
	}
	return 0
}

// askUntil extends the client's open call, if it has one.
func (c *client) askUntil(t time.Duration) {
	if c.inCall {
		c.askedUntil, c.waiting[len(c.waiting)-1].until = t, t
	}
}

// passTime accounts for the time up to an event.
func (r *calls) passTime(e *history.Event) {
	if r.nextDeadline <= e.Time {
		r.nextDeadline = never
		for _, c := range r.clients {
			if c.deadline > e.Time {
				r.nextDeadline = min(r.nextDeadline, c.deadline)
			} else if c.deadline != 0 {
				c.endHold(instant{at(e).order - 1, c.deadline})
			}
		}
	}
	if r.contenders > 1 && (r.healed == nil || r.healed.F != history.Healed) { // packet loss can outlast the heal
		r.contendedUntil = e.Time
	}
}

func (r *calls) readCall(c *client, e *history.Event) {
	switch e.F {
	case history.Acquire, history.TryAcquire:
		if c.track(e, e.Type == history.OK); e.Type == history.OK {
			c.acquired = c.call
			r.rely(c, c.call, e)
		}
		c.asking = cmp.Or(c.asking, e)
		if e.Type == history.OK || e.Type == history.Fail {
			r.endWait(c)
		}
	case history.Release:
		r.cutShort = r.cutShort || e.Type == history.Invoke && c.acquired != nil && c.hold == nil
		c.track(e, true)
		// A client can re-acquire after its hold has expired. That new hold ends with the matching inner release.
		if e.Type == history.Invoke && c.hold != nil && e.Count < max(c.hold.grant.Count, 1) {
			c.endHold(at(e))
		}
		if e.Type == history.Invoke && e.Count == 0 {
			c.acquired = nil
		}
	case history.Renew, history.Extend:
		if e.F == history.Renew || e.Type == history.OK {
			r.rely(c, e, e)
		} else if e.Type != history.Invoke {
			c.endHold(at(e))
		}
	case history.Lost:
		r.cutShort = r.cutShort || c.acquired != nil
		if c.hold != nil && c.hold.grant.Time == e.Time {
			c.endHold(at(c.hold.grant))
		}
		c.endHold(at(e))
		c.acquired = nil
	case history.Write:
		if e.Type == history.Invoke && c.latest != nil {
			r.inFlight[e.Process] = append(r.inFlight[e.Process], write{sent: e, hold: c.latest})
		}
	}
}

func (r *calls) endWait(c *client) {
	if c.asking != nil {
		r.waits = append(r.waits, Span{c.asking.Node, c.asking.Time, c.askedUntil})
		c.asking = nil
	}
}

// track follows a call of the lock. served says whether its return ends the client's wait.
func (c *client) track(e *history.Event, served bool) {
	c.askUntil(e.Time)
	c.inCall, c.askedUntil = e.Type == history.Invoke, e.Time
	switch {
	case c.inCall:
		c.call = e
		c.waiting = append(c.waiting, attempt{e, e.Time, e.Type})
	case c.waiting == nil:
	case served:
		c.waiting[len(c.waiting)-1].result = history.OK // even if a release has failed
		c.served = append(c.served, servedWait{c.waiting, e})
		c.waiting = nil
	default:
		c.waiting[len(c.waiting)-1].result = e.Type
	}
}

// rely has a client rely on the lock until the deadline of a grant or a renewal, unless that has already passed.
func (r *calls) rely(c *client, request, grant *history.Event) {
	if c.acquired == nil {
		return
	}
	c.deadline = grant.Deadline
	r.nextDeadline = min(r.nextDeadline, cmp.Or(c.deadline, never))
	if c.hold == nil && (c.deadline == 0 || c.deadline > grant.Time) {
		c.hold = &hold{call: c.acquired, request: request, grant: grant}
		c.latest, r.holds = c.hold, append(r.holds, c.hold)
	}
}

func (c *client) endHold(end instant) {
	if c.hold != nil {
		c.hold.end, c.hold = end, nil
	}
}

func (r *calls) readCrash(e *history.Event) {
	for _, c := range r.clients {
		if c.process == e.Process {
			if c.hold != nil {
				c.hold.crashed, c.hold.deadline = true, c.deadline
			}
			c.endHold(at(e))
			c.askUntil(e.Time)
			r.contenders -= c.contends()
			c.acquired, c.waiting, c.inCall = nil, nil, false
		}
	}
}

// readApplied matches an entry of the resource's log with the latest write of its process that had not arrived yet. An
// earlier one has timed out, and may never arrive.
func (r *calls) readApplied(e *history.Event) {
	writes := r.inFlight[e.Process]
	if len(writes) == 0 {
		return
	}
	w := writes[len(writes)-1]
	w.arrived = e
	r.writes, r.inFlight[e.Process] = append(r.writes, w), writes[:len(writes)-1]
}
