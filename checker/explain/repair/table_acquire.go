package repair

import "github.com/picklock-dev/picklock/checker/explain/cause"

// acquireRepairs are about how the lock is taken.
var acquireRepairs = []Repair{
	{
		"overlap/overwritten/acquire overlap/overwritten/getset stuck/leaked/clobbered leader/changed/taken",
		[]step{
			given(wonInVain, "The cited write takes the lock over, and the acquire reports a refusal. Test the expiry and "+
				"take over in one script, and return success if that has written."),
			on(setOnlyTTL, "Set the TTL only if the lock was taken, in the same request: SET key token NX PX ttl."),
			given(readOtherValue, "The acquire has read the holder's value, and replaces it all the same. If it took that "+
				"for expired, check the time that an attempt stores and how it is compared. Or let the server end the lock."),
			on(afterRefusal, "Do not write to the [key] after the acquire was refused. Skip the work or try again, and "+
				"let a dead holder's lock expire."),
			on(onZooKeeper, "Take the lock by creating an ephemeral node, which fails if it exists, and do not write "+
				"to another's node."),
			on(inScript, "Let the script refuse, and write nothing, while the key is another's."),
			otherwise("Test and take the lock in one atomic request that leaves a held key alone, such as SET key " +
				"token NX PX ttl, or one script."),
		},
		"A rival can get in between a test and a write. Both then find the lock free, and the later write replaces " +
			"the earlier.",
	},
	{
		"overlap/deleted/acquire",
		[]step{
			on(onZooKeeper, "Do not delete another client's node. An ephemeral node ends with its holder's session."),
			on(inScript, "Let the script remove a holder only after its whole lease has passed on the server's clock."),
			on(hasTTL, "Do not delete a lock that you have not acquired. Its TTL frees it if its holder has died."),
			otherwise("Do not delete another's lock: give it a TTL and let the server expire it, or test and replace it in " +
				"one script."),
		},
		"Between the test and the delete, a rival can replace the stale key by its own.",
	},
	{
		"stuck/leaked/no-ttl",
		[]step{
			on(onZooKeeper, "Make the node ephemeral."),
			on(ttlRemoved, "A later write removes the key's TTL. Send the TTL with that write too, or use KEEPTTL."),
			on(inCollection, "Give the key a TTL in the request that adds the holder, and let each member expire too."),
			otherwise("Set the TTL in the request that takes the lock, as in SET key token NX PX ttl. With a library, " +
				"pass its option for the expiry."),
			given(releasedInVain, "Also let a release that has not removed the [key] try again, or fail.").besides(),
		},
		"A client can crash or lose a reply after any request. If the key has no TTL then, nothing ever removes it.",
	},
	{
		"stuck/leaked/revived",
		only("Do not write back a value that was read: its holder can have released it since. A refused caller should " +
			"write nothing."),
		"Nobody owns the value any more, so nobody releases it, and all callers wait until it expires.",
	},
	{
		"stuck/leaked/late-retry",
		only("Stop the retries when the acquire times out or is cancelled, and release the lock if an attempt that was " +
			"under way then still wins it."),
		"A timeout that only races against the retry loop does not end that loop, and nobody releases what it takes.",
	},
	{
		"stuck/leaked/refreshed overlap/expired/shortened",
		[]step{
			on(inScript, "Let the script set the TTL only if it grants the lock, and never lower another holder's."),
			given(unbalanced, "Set the TTL only if a permit was taken, in one script with the count."),
			on(onRedis, "Set the TTL only if the lock was taken, in the same request: SET key token NX PX ttl."),
		},
		"A refused caller that sets the TTL changes the holder's lease, and callers that keep coming keep a dead " +
			"holder's key alive.",
	},
	{
		"overlap/unlocked/refused",
		[]step{
			otherwise("Check the result of the acquire, and return without the work unless it was granted."),
			also(severalServers, "That takes a majority of the servers."),
		},
		"Many clients report a refusal or a timeout as a false result, and not as an error.",
	},
	{
		"overlap/unlocked/error overlap/unlocked/no-request",
		[]step{
			given(noAcquire, "Request the lock on every path to the work, and wait for the reply before it begins."),
			otherwise("Begin the work only after the acquire has succeeded. Treat an error or a timeout as a refusal."),
			also(ofJob|knewItHadNoLock, "If it is meant to run without the lock then, declare {FailsOpen}."),
		},
		"A request that fails says nothing about the lock, which another machine may hold.",
	},
	{
		"overlap/unchecked/no-write",
		[]step{
			on(requestFailed, returnTheError).fixes(cause.IgnoredReply),
			on(sentNothing, "Return success without a request only to the thread that holds the lock, and only while "+
				"its hold is valid.").fixes(cause.NoRequest),
			otherwise("Return success only after a write that keeps rivals out. Check its reply, and make the token or the " +
				"time that it stores anew for each write.").
				fixes(cause.IgnoredReply),
		},
		"Nothing on the server keeps a rival out of a hold that wrote nothing.",
	},
	{
		"overlap/unchecked/minority",
		only("Return success only if more than half of the servers have granted the lock; an error is no grant."),
		"Two clients can each have a minority of the servers, but not a majority.",
	},
	{
		"overlap/unchecked/limit",
		[]step{
			on(onZooKeeper, "Count the conflicting nodes with a lower sequence number, and succeed only if there are "+
				"fewer than the limit."),
			on(requestFailed, returnTheError),
			given(inTransaction, "Correct the test of the transaction's reply: it must count every conflicting "+
				"holder, and refuse at the limit."),
			on(inScript, "Correct the test in the script: it must count every conflicting holder, and refuse at the "+
				"limit."),
			otherwise("Count the holders and add the new one in one atomic step, and succeed only if there were fewer " +
				"than the limit."),
		},
		"An acquire that miscounts, or counts before a rival is added, admits one holder too many.",
	},
	{
		"overlap/unchecked/order overlap/unchecked/wake-up",
		[]step{
			on(onZooKeeper|ofLock, "Succeed only when a new listing, sorted by sequence number alone, shows your node "+
				"first. List again after every watch event, missing predecessor or error, and fail on a timeout."),
			on(onZooKeeper, "Go on only if the acquire has succeeded, and not after an error or a timeout. It succeeds "+
				"when a new listing, sorted by sequence number alone, shows your node first."),
		},
		"A predecessor can disappear because it gave up, while an older node still holds the lock.",
	},
	{
		"overlap/unchecked/own-node",
		[]step{
			on(onZooKeeper, "Check that your own node is in the listing, and start again if it is not."),
		},
		"A node ends with its session. A waiter without a node has no predecessor either, and looks like the " +
			"winner.",
	},
	{
		"overlap/unlocked/other-key",
		[]step{
			on(nameHasHost, "Leave the host out of the lock's name: all machines must ask for the same one."),
			on(nameHasTime, "Leave the date or time out of the lock's name, or round it to the period."),
			otherwise("Build the lock's name in one place, and only from what the work is about, so that all callers " +
				"ask for the same one."),
			also(ofJob|nameHasTime|notPeriodic, "If each period is meant to have its own lock, declare {Every}."),
		},
		"Calls exclude each other only if they ask for the same key.",
	},
	{
		"overlap/unlocked/same-process",
		only("Give each call its own lock object and token, and keep them in local variables."),
		"To a re-entrant or shared lock object, two calls of one process look like one owner.",
	},
	{
		"overlap/identity/shared overlap/identity/reused repeated-token",
		[]step{
			on(sharedInProcess, "Give each call or thread its own lock object and token, and keep them in local "+
				"variables."),
			otherwise("Make a new random token for each acquire, and keep it with that call or hold."),
		},
		"An owner check cannot tell two holds apart if they have the same token. Host names, process IDs and " +
			"counters repeat.",
	},
	{
		"stuck/deadlock/key-order",
		only("Take the locks in the same order in every call, for example sorted by name."),
		"Two calls that each hold one lock and wait for the other's can never go on.",
	},
	{
		"stuck/leaked/foreign",
		only("Ignore each [key] that does not have the lock's own prefix."),
		"Data that no client of the lock owns is never released.",
	},
}
