package corpus

var (
	// releasesLate has c1's release arrive while c2 holds and c3 waits.
	releasesLate = clients(holds("0s", "10ms"), holds("5ms", "800ms"), holds("1200ms", "10ms")) +
		faults("delay release of c1 by 1300ms")
	// withPlainFallback deletes unconditionally where the server has no compare-and-delete command.
	withPlainFallback = alwaysLacking(scriptAsFallback, newBareNative)

	migratesSlots = waitsForHolder + faults("migrate slots of redis for 500ms in section of c1")
	losesTheHold  = waitsForHolder + "replicas: 1\n" + faults("fail over redis after winning request of acquire of c1")
	refusesWrites = waitsForHolder + faults("oom redis for 200ms at 50ms")
)

// serverRows need one feature or version of Redis.
var serverRows = []row{
	{design: nativeOn("redis 8.4", withPlainFallback), suite: "cut-holding", scenario: releasesLate},
	{design: nativeOn("valkey 9.0", withPlainFallback), suite: "cut-holding", scenario: releasesLate},
	{
		design: nativeOn("redis 7.4", alwaysLacking(conditionalDelete, newBareNative)), suite: "cut-holding",
		scenario: releasesLate,
	},
	{
		design: nativeOn("redis 8.2", newBareNative), bug: scriptAsFallback, defect: "overlap/deleted/release",
		blames: "newBareNative.func1", suite: "cut-holding", scenario: releasesLate,
	},
	{
		design: nativeOn("redis 8.8", newBareNative), bug: conditionalDelete, defect: "overlap/deleted/release",
		blames: "newBareNative.func1", suite: "cut-holding", scenario: releasesLate,
	},

	{
		design: bareKeyspace, bug: eventTimeout, defect: "stuck/asleep/no-retry", blames: "bareLock.try",
		suite: "late-expiry", scenario: waitsForHolder + faults("delay expiry on redis by 20s", "crash c1 at 600ms"),
	},
	{design: bareEventsOnly, suite: "crash", scenario: waitsForHolder + crashesHolding},
	{
		design: form("string"), bug: "an error does not count as success", label: "error reply",
		defect: "overlap/unchecked/no-write", blames: "client.setString", suite: "error-replies", scenario: refusesWrites,
	},

	{design: bareUntagged, suite: "contention", scenario: waitsForHolder},
	{
		design: bareTagged, bug: followsRedirects, defect: "errors/needless/acquire", blames: "grantCounter.try",
		suite: "slot-migration", scenario: migratesSlots,
	},
	{
		design: bareTagged, label: "shard failover", limitation: "failover", suite: "server-failover",
		scenario: losesTheHold,
	},

	{
		design: form("replicated"), bug: "acquire waits for replication", label: "failover",
		defect: "overlap/lost/failover", blames: "client.setString", pattern: "R14", suite: "server-failover",
		scenario: losesTheHold,
	},
	{design: bareSentinel, suite: "server-failover", scenario: losesTheHold},
}
