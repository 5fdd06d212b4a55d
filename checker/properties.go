package checker

import (
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/property/jobs"
	"github.com/picklock-dev/picklock/checker/property/liveness"
	"github.com/picklock-dev/picklock/checker/property/writes"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// definition says how a property is checked, and for which histories.
type definition struct {
	name  Property
	about string
	// check adds violations to the list. If it has added any, its verdict need not mention them.
	check func(*timeline.Timeline, Options, *findings.List) Verdict

	// The rest is optional. These fields are for the properties of a lock.

	// needs says what a user's lock must have for the property to be checked.
	needs string
	// definedFor is false for a lock of whose readers, permits or keys the property says nothing.
	definedFor func(*timeline.Timeline) bool
	// fromRecords says that only the lock's records tell it, which nobody can read for a user's lock. There it
	// is checked only if the recovery check probes it, see probes.
	fromRecords bool
	// onServer says that it can be checked where only the server was recorded.
	onServer bool

	// These are for the properties of a job or a loop.

	// declared is false for a job that has not asked for the property.
	declared func(*history.Job) bool
	// challenged is false for a history in which the property could not have been broken. For example, a job whose calls
	// never meet keeps mutual exclusion even without a lock. It is nil if the verdict is unknown in such a history.
	challenged func(*timeline.Timeline) bool
}

const needsRecords = "the server state of a built-in lock"

var mutex, oneWriter = (*timeline.Timeline).IsMutex, (*timeline.Timeline).OneWriter

// ofLock, ofJob and ofLoop list the properties of each subject, in the order of their verdicts.
var (
	ofLock = []definition{
		{name: MutualExclusion, about: "no two clients believe at one time that they hold the lock", check: exclusion.Check},
		{
			name: OneLeader, about: "no two clients lead at one time", check: exclusion.CheckLeaders,
			needs: "a renewing mutex with Lost", definedFor: mutex,
		},
		{
			name: GrantExclusivity, about: "the server never has two grants at once", check: writes.CheckGrants,
			needs: needsRecords, definedFor: mutex, fromRecords: true, onServer: true,
		},
		{name: Linearizability, about: "all calls fit one lock, refusals and releases too", check: answers.Check},
		{name: ReleaseByOwner, about: "no client releases another's hold", check: writes.CheckRelease, onServer: true},
		{name: Errors, about: "no call fails without a fault", check: liveness.CheckFailures},
		{
			name: Renewal, about: "without a fault, a renewed hold lasts until its release", check: writes.CheckRenewal,
			needs: "Renews or Extend",
		},
		{
			name: Reentrancy, about: "hold counts are correct, and only the last release frees the lock",
			check: writes.CheckReentrancy, needs: "Reentrant",
		},
		{
			name: TokenOrder, about: "fencing tokens rise from hold to hold", check: writes.CheckTokens,
			needs: "Token, one key and one permit", definedFor: oneWriter,
		},
		{
			name: NotEarly, about: "no hold is taken over before its lease expires", check: writes.CheckEarly,
			needs: needsRecords, definedFor: mutex, fromRecords: true,
		},
		{
			name: UseInLease, about: "no write is sent after the lease is over", check: writes.CheckUse,
			needs: needsRecords, definedFor: mutex, fromRecords: true,
		},
		{
			name: Resource, about: "only the latest holder writes, even to a store that ignores tokens",
			check: writes.CheckResource, needs: "one key and one permit", definedFor: oneWriter,
		},
		{
			name: ResourceFenced, about: "the token check accepts no stale write", check: writes.CheckFencing,
			needs: "Token, one key and one permit", definedFor: oneWriter,
		},
		{
			name: TruthfulRefusal, about: "a try is refused only while another has the lock", check: writes.CheckRefusals,
			needs: "TryLock", definedFor: mutex, fromRecords: true,
		},
		{
			name: PhantomEffect, about: "a refused acquire leaves nothing behind", check: writes.CheckPhantoms,
			needs: "TryLock and one permit", definedFor: mutex, fromRecords: true,
		},
		{
			name: Clobber, about: "a refused acquire does not overwrite the lock key", check: writes.CheckClobber,
			needs: "TryLock and one permit", definedFor: mutex, fromRecords: true,
		},
		{name: Orphan, about: "no key or node is leaked", check: liveness.CheckOrphans, definedFor: mutex, fromRecords: true},
		{name: LostWakeUp, about: "a free lock that is waited for is soon held", check: liveness.CheckWakeUps},
		{
			name: Starvation, about: "no waiter is overtaken indefinitely", check: liveness.CheckStarvation,
			needs: "Fair, if there are readers, multi-key holds or holds of several permits",
		},
		{
			name: Order, about: "waiters acquire in the order of their requests", check: liveness.CheckOrder,
			needs: "a Fair mutex", definedFor: mutex,
		},
		{name: Recovery, about: "calls end and clients are served once the faults are over", check: liveness.CheckRecovery},
		{
			name: SessionExpiry, about: "a session's nodes are deleted when it ends", check: liveness.CheckSessions,
			needs: needsRecords, definedFor: mutex, fromRecords: true,
		},
	}

	ofJob = []definition{
		{name: MutualExclusion, about: "work does not overlap", check: jobs.CheckWork, challenged: jobs.CalledDuringWork},
		{
			name: GrantExclusivity, about: "work does not run without the lock", check: jobs.CheckWorkGranted,
			challenged: jobs.FollowsLock,
		},
		{
			name: ReleaseByOwner, about: "no call deletes or renews the lock of another", check: jobs.CheckForeignWrites,
			challenged: jobs.OutlivedItsLock,
		},
		{
			name: Orphan, about: "the lock is not left behind", check: jobs.CheckLeftBehind,
			challenged: jobs.CalledAfterReleaseWasDue,
		},
		{
			name: Recovery, about: "the work is done again once the faults are over", check: jobs.CheckWorkResumes,
			challenged: jobs.OwedWorkAfterFault,
		},
		{
			name: OncePerPeriod, about: "the work is done once in a period", check: jobs.CheckPeriod,
			declared: func(j *history.Job) bool { return j.Every > 0 },
		},
		{
			name: EveryPeriod, about: "no period is skipped", check: jobs.CheckEveryPeriod,
			declared: func(j *history.Job) bool { return j.Every > 0 && !j.MaySkip },
		},
		{
			name: Invariant, about: "the invariant holds when the calls have ended", check: jobs.CheckInvariant,
			declared:   func(j *history.Job) bool { return j.Invariant },
			challenged: func(tl *timeline.Timeline) bool { return jobs.HasFault(tl) || jobs.CallsOverlap(tl) },
		},
	}

	ofLoop = []definition{
		{
			name: MutualExclusion, about: "no two machines take turns at the duty", check: jobs.CheckTurns,
			challenged: jobs.CallsOverlap,
		},
		{
			name: OneLeader, about: "the leader does not change without a fault", check: jobs.CheckChanges,
			challenged: jobs.CallsOverlap,
		},
		{name: ReleaseByOwner, about: "no duty is done after a stop", check: jobs.CheckStops},
		{name: Recovery, about: "some machine does the duty in time", check: jobs.CheckDuties, challenged: jobs.HasFault},
	}
)
