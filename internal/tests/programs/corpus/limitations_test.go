package corpus

import "github.com/picklock-dev/picklock/scenarios"

const silentPartition = "cut c1-redis for 3s silent at 500ms"

// limitationRows have correct locks whose holds overlap, and then broken ones that the same faults do not excuse.
var limitationRows = []row{
	{
		design: bareDeadline, label: "server clock", limitation: "server-clock",
		scenario: waitsForHolder + faults("clock redis step +2s at 300ms"),
	},
	{
		design: renewedSignal, label: "server clock", limitation: "server-clock",
		scenario: waitsForRenewer + faults("clock redis step +2s at 500ms"),
	},
	{
		design: bareZooKeeper, label: "session expiry", limitation: "session-expiry",
		scenario: waitsForHolder + faults("expire session of c1 at 300ms"),
	},
	{
		design: bare, label: "removal", limitation: "removal",
		scenario: waitsForHolder + faults("remove job on redis at 300ms"),
	},
	{
		design: bare, label: "eviction", limitation: "eviction", suite: "eviction",
		scenario: waitsForHolder + faults("evict * on redis at 300ms"),
	},
	{
		design: bare, label: "failover", limitation: "failover", suite: "server-failover",
		scenario: waitsForHolder + "replicas: 1\n" + faults("fail over redis after winning request of acquire of c1"),
	},
	{
		design: bareQuorum, label: "empty restart", limitation: "empty-restart", warning: scenarios.EmptyRestart,
		scenario: waitsForHolder + "conditions: empty-restart\n" +
			faults("cut c1-redis3 for 2s reset at start", "restart redis1 empty in section of c1"),
	},
	{
		design: renewedSignal, label: "pause", limitation: "pause",
		scenario: waitsForRenewer + faults("pause c1 for 2s at 500ms"),
	},
	{
		design: renewedSignal, label: "timers frozen before the grant", limitation: "pause",
		scenario: waitsForRenewer + faults("starve timers of c1 for 2s before acquire #1"),
	},
	{
		design: renewedSignal, label: "stall", limitation: "stall",
		scenario: waitsForRenewer + faults("stall c1 before site #1 for 2s at 550ms"),
	},
	{
		design: renewedSilent, label: "partition", defect: noDeadline,
		blames: "bareLock.try", scenario: waitsForRenewer + faults(silentPartition),
	},
	{
		design: renewedSilent, label: "pause", limitation: "pause",
		scenario: waitsForRenewer + faults("pause c1 for 1s at 500ms"),
	},

	{
		design: renewedSignal, bug: refusalIsLoss, defect: "overlap/unrenewed/refused", blames: "bareLock.prolong",
		scenario: waitsForRenewer + faults("clock redis step +2s at 500ms"),
	},
	{
		design: renewedSignal, bug: refusalIsLoss, label: "old primary", defect: "overlap/unrenewed/refused",
		blames: "bareLock.prolong", scenario: waitsForRenewer + partitioned, seed: 9,
	},
	{
		design: subject("renewing"), bug: "giveup", label: "old primary", defect: "overlap/unrenewed/gave-up",
		blames: "renewing.extend", scenario: waitsForRenewer + partitioned, seed: 9,
	},
	{
		design: renewedSignal, bug: monotonicClock, defect: "overlap/expired/clock", blames: "bareLock.prolong",
		missed:   "it takes a step of the clock during a partition",
		scenario: waitsForRenewer + faults(silentPartition, "clock c1 step -2s at 600ms"),
	},
	{
		design: renewedSignal, bug: signalIsMade, defect: "overlap/unrenewed/unanswered", blames: "bareLock.prolong",
		suite: "election", scenario: waitsForRenewer + faults(silentPartition),
	},
	{
		design: renewedSignal, bug: signalIsOpen, defect: "errors/needless/loss-signal", blames: "bareLock.try",
		suite: "uncontended", scenario: inTurn,
	},
	{
		design: renewedSilent, bug: renewalRetried, defect: "overlap/unrenewed/gave-up", blames: "bareLock.prolong",
		violates: "renewal", scenario: waitsForRenewer + faults("lose reply to renewal #1 of c1"),
	},
	{
		design: bareZooKeeper, bug: signalCanCome, defect: "overlap/expired/session", blames: "bareNode.lock",
		suite: "short-session",
		scenario: clients(holds("0s", "4s"), holds("100ms", "100ms")) + "heal: 4s\nuntil: 5s\n" +
			faults("cut c1-zookeeper for 3s silent at 100ms", "pause c1 for 10ms at 500ms"), // that excuses the twin
	},
}
