package repair

// dataRepairs are about what the lock protects.
var dataRepairs = []Repair{
	{
		"data/stale/unlocked-read period/repeated/stale-read",
		only("Read the data, or repeat the check, after the lock is acquired, and use only that value."),
		"Another call can run from start to end between a read and the acquire. The lock is then free, and the " +
			"value is out of date.",
	},
	{
		"data/stale/unlocked-write",
		only("Take the lock on every path that writes this data, and finish the write or commit before the release."),
		"The next holder reads the old value if the write is still to come.",
	},
	{
		"data/stale/lost-lock",
		[]step{
			otherwise("Make the write conditional, with a compare-and-swap, a fencing token or an idempotency key."),
			also(onRedis|unfenced, "Or let the lock outlast the whole call, by a longer TTL or by renewals."),
		},
		"A pause can outlast any lease, so only the store can refuse a write that comes too late.",
	},
	{
		"data/stale/lagging-read",
		only("Read from the primary under the lock, or keep the lock until the write is visible."),
		"A replica or a search index can still have the old value when the next call gets the lock.",
	},
	{
		"data/stale/read",
		only("Hold one and the same lock from before the read until after the write, or make them one atomic " +
			"update."),
		"A write that is computed from an outdated read undoes or repeats the other call's.",
	},
	{
		"period/repeated/not-marked",
		[]step{
			on(keyExpired, "Let the [key] that marks the period last until the period ends."),
			otherwise("Mark the period as done before the release, and check the mark under the lock; or keep the lock " +
				"until the period ends."),
		},
		"A lock keeps calls apart, but a machine that starts a moment later finds it free again.",
	},
	{
		"period/skipped/claimed",
		only("Decide and claim in one atomic request, and do the work whenever that request has written the [key]."),
		"The claim of the previous period can end between two requests. The new claim then keeps every other call out.",
	},
	{
		"period/skipped/refused",
		only("Skip only if the work of the current period is done or under way. If a [key] marks that, put the period's " +
			"number into its name or its value."),
		"A scheduler calls just as the period begins, when what the previous period has left can still be there.",
	},
	{
		"unknown-lock-keys",
		[]step{
			on(inGo, "Declare the lock's keys in the constructor, with m.LockKeys."),
			on(inPython, "Declare the lock's keys in the constructor, with m.lock_keys."),
			otherwise("Declare the lock's keys in the constructor, with m.lockKeys."),
		},
		"Without them picklock cannot tell the lock from the data, and leaves out the checks that need to.",
	},
	{
		"token/counted/reset",
		[]step{
			on(onRedis|failedOver, "Issue the larger of the next count and the server's time, since a promoted replica "+
				"can have an older count."),
			given(lostCounter, "Issue the larger of the next count and the server's time, since the server can lose the "+
				"counter."),
			on(onRedis, "Keep the counter in a key of its own that has no TTL and is never deleted."),
		},
		"A counter that starts again issues tokens that the resource has already seen.",
	},
	{
		"token/counted/separately token/counted/on-client",
		[]step{
			on(onZooKeeper, "Use the zxid of the node's creation as the fencing token."),
			otherwise("Take the fencing token from the server, with INCR in the script that grants the lock."),
		},
		"Otherwise the order of the tokens can differ from that of the holds.",
	},
}
