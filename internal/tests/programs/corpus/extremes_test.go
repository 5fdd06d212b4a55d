package corpus

import "github.com/picklock-dev/picklock/scenarios"

// extremeRows are the bugs that need an extreme condition, and the warnings that need many holds, names or modes.
var extremeRows = []row{
	{
		design: bareStale, bug: serverJudgesAge, defect: "overlap/expired/clock", blames: "bareLock.ifOwner",
		suite: "extremes", conditions: []string{"far-clocks"},
		scenario: clients(holds("0s", "300ms"), holds("50ms", "10ms")) + faults("clock c2 offset +10m"),
	},
	{
		design: bareBudgeted, bug: retriesForEver, defect: "errors/handle/failed-acquire", blames: "newBareBudgeted.func1",
		suite: "extremes", conditions: []string{"long-outage"},
		scenario: clients(holds("0s", "10ms")+", "+holds("5m30s", "10ms"), holds("7m", "10ms")) +
			faults("down redis for 6m at start") + "heal: 6m1s\nuntil: 8m\n",
	},
	{
		design: resigningNode, bug: removesAfterAll, defect: "stuck/leaked/release", blames: "resigning.unlock",
		suite: "extremes", conditions: []string{"outage"},
		scenario: clients(holds("0s", "100ms"), holds("4s", "10ms")) + faults("down zookeeper for 2500ms at 50ms") +
			"heal: 3s\nuntil: 5s\n",
	},
	{
		design: bareTwoStep, bug: setsTTLAtOnce, defect: "overlap/overwritten/acquire", blames: "twoStep.try",
		suite: "extremes", conditions: []string{"resent-request"},
		scenario: "production: true\n" + clients(holds("0s", "100ms"), holds("1100ms", "500ms")) +
			faults("lose reply of c1>redis on c1 before PEXPIRE", "pause c1 for 1200ms on c1 after PEXPIRE"),
	},
	{
		design: bareBell, bug: signalStays, defect: "stuck/asleep/no-retry", blames: "bell.lock",
		suite: "extremes", conditions: []string{"slow-waiter"},
		scenario: longLease + clients(holds("0s", "20ms"), holds("5ms", "1ms")) +
			faults("delay request of c2>redis by 30ms on c2 before BLPOP"),
	},
	{
		design: bareEager, bug: refreshAwaited, defect: "stuck/leaked/renewed", blames: "eager.refresh",
		suite: "extremes", conditions: []string{"brief-holds"},
		scenario: longLease + clients(holds("0s", "1ms"), holds("100ms", "1ms")) +
			faults("delay request of c1>redis by 20ms on c1 before SET #2"),
	},
	{
		design: bareGraced, bug: gracesOverlap, defect: "stuck/leaked/crash", blames: "graced.try",
		suite: "extremes", conditions: []string{"many-victims"},
		scenario: "clients: 6\nprogram:\n  c1: [" + holds("0s", "300ms") + "]\n  c2: [" + holds("200ms", "10ms") +
			"]\n  others: [" + holds("50ms", "10ms") + "]\nheal: 200ms\n" +
			faults("crash c3 at 100ms", "crash c4 at 100ms", "crash c5 at 100ms", "crash c6 at 100ms"),
	},
	{
		design: bareBraced, bug: keepsHashTag, defect: "errors/needless/release", blames: "braced.unlock",
		suite: "extremes", conditions: []string{"unusual-name"}, scenario: "conditions: unusual-name\n" + inTurn,
	},
	// A lock that refuses the name runs under the usual one.
	{design: barePicky, suite: "extremes", scenario: "conditions: unusual-name\n" + inTurn},
	{
		design: bareRaw, bug: keepsReadBuffer, defect: "errors/needless/acquire", blames: "rawLock.try",
		suite: "extremes", conditions: []string{"coalesced-reads"},
		scenario: "reads: coalesced\n" + clients(holds("0s", "10ms"), holds("2500ms", "10ms")),
	},
	{
		design: bareDetached, bug: grantHandedOver, defect: "stuck/asleep/no-request", blames: "detached.lock",
		suite: "extremes", conditions: []string{"stalled"},
		scenario: clients(holds("0s", "10ms")+", "+holds("200ms", "10ms"), holds("1500ms", "10ms")) +
			faults("stall c1 before site #3 for 100ms", "cancel call of c1 at 50ms"),
	},

	{design: bareNumbered, bug: manyTokens, warning: scenarios.RepeatedToken, suite: "contention", scenario: inTurn},
	{design: bareNoting, bug: nameKeyExpires, warning: scenarios.LeakedKeys, suite: "contention", scenario: inTurn},
	{design: bareNoting, bug: readerKeyExpires, warning: scenarios.LeakedKeys, suite: "contention", scenario: inTurn},
	{design: bareNoting, bug: refusalKeyExpires, warning: scenarios.LeakedKeys, suite: "contention", scenario: inTurn},
	{design: nestedNode, bug: subfolderRemoved, warning: scenarios.LeakedNodes, suite: "contention", scenario: inTurn},
}
