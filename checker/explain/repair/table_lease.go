package repair

const lostWithoutReply = "It is also lost once no renewal has succeeded for nearly a lease, which needs a timer of " +
	"its own."

const (
	oneLeaseLater = "one lease after the last successful acquire or renewal was sent, less a margin for drift, such " +
		"as 1 % of the lease."
	orFence = "Or have the store check a fencing token, and declare {Fenced} with an invariant."

	orKeepContext = "Or, if the lock is meant to end with its context, give it this one in the test: " +
		"`hold, end := context.WithCancel(context.WithoutCancel(ctx)); defer context.AfterFunc(ctx, end)()`. " +
		"Call end after Unlock, and pass it to m.Cleanup."
)

// leaseRepairs are about how long the lock lasts.
var leaseRepairs = []Repair{
	{
		"overlap/outlived/not-renewed",
		[]step{
			on(shortTTL, sendTheLease),
			given(oldVote, "Count the lease from the oldest vote of the majority, and work only if enough of it is left. "+
				"Give back the votes of an attempt that has failed."),
			given(loopBlocked, unblockTheLoop),
			on(renewsTooLate, "The renewal comes after the TTL has ended. Renew every third of the TTL, also while a "+
				"piece of work runs."),
			on(onRedis|ofJob, "No renewal is sent in time. If the job has a renewer, check that it starts, that the work "+
				"does not block it, and that it gets as far as its request. Otherwise add one, or make the TTL and the "+
				"declared {Lease} much longer than all the work of a call."),
		},
		"The server frees the lock when its TTL ends, whether or not the work has. Each piece of work takes up to " +
			"the declared longest time.",
	},
	{
		"overlap/outlived/renewal-ended */unrenewed/gave-up */unrenewed/stopped fragile-renewal",
		append([]step{
			on(shortTTL, sendTheLease),
			given(renewerEnded, keepRenewing),
		}, byActivity(reconnectToRenew,
			on(requestFailed, keepRenewing),
			otherwise("Keep renewing until the release, also after an error. Start a new renewer for each hold, and do "+
				"not let it end with the acquire."),
			given(renewerHangs, "The renewer must outlive that error.").besides(),
		)...),
		"One lost reply is normal. A renewer that ends on it lets the lease run out under a holder that is well.",
	},
	{
		"overlap/outlived/not-stopped */unrenewed/unanswered",
		[]step{
			on(onZooKeeper, stopWithTheSession),
			on(errorReply, "Correct the renewal, or handle the error that it gets. If none succeeds for a lease, "+
				"[stop]."),
			given(endedEarly, "The hold ends because no renewal has completed. Give a renewal time for its reply, but "+
				"well below the lease, and send the next one while the lease lasts."),
			otherwise("Set a timer that does not wait for the renewals, and [stop] before a lease has passed since the " +
				"last successful one was sent. Leave a margin for drift, such as 1 % of the lease."),
		},
		"A holder that cannot reach the server is not told that its lease has ended, so it has to keep the time " +
			"itself.",
	},
	{
		"overlap/outlived/no-deadline",
		[]step{
			given(lateStart, "Renew the lock, or check your clock, just before the work. Skip the work if the renewal "+
				"fails, or if the rest of the lease is too short for it. "+orFence),
			given(ignoredSignal, "If the real work ends when the event or signal that it is given is set, declare "+
				"{Stops}: only then does the stand-in obey it. Otherwise make it do so, before the lease can have ended."),
			on(ofJob|onZooKeeper, stopWithTheSession+" Then declare {Stops}. "+orFence),
			on(ofJob, "Set a timer that does not wait for the renewals, and stop the work at a deadline: "+oneLeaseLater+
				" Then declare {Stops}. Or renew before each step that is shorter than the lease, and end at an error. "+
				orFence),
			on(onZooKeeper, "Give the holder a loss signal at a disconnect, and before the session can have expired, or "+
				"give it a deadline."),
			otherwise("Give the holder a deadline, or a loss signal at that time: " + oneLeaseLater),
		},
		"A holder that cannot reach the server is not told that its lease has ended, so it has to keep the time " +
			"itself.",
	},
	{
		"overlap/ended/context",
		[]step{
			on(renews, "Renew on context.WithoutCancel(ctx), and stop that in Unlock. "+orKeepContext),
			otherwise("Keep the hold on context.WithoutCancel(ctx), and end it in Unlock. " + orKeepContext),
		},
		"Callers limit the wait for a lock with a timeout and defer cancel(), and go on working after that context has " +
			"ended.",
	},
	{
		"overlap/unlocked/lost */unrenewed/refused ignored-loss",
		[]step{
			on(onZooKeeper, "Check that your own node still exists before you go on. Once it is gone, [stop]."),
			otherwise("Check the result of each renewal. Once one is refused, or none has succeeded for a lease, " +
				"[stop]."),
		},
		"A refused renewal means that another client can hold the lock already.",
	},
	{
		"overlap/overwritten/renewal overlap/overwritten/background overlap/overwritten/reentry */unchecked/extend " +
			"lease/unchecked/revived lease/unchecked/interrupted",
		[]step{
			on(onZooKeeper, "Write only to a node of your own session, and treat a missing one as the loss of the "+
				"lock."),
			on(wasRefused, "The last request changes nothing on the server. Check the renewal's reply, and treat a refusal "+
				"as the loss of the lock."),
			on(noRenewalCited, "When no renewal has succeeded for a lease, [stop]."),
			on(recreated, "Do not create the key again in a renewal. Treat a missing key as the loss of the lock."),
			on(inScript, "Let the script change the key only if it still has your token, and treat any other result as "+
				"the loss of the lock. "+lostWithoutReply),
			given(byReentry, "Check the owner and re-acquire in one script, and treat any other result "+
				"as the loss of the lock."),
			given(inBackground, "Let the cited request write only in a script that checks its own token, or remove it. If "+
				"a hold has started it, stop it when that hold ends."),
			otherwise("Renew with one script that sets the TTL only if the key still has your token, as a library's " +
				"own method does, and treat any other result as the loss of the lock. " + lostWithoutReply),
		},
		"After a pause the key can be another's. A plain EXPIRE or SET succeeds on it, and hides the loss.",
	},
	{
		"stuck/leaked/renewed late-loss-signal",
		only("Stop the renewal and its timers before the release, also if the release then fails, and whenever an " +
			"acquire fails."),
		"A renewer that outlives its hold keeps the key alive, or takes the release for a loss.",
	},
	{
		"*/unrenewed/never-started",
		[]step{
			otherwise("Start the renewal with each successful acquire."),
			also(renews|noRenewer, "If the lock has a fixed lease, do not declare {Renews}."),
		},
		"Holders of a lock that renews may work for longer than one lease.",
	},
	{
		"*/unrenewed/no-effect */expired/not-refreshed overlap/expired/inherited",
		[]step{
			on(otherToken, matchTheToken),
			on(onRedis, "Set the key's TTL to a full lease in every successful acquire, re-entry and renewal; check "+
				"the unit and the arguments."),
		},
		"The holder counts on a new lease, while the server still has the old one.",
	},
	{
		"*/unrenewed/too-late leader/changed/expired",
		[]step{
			on(otherToken, matchTheToken),
			on(shortTTL, sendTheLease),
			given(loopBlocked, unblockTheLoop),
			on(sentInVain, "The last request for the key fails, or leaves its TTL as it was. Correct that request, or "+
				"repeat it after a failure."),
			otherwise("Renew every third of the lease, from a timer that neither the work nor a slow request can hold " +
				"up."),
		},
		"A renewal that is due near the end of the lease leaves no time for latency or a retry.",
	},
	{
		"overlap/expired/cut-short",
		[]step{
			on(onRedis, "Let a re-entry only lengthen the TTL, as PEXPIRE with GT does."),
		},
		"The outer hold still counts on its own, longer lease.",
	},
	{
		"overlap/expired/short-ttl stuck/leaked/long-ttl errors/needless/own-lease long-lease",
		[]step{
			on(zeroTTL, "The cited request sends a TTL of zero or less. Check the unit in which the client takes the lease."),
			on(onZooKeeper, "Ask for the declared lease as the session timeout."),
			on(wrongUnit, "The TTL is far from the lease, so check its unit. EX and EXPIRE take seconds, and PX and "+
				"PEXPIRE take milliseconds."),
			otherwise(sendTheLease),
			also(steadyTTL, "If the TTL is right, correct {Lease}."),
		},
		"With a shorter TTL the lock ends under its holder, and with a longer one a crash blocks the others for " +
			"that long.",
	},
	{
		"overlap/expired/late-start overlap/expired/deadline",
		[]step{
			given(failedRenewal, "Move the deadline only when a renewal has succeeded."),
			otherwise("Count the lease from before the request was sent, and end the hold earlier than the server does. " +
				"Leave a margin for drift, such as 1 % of the lease. " + refuseLateGrant),
		},
		"The TTL runs from the execution of the request, and its reply can take any time.",
	},
	{
		"overlap/expired/old-timestamp",
		only("Compute the stored time anew just before each write. End the hold a lease after that time, and fail the " +
			"attempt if that has passed."),
		"Rivals go by the stored time. If it is older than the write, they take over before the holder's lease has ended.",
	},
	{
		"overlap/expired/session",
		[]step{
			on(onZooKeeper, "End the hold when the server has not answered for the session timeout that it granted, "+
				"which can be shorter than the one you asked for."),
			also(replicas, "In an ensemble, count only writes as answers, and allow half that time."),
		},
		"A partitioned client learns of its session's expiry only when it reconnects, and a partitioned server goes " +
			"on answering reads.",
	},
	{
		"overlap/expired/clock stuck/leaked/clock",
		[]step{
			on(onZooKeeper, "Measure durations on the monotonic clock, and let the session end a dead holder's lock."),
			on(relativeTTL, "Measure the lease on the monotonic clock, and leave a margin for drift, such as 1 % of the "+
				"lease."),
			given(serverClock, "The clock that decides expiry is a server's. Let it only slew, and have the resource "+
				"check a fencing token."),
			otherwise("Decide expiry by the server's clock, with a relative TTL or its TIME, and never by a client's."),
		},
		"Wall clocks differ between machines, and can jump.",
	},
	{
		"stuck/leaked/crash stuck/leaked/restored",
		[]step{
			on(onZooKeeper, "Keep each holder and waiter in an ephemeral node of its own session."),
			on(inCollection, "Give each holder's and waiter's entry an expiry of its own, and drop the expired ones in "+
				"every acquire."),
			on(prolonged, "Let only its owner renew the key, so that it expires when the owner is gone."),
			otherwise("Let what an acquire writes expire within one lease."),
		},
		"A TTL of the whole key is renewed by the living clients, so an entry without an owner stays.",
	},
	{
		"*/lost/failover",
		[]step{
			on(replicated|sentWait, "Send WAIT on the connection of each acquire and renewal, and fail unless its "+
				"reply counts every replica that can be promoted."),
			on(replicated, "Confirm the write with WAIT on the same connection, and fail the acquire if too few "+
				"replicas have it. If the lock need not survive a failover, do not declare {Replicated}."),
			on(onRedis|renews, stopWithoutRenewal),
			on(onRedis|ofLock, "Have the resource check a fencing token, or fail an acquire unless WAIT has counted every "+
				"replica that can be promoted."),
			on(onRedis, stopWithoutRenewal),
		},
		"Redis replicates asynchronously, so a promoted replica can lack a key that was granted.",
	},
	{
		"*/lost/server empty-restart",
		[]step{
			on(onRedis, "Sync every write to disk, or keep a restarted server out of service for one lease; and do not "+
				"let it evict lock keys."),
			otherwise("Keep the servers' data on durable disks. After a loss, restart all clients: a server refuses those " +
				"that have seen later transactions than it has."),
		},
		"A server that has lost its data grants the lock again, and notifies no waiter.",
	},
}
