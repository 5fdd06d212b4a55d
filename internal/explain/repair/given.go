package repair

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/impact"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// This file has the conditions of steps that claim more than their defect's name.

// serverClockStepped is true if the clock that ended a lease was not a client's.
func serverClockStepped(f cause.Facts) bool { return f.BlamesServerClock() }

// sawOtherValue is true if a request deleted or replaced a value that its call had just read. So there was no race
// between the two requests, and the call drew the wrong conclusion.
func sawOtherValue(f cause.Facts) bool {
	read := f.Find(cause.Read)
	if read == nil {
		return false
	}
	old := read.Value.Previous
	return read.Request.Number > old.By.Number && slices.Contains(read.Request.Items, old.Value.Data)
}

// writtenBy is true if the request that changed a holder's key had a role.
func writtenBy(role ledger.Role) func(cause.Facts) bool {
	return func(f cause.Facts) bool { return f.Find(cause.Changed, role) != nil }
}

func releaseSucceeded(f cause.Facts) bool {
	c := f.Find(cause.Returned, ledger.Release)
	return c != nil && c.Event.Type == history.OK
}

func releaseOnlyRead(f cause.Facts) bool {
	c := f.Find(cause.Replied, ledger.Release)
	return c != nil && c.Request.Answered(c.To) &&
		!slices.ContainsFunc(f.Requests(c.Request.Op), func(e *ledger.Entry) bool { return !e.OnlyReads() })
}

// releasedAfterFault is true if a fault can have caused an early release. A request that fails before it is sent leaves
// no record.
func releasedAfterFault(f cause.Facts) bool {
	c := f.Find(cause.LetGo)
	return c != nil && f.FaultBy(c.Request.Sent)
}

// neverAsked is true if a handle has failed from its first call on, and none of its calls has sent a request.
func neverAsked(f cause.Facts) bool {
	c := f.Find(cause.FailedAgain)
	return c != nil && !anyRequest(f, func(e *ledger.Entry) bool { return e.Process == c.Event.Process }) &&
		f.FailedConnections(c.Event.Node, f.Invocation(f.Op(f.Find(cause.Returned).Event)).Time, c.Event.Time) == nil
}

// silentAfterFault is true if a client sends nothing after a fault of the network or a server. The record cannot
// tell a client that does not connect again from a program that does not call it.
func silentAfterFault(f cause.Facts) bool {
	return f.Has(cause.Silent, cause.SentNothing) &&
		f.LastFault(f.Violation.To, func(i impact.Impact) bool { return i.Effect == impact.Obstructs }) != nil
}

// skippedAcquire is true if work began without a request, and no fault can have made one fail.
func skippedAcquire(f cause.Facts) bool {
	c := f.Find(cause.SentNothing)
	return c != nil && !f.FaultBy(c.To)
}

// polls is true of a lock whose waiters never subscribe, watch or block.
func polls(f cause.Facts) bool { return !anyRequest(f, (*ledger.Entry).Watches) }

// counterLost is true if the counter fell by no client's doing and without a TTL, as in a restart or an eviction.
func counterLost(f cause.Facts) bool {
	c := f.Find(cause.CounterFell)
	if c == nil || c.Value.Previous == nil {
		return false
	}
	kind := c.Value.Previous.By.Kind
	return kind == evidence.Restored || kind == evidence.External
}
