package corpus

import "slices"

// names are the rows that are written for a defect name. In each, the bug is what the name's description says.
var names = slices.Concat(overlapNames, expiryNames, renewalNames, leakNames, waitNames, errorNames, codeNames)

// The cases that several rows share.
var (
	// oneHold has no rival, so that only the holder's own calls and the recovery check can fail.
	oneHold = clients(holds("0s", "100ms"))
	// twoHolds do not contend.
	twoHolds = clients(holds("0s", "100ms"), holds("500ms", "50ms"))
	// aWaiter waits for most of a lease.
	aWaiter = clients(holds("0s", "900ms"), holds("20ms", "50ms"))
	// twoLeases is a hold that needs renewal, and twoLeasesContended has a waiter for it.
	twoLeases          = clients(holds("0s", "1900ms"))
	twoLeasesContended = clients(holds("0s", "1900ms"), holds("20ms", "50ms"))
	// lateRelease reaches the server during c2's hold, and c3 comes after it.
	lateRelease = clients(holds("0s", "5ms"), holds("20ms", "900ms"), holds("1500ms", "5ms")) +
		faults("cut holder-redis for 1400ms silent at 8ms")
	// takeoverRace has two clients find the expired lock of a crashed holder at the same instant.
	takeoverRace = clients(holds("0s", "900ms"), holds("1200ms", "500ms"), holds("1200ms", "500ms")) +
		faults("crash c1 at 100ms")
	// removedKey takes c1's key away, and c2 then holds for long.
	removedKey = clients(holds("0s", "1900ms"), holds("20ms", "1500ms")) + faults("remove job on redis at 100ms")
	// impatientWaiter is between the holder and another waiter, and gives up.
	impatientWaiter = clients(holds("0s", "900ms"), "wait 100ms, lock for 200ms, work 5ms, unlock", holds("200ms", "5ms"))
	// lateWatch is set after its node has gone.
	lateWatch = clients(holds("0s", "200ms"), holds("100ms", "5ms")) +
		faults("delay request of c2>zookeeper by 300ms on c2 before EXISTS")
	oneExtension = clients("lock, work 100ms, extend, work 100ms, unlock")
	oneReentry   = clients("lock, lock, work 5ms, unlock, unlock")
)

