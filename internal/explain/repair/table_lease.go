package repair

// leaseRepairs are about how long the lock lasts.
var leaseRepairs = []Repair{
	{
		"overlap/outlived/not-renewed",
		"Make the TTL, and the declared {Lease}, much longer than all the work of a call, or renew the lock while " +
			"the work runs. If the work is never that slow, lower {Longest}.",
		"The server frees the lock when its TTL ends, whether or not the work has.",
	},
	{
		"overlap/outlived/renewal-ended */unrenewed/gave-up */unrenewed/stopped fragile-renewal",
		"Keep renewing until the release: catch the error of a renewal and try again, and start a new renewer for " +
			"each hold.",
		"One lost reply is normal. A renewer that ends on it lets the lease run out under a holder that is well.",
	},
	{
		"overlap/outlived/not-stopped */unrenewed/unanswered",
		"Give each renewal a short timeout, and stop the work or signal the loss before a lease has passed since " +
			"the last successful one was sent.",
		"A holder that cannot reach the server is not told that its lease has ended, so it has to keep the time " +
			"itself.",
	},
	{
		"overlap/unlocked/lost */unrenewed/refused ignored-loss",
		"Check the result of each renewal. Once the lock is gone, stop the work or signal the loss.",
		"A refused renewal means that another client can hold the lock already.",
	},
	{
		"overlap/overwritten/renewal overlap/overwritten/background overlap/overwritten/reentry " +
			"*/unchecked/extend lease/unchecked/revived lease/unchecked/interrupted",
		"Renew with one script that sets the TTL only if the key still has your token, and treat any other result " +
			"as the loss of the lock.",
		"After a pause the key can be another's. A plain EXPIRE or SET succeeds on it, and hides the loss.",
	},
	{
		"stuck/leaked/renewed late-loss-signal",
		"Stop the renewal and its timers before the release, also if the release then fails.",
		"A renewer that outlives its hold keeps the key alive, or takes the release for a loss.",
	},
	{
		"*/unrenewed/never-started",
		"Start the renewal with each successful acquire. If the lock has a fixed lease, do not declare {Renews}.",
		"Holders of a lock that renews may work for longer than one lease.",
	},
	{
		"*/unrenewed/no-effect */expired/not-refreshed overlap/expired/inherited",
		"Set the key's TTL to a full lease in every successful acquire, re-entry and renewal; check the unit and " +
			"the arguments.",
		"The holder counts on a new lease, while the server still has the old one.",
	},
	{
		"*/unrenewed/too-late leader/changed/expired",
		"Renew every third of the TTL, from a timer that neither the work nor a slow request can hold up.",
		"A renewal that is due near the end of the lease leaves no time for latency or a retry.",
	},
	{
		"overlap/expired/cut-short",
		"Let a re-entry only lengthen the TTL, as PEXPIRE with GT does.",
		"The outer hold still counts on its own, longer lease.",
	},
	{
		"overlap/expired/short-ttl stuck/leaked/long-ttl errors/needless/own-lease long-lease",
		"Send the lease as the TTL, in the unit of the command: seconds for EX and EXPIRE, milliseconds for PX " +
			"and PEXPIRE. If the TTL is right, correct {Lease}.",
		"With a shorter TTL the lock ends under its holder, and with a longer one a crash blocks the others for " +
			"that long.",
	},
	{
		"overlap/expired/late-start overlap/expired/deadline",
		"Count the lease from before the request was sent, and move the deadline only when a renewal has " +
			"succeeded.",
		"The TTL runs from the execution of the request, and its reply can take any time.",
	},
	{
		"overlap/expired/session",
		"End the hold when the server has not answered for the session timeout that it granted, which can be " +
			"shorter than the one you asked for. In an ensemble, count only writes as answers, and allow half that time.",
		"A partitioned client learns of its session's expiry only when it reconnects, and a partitioned server goes on " +
			"answering reads.",
	},
	{
		"overlap/expired/clock stuck/leaked/clock",
		"Leave expiry to the server, with a relative TTL or TIME in a script, and measure durations on the " +
			"monotonic clock.",
		"Wall clocks differ between machines, and can jump.",
	},
	{
		"stuck/leaked/crash stuck/leaked/restored",
		"Give each holder's and waiter's entry an expiry of its own, and drop the expired ones in every acquire.",
		"A TTL of the whole key is renewed by the living clients, so an entry without an owner stays.",
	},
	{
		"overlap/lost/failover",
		"Confirm the write with WAIT on the same connection, and fail the acquire if too few replicas have it. " +
			"Otherwise do not declare {Replicated}.",
		"Redis replicates asynchronously, so a promoted replica can lack a key that was granted.",
	},
	{
		"overlap/lost/server empty-restart",
		"Sync every write to disk, or keep a restarted server out of service for one lease; and do not let it " +
			"evict lock keys.",
		"A server that has lost the key grants the lock again.",
	},
}
