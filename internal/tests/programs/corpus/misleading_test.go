package corpus

import (
	"strings"

	"github.com/picklock-dev/picklock/scenarios"
)

// reentersExpired has c1 re-enter early in its lease, when c2 holds.
var reentersExpired = clients("lock, work 100ms, lock, write, unlock, unlock",
	"wait 20ms, lock, work 200ms, write, unlock") + faults("expire session of c1 at 50ms")

// misleading are cases that resemble another defect, or whose steps are easily told wrongly. Each comment says what
// happens.
var misleading = []row{
	// c1's Extend deletes c1's own key. No token is used twice.
	{
		design: stringKey, bug: "extend-deletes", defect: "overlap/deleted/renewal", blames: "stringLock.extend",
		scenario: clients("lock, work 100ms, extend, work 500ms, unlock", holds("20ms", "5ms")),
	},
	// c2's release is refused because the GETSET of c3, whose try failed, has replaced its value.
	{
		design: datedValue, bug: "getset", defect: "overlap/overwritten/getset", blames: "datedLock.takeOver",
		scenario: clients("lock, wait 2s, unlock", "wait 1200ms, try, work 100ms, unlock",
			"wait 1200ms, try, work 100ms, unlock"),
	},
	// The promoted replica still has the value of the crashed c1, so c3 takes over a key and does not create one.
	{
		design: replicatedDatedValue, bug: "no-wait", defect: "overlap/lost/failover",
		blames: "datedLock.takeOver",
		scenario: clients(holds("0s", "900ms"), holds("1200ms", "700ms"), holds("1500ms", "5ms")) + "replicas: 1\n" +
			faults("crash c1 at 200ms", "slow redis>replica1 by 500ms for 1s at 1100ms", "fail over redis at 1400ms"),
	},
	// The set expires under c2 by the TTL that c1 gave it, so c2's release finds no permit.
	{
		design: scoredPermits, bug: "first-ttl", label: "release", defect: "overlap/expired/inherited",
		blames:   "permitSet.add",
		scenario: clients(holds("0s", "800ms"), holds("700ms", "600ms")),
	},
	// The same expiry lets c3 and c4 in. The reply to c1 was late, but c2 never relied on it.
	{
		design: scoredPermits, bug: "first-ttl", label: "late-reply", defect: "overlap/expired/inherited",
		blames:   "permitSet.add",
		scenario: outlivedSet + faults("delay reply to winning request of acquire of c1 by 750ms"),
	},
	// The clients' clocks are wrong and the server's is right. The overlap is the same without these faults.
	{
		design: scoredPermits, bug: "first-ttl", label: "skewed-clients", defect: "overlap/expired/inherited",
		blames: "permitSet.add",
		scenario: outlivedSet +
			faults("clock c1 offset -2s", "clock c2 offset -2s", "clock c3 offset -2s", "clock c4 offset -2s"),
	},
	// c2's deadline is right for its own permit.
	{
		design: scoredPermits, bug: "first-ttl", defect: "overlap/expired/inherited", blames: "permitSet.add",
		scenario: outlivedSet,
	},
	// c2 is notified and tries again, but c1 deletes the key only after that.
	{
		design: announced, bug: "publishes-first", defect: "stuck/asleep/no-retry", blames: "stringLock.write",
		suite: "waiting-threads",
		scenario: clients(holds("0s", "100ms"), holds("50ms", "5ms")) + "lock: {lease: 10s}\nheal: 500ms\ngrace: 2s\n" +
			faults("delay request of c1>redis by 100ms on c1 before EVALSHA"),
	},
	// The first renewal is answered and has no effect. That the second one is lost does not matter.
	{
		design: signalledRenewal, bug: "checks-only", label: "then-lost", defect: "overlap/unrenewed/no-effect",
		blames:   "renewer.renew",
		scenario: twoLeasesContended + faults("delay reply of c1>redis by 1200ms on c1 before EVALSHA #3"),
	},
	// The release fails with CROSSSLOT.
	{
		design: taggedKey, bug: "tags-twice", defect: "errors/needless/release", blames: "stringLock.removeAndPublish",
		scenario: oneHold,
	},
	// The reply to c1's release is lost. That reply was NOSCRIPT, so the script did not run.
	{
		design: stringKey, bug: "ttl-in-seconds", label: "noscript", defect: "stuck/leaked/long-ttl",
		blames:   "stringLock.write",
		scenario: twoHolds + faults("lose reply of c1>redis on c1 before EVALSHA"),
	},
	// c2 sends its BLPOP before c1 sends the DEL of the list, and the server gets them in the other order.
	{
		design: doorbell, bug: "clears-bell", defect: "stuck/asleep/no-retry", blames: "stringLock.waitForBell",
		scenario: clients(holds("0s", "100ms"), holds("50ms", "5ms")) + "lock: {lease: 10s}\nheal: 500ms\ngrace: 2s\n" +
			faults("delay request of c2>redis by 100ms on c2 before BLPOP"),
	},
	// The reply to c1's create arrives, just after the cancelled call has returned.
	{
		design: tickets, bug: "interrupted", defect: "stuck/leaked/abandoned", blames: "ticketQueue.join",
		scenario: clients(holds("100ms", "5ms"), holds("0s", "5ms")+", "+holds("300ms", "5ms")) +
			faults("cancel call of c1 on c1 after CREATE"),
	},
	// The ticket of c1's cancelled acquire heads the queue. c2 times out behind it again and again, and removes its own.
	{
		design: tickets, bug: "interrupted", label: "impatient", defect: "stuck/leaked/abandoned",
		blames: "ticketQueue.join",
		scenario: clients(twoAcquires, "wait 300ms, lock for 500ms, work 5ms, unlock, repeat") + "until: 20s\n" +
			faults("cancel call of c1 on c1 before CREATE"),
	},
	// The same ticket, with a waiter that stays.
	{
		design: tickets, bug: "interrupted", label: "patient", defect: "stuck/leaked/abandoned",
		blames:   "ticketQueue.join",
		scenario: clients(twoAcquires, holds("300ms", "5ms")) + faults("cancel call of c1 on c1 before CREATE"),
	},
	// c1 has listed the queue and seen c2's older ticket. It never waited.
	{
		design: tickets, bug: "sorts-by-name", defect: "overlap/unchecked/order", blames: "ticketQueue.confirm",
		scenario: clients(holds("100ms", "5ms"), holds("0s", "500ms")),
	},
	// The workload has no contention. In the recovery check, c1 acquires while c2 holds.
	{
		design: tickets, bug: "sorts-by-name", label: "recovery-check", defect: "overlap/unchecked/order",
		blames:   "ticketQueue.confirm",
		scenario: twoHolds + faults("pause c1 for 10ms at 200ms"),
	},
	// c2 repeats the listing and the watch of a node that does not exist.
	{
		design: tickets, bug: "skips-zero", warning: scenarios.BusyWaiting,
		scenario: clients(holds("0s", "100ms"), holds("10ms", "1ms")) + "warning: busy-waiting\nnetwork: 100us\nheal: 0s\n",
	},
	// The cleanup after c1's release deletes c2's ticket. The lock sends no renewals.
	{
		design: tickets, bug: "empties-queue", defect: "overlap/deleted/background", blames: "ticketQueue.empty",
		scenario: clients(holds("0s", "100ms"), holds("20ms", "900ms"), holds("500ms", "5ms")) +
			faults("delay request of c1>zookeeper by 100ms on c1 before DELETE #2"),
	},
	// c2's last request deletes its own ticket, and does not listen.
	{
		design: tickets, bug: "leaves-and-waits", defect: "stuck/asleep/no-retry", blames: "ticketQueue.leave",
		scenario: lateWatch,
	},
	// c2 watches c3's ticket, which is gone. The event that it gets is for c1's, which its first acquire had watched.
	{
		design: tickets, bug: "watches-absent", label: "other-event", defect: "stuck/asleep/missed-release",
		blames: "ticketQueue.watch",
		scenario: clients(holds("0s", "900ms"), "wait 20ms, lock for 50ms, unlock, "+holds("130ms", "5ms"),
			"wait 100ms, lock for 200ms, unlock") + faults("delay request of c2>zookeeper by 300ms on c2 before EXISTS #2"),
	},
	// Each renewal is answered with an error.
	{
		design: datedRenewal, bug: "bad-ttl", defect: "lease/unrenewed/unanswered", blames: "renewer.renew",
		scenario: twoLeases,
	},
	// The first renewal is answered with an error, and no other is sent.
	{
		design: datedRenewal, bug: "bad-ttl+gives-up", defect: "lease/unrenewed/gave-up", blames: "renewer.renew",
		scenario: twoLeases,
	},
	// The renewer never stops. After its first timeout, it times out before each new connection is ready.
	{
		design: datedRenewal, bug: "hasty", defect: "lease/unrenewed/unanswered", blames: "renewer.renew",
		scenario: twoLeases + "network: 20ms\n",
		missed:   "it needs a network that is slow without a fault",
	},
	// The renewer never stops, and no renewal has failed: one is still unanswered during a partition.
	{
		design: nodeWatchdog, bug: "lockBrokenWatchdogWithoutAlarm", label: "pending", defect: "overlap/unrenewed/unanswered",
		blames:   "BrokenWatchdogWithoutAlarm.renew",
		scenario: twoLeasesContended + "lock: {lease: 1s}\n" + faults("cut c1-redis for 1800ms silent at 100ms"),
	},
	// The release fails because the hold has expired, and no later call sends a request.
	{
		design: countingHandle, bug: "stays-expired", defect: "errors/handle/failed-release", blames: "stringLock.remove",
		scenario: twoHolds + faults("pause c1 for 1200ms at 50ms"),
	},
	// c1 has lost a hold, but its later acquires fail only because c2 has the lock.
	{
		design: countingHandle, bug: "one-attempt", warning: scenarios.UndeclaredError,
		scenario: clients("lock, wait 1500ms, unlock, wait 700ms"+strings.Repeat(", lock, unlock", 3),
			holds("2100ms", "800ms")),
	},
	// c1's call has failed for its lost reply, and c1 has left. It is c2 that sleeps.
	{
		design: subject("reentrant"), bug: "forever", label: "another call timed out", defect: "stuck/asleep/no-retry",
		blames: "reentrant.try",
		scenario: clients("wait 1100ms, lock for 1s, unlock", holds("1200ms", "5ms"), holds("900ms", "800ms")) +
			faults("crash c3 at 1300ms", "lose reply to acquire of c1 silent"),
	},
	// The same, but c1's last request gets no reply either.
	{
		design: subject("reentrant"), bug: "forever", label: "another call got no reply", defect: "stuck/asleep/no-retry",
		blames: "reentrant.try",
		scenario: clients("wait 1100ms, lock for 1s, unlock", holds("1200ms", "5ms"), holds("900ms", "800ms")) +
			"heal: 4s\nuntil: 5s\n" + faults("crash c3 at 1300ms", "lose reply to acquire of c1 silent",
			"lose reply to request #2 of acquire of c1 silent"),
	},
	// c1 re-enters without a request after its session has expired. Only the result shows that the call is a re-entry.
	{
		design: countedNode, bug: "dates-reentry", defect: "overlap/expired/session", blames: "counted.lock",
		scenario: reentersExpired,
	},
	// c2 holds rightly, by the node of its refused try. c3's wait times out, and its acquire succeeds.
	{
		design: publishedQueue, bug: "timeout-succeeds", defect: "overlap/unchecked/wake-up",
		blames: "fairObject.wait.func1",
		scenario: clients(holds("0s", "100ms"), "wait 20ms, try, unlock, "+holds("0s", "900ms"),
			"wait 200ms, lock for 200ms, work 5ms, unlock"),
	},
	// c1 enters without having learned the name of its node, so no release can delete that node.
	{
		design: publishedQueue, bug: "timeout-succeeds", label: "orphan", defect: "stuck/leaked/lost-reply",
		blames: "fairObject.enqueue.func1",
		scenario: clients(holds("100ms", "5ms"), holds("0s", "5ms")+", "+holds("500ms", "5ms")) + "until: 20s\n" +
			faults("lose reply of c1>zookeeper on c1 before CREATE #1"),
	},
}

// outlivedSet has c2 hold a permit beyond the lease of the first holder, when c3 and c4 ask for theirs.
var outlivedSet = clients(holds("0s", "800ms"), holds("700ms", "600ms"), holds("1100ms", "50ms"),
	holds("1100ms", "50ms"))

// twoAcquires follow each other at once, so that the goroutines of both send requests if the first is cancelled.
const twoAcquires = "lock, work 5ms, unlock, lock, work 5ms, unlock"

var nodeWatchdog = &design{
	name: "node-watchdog", guest: &guestFile{path: "../../../../examples/guests/node/pairs.js", twin: "lockWatchdog", libraries: true},
}