// A holder's key is deleted, overwritten or lost, or an acquire succeeds against the server's data.
var overlapNames = []row{
	{
		design: subject("reentrant"), bug: "count", label: "resent", defect: "overlap/deleted/inner-release",
		blames: "reentrant.unlock",
		scenario: clients("lock, lock, unlock, work 500ms, unlock", holds("200ms", "5ms")) + "retries: 3\n" +
			faults("lose reply to inner-release of c1"),
	},
	{
		design: stringKey, bug: "breaks-lock", defect: "overlap/deleted/acquire", blames: "stringLock.breakLock",
		scenario: aWaiter,
	},
	{
		design: stringKey, bug: "late-tombstone", defect: "overlap/overwritten/background", blames: "stringLock.markExpired",
		scenario: clients(holds("0s", "5ms"), holds("500ms", "900ms"), holds("600ms", "5ms")),
	},
	{
		design: stringKey, bug: "extend-tidies", defect: "overlap/deleted/renewal", blames: "stringLock.breakLock",
		scenario: clients("lock, wait 1200ms, extend, unlock", holds("20ms", "900ms"), holds("1300ms", "5ms")),
	},
	{
		design: form("deadline"), bug: "an expired lock is checked and replaced in one request", label: "race",
		defect: "overlap/overwritten/acquire", blames: "deadlineLock.setInSteps", scenario: takeoverRace,
	},
	{
		design: form("hash"), bug: "re-entry checks the owner", label: "late", defect: "overlap/overwritten/reentry",
		blames: "hashLock.set",
		scenario: clients("lock, work 600ms, lock, work 200ms, unlock, unlock", holds("20ms", "900ms")) +
			faults("delay re-entry of c1 by 600ms"),
	},
	{
		design: subject("renewing"), bug: "blind", label: "removed", defect: "overlap/overwritten/renewal",
		blames:   "renewing.extend",
		scenario: removedKey,
	},
	{
		design: stringKey, bug: "tombstone", defect: "overlap/overwritten/release", blames: "stringLock.unlock",
		scenario: lateRelease,
	},
	{
		design: form("deadline"), bug: "the loser of a takeover leaves the winner's key alone", label: "race",
		defect: "overlap/overwritten/getset", blames: "deadlineLock.exchange", scenario: takeoverRace,
	},
	{
		design: stringKey, bug: "fixed-token", defect: "overlap/identity/shared", blames: "stringLock.remove",
		scenario: clients(holds("0s", "5ms")+", "+holds("0s", "5ms"), holds("20ms", "900ms"), holds("1500ms", "5ms")) +
			faults("delay release #2 of c1 by 1400ms"),
	},
	{
		design: stringKey, bug: "handle-token", defect: "overlap/identity/reused", blames: "stringLock.remove",
		scenario: clients(holds("0s", "5ms")+", "+holds("0s", "5ms")+", "+holds("0s", "900ms"), holds("2400ms", "5ms")) +
			"heal: 3s\n" + faults("delay release #2 of c1 by 2300ms"),
	},
	{
		design: quarantined, bug: "trusts-server", defect: "overlap/lost/server", blames: "stringLock.write",
		scenario: clients(holds("0s", "5ms")+", "+holds("1s", "900ms"), holds("1500ms", "5ms")) +
			faults("restart redis empty at 1300ms"),
		missed: "the suite exempts the overlaps that follow an empty restart",
	},
	{
		design: form("replicated"), bug: "acquire waits for replication", label: "lagging", defect: "overlap/lost/failover",
		blames: "client.setString",
		scenario: clients(holds("100ms", "900ms"), holds("400ms", "5ms")) + "replicas: 1\n" +
			faults("slow redis>replica1 by 500ms for 1s at 50ms", "fail over redis at 300ms"),
	},
	{
		design: form("string"), bug: "an error does not count as success", label: "lost-request",
		defect: "overlap/unchecked/no-write", blames: "client.setString",
		scenario: aWaiter + faults("lose request of c2>redis on c2 before SET"),
	},
	{
		design: form("redlock3"), bug: "the quorum counts unreachable servers too", label: "split",
		defect: "overlap/unchecked/minority", blames: "client.setString",
		scenario: clients(holds("10ms", "800ms"), holds("200ms", "5ms")) +
			faults("cut c1-redis3 for 1s at 1ms", "cut c2-redis1 for 1s at 1ms", "cut c2-redis2 for 1s at 1ms"),
	},
	{
		design: scoredPermits, bug: "one-too-many", defect: "overlap/unchecked/limit", blames: "permitSet.add",
		scenario: clients(holds("0s", "500ms"), holds("50ms", "500ms"), holds("100ms", "5ms")),
	},
	{
		design: form("zk-queue"), bug: "a waiter checks that its node still exists", label: "partition",
		defect: "overlap/unchecked/own-node", blames: "zkQueue.nodes",
		scenario: clients(holds("0s", "9s"), holds("100ms", "900ms"), holds("9200ms", "5ms")) + "heal: 8s\nuntil: 11s\n" +
			faults("cut c2-zookeeper for 6s at 200ms"),
	},
	{
		design: subject("queue"), bug: "recheck", label: "impatient", defect: "overlap/unchecked/wake-up",
		blames:   "queue.wait",
		scenario: impatientWaiter,
	},
	{
		design: form("zk-queue"), bug: "nodes are ordered by their numbers", label: "overtakes",
		defect: "overlap/unchecked/order", blames: "zkQueue.nodes",
		scenario: clients(holds("0s", "5ms"), holds("50ms", "900ms"), holds("100ms", "5ms"), holds("150ms", "5ms"),
			holds("200ms", "5ms")),
	},
	{
		design: form("extend"), bug: "a refused extension is an error", label: "during-hold",
		defect: "overlap/unchecked/extend", blames: "newExtend.func3",
		scenario: clients("lock, wait 1200ms, extend, work 100ms, unlock", holds("20ms", "900ms")),
	},
	{
		design: form("extend"), bug: "a refused extension is an error", label: "after-hold",
		defect: "lease/unchecked/extend", blames: "newExtend.func3",
		scenario: clients("lock, wait 1200ms, extend, work 100ms, unlock", holds("20ms", "5ms")),
	},
}

