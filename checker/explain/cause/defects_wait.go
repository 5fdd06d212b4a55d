package cause

import "github.com/picklock-dev/picklock/checker/explain/ledger"

// In these defects, the lock is free and no waiter takes it.
var (
	StuckOpenPolling = define(Kind{
		Name:  "stuck/open/polling",
		About: "a call keeps sending requests and does not return, although nothing is in its way",
		needs: when(has(NotReturned), has(Repeated)),
		Repair: &Repair{
			steps: only("Check in each round that the wait can still end: that the call's place in the queue, or the holder " +
				"that it waits for, is still there. If not, start again or return."),
			Why: "What a call waits for can expire, fail or be removed, and a loop without a limit then never ends.",
		},
	})

	StuckOpenSilent = define(Kind{
		Name:  "stuck/open/silent",
		About: "a call waits in silence and does not return, although nothing is in its way",
		needs: when(has(NotReturned)),
		Repair: &Repair{
			steps: only("Give the wait a timeout, and then check again or return."),
			Why:   "The event that would end the wait can have passed already, or never come.",
		},
	})

	StuckAsleepNoReply = define(Kind{
		Name:  "stuck/asleep/no-reply",
		About: "a request gets no reply, and its call sends no other",
		needs: when(has(Silent), has(Hung), has(Replied)).
			or(has(Silent), has(Replied, givenUp), lacks(Disconnected), lacks(Gone), lacks(Returned), lacks(Faulted)).
			or(has(Replied, by(ledger.Release)), has(Hung), has(Waited)),
		Repair: &Repair{
			steps: byActivity(
				reconnectToAcquire,
				on(waitEnded, "When the client gives a request up, return that error, or make the next attempt on a new "+
					"connection."),
				otherwise("Give the client a timeout for connecting and for each request, well below the lease."),
			),
			Why: "A request or a reply can be lost without any error, and many clients wait for ever by default.",
		},
	})

	StuckAsleepNoConnection = define(Kind{
		Name:  "stuck/asleep/no-connection",
		About: "a call loses its connection, and sends no request over a new one",
		needs: when(has(Silent), has(Disconnected), has(Replied), lacks(Returned), lacks(Faulted)),
		Repair: &Repair{
			steps: byActivity(reconnectToAcquire, otherwise(reconnectToAcquire)),
			Why:   "A connection that has failed stays unusable, and not every client library replaces it.",
		},
	})

	StuckAsleepSession = define(Kind{
		Name:  "stuck/asleep/session",
		About: "a waiter goes on waiting after its session has expired",
		needs: when(has(Silent, afterRequest), has(SessionExpired)),
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Wake the waiters when the session expires, and let them fail or queue again."),
			},
			Why: "The waiter's node and its watch end with the session, so no event will come.",
		},
	})

	StuckLostServer = define(Kind{
		Name:   "stuck/lost/server",
		About:  "the server loses the node that a waiter watches, and the waiter goes on waiting",
		needs:  when(has(Silent, afterRequest), has(Vanished)),
		Repair: persistData,
	})

	StuckAsleepWrongNode = define(Kind{
		Name:  "stuck/asleep/wrong-node",
		About: "a waiter asks for a node that is not ahead of its own, and then waits",
		needs: when(has(Silent), has(WatchedLater)),
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Sort the nodes by sequence number, and watch the one just before your own."),
			},
			Why: "A node behind yours waits for you, and will not go away first.",
		},
	})

	StuckAsleepNotified = define(Kind{
		Name:   "stuck/asleep/notified",
		About:  "a waiter gets its notification and does not try again",
		needs:  when(has(Silent), has(Notified)),
		Repair: waitInLoop,
	})
	waitInLoop = &Repair{
		id: "stuck/asleep/notified",
		steps: []step{
			on(onRedis, reconnectToAcquire).showing(connectionLost),
			given(slowPolling, "Shorten the waiter's pause, and limit any backoff."),
			given(lastFailed, "Let a timeout end the wait for each reply. After any error, try again or return that error."),
			on(onZooKeeper, "Wait in a loop: look again after each event, and at once if the node to watch is already gone."),
			given(polling, "Keep trying in a loop, with pauses of at most the lease, also after an error."),
			otherwise("Wait in a loop: try again once the subscription is set, after each notification, and after a timeout " +
				"of at most the key's TTL."),
		},
		Why: "The release can come before the waiter listens, a message can be lost, and an expiry sends none.",
	}

	StuckAsleepMissedRelease = define(Kind{
		Name:   "stuck/asleep/missed-release",
		About:  "a waiter starts to listen after the release, and does not check again",
		needs:  when(has(Silent), has(Listened)),
		Repair: waitInLoop,
	})

	StuckAsleepNoRetry = define(Kind{
		Name:   "stuck/asleep/no-retry",
		About:  "a waiter sends no further request, although nobody holds the lock",
		needs:  when(has(Silent, afterRequest), has(Gone)),
		Repair: waitInLoop,
	})

	StuckAsleepNoRequest = define(Kind{
		Name:  "stuck/asleep/no-request",
		About: "an acquire waits or keeps being refused inside its process, and sends no request",
		needs: when(has(Silent, by(ledger.Acquire, ledger.Reentry)), lacks(Silent, afterRequest), lacks(Returned),
			lacks(Faulted), lacks(Replied), lacks(FailedAgain)),
		Repair: resetLocalState,
	})
	resetLocalState = &Repair{
		id: "stuck/asleep/no-request",
		steps: append([]step{
			on(isJob, "Shorten the call's pause, or declare that time as {Recovery}.").showing(goesOn),
		}, byActivity(reconnectOrReset,
			on(isJob, resetTheFlags+" If it waits for a notification, check whether its event can have passed already, "+
				"and look at the lock again before waiting."),
			otherwise(resetTheFlags),
			given(hangs, "Also reset any flag or mutex in a [finally].").besides(),
		)...),
		Why: "A flag or a mutex that an error leaves set keeps every later call from reaching the server.",
	}

	StuckRetryingLivelock = define(Kind{
		Name:   "stuck/retrying/livelock",
		About:  "waiters write the key and remove it again, and none succeeds",
		needs:  when(has(Withdrew)),
		Repair: pauseAtRandom,
	})
	pauseAtRandom = &Repair{
		id:    "stuck/retrying/livelock",
		steps: only("Sleep for a random time between attempts."),
		Why:   "Waiters that retry at once load the server, and keep getting in each other's way.",
	}

	StuckRetryingOwnKey = define(Kind{
		Name:  "stuck/retrying/own-key",
		About: "an acquire takes the lock, asks for it again, and is refused by its own key",
		needs: when(has(RefusedByOwnKey)),
		Repair: &Repair{
			steps: only(heedOwnKey),
			Why:   "A request that takes a free lock fails on a key that exists, whoever has written that.",
		},
	})

	StuckRetryingFreeLock = define(Kind{
		Name:  "stuck/retrying/free-lock",
		About: "waiters do not acquire the lock although its key is absent",
		needs: when(has(Replied), has(Gone)),
		Repair: &Repair{
			steps: []step{
				otherwise("Send a complete, new acquire in each attempt, and reconnect after an error."),
				given(unknownScript, "Send a script in full if the server does not know it.").besides(),
			},
			Why: "A retry that reuses the state of a failed attempt fails in the same way.",
		},
	})

	StuckRetryingRelease = define(Kind{
		Name:  "stuck/retrying/release",
		About: "a release keeps repeating its request and does not return",
		needs: when(has(Repeated, by(ledger.Release))),
		Repair: &Repair{
			steps: only("End the release when the [key] is gone or is another's, and bound its retries."),
			Why:   "A lock that has been lost can never be released with success.",
		},
	})

	StuckDeadlockKeyOrder = define(Kind{
		Name:      "stuck/deadlock/key-order",
		About:     "two acquires each have a key that the other waits for",
		aboutWork: "two calls each have a lock that the other waits for",
		needs:     when(has(Wanted)),
		Repair: &Repair{
			steps: only("Take the locks in the same order in every call, for example sorted by name."),
			Why:   "Two calls that each hold one lock and wait for the other's can never go on.",
		},
	})
)
