package repair

// acquireRepairs are about how the lock is taken.
var acquireRepairs = []Repair{
	{
		"overlap/overwritten/acquire overlap/overwritten/getset stuck/leaked/clobbered leader/changed/taken",
		"Test and take the lock in one atomic request that leaves a held key alone, such as SET key token NX PX " +
			"ttl, or one script.",
		"A rival can get in between a test and a write. Both then find the lock free, and the later write " +
			"replaces the earlier.",
	},
	{
		"overlap/deleted/acquire",
		"Do not delete a lock that looks stale: give it a TTL and let the server expire it, or test and replace " +
			"it in one script.",
		"Between the test and the delete, a rival can replace the stale key by its own.",
	},
	{
		"stuck/leaked/no-ttl",
		"Set the TTL in the request that takes the lock, as in SET key token NX PX ttl. Let the members of a set " +
			"expire too, and on ZooKeeper make the node ephemeral.",
		"A client can crash or lose a reply after any request. If the key has no TTL then, nothing ever removes " +
			"it.",
	},
	{
		"stuck/leaked/refreshed overlap/expired/shortened",
		"Set the TTL only if the lock was taken, in the same request: SET key token NX PX ttl.",
		"A refused caller that sets the TTL changes the holder's lease, and callers that keep coming keep a dead " +
			"holder's key alive.",
	},
	{
		"overlap/unlocked/refused",
		"Check the result of the acquire, and return without the work unless it was granted. With several " +
			"servers, that takes a majority.",
		"Many clients report a refusal or a timeout as a false result, and not as an error.",
	},
	{
		"overlap/unlocked/error overlap/unlocked/no-request",
		"Treat an error or a timeout of the acquire as a refusal, and skip the work. If it is meant to run " +
			"without the lock then, declare {FailsOpen}.",
		"A request that fails says nothing about the lock, which another machine may hold.",
	},
	{
		"overlap/unchecked/no-write",
		"Return success only after the server has granted the lock to this thread: not after an error, and not " +
			"because another thread of the handle holds it.",
		"Nothing on the server keeps a rival out of a hold that wrote nothing.",
	},
	{
		"overlap/unchecked/minority",
		"Return success only if more than half of the servers have granted the lock; an error is no grant.",
		"Two clients can each have a minority of the servers, but not a majority.",
	},
	{
		"overlap/unchecked/limit",
		"Count the holders and add the new one in one atomic step, and succeed only if there were fewer than the " +
			"limit. On ZooKeeper, count the nodes with a lower sequence number.",
		"An acquire that miscounts, or counts before a rival is added, admits one holder too many.",
	},
	{
		"overlap/unchecked/order overlap/unchecked/wake-up",
		"Succeed only when a new listing, sorted by sequence number alone, shows your node first. List again " +
			"after every watch event, missing predecessor or error, and fail on a timeout.",
		"A predecessor can disappear because it gave up, while an older node still holds the lock.",
	},
	{
		"overlap/unchecked/own-node",
		"Check that your own node is in the listing, and start again if it is not.",
		"A node ends with its session. A waiter without a node has no predecessor either, and looks like the " +
			"winner.",
	},
	{
		"overlap/unlocked/other-key",
		"Build the lock key only from what the work is about, without the host, the entry point or the date. If " +
			"each period has its own key, declare {Every}.",
		"Calls exclude each other only if they ask for the same key.",
	},
	{
		"overlap/unlocked/same-process",
		"Give each call its own lock object and token, and keep them in local variables.",
		"To a re-entrant or shared lock object, two calls of one process look like one owner.",
	},
	{
		"overlap/identity/shared overlap/identity/reused repeated-token",
		"Make a new random token for each acquire, and keep it with that call or hold.",
		"An owner check cannot tell two holds apart if they have the same token. Host names, process IDs and " +
			"counters repeat.",
	},
	{
		"stuck/deadlock/key-order",
		"Take the locks in the same order in every call, for example sorted by key.",
		"Two calls that each hold one lock and wait for the other's can never go on.",
	},
	{
		"stuck/leaked/foreign",
		"Ignore the keys and nodes that do not have the lock's own prefix.",
		"Data that no client of the lock owns is never released.",
	},
}
