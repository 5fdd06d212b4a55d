package cause

// flawRepair takes the place of a name's repair when the facts of a run show a flaw. Without steps, the repair of the
// flaw's own name applies.
type flawRepair struct {
	Repair

	flaw *Flaw
	// under has the names whose explanation lists it.
	under Set
}

func ofFlaw(id string, flaw *Flaw, under Set, text string, extras ...step) flawRepair {
	return flawRepair{Repair{id: "flaw/" + id, steps: append(only(text), extras...)}, flaw, under}
}

func elsewhere(flaw *Flaw, under Set) flawRepair {
	return flawRepair{flaw: flaw, under: under}
}

// The names under which several flaws show.
var (
	unwritten   = AnyOf(OverlapUncheckedNoWrite, OverlapClass.Unnamed())
	inQueue     = AnyOf(OverlapUncheckedWakeUp, OverlapUncheckedOrder, OverlapUncheckedLimit)
	ownNode     = AnyOf(OverlapUncheckedOwnNode, OverlapExpiredSession)
	withoutTurn = AnyOf(unwritten, inQueue, ownNode)
	leaseOver   = AnyOf(OverlapExpiredDeadline, OverlapExpiredLateStart, OverlapExpiredClock,
		OverlapUnrenewedUnanswered.In(OverlapClass), OverlapUnrenewedTooLate.In(OverlapClass), OverlapClass.Unnamed())
	noProgress = AnyOf(StuckAsleepNoReply, StuckAsleepNoRetry, StuckAsleepNoRequest, StuckAsleepNoConnection,
		StuckRetryingFreeLock, StuckClass.Unnamed(), ErrorsHandle, ErrorsNeedlessAcquire)
)

const (
	refuseLateGrant   = "Fail an acquire whose reply comes after that time."
	replaceConnection = "Close a connection after an error or a timeout, and connect again for the next request."
)

var flawRepairs = []flawRepair{
	ofFlaw("second-thread", ThreadEnters, unwritten,
		"Record which thread holds the lock, and let only that one acquire again without a request."),
	ofFlaw("unchecked-reentry", ReentryUnchecked, AnyOf(OverlapExpiredDeadline, OverlapClass.Unnamed(), ownNode),
		"Let a re-acquire ask the server whether the [key] is still its own, and fail if it is not."),
	ofFlaw("old-node", AdoptsOldNode, AnyOf(unwritten, ownNode),
		"Take a node for your own only if its owner is the current session, and otherwise create a new one."),
	ofFlaw("mismatched-reply", MismatchedReply, unwritten,
		replaceConnection),
	ofFlaw("cancel-enters", CancelEnters, withoutTurn,
		"When the call is cancelled, remove what it has written and return that error."),
	ofFlaw("error-enters", ErrorEnters, withoutTurn,
		returnTheError),
	ofFlaw("timeout-enters", TimeoutEnters, withoutTurn,
		"When the time is up, remove what the call has written and report that the lock was not acquired."),
	ofFlaw("predecessor-left", PredecessorEnters, inQueue,
		"List the queue again when the predecessor is gone, and succeed only if no conflicting node is ahead of yours."),
	ofFlaw("disconnect-enters", DisconnectEnters, AnyOf(inQueue, ownNode),
		"Treat any event, also a lost connection, only as a reason to look at the lock again or to fail."),
	ofFlaw("lagging-server", ServerListsOldNode, AnyOf(unwritten, ownNode),
		"Confirm a grant with a write, which a lagging server cannot answer, and have the resource check a token."),
	elsewhere(OwnNodeUnchecked, AnyOf(unwritten, OverlapExpiredSession)),
	elsewhere(ReplicaLacksHold, leaseOver),
	elsewhere(ServerLosesHold, OverlapClass.Unnamed()),
	ofFlaw("early-expiry", ServerEndsSession, ownNode,
		"Have the resource check a fencing token, since no deadline foresees an early expiry."),
	elsewhere(OutlivesSession, OverlapUncheckedOwnNode),
	ofFlaw("server-clock", ServerClockSteps, AnyOf(leaseOver, OverlapUnrenewedRefused.In(OverlapClass)),
		"Let the clock that decides expiry only slew, leave a margin for its drift, and have the resource check a fencing "+
			"token.", given(missedLoss, "Also end the hold when a renewal is refused.").besides()),
	elsewhere(StaleTimestamp, AnyOf(OverlapExpiredClock, OverlapClass.Unnamed())),
	ofFlaw("no-deadline", OutlivesLease, leaseOver,
		"Let the holder stop at a deadline: one lease after its last successful acquire or renewal was sent, less a "+
			"margin for drift, such as 1 % of the lease. "+refuseLateGrant+" Have the resource check a fencing token."),
	ofFlaw("late-signal", LateLeaseSignal, leaseOver,
		"Signal the loss before the lease can have ended, from a timer that waits for no request. "+checkTheDeadline+
			" "+refuseLateGrant),
	ofFlaw("count-reset", ReentryRestarts, OverlapDeletedInnerRelease,
		"Refuse a re-acquire once the hold has expired, and do not start a new count."),
	elsewhere(AbandonedData, AnyOf(StuckLeakedRelease, StuckLeakedFailedRelease)),
	elsewhere(OrphanedData, AnyOf(StuckLeakedRelease, StuckLeakedFailedRelease)),
	elsewhere(UnmadeRelease, StuckLeakedRelease),
	elsewhere(LostWakeUp, StuckAsleepSession),
	elsewhere(ServerLosesSession, noProgress),
	ofFlaw("missing-replica", AwaitsReplica, AnyOf(StuckRetryingLivelock, StuckClass.Unnamed(), ErrorsNeedlessAcquire),
		"Run more replicas than the lock waits for, or accept that it stops until one is back."),
	ofFlaw("dead-connection", DeadConnection, noProgress,
		replaceConnection),
	ofFlaw("no-tokens", NoTokens, AnyOf(TokenClass.Unnamed(), OverlapClass.Unnamed()),
		"Issue a rising token with each grant, and have the resource check it."),
	ofFlaw("lost-counter", ServerLosesTokens, AnyOf(TokenCountedReset, TokenCountedSeparately, TokenClass.Unnamed()),
		"Issue the larger of the next count and the server's time, so that tokens also rise after a loss."),
	ofFlaw("token-falls", TokenFalls, TokenClass.Unnamed(),
		"Issue one rising token for each hold, in the request that grants the lock."),
}

// threadRace is the repair of a race between the threads of one process, whichever name its symptom has.
var threadRace = Repair{
	id: "flaw/thread-race",
	steps: only("Make it safe for another thread to reach [reached] while this one is still before [stalled]: move " +
		"the line ahead of what starts or wakes the other thread, check again after it, or hold one mutex across both."),
}
