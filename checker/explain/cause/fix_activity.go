package cause

import (
	"github.com/picklock-dev/picklock/checker/findings"
)

// byActivity puts the steps for what a client was seen to do before those for one that was merely silent.
func byActivity(disconnected string, silent ...step) []step {
	return append([]step{
		given(loopBlocked, unblockTheLoop),
		given(sessionGone, "Create a new ZooKeeper client when the session has expired, since every call of the old one "+
			"then fails."),
		given(deadWrites, replaceTheConnection),
		given(lateTimeout, "Set the client's timeout for a reply well below the lease."),
		given(hangs, "Give the client a timeout for connecting and for each request, well below the lease. "+
			"Close the connection then, so that the next attempt uses a new one."),
		given(unconnected, disconnected),
	}, silent...)
}

const unblockTheLoop = "Move the blocking code to another thread and wait for that before the release, or use its " +
	"asynchronous form. While the event loop is blocked, not even a renewal runs."

// A client library can fail a call on a dead connection without any trace. So these steps cannot claim that the program
// has stopped calling it.
const (
	replaceTheConnection = "Close a connection after an error, and connect again."
	reconnectToAcquire   = "After a connection has failed, open a new one to the current server, with pauses of at most " +
		"the lease. Do not retry on the old one."
	reconnectToRenew = "Make sure that the renewer outlives a failed connection, and that its next attempt uses a new " +
		"connection."
	reconnectToLead = "Make sure that the loop outlives a failed connection, and that its next attempt uses a new " +
		"connection."
	reconnectOrReset = "If the client does not connect again after a failure, make it do so. Also check that the " +
		"error leaves no flag, mutex or other state set."
)

// showing limits a step to the runs with a sign.
func (s step) showing(shown *sign) step {
	s.shown = shown
	return s
}

// hungUntilTimeout is true if the client did close the connection of a hanging request in the end.
func hungUntilTimeout(f Facts) bool {
	c := f.Find(Hung)
	return c != nil && c.Request.Closed != 0 && f.Crash(c.Request.Process, c.Request.Closed) == nil
}

// endedAfterError is true if no renewer was left after a renewal had failed.
func endedAfterError(f Facts) bool { return f.Has(RenewerEnded) && f.Has(Replied) }

// holdEndedEarly is true if the holder did stop, and the violation is that it had to.
func holdEndedEarly(f Facts) bool { return f.Violation.Kind == findings.KindNotRenewed }

// mayHaveTimedOut is true of a renewer that seems to hang. A timeout that leaves the connection open is not on record.
func mayHaveTimedOut(f Facts) bool { return f.Has(Hung) && !f.Has(RenewerEnded) }

// LostItsConnection is true if a client fell silent after the connection of its last request had ended. Other threads
// of its machine may have a working one.
func (f Facts) LostItsConnection() bool {
	c := f.Find(Replied)
	return f.Has(Disconnected, WroteInVain) ||
		c != nil && c.Request.Arrived == 0 && c.Request.Reset+c.Request.Closed != 0 && polls(f)
}