// A holder's key or session expires.
var expiryNames = []row{
	{
		design: stringKey, bug: "fixed-ttl", defect: "overlap/expired/short-ttl", blames: "stringLock.write",
		scenario: aWaiter,
	},
	{
		design: form("read-write"), bug: "a reader never shortens the lease", label: "short-reader",
		defect: "overlap/expired/shortened", blames: "scripted.run",
		scenario: clients("read lock, work 900ms, unlock", "wait 50ms, read lock, work 5ms, unlock", holds("100ms", "5ms")) +
			"differ: {c2: {lease: 200ms}}\n",
	},
	{
		design: subject("reentrant"), bug: "refresh", label: "long-reentry", defect: "overlap/expired/not-refreshed",
		blames:   "reentrant.enter",
		scenario: clients("lock, work 600ms, lock, work 800ms, unlock, unlock", holds("20ms", "50ms")),
	},
	{
		design: stringKey, bug: "extend-checks", defect: "lease/expired/not-refreshed", blames: "stringLock.extend",
		scenario: oneExtension,
	},
	{
		design: form("requests"), bug: "a re-entry never shortens the lease", label: "short-reentry",
		defect: "overlap/expired/cut-short", blames: "table.enterAgain",
		scenario: clients("lock, lock with lease 200ms, unlock, work 800ms, unlock", holds("20ms", "5ms")),
	},
	{
		design: stringKey, bug: "extend-adds", defect: "overlap/expired/deadline", blames: "stringLock.extend",
		scenario: clients("lock, work 100ms, extend, work 1500ms, unlock", holds("20ms", "5ms")),
	},
	{
		design: subject("plain"), bug: "clock", label: "behind", defect: "overlap/expired/clock", blames: "plain.take",
		scenario: clients(holds("10ms", "900ms"), holds("20ms", "5ms")) + faults("clock c1 offset -500ms"),
	},
	{
		design: scoredPermits, bug: "client-clock", defect: "overlap/expired/clock", blames: "permitSet.add",
		scenario: clients(holds("0s", "900ms"), holds("0s", "900ms"), holds("600ms", "5ms")) +
			faults("clock c3 offset +500ms"),
	},
	{
		design: form("zk-nested"), bug: "a failed renewal extends nothing", label: "partition",
		defect: "overlap/expired/session", blames: "nodeExists.func1",
		scenario: clients(holds("0s", "9s"), holds("100ms", "5ms")) + "heal: 8s\nuntil: 10s\n" +
			faults("cut c1-zookeeper for 7s silent at 200ms"),
	},
}

// A renewing lock does not renew. A name begins with overlap if a rival gets in, and with lease if the hold just ends.
var renewalNames = []row{
	{
		design: form("alarm"), bug: "the hold is renewed", label: "contended", defect: "overlap/unrenewed/never-started",
		blames:   "client.setString",
		scenario: twoLeasesContended,
	},
	{
		design: form("renewing"), bug: "the hold is renewed", label: "alone", defect: "lease/unrenewed/never-started",
		blames:   "client.setString",
		scenario: twoLeases,
	},
	{
		design: subject("renewing"), bug: "giveup", label: "reset", defect: "overlap/unrenewed/gave-up",
		blames:   "renewing.extend",
		scenario: twoLeasesContended + faults("lose request of c1>redis on c1 before EVAL"),
	},
	{
		design: datedRenewal, bug: "hasty+gives-up", defect: "lease/unrenewed/unanswered", blames: "renewer.renew",
		scenario: twoLeases + "network: 20ms\n",
		missed:   "it needs a network that is slow without a fault",
	},
	{
		design: signalledRenewal, bug: "renews-once", defect: "overlap/unrenewed/stopped", blames: "renewer.renew",
		scenario: twoLeasesContended,
	},
	{
		design: datedRenewal, bug: "renews-once", defect: "lease/unrenewed/stopped", blames: "renewer.renew",
		scenario: twoLeases,
	},
	{
		design: signalledRenewal, bug: "slow", defect: "overlap/unrenewed/too-late", blames: "renewer.run",
		scenario: twoLeasesContended,
	},
	{
		design: signalledRenewal, bug: "slow", label: "alone", defect: "lease/unrenewed/too-late", blames: "renewer.renew",
		scenario: twoLeases,
	},
	{
		design: signalledRenewal, bug: "checks-only", defect: "overlap/unrenewed/no-effect", blames: "renewer.renew",
		scenario: twoLeasesContended,
	},
	{
		design: signalledRenewal, bug: "checks-only", label: "alone", defect: "lease/unrenewed/no-effect",
		blames:   "renewer.renew",
		scenario: twoLeases,
	},
	{
		design: form("alarm"), bug: "a refused renewal ends the hold", label: "removed",
		defect: "overlap/unrenewed/refused", blames: "client.extendString",
		scenario: removedKey,
	},
	{
		design: datedRenewal, bug: "tiny-ttl+retries-refusal", defect: "lease/unrenewed/refused", blames: "renewer.renew",
		scenario: twoLeases,
	},
	{
		design: subject("renewing"), bug: "noalarm", label: "silent", defect: "overlap/unrenewed/unanswered",
		blames:   "renewing.extend",
		scenario: twoLeasesContended + faults("lose request of c1>redis silent on c1 before EVAL"),
	},
}

