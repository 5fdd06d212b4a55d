package corpus

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

var slowAcquire = guarded("slow-acquire", picklock.Lock{Lease: 10 * time.Second},
	delayed(700*time.Millisecond, newBare))

// marginRows change their result if the threshold that their label names is halved or doubled.
var marginRows = []row{
	{
		design: slowAcquire, bug: releasesOwnToken, label: "promptPart", probe: history.ProbeLeftover,
		defect: "stuck/leaked/release", blames: "bareLock.ifOwner", scenario: clients(holds("0s", "10ms"), "wait 1ms"),
	},
	{design: slowAcquire, bug: randomPrefix, label: "longestBriefWait", warning: scenarios.RepeatedToken, scenario: inTurn},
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
	{design: guarded("dead-connections", mutexOnly, tuned(hasDeadConnections)), label: "attempts", scenario: afterOneError},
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
	// c2 acquires as soon as c1's key has expired, which by c1's clock is 90 ms early.
	{
		design: bare, label: "driftPart",
		scenario: clients(holds("10ms", "11s"), "wait 10012ms, lock, work 100ms, unlock") +
			"lock: {lease: 10s}\nuntil: 12s\nheal: 11s\n" + faults("clock c1 drift -9000ppm"),
	},
}
