package corpus

// slowAfterWinning has c1 use its whole lease, and delays what follows its winning request.
var slowAfterWinning = clients(holds("0s", "2s"), holds("100ms", "100ms")) +
	faults("delay reply of c1>redis by 400ms on c1 before SET")

// holdsAtFollower has c1 hold through replica1 of an ensemble, while c2 waits at another server.
func holdsAtFollower(lines ...string) string {
	return atFollower(clients(holds("0s", "5s"), holds("100ms", "4s")), lines...)
}

func atFollower(workload string, lines ...string) string {
	return "replicas: 2\nheal: 6s\nuntil: 7s\n" + workload + faults(append(lines,
		"cut c1-zookeeper for 6s reset at start", "cut c1-replica2 for 6s reset at start",
		"cut c2-replica1 for 6s reset at start")...)
}

// falseAlarmRows have correct locks in cases that picklock has, or easily could have, reported.
var falseAlarmRows = []row{
	// Only the request that wins dates a hold.
	{design: bareCounting, suite: "cut-holding", scenario: slowAfterWinning},
	{design: bareHeartbeat, suite: "late-acquire", scenario: slowAfterWinning},
	{design: bareTiming, suite: "late-acquire", scenario: slowAfterWinning},
	{design: bareRelayed, scenario: clients("lock, unlock, lock, work 2s, unlock", holds("100ms", "100ms"))},

	// A hold may be over when its acquire returns.
	{
		design: renewedSignal, label: "lost on return", suite: "slow-grant",
		scenario: clients(holds("0s", "500ms"), holds("100ms", "900ms")) +
			faults("delay reply to winning request of acquire of c1 by 1200ms"),
	},

	// A hold may end with the context of its acquire, which stays live unless a fault or a timeout ends it.
	{design: renewedTied, label: "long hold", scenario: waitsForRenewer},
	{
		design: renewedTied, label: "cancelled caller",
		scenario: waitsForHolder + faults("cancel caller of c1 in its section"),
	},
	{
		design: renewedTied, label: "wins after its timeout",
		scenario: clients("lock, unlock, lock for 1ms, work 100ms, unlock", holds("500ms", "10ms")),
	},

	// A renewing lock survives a step of its own clock, and one lost reply.
	{design: renewedSilent, label: "lost reply", scenario: waitsForRenewer + faults("lose reply to renewal #1 of c1")},
	{
		design: renewedSignal, label: "clock set back",
		scenario: waitsForRenewer + faults(silentPartition, "clock c1 step -2s at 600ms"),
	},

	// A follower may answer a client whose session the leader is about to expire, or has expired.
	{
		design: renewedSignal, label: "no lead after the loss",
		scenario: clients("lock, lead 50ms, wait 2500ms, lead 50ms, unlock", "wait 2s, lock, lead 1s, unlock") +
			faults("evict * on redis at 10ms"),
	},
	{
		design: bareZooKeeper, label: "follower that is cut off", limitation: "stale-session",
		scenario: holdsAtFollower("cut replica1-zookeeper for 4s silent at 1300ms"),
	},
	{ // The idle session expires first, and ends no lease.
		design: diallingNode, label: "follower that is cut off", limitation: "stale-session",
		scenario: atFollower(clients(holds("1100ms", "4s"), holds("1200ms", "2s")),
			"cut replica1-zookeeper for 4s silent at 1300ms"),
	},
	{
		design: form("zk-node"), label: "follower that lags", limitation: "session-expiry",
		scenario: holdsAtFollower("slow zookeeper>replica1 by 800ms for 2s at 500ms", "expire session of c1 at 1200ms"),
	},

	// A repeated release is not to blame for a takeover after its first call.
	{
		design: bare, label: "repeated release",
		scenario: clients("lock, work 100ms, unlock with retry", holds("10ms", "2s")) + "heal: 3s\nuntil: 4s\n" +
			faults("lose reply to release of c1 silent"),
	},
	// The release of a callback is one, although the goroutine of the acquire sends it.
	{
		design: bareCallback,
		scenario: clients("lock for 100ms, work 200ms, unlock, lock, write, unlock with retry", holds("100ms", "100ms")) +
			faults("lose reply to release #2 of c1"),
	},
	// A waiter that sleeps through an expiry is no sign of a long lease.
	{design: bareDrowsy, suite: "uncontended", scenario: inTurn},
	// A client with a built-in lease is not held to the longer lease of the scenario.
	{design: bareFixed, label: "mixed leases", suite: "mixed-leases", scenario: mixedLeases},
	// A client that does not resend may count re-entries on the server.
	{design: bareReentrantOnce, suite: "production-reentry", scenario: resendsInnerRelease},
}

// triesOnce has c2 try a lock that no client holds.
var triesOnce = clients(holds("0s", "10ms"), "wait 300ms, try, unlock")

// excusedAnswerRows have correct locks with an answer that contradicts the grants, and that a rule of
// checker/property/answers/uncertainty.go leaves out.
var excusedAnswerRows = []row{
	{
		design: bareQuorum, label: "refusal after a fault of the servers",
		scenario: triesOnce + faults("down redis1 for 500ms at 50ms", "down redis2 for 500ms at 50ms"),
	},
	{
		design: bareQuorum, label: "refusal after a fault of the caller",
		scenario: triesOnce + faults("cut c2-redis1 for 500ms reset at 50ms", "cut c2-redis2 for 500ms reset at 50ms"),
	},
	{
		design: bareTrying, label: "refusal because of what a failed acquire left",
		scenario: triesOnce + faults("lose reply to winning request of acquire of c1"),
	},
	{
		design: bareQuerying, label: "not held after a fault of the caller",
		scenario: clients("lock, work 10ms, query, work 10ms, unlock", holds("100ms", "10ms")) + faults("lose query of c1"),
	},
	{
		design: bareQuerying, label: "not held near an assumed deadline",
		scenario: clients("lock, work 960ms, query, work 10ms, unlock", holds("100ms", "10ms")),
	},
}
