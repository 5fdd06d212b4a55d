package cause

// table has the defects in the order in which they are tried. The first whose facts are all there names a violation.
// Names are released output: add defects, and never rename one.
var table = []*Kind{
	OverlapUnlockedReleased, OverlapUnlockedLost, OverlapUnlockedRefused, OverlapUnlockedError,
	OverlapUnlockedNoRequest, OverlapUnlockedOtherKey, OverlapUnlockedSameProcess, OverlapDeletedSkip,
	OverlapOutlivedNotStopped, OverlapOutlivedRenewalEnded, OverlapOutlivedNotRenewed, DataStaleLaggingRead,
	DataStaleLostLock, DataStaleUnlockedWrite, DataStaleUnlockedRead, DataStaleRead, PeriodRepeatedStaleRead,
	PeriodRepeatedNotMarked, PeriodSkippedClaimed, PeriodSkippedRefused, StuckLeakedRefreshed, StuckIdleMarker,
	StuckLeftFailedWork, StuckLeftCancelled, StuckLeftSkipped, StuckLeftReturned, StuckIdleNoRequest,

	LeaderStoppedDuty, LeaderTwoNotOwner, LeaderChangedExpired, LeaderChangedReleased, LeaderChangedTaken,
	LeaderNoneKept, LeaderNoneEnded, LeaderNoneSilent, LeaderNoneLate,

	StuckLeakedForeign, StuckLeakedRenewed, StuckLeakedRevived, StuckLeakedNoTTL, StuckLeakedClock,
	StuckLeakedLongTTL, StuckLeakedRestored, StuckLeakedCrash, StuckLeakedLostReply, StuckLeakedClobbered,
	StuckLeakedLateRetry, StuckLeakedAbandoned, StuckLeakedPermit, StuckLeakedRelease, StuckLeakedFailedRelease,

	OverlapOutlivedNoDeadline, OverlapEndedContext, OverlapUncheckedOwnNode, OverlapIdentityShared,
	OverlapIdentityReused, OverlapExpiredClock, OverlapExpiredOldTimestamp, OverlapDeletedRelease,
	OverlapDeletedInnerRelease, OverlapDeletedCleanUp, OverlapDeletedAcquire, OverlapDeletedRenewal,
	OverlapDeletedBackground, OverlapOverwrittenRenewal, OverlapExpiredShortened, OverlapOverwrittenGetSet,
	OverlapOverwrittenAcquire, OverlapOverwrittenReentry, OverlapOverwrittenRelease, OverlapOverwrittenBackground,
	OverlapUnrenewedRefused, OverlapLostFailover, OverlapLostServer, OverlapExpiredSession, OverlapExpiredCutShort,
	OverlapExpiredNotRefreshed, OverlapExpiredInherited, OverlapExpiredShortTTL, OverlapExpiredLateStart,
	OverlapExpiredDeadline, OverlapUnrenewedNeverStarted, OverlapUnrenewedNoEffect, OverlapUnrenewedGaveUp,
	OverlapUnrenewedUnanswered, OverlapUnrenewedStopped, OverlapUnrenewedTooLate, OverlapUncheckedExtend,
	LeaseUncheckedRevived, LeaseUncheckedInterrupted, OverlapUncheckedNoWrite, OverlapUncheckedMinority,
	OverlapUncheckedWakeUp, OverlapUncheckedOrder, OverlapUncheckedLimit,

	StuckOpenPolling, StuckOpenSilent, StuckAsleepNoReply, StuckAsleepNoConnection, StuckAsleepSession,
	StuckLostServer, StuckAsleepWrongNode, StuckAsleepNotified, StuckAsleepMissedRelease, StuckAsleepNoRetry,
	StuckAsleepNoRequest, StuckRetryingLivelock, StuckRetryingFreeLock, StuckRetryingRelease, StuckDeadlockKeyOrder,
	StuckRetryingOwnKey,

	ErrorsHandleFailedRelease, ErrorsHandleLostHold, ErrorsHandleFailedAcquire, QueryAnsweredLocally,
	QueryAnsweredMisread, QueryAnsweredAfterError, ErrorsNeedlessOwnLease, ErrorsNeedlessAcquire,
	ErrorsNeedlessRelease, ErrorsNeedlessExtend, ErrorsNeedlessQuery, ErrorsNeedlessLossSignal, TokenCountedReset,
	TokenCountedSeparately, TokenCountedOnClient,

	CodePanicAcquire, CodePanicRelease, CodePanicExtend, CodePanicOther, CodeFailedAssertion, CodeFailedExit,
	CodeFailedDataRace, CodeSpinLoopNoWait, CodeDeadlockLocal, CodeLeakedGoroutines, CodeFailedProcess,
}

var warnings = []*Kind{
	WarnIgnoresContext, WarnBusyWaiting, WarnMinorityStall, WarnFragileRenewal, WarnSelfBlocking, WarnLongLease,
	WarnFixedLease, WarnSlowPolling, WarnUnknownDeadline, WarnUnretryableRelease, WarnEmptyRestart, WarnWaitingTry,
	WarnRepeatedToken, WarnCancelledRelease, WarnContendedError, WarnHungCall, WarnInterleavingError,
	WarnErrorAfterWork, WarnAssumedDeadline, WarnLateLossSignal, WarnIgnoredLoss, WarnUnknownLockKeys,
	WarnLeakedKeys, WarnLeakedSubscriptions, WarnLeakedSessions, WarnLeakedNodes, WarnLeakedWatches,
	WarnLeakedConnections, WarnLeakedGoroutines, WarnStaleSession, WarnUnsignalledLoss, WarnUnreplicatedHold,
	WarnNoLockDelay, WarnLeftover, WarnEndlessRenewal, WarnSkippedRelease, WarnCancelledUnlock, WarnMissedTimeout,
	WarnExpiredGrant, WarnNeedlessRefusal, WarnSequenceOverflow, WarnRemovedNode, WarnUndeclaredError,
	WarnLeakedThreads, WarnLeakedTasks, WarnLeakedTimers, WarnBlockedEventLoop, WarnStoppedWork,
}
