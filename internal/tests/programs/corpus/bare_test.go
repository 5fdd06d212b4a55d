package corpus

var (
	// mixedLeases has c2 ask with a quarter of the holder's lease.
	mixedLeases = "lock: {lease: 4s}\ndiffer: {c2: {lease: 1s}}\n" + clients(holds("0s", "2s"), holds("10ms", "100ms"))
	// resendsInnerRelease has go-redis resend the release of a re-entry, if there is such a request.
	resendsInnerRelease = "production: true\n" +
		clients("lock, lock, unlock, work 500ms, unlock", holds("10ms", "100ms")) +
		faults("lose reply to inner-release of c1")
	// crashesHolding has c1 crash in the middle of its hold, while c2 waits.
	crashesHolding = faults("crash c1 at 600ms")
)

// bareRows are the bugs of the designs built on bareLock and bareNode that a workload shows.
var bareRows = []row{
	// The waiter keeps the key of the crashed holder alive.
	{
		design: bare, bug: noRefreshByRival, defect: "stuck/leaked/refreshed", blames: "bareLock.try", suite: "crash",
		scenario: waitsForHolder + crashesHolding,
	},
	{
		design: bare, bug: noCapByRival, defect: "overlap/expired/shortened", blames: "bareLock.try", suite: "mixed-leases",
		scenario: mixedLeases,
	},
	{
		design: bare, bug: backOffReset, defect: "stuck/asleep/no-retry", blames: "bareLock.try", suite: "overstay",
		scenario: clients("lock, work 900ms, unlock, repeat 60", "wait 10ms, lock, unlock, repeat") +
			"heal: 55s\nuntil: 56s\n",
	},
	{
		design: bare, bug: repeatedUnlock, defect: "code/panic/release", blames: "bareLock.unlock", suite: "retried-unlock",
		scenario: clients("lock, unlock with retry", holds("100ms", "10ms")) + faults("lose release of c1"),
	},
	{
		design: bareFractional, bug: exactLease, defect: "overlap/expired/short-ttl", blames: "bareLock.try",
		suite: "full-lease-faults", scenario: clients(holds("0s", "1150ms"), holds("100ms", "100ms")),
	},
	{
		design: bareExtending, bug: keepsTTL, defect: "stuck/leaked/no-ttl", blames: "bareLock.ifOwner",
		suite: "extend-faults", scenario: clients("lock, extend, work 900ms, unlock", holds("100ms", "100ms")) + crashesHolding,
	},
	{
		design: bareReentrant, bug: keepsTTL, defect: "stuck/leaked/no-ttl", blames: "bareLock.ifOwner",
		suite:    "reentry-faults",
		scenario: clients("lock, lock, work 900ms, unlock, unlock", holds("100ms", "100ms")) + crashesHolding,
	},
	{
		design: bareReentrant, bug: countsLocally, defect: "overlap/deleted/inner-release", blames: "reenteredLock.unlock",
		suite: "production-reentry", scenario: resendsInnerRelease,
	},
	{
		design: bareDeadline, bug: monotonicClock, defect: "overlap/expired/clock", blames: "bareLock.try",
		suite: "clock-step-back",
		scenario: clients(holds("0s", "2s"), holds("100ms", "100ms")) +
			faults("clock c1 step -2s after winning request of acquire of c1"),
	},
	{
		design: bareFenced, bug: tokenRises, defect: "token/unknown/token-reused", blames: "newBareFenced.func1",
		suite: "uncontended", scenario: inTurn,
	},
	{
		design: bareGuarded, bug: tokenTakenFirst, defect: "stuck/leaked/release", blames: "bareLock.ifOwner",
		suite: "shared-handle",
		scenario: "threads: handle\nclients: 2\nprogram:\n  c1: [lock, work 100ms, unlock]\n" +
			"  c1/2: [wait 10ms, lock, work 500ms, unlock]\n  c2: [wait 300ms, lock, unlock]\n" + longLease +
			faults("delay reply to release of c1 by 200ms"),
	},
	{
		design: bareAsync, bug: attemptCancelled, defect: "stuck/leaked/late-retry", blames: "bareLock.try",
		suite:    "leaving-thread",
		scenario: clients(holds("0s", "200ms"), "wait 10ms, lock for 50ms, unlock", holds("500ms", "10ms")) + longLease,
	},

	{
		design: renewedDeadline, bug: keepsTTL, defect: "stuck/leaked/no-ttl", blames: "bareLock.ifOwner", suite: "crash",
		scenario: waitsForHolder + crashesHolding,
	},
	{
		design: renewedDeadline, bug: renewsForEver, defect: "lease/unrenewed/stopped", blames: "bareLock.prolong",
		suite: "long-hold", scenario: clients(holds("0s", "70s"), holds("69s", "10ms")) + "heal: 0s\nuntil: 71s\n",
	},
	{
		design: renewedDeadline, bug: stopsAtRelease, defect: "stuck/leaked/renewed", blames: "bareLock.prolong",
		suite: "server-failover", scenario: waitsForHolder + faults("lose release of c1"),
	},

	{
		design: writerFirst, bug: writerFlagExpires, defect: "stuck/retrying/free-lock", blames: "memberAttempt.try",
		suite: "waiter-leaves-read",
		scenario: clients("read lock, work 200ms, unlock", "wait 10ms, lock for 50ms, unlock",
			"wait 500ms, read lock, unlock"),
	},
	{
		design: bareSemaphore, bug: ownPermitOnly, defect: "overlap/deleted/release", blames: "newBareSemaphore.func2",
		suite: "release-faults",
		scenario: clients(holds("0s", "10ms"), holds("1100ms", "800ms"), holds("1100ms", "800ms"), holds("1200ms", "100ms")) +
			faults("delay release of c1 by 1300ms"),
	},
	{
		design: bareZooKeeper, bug: deletesNode, defect: "stuck/leaked/release", blames: "bareNode.unlock",
		suite: "contention", scenario: inTurn,
	},
}
