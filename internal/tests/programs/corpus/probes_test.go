package corpus

import "github.com/picklock-dev/picklock/checker/history"

// afterOneError ends c1's part of the workload with an error, so that only the recovery check uses its handle again.
var afterOneError = inTurn + faults("lose acquire of c1")

// probeRows have locks that fail one probe of the recovery check.
var probeRows = []row{
	{
		design: bareBreaker, bug: breakerCloses, probe: history.ProbeAcquire, defect: "errors/handle/failed-acquire",
		blames: "bareLock.try", suite: "server-away", scenario: afterOneError,
	},
	{
		design: bareGuarded, bug: guardFreed, probe: history.ProbeReturn, defect: "stuck/asleep/no-request",
		blames: "newBareGuarded.func2", suite: "acquire-faults", scenario: afterOneError,
	},
	{
		design: bareBreaker, bug: failsClosed, probe: history.ProbeExclusion, defect: "overlap/unchecked/no-write",
		blames: "poller.lock", scenario: afterOneError,
	},
	{
		design: bare, bug: scriptReloaded, probe: history.ProbeRelease, defect: "errors/needless/release",
		blames: "bareLock.unlock", suite: "server-away", scenario: inTurn + faults("down redis for 100ms at 500ms"),
	},
	{
		design: bare, bug: releaseSucceeds, probe: history.ProbeRelease, defect: "errors/needless/release",
		blames: "bareLock.ifOwner", suite: "contention", scenario: inTurn,
	},
	{
		design: bareZooKeeper, bug: anySession, probe: history.ProbeRelease, defect: "errors/needless/release",
		blames: "bareNode.unlock", suite: "session-expiry", scenario: inTurn + faults("expire session of c1 at 500ms"),
	},
	{
		design: bare, bug: releasesOwnToken, probe: history.ProbeLeftover, defect: "stuck/leaked/release",
		blames: "bareLock.ifOwner", suite: "contention", scenario: inTurn,
	},
	{
		design: bareFixed, bug: releasesOwnToken, probe: history.ProbeLeftover, defect: "stuck/leaked/release",
		blames: "bareLock.ifOwner", suite: "handoff", scenario: inTurn + longLease,
	},
	{
		design: bareTrying, bug: refusalForgotten, probe: history.ProbeTry, defect: "errors/needless/acquire",
		blames: "newBareTrying.func1", suite: "contention", scenario: inTurn,
	},
	{
		design: bareTrying, bug: tryCanWin, probe: history.ProbeTry, defect: "errors/needless/acquire",
		blames: "newBareTrying.func1", suite: "contention", scenario: inTurn,
	},
	// The release hands the key over to the refused try.
	{
		design: bareHandover, bug: tryLeavesLine, probe: history.ProbeRefusal, defect: "stuck/leaked/release",
		blames: "newBareHandover.func1", suite: "contention", scenario: inTurn,
	},
	{
		design: bareTrying, bug: tryWritesNothing, probe: history.ProbeClobber, defect: "stuck/leaked/clobbered",
		blames: "newBareTrying.func1", suite: "contention", scenario: inTurn,
	},
	{
		design: bareExtending, bug: extendWrites, probe: history.ProbeExtend, defect: "lease/expired/not-refreshed",
		blames: "bareLock.prolong", suite: "contention", scenario: inTurn,
	},
	{
		design: bareFenced, bug: counterStays, probe: history.ProbeToken, defect: "token/counted/reset",
		blames: "newBareFenced.func1", suite: "contention", scenario: inTurn,
	},
	{
		design: renewedSilent, bug: watchdogSurvives, probe: history.ProbeRenewal, defect: "lease/unrenewed/stopped",
		blames: "bareLock.prolong", suite: "error-replies", scenario: waitsForHolder + faults("lose renewal of c1"),
	},
	{
		design: renewedDeadline, bug: renewsEveryHold, probe: history.ProbeRenewal, defect: "lease/unrenewed/never-started",
		blames: "bareLock.try", suite: "acquire-faults", scenario: inTurn + faults("delay acquire of c1 by 10ms"),
	},
	{
		design: bareSemaphore, bug: failureNotCounted, probe: history.ProbePermits, defect: "stuck/unknown/unrecovered",
		blames: "memberAttempt.try", suite: "acquire-faults",
		scenario: clients(holds("0s", "10ms"), holds("100ms", "10ms"), holds("200ms", "10ms")) + faults("lose acquire of c1"),
	},
	{
		design: bareQuerying, bug: releaseEndsHeld, probe: history.ProbeQuery, defect: "query/answered/locally",
		blames: "newBareQuerying.func1", suite: "contention", scenario: inTurn,
	},
}
