package corpus

var lingering = warned(guarded("lingering", mutexOnly, newLingering))

// unwrittenRows have acquires that write nothing.
var unwrittenRows = []row{
	// c1 reuses an evicted key. That its other thread has set and deleted the key since does not take the grant away.
	{
		design: lingering, label: "another thread after an eviction", limitation: "eviction",
		scenario: "clients: 2\nprogram:\n  c1: [lock, work 200ms, unlock, wait 2ms, lock, work 200ms, unlock]\n" +
			"  c1/2: [wait 100ms, lock, work 10ms, unlock]\n  c2: [wait 250ms, lock, work 50ms, unlock]\n" +
			faults("evict * on redis at 50ms"),
	},
	// The suite finds this only if it skips none of the 300 attempts.
	{
		design: warned(guarded("many-attempts", mutexOnly, newManyAttempts)), bug: lastAttemptFails,
		defect: "overlap/unchecked/no-write", blames: "bareLock.try", suite: "crossed",
		scenario: clients(holds("0s", "40s"), holds("1s", "10ms")) + "lock: {lease: 1m}\nuntil: 50s\n",
	},
	// A subscription is a grant too. The twin holds, and is refused, without any write.
	{
		design: subscribed, bug: "any-count", defect: "overlap/unchecked/no-write", blames: "subscribedLock.join",
		scenario: clients(holds("0s", "200ms"), "wait 100ms, try, work 10ms, unlock, wait 200ms, lock, unlock"),
	},
}
