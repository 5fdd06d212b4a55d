package verify

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// flawChecks are checks for the facts that tell the flaws of one name apart.
var flawChecks = map[cause.Fact]func(claim) bool{
	cause.BesideOwnThread: func(c claim) bool {
		return won(c.Event) && slices.ContainsFunc(c.holds, func(h checker.Claim) bool {
			grant := c.event(func(e *history.Event) bool { return e.Index == h.Acquire })
			return grant != nil && grant.Node == c.Event.Node && h.Process != c.Event.Process && h.Start == c.From
		})
	},
	cause.Reentered: func(c claim) bool {
		wrote := func(e *evidence.Entry) bool { return len(e.Changes) > 0 }
		return won(c.Event) && c.Event.Count > 1 && !slices.ContainsFunc(c.requests(c.Event), wrote)
	},
	cause.EarlierSession: func(c claim) bool {
		return won(c.Event) && c.request.Kind == evidence.Expired && c.request.Client == c.Event.Node &&
			change(c.request, c.Member).Before != nil && c.any(func(e *evidence.Entry) bool {
			return c.sentBy(e) && e.Time <= c.Event.Time && e.Session != 0 && e.Session != c.request.Session
		})
	},
	cause.Cancelled: func(c claim) bool {
		return won(c.Event) && c.invocation(c.Event).Time <= c.From && c.From <= c.Event.Time &&
			c.event(func(e *history.Event) bool {
				return e.F == history.FaultApplied && e.Node == c.Event.Node && e.Time == c.From
			}) != nil
	},
	cause.TimeUp: func(c claim) bool {
		call := c.invocation(c.Event)
		return won(c.Event) && call.Time == c.From && call.Wait > 0 && c.Event.Time-c.From >= call.Wait*9/10
	},
	cause.NoDeadline: func(c claim) bool { return won(c.Event) && (c.Event.Deadline == 0 || c.Event.Assumed) },
	cause.Overdue: func(c claim) bool {
		return won(c.Event) && c.Event.Deadline == 0 && !c.Event.Notifies && c.From <= c.Event.Time &&
			c.To-c.From > cmp.Or(c.Event.Lease, c.Header.Lease) && c.heldUntil()
	},
	cause.HeldUp: func(c claim) bool {
		late := c.request.Arrived == 0 || c.request.Arrived > c.request.Sent+10*time.Millisecond
		return won(c.Event) && c.request.Client == c.Event.Node && c.request.Sent < c.To && c.To <= c.Event.Time && late
	},
	cause.ContextEnded: func(c claim) bool {
		return won(c.Event) && c.Event.ContextEnd != "" && c.log.PassesWithLiveContexts
	},
	cause.Token: func(c claim) bool { return won(c.Event) },
	cause.LeaseRan: func(c claim) bool {
		return len(c.request.Changes) > 0 && c.From <= c.request.Time && c.any(func(e *evidence.Entry) bool {
			return c.position(e) > c.position(c.request) && e.Time == c.To && len(e.Changes) > 0
		})
	},
	cause.ClockRanAhead: func(c claim) bool {
		return c.To-c.From < c.Header.Lease && slices.ContainsFunc(c.Header.Clocks, func(clock history.Clock) bool {
			from, to := clock.At(c.From-1), clock.At(c.To+time.Millisecond)
			return to.Shows.Sub(from.Shows)+from.Error+to.Error >= c.Header.Lease*9/10
		})
	},
	cause.StillListed: func(c claim) bool {
		return c.made.After == nil && c.by.Time < c.request.Time && c.request.Kind == evidence.Executed &&
			c.request.Error == ""
	},
	cause.ConnectionEnded: func(c claim) bool { return slices.Contains(c.log.Disconnects[c.Member], c.From) },
	cause.SameConnection: func(c claim) bool {
		_, result := c.call(c.other)
		return c.request.Conn != 0 && c.request.Conn == c.other.Conn && result.Type != history.OK &&
			result.Time <= c.request.Sent
	},
	cause.DataLost: func(c claim) bool { return slices.Contains(c.log.DataLosses, c.From) },
	cause.Unserved: func(c claim) bool {
		return !c.any(func(e *evidence.Entry) bool {
			return e.Kind == evidence.Executed && e.Client == c.Member && c.From < e.Time && e.Time <= c.To
		})
	},
}
