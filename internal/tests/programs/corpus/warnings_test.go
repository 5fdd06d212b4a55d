package corpus

import "github.com/picklock-dev/picklock/scenarios"

// warningRows have locks that break no guarantee and get a warning. Those of slow-polling and empty-restart are
// with their allowance and limitation, and those of cancelled-release and contended-error with their kinds of lock.
var warningRows = []row{
	{
		design: bare, bug: heedsContext, warning: scenarios.IgnoresContext, suite: "ignores-context",
		scenario: "warning: ignores-context\n" + clients(holds("0s", "900ms"), "wait 100ms, lock for 50ms, unlock"),
	},
	{
		design: bare, bug: pollingPause, warning: scenarios.BusyWaiting, suite: "busy-waiting",
		scenario: "warning: busy-waiting\n" + clients(holds("0s", "200ms"), holds("10ms", "1ms")),
	},
	{
		design: bareQuorum, bug: majorityIsEnough, warning: scenarios.MinorityStall, suite: "minority-stall",
		scenario: "warning: minority-stall\n" + inTurn + faults("pause redis3 for 2s at start"),
	},
	{
		design: renewedDeadline, bug: renewalRetried, warning: scenarios.FragileRenewal, suite: "fragile-renewal",
		scenario: "warning: fragile-renewal\n" + clients(holds("0s", "2500ms"), holds("500ms", "10ms")) +
			faults("lose renewal #2 of c1"),
	},
	{
		design: bareIdempotent, bug: idempotentSet, warning: scenarios.SelfBlocking, suite: "self-blocking",
		scenario: "warning: self-blocking\nproduction: true\n" + clients(holds("0s", "10ms"), holds("1500ms", "10ms")) +
			faults("lose reply to winning request of acquire of c1"),
	},

	{design: bare, bug: declaredLease, warning: scenarios.LongLease, suite: "contention", scenario: inTurn},
	{design: bareExtending, bug: setsTTL, warning: scenarios.LongLease, suite: "contention", scenario: inTurn},
	{design: renewedDeadline, bug: setsTTL, warning: scenarios.LongLease, suite: "contention", scenario: inTurn},
	{design: bare, bug: leaseIsRead, warning: scenarios.FixedLease, suite: "handoff", scenario: inTurn + longLease},
	{design: bare, bug: leaseIsUsed, warning: scenarios.FixedLease, suite: "handoff", scenario: inTurn + longLease},
	{
		design: renewedDeadline, bug: statesDeadline, warning: scenarios.UnknownDeadline, suite: "contention",
		scenario: inTurn,
	},
	{design: bare, bug: tokenKept, warning: scenarios.UnretryableRelease, suite: "contention", scenario: inTurn},
	{design: bareTrying, bug: tryReturnsAtOnce, warning: scenarios.WaitingTry, suite: "contention", scenario: inTurn},
	{design: bare, bug: randomPrefix, warning: scenarios.RepeatedToken, suite: "contention", scenario: inTurn},

	{design: bareResources, bug: waiterKeyExpires, warning: scenarios.LeakedKeys, suite: "contention", scenario: inTurn},
	{design: bareResources, bug: timerEnds, warning: scenarios.LeakedGoroutines, suite: "contention", scenario: inTurn},
	{
		design: bareResources, bug: unsubscribes, warning: scenarios.LeakedSubscriptions, suite: "contention",
		scenario: inTurn,
	},
	{
		design: bareResources, bug: connectionReturned, warning: scenarios.LeakedConnections, suite: "contention",
		scenario: inTurn,
	},
	{design: bareZooKeeper, bug: oneWatch, warning: scenarios.LeakedWatches, suite: "contention", scenario: inTurn},
	{design: bareZooKeeper, bug: oneMarker, warning: scenarios.LeakedNodes, suite: "contention", scenario: inTurn},
	{
		design: checkingNode, bug: sessionIsClosed, warning: scenarios.LeakedSessions, suite: "contention",
		scenario: inTurn,
	},
}
