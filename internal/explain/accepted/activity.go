package accepted

import (
	"path"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/impact"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// The conditions under which 3066aaff gave another name to a stuck client, or to an overlap of a semaphore.

const formerWaitNames = "unknown stuck/asleep/no-retry stuck/asleep/no-request stuck/asleep/session " +
	"stuck/asleep/notified stuck/retrying/free-lock stuck/lost/server"

var (
	// Only such a fault counted as a sign of a hanging request.
	droppedOneMessage = where(cause.Fault, func(f facts, c *clause) bool { return dropsMessage(f, c.Event.Index) })

	silentAfterLostReply = where(cause.Silent, func(f facts, c *clause) bool {
		at := cause.StateTime(f.Violation)
		var requests []*ledger.Entry
		if c.Request != nil {
			requests = append(f.FailedConnections(c.Request.Client, c.From, at), c.Request)
		} else {
			requests = f.FailedConnections(c.Event.Node, c.From, at)
		}
		return slices.ContainsFunc(requests, func(e *ledger.Entry) bool {
			return e.Lost(at) && slices.ContainsFunc(e.Faults, func(fault int64) bool { return dropsMessage(f, fault) })
		})
	})

	sharedFailedOver = not(exclusive).and(failedOver)
)

func dropsMessage(f facts, fault int64) bool {
	return f.LastFault(f.Violation.To, func(i impact.Impact) bool {
		return f.History.Events[i.Position].Index == fault &&
			(i.Kind == history.FaultLoseRequest || i.Kind == history.FaultLoseReply)
	}) != nil
}

func afterFault(f facts) bool { return f.FaultBy(f.Violation.To) }

// hasEmptyDirectory is true if a node that was meant for children never got one. It was taken for a holder's.
func hasEmptyDirectory(f facts) bool {
	return slices.ContainsFunc(f.Slots, func(parent ledger.Slot) bool {
		return f.Directories[parent.Key] &&
			!slices.ContainsFunc(f.Slots, func(s ledger.Slot) bool { return path.Dir(s.Key) == parent.Key })
	})
}
