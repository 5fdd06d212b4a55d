package repair

// warningRepairs are those that no defect shares.
var warningRepairs = []Repair{
	{
		"error-after-work",
		only("If the error says that the lock was lost, let the lease outlast the work. Log any other error that " +
			"comes after the work, and return the work's result."),
		"The caller takes the error for a failure, and repeats work that is complete.",
	},
	{
		"stopped-work",
		only("Renew the lock while the work runs, or make the lease and the job's timeout longer than the work. If the " +
			"work never takes that long, declare a shorter longest time."),
		"Each attempt is stopped at the same point, so work of that length is never completed.",
	},
	{
		"hung-call",
		only("Give the client a timeout for connecting and for each request, and give the wait for the lock a limit."),
		"A request or a reply can be lost without any error, and many clients wait for ever by default.",
	},
	{
		"interleaving-error",
		only("Another call can change the state between two requests. Expect that at the cited request: handle its " +
			"error as a refusal, read the state again, or decide in one atomic request."),
		"The call succeeds before, during and after another one, and fails only if that one moves on between two of " +
			"its steps.",
	},
	{
		"undeclared-error",
		only("If the error means that the lock is taken, report it as a refusal: with an error that Taken accepts in Go, " +
			"and with false in other languages. Otherwise handle it in the acquire."),
		"A caller cannot tell this error from a failure of the server, and gives up where it should try again.",
	},
	{
		"leaked-threads leaked-tasks leaked-timers",
		only("Stop each thread, task and timer that an acquire starts: at the release, and also when the acquire fails."),
		"Each one keeps its memory for as long as the process lives, and may go on running.",
	},
	{
		"stale-session",
		[]step{
			on(onZooKeeper, "Confirm the hold with a write, which needs a quorum, and stop if none has succeeded for "+
				"half a session."),
		},
		"A server without a quorum answers reads and pings for syncLimit ticks, so the client sees a live session.",
	},
	{
		"unsignalled-loss",
		only("Stop the work when no renewal has succeeded for a lease, counted from when the last successful one " +
			"was sent."),
		"A holder that cannot reach its server is never told that its lease has ended.",
	},
	{
		"unreplicated-hold",
		[]step{
			on(onRedis, "Confirm each acquire and renewal with WAIT on the same connection."),
		},
		"Redis replicates asynchronously, and a replaced primary goes on taking writes until it learns of the " +
			"failover.",
	},
	{
		"no-lock-delay",
		only("Keep a new grant renewed for one lease before entering. If that is too slow, accept the warning and " +
			"have the resource check a fencing token."),
		"A holder whose key or session has ended early relies on it until its next renewal or its deadline.",
	},
	{
		"leftover",
		[]step{
			on(onZooKeeper, "Delete a node on every path out of a call. Watch a predecessor with getData, which sets "+
				"no watch on a missing node."),
			otherwise("Set a key and its TTL in one request."),
		},
		"The server keeps such a key for ever, and a node or a watch for as long as the client stays connected.",
	},
	{
		"endless-renewal",
		only("Stop the renewer at the release, and when the server says that the hold is gone."),
		"Each such hold leaves a renewer that loads the server until its process ends.",
	},
	{
		"skipped-release cancelled-unlock",
		only("Send the release on every path, with a timeout of its own that the caller's cancellation does not " +
			"end."),
		"Everybody else waits for the rest of the lease.",
	},
	{
		"missed-timeout",
		only("Compute one deadline at the start of the acquire, on the monotonic clock, and bound each wait by it."),
		"A timeout that follows the wall clock, or starts again with each wake-up, can last for any time.",
	},
	{
		"expired-grant",
		only("Count the lease from the start of the attempt that succeeded."),
		"After a long wait, the caller gets a lock that it may not use and that keeps the others out.",
	},
	{
		"needless-refusal",
		only("Decide among simultaneous tries in one atomic request, or by an order on which all agree."),
		"If each backs off on seeing another, the lock stays free and the work is not done.",
	},
	{
		"sequence-overflow",
		[]step{
			on(onZooKeeper, "Order the nodes by their czxid once a sequence number is negative or 2147483647. Or "+
				"accept the warning, and recreate the directory before it has had that many children."),
		},
		"The counter has 32 bits, which last for 248 days at 100 acquires a second.",
	},
	{
		"removed-node",
		[]step{
			on(onZooKeeper, "Check that each listing has your own node, and create the directory again if a create "+
				"finds none."),
		},
		"Operators and cleanup jobs delete nodes that look unused.",
	},
	{
		"ignores-context",
		only("Select on ctx.Done() wherever the acquire waits."),
		"A caller that has given up stays blocked, and may still get the lock.",
	},
	{
		"minority-stall",
		only("Ask the servers in parallel, each with a timeout well below the lease."),
		"One silent server otherwise uses up the lease that the others have granted.",
	},
	{
		"self-blocking",
		only("Treat a [key] that has your own token as a successful acquire."),
		"The client resends a request whose reply was lost, and the second attempt meets the key of the first.",
	},
	{
		"fixed-lease",
		only("Take the lease from the machine."),
		"Some scenarios need a long lease to tell a cleanup from an expiry.",
	},
	{
		"slow-polling",
		only("Poll at a short, bounded interval, or listen for the release."),
		"The lock stays unused until a waiter looks again.",
	},
	{
		"unknown-deadline assumed-deadline",
		[]step{
			on(ofLock, "Report the hold's deadline with {Until}, or its loss with {Lost}."),
		},
		"A holder can stop in time only if it knows when its lease ends.",
	},
	{
		"waiting-try",
		[]step{
			on(ofLock, "Make a single attempt in {TryLock}."),
		},
		"Its callers expect an immediate answer.",
	},
	{
		"leaked-keys leaked-nodes",
		only("Delete each auxiliary [key] of the lock on every path, or let it expire."),
		"What each use leaves behind fills the server.",
	},
	{
		"leaked-subscriptions leaked-watches",
		[]step{
			on(onZooKeeper, "Remove the watch on every path out of a wait."),
			otherwise("Unsubscribe on every path out of a wait."),
		},
		"The server keeps each one for as long as the connection or session lasts.",
	},
	{
		"leaked-sessions leaked-connections",
		only("Reuse one client, or close each on every path."),
		"A server accepts only so many connections.",
	},
}