// Data that nobody owns is in the way.
var leakNames = []row{
	{
		design: form("string"), bug: "the key has a TTL", label: "crash", defect: "stuck/leaked/no-ttl",
		blames:   "client.setString",
		scenario: twoHolds + faults("crash c1 at 50ms"),
	},
	{
		design: stringKey, bug: "ttl-in-seconds", defect: "stuck/leaked/long-ttl", blames: "stringLock.write",
		scenario: twoHolds + faults("crash c1 at 50ms"),
	},
	{
		design: subject("plain"), bug: "clock", label: "ahead", defect: "stuck/leaked/clock", blames: "plain.take",
		scenario: clients(holds("10ms", "100ms"), holds("500ms", "50ms")) +
			faults("clock c1 offset +1m", "crash c1 at 50ms"),
	},
	{
		design: subject("renewing"), bug: "nostop", label: "lost-release", defect: "stuck/leaked/renewed",
		blames:   "renewing.extend",
		scenario: twoHolds + faults("lose release of c1"),
	},
	{
		design: subject("queue"), bug: "create", label: "reset", defect: "stuck/leaked/lost-reply", blames: "queue.lock",
		scenario: twoHolds + faults("lose reply of c1>zookeeper on c1 before CREATE #3"),
	},
	{
		design: subject("queue"), bug: "abandon", label: "impatient", defect: "stuck/leaked/abandoned",
		blames:   "queue.lock",
		scenario: impatientWaiter,
	},
	{
		design: stringKey, bug: "try-swaps", defect: "stuck/leaked/clobbered", blames: "stringLock.swap",
		scenario: clients(holds("0s", "5ms"), holds("100ms", "5ms")),
	},
	{
		design: subject("queue"), bug: "unlock", label: "lost-release", defect: "stuck/leaked/failed-release",
		blames:   "queue.unlock",
		scenario: twoHolds + faults("lose release of c1"),
	},
	{
		design: stringKey, bug: "wrong-token", defect: "stuck/leaked/release", blames: "stringLock.remove",
		scenario: twoHolds,
	},
	{
		design: form("semaphore"), bug: "each permit expires by itself", label: "crashes", defect: "stuck/leaked/crash",
		blames:   "scripted.run",
		scenario: twoHolds + "permits: 1\n" + faults("crash c1 at 50ms"),
	},
	{
		design: replicatedRelease, bug: "release-once", defect: "stuck/leaked/restored", blames: "stringLock.write",
		scenario: clients(holds("0s", "100ms"), holds("300ms", "5ms")) + "replicas: 1\nheal: 450ms\ngrace: 450ms\n" +
			faults("cut redis-replica1 for 150ms at 50ms", "fail over redis at 200ms"),
		missed: "the restored key expires within a lease, and the case has a shorter grace than that",
	},
	{
		design: form("zk-beside"), bug: "only nodes of the lock are in the queue", label: "alone",
		defect: "stuck/leaked/foreign", blames: "zkQueue.lock", scenario: oneHold,
	},
	{
		design: scoredPermits, bug: "counter", defect: "stuck/leaked/permit", blames: "permitSet.increment",
		scenario: clients(holds("0s", "100ms"), holds("0s", "100ms"), holds("500ms", "5ms")) +
			faults("lose release of c1", "lose release of c2"),
	},
}

