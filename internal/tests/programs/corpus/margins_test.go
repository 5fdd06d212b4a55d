package corpus

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

var (
	slowAcquire = guarded("slow-acquire", picklock.Lock{Lease: 10 * time.Second},
		delayed(700*time.Millisecond, newBare))
	deadConnections = guarded("dead-connections", mutexOnly, tuned(hasDeadConnections))
	// unfairBare polls, which is a bug only if it claims to be fair.
	unfairBare = &design{name: "unfair-bare", lock: func(bug string) picklock.Lock {
		lock := bare.lock("")
		lock.Fair = bug == "claims fairness"
		return lock
	}}
)

// marginRows change their result if the threshold that their label names is halved or doubled.
var marginRows = []row{
	{
		design: slowAcquire, bug: releasesOwnToken, label: "promptPart", probe: history.ProbeLeftover,
		defect: "stuck/leaked/release", blames: "bareLock.ifOwner", scenario: clients(holds("0s", "10ms"), "wait 1ms"),
	},
	{
		design: slowAcquire, bug: randomPrefix, label: "longestBriefWait", warning: scenarios.RepeatedToken,
		scenario: inTurn,
	},
	{
		design: guarded("slow-breaker", picklock.Lock{Recovery: breakerOpen}, delayed(30*time.Millisecond, newBareBreaker)),
		bug:    failsClosed, label: "settleTime", probe: history.ProbeExclusion,
		defect: "overlap/unchecked/no-write", blames: "delay.lock", scenario: afterOneError,
	},
	{
		design: bareBreaker, bug: failsClosed, label: "mostContended", probe: history.ProbeExclusion,
		defect: "overlap/unchecked/no-write", blames: "poller.lock",
		scenario: clients(append(slices.Repeat([]string{"wait 1ms"}, 5), holds("0s", "10ms"))...) +
			faults("lose acquire of c6", "clock redis step +1ms at 1500ms"),
	},
	{
		design: guarded("cached-answers", picklock.Lock{Queries: true}, tuned(cachesAnswers)),
		label:  "staleAnswer", scenario: inTurn,
	},
	{design: deadConnections, label: "attempts", scenario: afterOneError},
	{
		design: deadConnections, label: "errorsInRow",
		scenario: clients("lock, unlock, wait 2100ms, lock, unlock, lock, unlock", holds("100ms", "10ms")) +
			faults("lose acquire of c1"),
	},
	{
		design: guarded("sleepy", mutexOnly, tuned(sleepsNineLeases)), label: "leftoverLeases and boundsPerCall",
		scenario: inTurn + "grace: 1s\n" + faults("delay acquire of c1 by 10ms"),
	},
	{
		design: guarded("brief-extension", picklock.Lock{Extends: true}, tuned(extendsBriefly)), bug: fullExtension,
		label: "movedPart", probe: history.ProbeExtend, defect: "lease/unknown/not-extended", blames: "bareLock.prolong",
		scenario: inTurn,
	},
	{
		design: warned(guarded("generous-watchdog", renews, newGenerousWatchdog)), bug: renewsEveryHold,
		label: "overrunPart", probe: history.ProbeRenewal, defect: "lease/unrenewed/never-started", blames: "bareLock.try",
		scenario: inTurn + faults("delay acquire of c1 by 10ms"),
	},
	{
		design: guarded("many-keys", mutexOnly, tuned(keepsStatistics)), bug: randomPrefix, label: "mostKeys",
		warning: scenarios.RepeatedToken, scenario: inTurn,
	},
	{
		design: guarded("uneven-poller", mutexOnly, tuned(pollsUnevenly)), label: "firstAttempt, slowPoll and pollSpread",
		warning: scenarios.SlowPolling, allowance: history.AllowPolling,
		scenario: clients(holds("0s", "5400ms"), holds("100ms", "10ms")) + longLease + "until: 20s\n",
	},
	{
		design: guarded("slow-failure", mutexOnly, tuned(failsSlowly)), bug: tokenKept, label: "failurePart",
		warning: scenarios.UnretryableRelease, scenario: inTurn,
	},
	{design: guarded("slow-refusal", mutexOnly, tuned(refusesSlowly)), label: "slowTry", scenario: inTurn},
	{design: guarded("late-tidying", mutexOnly, tuned(tidiesUpLate)), label: "longRest", scenario: inTurn},
	{design: guarded("pool", mutexOnly, tuned(fillsPool)), label: "censusRounds", scenario: inTurn},
	{design: guarded("early-timeout", mutexOnly, tuned(givesUpEarly)), label: "timeoutPart", scenario: triesLeftKey},
	{design: guarded("early-signal", mutexOnly, tuned(signalsEarly)), label: "earlyLossPart", scenario: waitsForHolder},
	{
		design: guarded("inattentive", mutexOnly, tuned(looksBetweenAttempts)), label: "leastLate",
		scenario: "warning: ignores-context\nlock: {lease: 200ms}\n" +
			clients(holds("0s", "150ms"), "wait 10ms, lock for 10ms, unlock"),
	},
	{
		design: guarded("late-win", mutexOnly, tuned(abandonsLateWin)), label: "leftoverLeases",
		scenario: clients("lock, unlock, lock for 1ms, unlock", "wait 1200ms, try, unlock") + "grace: 1s\n",
	},
	{
		design: guarded("hasty", mutexOnly, tuned(watchesHolder)), bug: outlastsRival, label: "hastyPart",
		warning:  scenarios.ContendedError,
		scenario: clients("lock, work 80ms, unlock, lock, work 200ms, unlock", holds("10ms", "10ms")),
	},
	// The re-acquire begins with 84 ms of the lease left, and takes longer.
	{
		design:   guarded("slow-reentry", picklock.Lock{Reentrant: true}, delayed(95*time.Millisecond, newBareReentrant)),
		label:    "roundTrips",
		scenario: clients("lock, unlock, lock, work 28ms, lock, unlock, unlock", "wait 1ms") + "lock: {lease: 120ms}\n",
	},
	// c3 asks just before c2 counts as queued, and wins at its second attempt.
	{
		design: unfairBare, bug: "claims fairness", label: "the three of the doorway", violates: checker.Order,
		defect: "order/unknown/overtaken", blames: "bareLock.try",
		scenario: clients(holds("0s", "230ms"), holds("10ms", "10ms"), holds("200ms", "10ms")) + "lock: {lease: 300ms}\n",
	},
	// Only a critical section that was shortened ends with a release of a valid hold.
	{
		design: warned(guarded("fixed-failing", mutexOnly, alwaysLacking(leaseIsRead, newBare))), bug: releaseSucceeds,
		label: "ownLeasePart", violates: checker.Errors, defect: "errors/needless/release", blames: "bareLock.ifOwner",
		scenario: "lock: {lease: 4s}\ndiffer: {c2: {lease: 1s}}\n" + clients(holds("0s", "2s"), "wait 1ms"),
	},
	// The TTL is 17 ms short, and c2 acquires about 1 ms before c1's deadline.
	{
		design: bareFractional, bug: exactLease, label: "expiryUnit", violates: checker.MutualExclusion,
		defect: "overlap/expired/deadline", blames: "bareLock.try",
		scenario: "lock: {lease: 1017ms}\n" + clients("lock, unlock, "+holds("100ms", "2s"),
			"wait 20ms, lock, unlock, "+holds("1081500us", "100ms")),
	},
	// c2 acquires as soon as c1's key has expired, which by c1's clock is 90 ms early.
	{
		design: bare, label: "driftPart",
		scenario: clients(holds("10ms", "11s"), "wait 10012ms, lock, work 100ms, unlock") +
			"lock: {lease: 10s}\nuntil: 12s\nheal: 11s\n" + faults("clock c1 drift -9000ppm"),
	},
}
