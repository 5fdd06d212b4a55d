package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// This file has the conditions of steps that claim more than their defect's name.

// sawOtherValue is true if a request deleted or replaced a value that its call had just read. So there was no race
// between the two requests, and the call drew the wrong conclusion.
func sawOtherValue(f Facts) bool {
	read := f.Find(Read)
	if read == nil {
		return false
	}
	old := read.Value.Previous
	return read.Request.Number > old.By.Number && slices.Contains(read.Request.Items, old.Value.Data)
}

// writtenBy is true if the request that changed a holder's key had a role.
func writtenBy(role ledger.Role) func(Facts) bool {
	return func(f Facts) bool { return f.Find(Changed, role) != nil }
}

func releaseSucceeded(f Facts) bool {
	c := f.Find(Returned, ledger.Release)
	return c != nil && c.Event.Type == history.OK
}

// releasedAfterFault is true if a fault can have caused an early release. A request that fails before it is sent leaves
// no record.
func releasedAfterFault(f Facts) bool {
	c := f.Find(LetGo)
	return c != nil && f.FaultBy(c.Request.Sent)
}

// parentExists is true if a call failed after it had tried to create a directory that existed.
func parentExists(f Facts) bool {
	c := f.Find(Replied)
	return c != nil && c.Request.Error == "NodeExists" && len(c.Request.Args) > 1 && f.Directories[c.Request.Args[1]]
}

// countsInTransaction is true if an acquire both counted the holders and added one between MULTI and EXEC.
func countsInTransaction(f Facts) bool {
	c := f.Find(Acquired)
	return c != nil && slices.ContainsFunc(f.Requests(f.Op(c.Event)), func(e *ledger.Entry) bool {
		return testsAndAdds(e) && ledger.Verb(e.Args) == "EXEC"
	})
}

// permitLostToFault is true if a crash or a failed request kept a thread from returning its permit to a counter.
func permitLostToFault(f Facts) bool {
	c := f.Find(Returned)
	if !f.Has(Unbalanced) || c == nil {
		return f.Has(Unbalanced) && f.Has(Crashed)
	}
	op, end := f.Op(c.Event), c.Event
	if last := ledger.Last(f.Requests(op)); last != nil {
		return last.Faults != nil && (last.Error != "" || !last.Answered(end.Time))
	}
	return f.ConductIn(ledger.Observation{Machine: end.Node, From: f.Invocation(op).Time, To: end.Time}).Activity ==
		ledger.Disconnected
}

// polls is true of a lock whose waiters never subscribe, watch or block.
func polls(f Facts) bool { return !anyRequest(f, (*ledger.Entry).Watches) }

// pollsSlowly is true if the call of such a waiter sent another request after its silence.
func pollsSlowly(f Facts) bool {
	c := f.Find(Silent)
	return polls(f) && c != nil && c.Request != nil &&
		slices.ContainsFunc(f.Requests(c.Request.Op), func(e *ledger.Entry) bool { return e.Sent > c.From })
}

// counterLost is true if the counter fell by no client's doing and without a TTL, as in a restart or an eviction.
func counterLost(f Facts) bool {
	c := f.Find(CounterFell)
	if c == nil || c.Value.Previous == nil {
		return false
	}
	kind := c.Value.Previous.By.Kind
	return kind == evidence.Restored || kind == evidence.External
}

func renewalFailed(f Facts) bool {
	c := f.Find(Replied, ledger.Renewal)
	return c != nil && ofReply(c).has(requestFailed)
}

func endedInFailure(f Facts) bool { return f.FailureBeforeSilence() != nil }

// beganOnOldVote is true if the work fits into a lease, but not into what was left of one server's when the work began.
func beganOnOldVote(f Facts) bool {
	set, work, h := f.Find(TTLSet), f.Find(Working), &f.History.Header
	if f.Log.Servers < 2 || set == nil || work == nil || h.Job == nil || h.Job.Longest > h.Lease {
		return false
	}
	return work.Event.Time-set.Request.Sent > h.Lease-h.Job.Longest && work.To-work.Event.Time <= h.Job.Longest
}
