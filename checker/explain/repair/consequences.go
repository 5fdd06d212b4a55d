package repair

import (
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/findings"
)

// consequence says that one bug also shows under other names, which its repair then removes.
type consequence struct {
	from, names cause.Set
	// when compares a run of the first defect with one of such a name; nil = nothing more is asked.
	when func(origin, run Run) bool
}

var consequences = []consequence{
	// A name without a cause has no repair of its own.
	{
		from: cause.AnyOf(
			cause.OverlapClass, cause.LeaseClass, cause.LeaderTwo, cause.LeaderChanged, cause.LeaderStopped,
		),
		names: unnamedBreaches,
	},
	{
		from:  cause.AnyOf(cause.StuckClass, cause.LeaderNone, cause.ErrorsHandle),
		names: cause.AnyOf(cause.StuckClass.Unnamed(), cause.LeaderClass.UnnamedOf(findings.KindNoDuty)),
	},
	{from: cause.AnyOf(cause.StuckClass, cause.ErrorsClass), names: cause.ErrorsClass.Unnamed()},
	{
		from: cause.LeaderClass.UnnamedOf(findings.KindTurns), names: cause.LeaderClass.UnnamedOf(findings.KindLeaderChanged),
	},
	{from: cause.DataStale, names: cause.AnyOf(cause.DataClass.Unnamed(), cause.DataStaleRead)},
	{from: cause.TokenCounted, names: cause.TokenClass.Unnamed()},

	// What a lock was to protect goes wrong once it lets two in.
	{from: cause.OverlapClass, names: cause.AnyOf(cause.ErrorsNeedlessRelease, cause.ErrorsNeedlessExtend)},
	{
		from:  cause.AnyOf(cause.OverlapUnlocked, cause.OverlapUnchecked, cause.OverlapOutlived, cause.OverlapIdentity),
		names: cause.DataStaleRead,
	},
	{
		from:  cause.AnyOf(cause.OverlapDeleted, cause.OverlapOverwritten),
		names: cause.AnyOf(cause.DataStale, cause.PeriodRepeated),
		when:  afterTakeover,
	},
	{
		from:  cause.AnyOf(cause.OverlapUnlocked, cause.OverlapUnchecked, cause.OverlapIdentity),
		names: cause.LeaderTwoNotOwner,
		when:  whileLeading,
	},
	{from: cause.AnyOf(cause.OverlapClass, cause.LeaderChangedTaken), names: cause.LeaderTwoNotOwner, when: afterTakeover},
	{from: cause.LeaderStoppedDuty, names: cause.LeaderTwoNotOwner, when: afterStop},
	{from: cause.OverlapOutlived, names: cause.DataStaleLostLock, when: notFenced},
	{from: cause.OverlapUnlockedReleased, names: cause.AnyOf(cause.DataStaleUnlockedWrite, cause.PeriodRepeated)},
	{from: cause.OverlapUnlockedOtherKey, names: cause.PeriodRepeatedNotMarked},
	{from: cause.OverlapUnlockedOtherKey, names: cause.OverlapUncheckedOrder, when: inSeparateQueues},

	// One request gets its name from the kind of call that happened to send it.
	{from: cause.OverlapDeleted, names: cause.AnyOf(cause.OverlapDeleted, cause.LeaderChangedTaken), when: sameRequest},
	{
		from:  cause.OverlapOverwritten,
		names: cause.AnyOf(cause.OverlapOverwritten, cause.OverlapExpiredShortened),
		when:  sameRequest,
	},
	{from: cause.CodePanic, names: cause.CodePanic, when: sameRequest},
	{from: cause.OverlapDeletedRelease, names: cause.AnyOf(cause.OverlapDeletedSkip, cause.OverlapDeletedCleanUp)},
	{
		from: cause.OverlapIdentity,
		names: cause.AnyOf(
			cause.OverlapDeleted, cause.OverlapOverwrittenRenewal, cause.OverlapOverwrittenReentry,
			cause.OverlapOverwrittenRelease, cause.OverlapOverwrittenBackground, cause.OverlapUnlockedSameProcess,
			cause.OverlapUncheckedExtend, cause.LeaseUnchecked,
		),
	},

	// An EXPIRE that is sent apart from its SET can be lost, or reach the next holder's key.
	{
		from:  cause.StuckLeakedNoTTL,
		names: cause.AnyOf(cause.OverlapOverwrittenAcquire, cause.OverlapExpiredShortened),
		when:  onlyTTL,
	},
	{from: cause.StuckLeakedNoTTL, names: cause.StuckLeakedRefreshed},

	// A caller that goes on without a grant finds the server in any state.
	{
		from:  cause.AnyOf(cause.OverlapUnlockedRefused, cause.OverlapUnlockedError, cause.OverlapUncheckedNoWrite),
		names: cause.OverlapUnchecked,
	},
	{from: cause.AnyOf(cause.OverlapUncheckedOrder, cause.OverlapUncheckedWakeUp), names: cause.OverlapUncheckedLimit},
	{from: cause.OverlapUncheckedOwnNode, names: cause.OverlapUnlockedLost},

	// A lease that runs out is noticed in several ways.
	{
		from:  cause.AnyOf(cause.OverlapOutlivedNotRenewed, cause.OverlapOutlivedRenewalEnded),
		names: cause.OverlapUnlockedLost,
	},
	{
		from: cause.AnyOf(
			cause.OverlapUnrenewedGaveUp, cause.OverlapUnrenewedStopped, cause.OverlapUnrenewedNeverStarted,
		),
		names: cause.OverlapUnrenewedTooLate,
	},
	{from: cause.OverlapExpiredShortTTL, names: cause.AnyOf(cause.OverlapUnrenewedTooLate, cause.OverlapExpiredDeadline)},
	{from: cause.OverlapExpiredClock, names: cause.AnyOf(cause.OverlapDeletedAcquire, cause.OverlapOverwrittenAcquire)},
	{from: cause.OverlapOutlivedRenewalEnded, names: cause.OverlapOutlivedNotRenewed},

	// A client that cannot send fails in whichever call comes next.
	{from: cause.ErrorsNeedlessAcquire, names: cause.ErrorsHandle, when: sameLocalError},
	{
		from: cause.StuckAsleepNoConnection,
		names: cause.AnyOf(
			cause.StuckAsleepNoReply, cause.StuckAsleepNoRetry, cause.StuckAsleepNoRequest, cause.ErrorsHandle,
		),
		when: withoutConnection,
	},
	{from: cause.StuckAsleepNoRetry, names: cause.StuckAsleepNoConnection},

	// A lock that stays blocks whoever comes next.
	{from: cause.AnyOf(cause.StuckLeft, cause.StuckIdleMarker), names: cause.PeriodSkipped},
	{from: cause.StuckLeakedNoTTL, names: blockedByKey, when: withoutTTL},
	{from: cause.StuckLeaked, names: cause.AnyOf(cause.ErrorsNeedlessAcquire, cause.LeaderNoneLate)},
	{
		from:  cause.AnyOf(cause.StuckLeakedAbandoned, cause.StuckLeakedLostReply, cause.StuckLeakedRenewed),
		names: cause.LeaderNoneKept,
	},
	{
		from:  cause.StuckLeakedRenewed,
		names: cause.AnyOf(cause.StuckLeft, cause.StuckLeakedRelease, cause.StuckLeakedFailedRelease),
	},
	{
		from:  cause.StuckLeakedRefreshed,
		names: cause.AnyOf(cause.StuckLeftReturned, cause.StuckLeftSkipped),
		when:  withOwnToken,
	},
	{from: cause.StuckLeakedLateRetry, names: cause.StuckLeakedAbandoned},
	{from: cause.StuckLeakedRelease, names: cause.StuckLeakedFailedRelease},
	{from: cause.StuckLeftReturned, names: cause.StuckLeft, when: sameRelease},
	{from: cause.StuckLeftFailedWork, names: cause.StuckLeftCancelled, when: sameRelease},
	{from: cause.StuckLeftCancelled, names: cause.StuckLeftSkipped, when: afterFailedCall},
}

