package repair

import "github.com/picklock-dev/picklock/checker/explain/cause"

// flawRepair takes the place of a name's repair when the facts of a run show a flaw. Without steps, the repair of the
// flaw's own name applies.
type flawRepair struct {
	Repair

	flaw *cause.Flaw
	// under has the names whose explanation lists it.
	under string
}

func ofFlaw(id string, flaw *cause.Flaw, under, text string, extras ...step) flawRepair {
	return flawRepair{Repair{names: "flaw/" + id, steps: append(only(text), extras...)}, flaw, under}
}

func elsewhere(flaw *cause.Flaw, under string) flawRepair {
	return flawRepair{flaw: flaw, under: under}
}

const (
	unwritten = "overlap/unchecked/no-write overlap/unknown/*"
	inQueue   = "overlap/unchecked/wake-up overlap/unchecked/order overlap/unchecked/limit"
	ownNode   = "overlap/unchecked/own-node overlap/expired/session"
	outOfTurn = unwritten + " " + inQueue + " " + ownNode
	leaseOver = "overlap/expired/deadline overlap/expired/late-start overlap/expired/clock " +
		"overlap/unrenewed/unanswered overlap/unrenewed/too-late overlap/unknown/*"
	noProgress = "stuck/asleep/no-re* stuck/asleep/no-connection stuck/retrying/free-lock stuck/unknown/* " +
		"errors/handle/* errors/needless/acquire"

	refuseLateGrant   = "Fail an acquire whose reply comes after that time."
	replaceConnection = "Close a connection after an error or a timeout, and connect again for the next request."
)

var flawRepairs = []flawRepair{
	ofFlaw("second-thread", cause.ThreadEnters, unwritten,
		"Record which thread holds the lock, and let only that one acquire again without a request."),
	ofFlaw("unchecked-reentry", cause.ReentryUnchecked, "overlap/expired/deadline overlap/unknown/* "+ownNode,
		"Let a re-acquire ask the server whether the [key] is still its own, and fail if it is not."),
	ofFlaw("old-node", cause.AdoptsOldNode, unwritten+" "+ownNode,
		"Take a node for your own only if its owner is the current session, and otherwise create a new one."),
	ofFlaw("mismatched-reply", cause.MismatchedReply, unwritten, replaceConnection),
	ofFlaw("cancel-enters", cause.CancelEnters, outOfTurn,
		"When the call is cancelled, remove what it has written and return that error."),
	ofFlaw("error-enters", cause.ErrorEnters, outOfTurn, returnTheError),
	ofFlaw("timeout-enters", cause.TimeoutEnters, outOfTurn,
		"When the time is up, remove what the call has written and report that the lock was not acquired."),
	ofFlaw("predecessor-left", cause.PredecessorEnters, inQueue,
		"List the queue again when the predecessor is gone, and succeed only if no conflicting node is ahead of yours."),
	ofFlaw("disconnect-enters", cause.DisconnectEnters, inQueue+" "+ownNode,
		"Treat any event, also a lost connection, only as a reason to look at the lock again or to fail."),
	ofFlaw("lagging-server", cause.ServerListsOldNode, unwritten+" "+ownNode,
		"Confirm a grant with a write, which a lagging server cannot answer, and have the resource check a token."),
	elsewhere(cause.OwnNodeUnchecked, unwritten+" overlap/expired/session"),
	elsewhere(cause.ReplicaLacksHold, leaseOver),
	elsewhere(cause.ServerLosesHold, "overlap/unknown/*"),
	ofFlaw("early-expiry", cause.ServerEndsSession, ownNode,
		"Have the resource check a fencing token, since no deadline foresees an early expiry."),
	elsewhere(cause.OutlivesSession, "overlap/unchecked/own-node"),
	ofFlaw("server-clock", cause.ServerClockSteps, leaseOver+" overlap/unrenewed/refused",
		"Let the clock that decides expiry only slew, leave a margin for its drift, and have the resource check a "+
			"fencing token.", given(missedLoss, "Also end the hold when a renewal is refused.").besides()),
	elsewhere(cause.StaleTimestamp, "overlap/expired/clock overlap/unknown/*"),
	ofFlaw("no-deadline", cause.OutlivesLease, leaseOver,
		"Let the holder stop at a deadline: one lease after its last successful acquire or renewal was sent, less a "+
			"margin for drift, such as 1 % of the lease. "+refuseLateGrant+" Have the resource check a fencing token."),
	ofFlaw("late-signal", cause.LateLeaseSignal, leaseOver,
		"Signal the loss before the lease can have ended: one lease after the last successful acquire or renewal was "+
			"sent, less a margin for drift, such as 1 % of the lease. "+refuseLateGrant+" Have the resource check a "+
			"fencing token."),
	ofFlaw("count-reset", cause.ReentryRestarts, "overlap/deleted/inner-release",
		"Refuse a re-acquire once the hold has expired, and do not start a new count."),

	elsewhere(cause.AbandonedData, "stuck/leaked/release stuck/leaked/failed-release"),
	elsewhere(cause.OrphanedData, "stuck/leaked/release stuck/leaked/failed-release"),
	elsewhere(cause.UnmadeRelease, "stuck/leaked/release"),
	elsewhere(cause.LostWakeUp, "stuck/asleep/session"),
	elsewhere(cause.ServerLosesSession, noProgress),
	ofFlaw("missing-replica", cause.AwaitsReplica, "stuck/retrying/livelock stuck/unknown/* errors/needless/acquire",
		"Run more replicas than the lock waits for, or accept that it stops until one is back."),
	ofFlaw("dead-connection", cause.DeadConnection, noProgress, replaceConnection),

	ofFlaw("no-tokens", cause.NoTokens, "token/unknown/* overlap/unknown/*",
		"Issue a rising token with each grant, and have the resource check it."),
	ofFlaw("lost-counter", cause.ServerLosesTokens, "token/counted/reset token/counted/separately token/unknown/*",
		"Issue the larger of the next count and the server's time, so that tokens also rise after a loss."),
	ofFlaw("token-falls", cause.TokenFalls, "token/unknown/*",
		"Issue one rising token for each hold, in the request that grants the lock."),
}

// threadRace is the repair of a race between the threads of one process, whichever name its symptom has.
var threadRace = Repair{
	names: "flaw/thread-race",
	steps: only("Another thread can reach [reached] while this one is still before [stalled]. Make that order safe: " +
		"move the line ahead of what starts or wakes the other thread, check again after it, or hold one mutex across both."),
}