// The lock is free, and a call does not return.
var waitNames = []row{
	{
		design: tickets, bug: "watches-absent", defect: "stuck/asleep/missed-release", blames: "ticketQueue.watch",
		scenario: lateWatch,
	},
	{
		design: subject("reentrant"), bug: "forever", label: "crash", defect: "stuck/asleep/no-retry",
		blames:   "reentrant.try",
		scenario: aWaiter + faults("crash c1 at 100ms"),
	},
	{
		design: tickets, bug: "ignores-deletion", defect: "stuck/asleep/notified", blames: "ticketQueue.watch",
		scenario: aWaiter,
	},
	{
		design: tickets, bug: "watches-self", defect: "stuck/asleep/wrong-node", blames: "ticketQueue.watch",
		scenario: aWaiter,
	},
	{
		design: form("zk-queue"), bug: "session expiry wakes a waiter", label: "expired", defect: "stuck/asleep/session",
		blames:   "zkQueue.watchIfThere",
		scenario: aWaiter + faults("expire session of c2 at 200ms"),
	},
	{
		design: stringKey, bug: "no-timeout", defect: "stuck/asleep/no-reply", blames: "stringLock.write",
		scenario: oneHold + faults("lose reply of c1>redis silent on c1 before SET"),
	},
	{
		design: countingHandle, bug: "keeps-turn", defect: "stuck/asleep/no-request", blames: "handle.enter",
		scenario: clients(holds("0s", "5ms")+", "+holds("0s", "5ms")) + faults("lose release of c1"),
	},
	{
		design: form("wrapped"), bug: "the lease counts from the winning attempt", label: "long-wait",
		defect: "stuck/retrying/livelock", blames: "client.run", scenario: aWaiter + faults("crash c1 at 100ms"),
	},
	{
		design: stringKey, bug: "nil-is-error", defect: "stuck/retrying/free-lock", blames: "stringLock.isFree",
		scenario: aWaiter,
	},
	{
		design: form("wrapped"), bug: "an expired hold counts as released", label: "expired",
		defect: "stuck/retrying/release", blames: "client.run", scenario: clients("lock, wait 1200ms, unlock"),
	},
	{
		design: form("keys"), bug: "keys are acquired in sorted order", label: "opposite",
		defect: "stuck/deadlock/key-order", blames: "scripted.run",
		scenario: clients("lock on a b, work 5ms, unlock", "lock on b a, work 5ms, unlock"),
	},
}