var (
	unnamedBreaches = cause.AnyOf(
		cause.OverlapClass.Unnamed(), cause.LeaseClass.Unnamed(), cause.DataClass.Unnamed(), cause.PeriodClass.Unnamed(),
		cause.TokenClass.Unnamed(), cause.ErrorsClass.Unnamed(), cause.StuckClass.UnnamedOf(findings.KindUnrecovered),
		cause.LeaderClass.UnnamedOf(findings.KindTurns), cause.LeaderClass.UnnamedOf(findings.KindLeaderChanged),
	)
	blockedByKey = cause.AnyOf(cause.StuckIdleNoRequest, cause.StuckLeftSkipped, cause.StuckLeaked, cause.LeaderNoneKept)
)

func sameRequest(origin, run Run) bool { return run.Source != "" && run.Source == origin.Source }
func afterTakeover(_, run Run) bool    { return run.Clues.Taken && !run.Clues.Fenced }
func onlyTTL(_, run Run) bool          { return run.Clues.OnlyTTL }
func afterStop(_, run Run) bool        { return run.Clues.Stopped || run.mistake() == cause.AfterRelease }
func whileLeading(_, run Run) bool     { return run.mistake() != cause.AfterRelease }
func withOwnToken(_, run Run) bool     { return run.mistake() != cause.WrongToken }
func inSeparateQueues(_, run Run) bool { return !run.Clues.OneQueue }
func afterFailedCall(_, run Run) bool  { return run.Needs == severity.FailedCall }
func withoutTTL(_, run Run) bool       { return run.Clues.NoTTL }

func withoutConnection(_, run Run) bool { return run.Clues.Disconnected }

func sameLocalError(origin, run Run) bool {
	return run.Clues.LocalError != "" && run.Clues.LocalError == origin.Clues.LocalError
}

// sameRelease is false if the facts show another mistake, as when one path sends the wrong token and another none.
func sameRelease(origin, run Run) bool {
	return run.mistake() == "" || run.mistake() == origin.mistake() || run.isInconclusive(origin)
}

// notFenced is false if the data is promised to survive any loss of the lock, which no repair of the lock achieves.
func notFenced(_, run Run) bool { return !run.Clues.Fenced }
