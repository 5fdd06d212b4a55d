package repair

// waitRepairs are about waiters that do not get a free lock.
var waitRepairs = []Repair{
	{
		"stuck/asleep/no-reply",
		byActivity(reconnectToAcquire,
			on(waitEnded, "The client gives the request up, and the call sends no other. Return that error, or make the "+
				"next attempt on a new connection."),
			otherwise("Give the client a timeout for connecting and for each request, well below the lease."),
		),
		"A request or a reply can be lost without any error, and many clients wait for ever by default.",
	},
	{
		"stuck/asleep/no-connection",
		byActivity(reconnectToAcquire, otherwise(reconnectToAcquire)),
		"A connection that has failed stays unusable, and not every client library replaces it.",
	},
	{
		"stuck/open/polling",
		only("Check in each round that the wait can still end: that the call's place in the queue, or the holder that " +
			"it waits for, is still there. If not, start again or return."),
		"What a call waits for can expire, fail or be removed, and a loop without a limit then never ends.",
	},
	{
		"stuck/open/silent",
		only("Give the wait a timeout, and then check again or return."),
		"The event that would end the wait can have passed already, or never come.",
	},
	{
		"stuck/asleep/session",
		[]step{
			on(onZooKeeper, "Wake the waiters when the session expires, and let them fail or queue again."),
		},
		"The waiter's node and its watch end with the session, so no event will come.",
	},
	{
		"stuck/asleep/wrong-node",
		[]step{
			on(onZooKeeper, "Sort the nodes by sequence number, and watch the one just before your own."),
		},
		"A node behind yours waits for you, and will not go away first.",
	},
	{
		"stuck/asleep/notified stuck/asleep/missed-release stuck/asleep/no-retry",
		[]step{
			on(onRedis, reconnectToAcquire).showing(connectionLost),
			given(slowPolling, "The waiter does go on, but too late. Shorten its pause, and limit any backoff."),
			given(lastFailed, "A request of the call fails or gets no reply, and the call then falls silent. Let a timeout "+
				"end the wait for each reply. After any error, try again or return that error."),
			on(onZooKeeper, "Wait in a loop: look again after each event, and at once if the node to watch is already "+
				"gone."),
			given(polling, "Keep trying in a loop, with pauses of at most the lease, also after an error."),
			otherwise("Wait in a loop: try again once the subscription is set, after each notification, and after a " +
				"timeout of at most the key's TTL."),
		},
		"The release can come before the waiter listens, a message can be lost, and an expiry sends none.",
	},
	{
		"stuck/asleep/no-request stuck/idle/no-request code/deadlock/local",
		byActivity(reconnectOrReset, otherwise(resetTheFlags),
			given(hangs, "Also reset any flag or mutex in a [finally].").besides()),
		"A flag or a mutex that an error leaves set keeps every later call from reaching the server.",
	},
	{
		"stuck/retrying/livelock busy-waiting",
		only("Sleep for a random time between attempts."),
		"Waiters that retry at once load the server, and keep getting in each other's way.",
	},
	{
		"blocked-event-loop",
		only("Await the asynchronous form of that call, such as asyncio.sleep, or move it to a thread with " +
			"asyncio.to_thread."),
		"While a coroutine blocks, no other task of its process runs, not even one that renews or releases a lock.",
	},
	{
		"stuck/retrying/free-lock",
		[]step{
			otherwise("Send a complete, new acquire in each attempt, and reconnect after an error."),
			also(onRedis, "Send a script in full if the server does not know it."),
		},
		"A retry that reuses the state of a failed attempt fails in the same way.",
	},
}