// Calls fail or give wrong results.
var errorNames = []row{
	{
		design: countingHandle, bug: "stays-closing", defect: "errors/handle/failed-release", blames: "stringLock.remove",
		scenario: twoHolds + faults("lose release of c1"),
	},
	{
		design: countingHandle, bug: "stays-busy", defect: "errors/handle/failed-acquire", blames: "stringLock.remove",
		scenario: twoHolds + faults("lose acquire of c1"),
	},
	{
		design: tickets, bug: "one-session", defect: "errors/handle/lost-hold", blames: "ticketQueue.lock",
		scenario: twoHolds + faults("expire session of c1 at 300ms"),
	},
	{
		design: countingHandle, bug: "no-reentry", defect: "errors/needless/acquire", blames: "stringLock.write",
		scenario: oneReentry,
	},
	{
		design: countingHandle, bug: "reentry-fails", defect: "errors/needless/acquire", blames: "stringLock.write",
		scenario: oneReentry,
	},
	{
		design: stringKey, bug: "release-reply", defect: "errors/needless/release", blames: "stringLock.unlock",
		scenario: oneHold,
	},
	{
		design: stringKey, bug: "extend-reply", defect: "errors/needless/extend", blames: "stringLock.extend",
		scenario: oneExtension,
	},
	{
		design: form("requests"), bug: "a query about another's hold is no error", label: "held",
		defect: "errors/needless/query", blames: "table.writer.func1.1",
		scenario: clients(holds("0s", "500ms"), "wait 200ms, query"),
	},
	{
		design: form("requests"), bug: "the lease of the call is used", label: "outlived",
		defect: "errors/needless/own-lease", blames: "client.run",
		scenario: clients("lock with lease 200ms, wait 900ms, unlock", "wait 700ms, try, work 5ms, unlock"),
	},
	{
		design: signalledRenewal, bug: "misreads", defect: "errors/needless/loss-signal", blames: "stringLock.remove",
		scenario: twoLeases,
	},
	{
		design: form("fenced"), bug: "the fencing token is counted in the request that wins", label: "overtaken",
		defect: "token/counted/separately", blames: "newFenced.func1",
		scenario: clients(holds("0s", "5ms"), holds("100ms", "5ms")) +
			faults("delay request of c1>redis by 300ms on c1 before SET"),
	},
	{
		design: form("fenced"), bug: "the fencing token is counted by the server", label: "skewed",
		defect: "token/counted/on-client", blames: "client.setString", scenario: twoHolds + faults("clock c2 offset -1s"),
	},
	{
		design: countedFence, bug: "counter-expires", defect: "token/counted/reset", blames: "fencedLock.setAndCount",
		scenario: clients(holds("0s", "5ms"), holds("1500ms", "5ms")),
	},
	{
		design: countedFence, bug: "counter-expired-apart", defect: "token/counted/reset",
		blames: "fencedLock.setAndCount", scenario: clients(holds("0s", "5ms"), holds("1500ms", "5ms")),
	},
	{
		design: form("requests"), bug: "IsLocked asks the server", label: "held", defect: "query/answered/locally",
		blames:   "table.writer.func1.1",
		scenario: clients(holds("0s", "500ms"), "wait 200ms, query"),
	},
	{
		design: form("requests"), bug: "a query reports its error", label: "lost", defect: "query/answered/after-error",
		blames:   "table.writer.func1.1",
		scenario: clients(holds("0s", "500ms"), "wait 200ms, query") + faults("lose query #2 of c2"),
		suite:    "query-faults",
	},
	{
		design: form("requests"), bug: "IsHeld compares the token", label: "held", defect: "query/answered/misread",
		blames:   "table.writer.func1.1",
		scenario: clients(holds("0s", "500ms"), "wait 200ms, query"),
	},
}

// The lock's own code fails.
var codeNames = []row{
	{
		design: withStatistics, bug: "acquire-panics", defect: "code/panic/acquire", blames: "statistics.count",
		scenario: oneHold,
	},
	{
		design: withStatistics, bug: "release-panics", defect: "code/panic/release", blames: "statistics.count",
		scenario: oneHold,
	},
	{
		design: withStatistics, bug: "extend-panics", defect: "code/panic/extend", blames: "statistics.count",
		scenario: oneExtension,
	},
	{
		design: withStatistics, bug: "reporter-panics", defect: "code/panic/other", blames: "statistics.count",
		scenario: holdAndIdle,
	},
	{
		design: withStatistics, bug: "miscounts", defect: "code/failed/assertion", blames: "statistics.check",
		scenario: holdAndIdle,
	},
	{
		design: withStatistics, bug: "exits", defect: "code/failed/exit", blames: "statistics.lock",
		scenario: oneHold + faults("lose acquire of c1"),
	},
	{
		design: withStatistics, bug: "unguarded", defect: "code/failed/data-race", race: true,
		scenario: oneHold,
	},
	{design: withStatistics, bug: "spins", defect: "code/spin-loop/no-wait", blames: "failing.go", scenario: oneHold},
	{
		design: withStatistics, bug: "relocks", defect: "code/deadlock/local", blames: "statistics.count",
		scenario: oneHold,
	},
	{
		design: withStatistics, bug: "never-stops", defect: "code/leaked/goroutines", blames: "stringlock.go",
		scenario: oneHold,
	},
	{
		design: withStatistics, bug: "unlocks-twice", defect: "code/failed/process", blames: "failing.go",
		scenario: oneHold + faults("lose acquire of c1"),
	},
}

// holdAndIdle lasts until the reporter of withStatistics has run.
var holdAndIdle = clients(holds("0s", "100ms") + ", " + holds("1500ms", "5ms"))
