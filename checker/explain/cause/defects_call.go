package cause

import "github.com/picklock-dev/picklock/checker/explain/ledger"

// In these defects, a call fails or gives a wrong result.
var (
	ErrorsHandleFailedRelease = define(Kind{
		Name:  "errors/handle/failed-release",
		About: "a release fails, and leaves the handle unusable",
		needs: when(has(Returned, by(ledger.Release)), has(FailedAgain), has(Silent), lacks(SessionExpired)).
			or(has(Returned, by(ledger.Release)), has(FailedAgain), has(OldToken), lacks(Expired)),
		Repair: resetHandle,
	})
	resetHandle = &Repair{
		id: "errors/handle/*",
		steps: byActivity(
			reconnectOrReset,
			otherwise("Reset the handle's state on every path out of a hold or an acquire, and try a failed setup again "+
				"in the next call. If no call ever works, check whether the client library rejects an argument, such as a path."),
			also(onZooKeeper, "Allow for a node that has ended with its session."),
		),
		Why: "A handle that keeps a hold which is over, or a connection that has failed, refuses all later calls.",
	}

	ErrorsHandleLostHold = define(Kind{
		Name:   "errors/handle/lost-hold",
		About:  "after losing a hold or its session, the handle only returns errors",
		needs:  when(has(Returned), has(FailedAgain), has(SessionExpired)).or(has(Returned), has(FailedAgain), has(Expired)),
		Repair: resetHandle,
	})

	ErrorsHandleFailedAcquire = define(Kind{
		Name:   "errors/handle/failed-acquire",
		About:  "the acquires of a handle keep failing, and send no request",
		needs:  when(has(Returned, by(ledger.Acquire)), has(FailedAgain), has(Silent)),
		Repair: resetHandle,
	})

	QueryAnsweredLocally = define(Kind{
		Name:  "query/answered/locally",
		About: "a query gives a wrong answer without a request",
		needs: when(has(Faulted, by(ledger.Query), success), has(Silent)),
		Repair: &Repair{
			steps: only("Ask the server in each query, and compare the owner token."),
			Why:   "The client is not told when its key expires or is taken over.",
		},
	})

	QueryAnsweredMisread = define(Kind{
		Name:  "query/answered/misread",
		About: "a query gets the server's reply, and gives a wrong answer",
		needs: when(has(Faulted, by(ledger.Query), success), has(Replied, answered)),
		Repair: &Repair{
			steps: only("Derive the answer from the reply: locked if any holder is there, and held only if the token is " +
				"yours."),
			Why: "A key that exists can be another's.",
		},
	})

	QueryAnsweredAfterError = define(Kind{
		Name:  "query/answered/after-error",
		About: "a query answers although its request failed or got no reply",
		needs: when(has(Faulted, by(ledger.Query), success), has(Replied)),
		Repair: &Repair{
			steps: only("Return the error of a failed query, and no answer."),
			Why:   "A request that fails says nothing about the lock.",
		},
	})

	ErrorsNeedlessOwnLease = define(Kind{
		Name:   "errors/needless/own-lease",
		About:  "a hold keeps others out long after the lease that it asked for",
		needs:  when(has(Returned, ownLease), has(Stayed)),
		Repair: correctTTL,
	})

	ErrorsNeedlessAcquire = define(Kind{
		Name:  "errors/needless/acquire",
		About: "an acquire fails, waits or is refused, and no fault excuses it",
		needs: when(has(Faulted, by(ledger.Acquire, ledger.Reentry))),
		Repair: &Repair{
			steps: byActivity(
				reconnectOrReset,
				given(existingParent, "Treat the reply that a parent node exists as success when you create the path."),
				on(sentNothing, "Correct what the error names: an argument that the client library rejects, such as a path, "+
					"or state of the handle that refuses a free lock."),
				on(errorReply, "Correct the request that gets the error, or handle that error and try again."),
				on(onRedis|keptConnection, dropTheConnection),
				on(requestFailed, "Connect again if a request fails or gets no reply, and repeat the request."),
				on(wasRefused, retryAfterRival),
				otherwise("Wait or fail only while another holder has the lock, and check how the reply is read."),
			),
			Why: "Callers rely on getting a lock that is free, whatever has happened to earlier attempts.",
		},
	})

	ErrorsNeedlessRelease = define(Kind{
		Name:   "errors/needless/release",
		About:  "a release fails, and no fault excuses it",
		needs:  when(has(Faulted, by(ledger.Release))),
		Repair: acceptValidHolder,
	})
	acceptValidHolder = &Repair{
		id: "errors/needless/release",
		steps: byActivity(
			reconnectOrReset,
			on(sentNothing, "Check what can stop the call in its process, such as missing state or a context that has "+
				"ended."),
			on(otherToken, matchTheToken),
			on(onRedis|keptConnection, dropTheConnection),
			on(requestFailed, "Correct the request, or handle its failure and try again."),
			otherwise("Use the [key] and the token of this very hold, and check how the reply is compared."),
		),
		Why: "A valid holder is refused if another attempt has replaced its token, or if a success is misread.",
	}

	ErrorsNeedlessExtend = define(Kind{
		Name:   "errors/needless/extend",
		About:  "Extend fails for a valid hold, and no fault excuses it",
		needs:  when(has(Faulted, by(ledger.Renewal))),
		Repair: acceptValidHolder,
	})

	ErrorsNeedlessQuery = define(Kind{
		Name:  "errors/needless/query",
		About: "a query fails, and no fault excuses it",
		needs: when(has(Faulted, by(ledger.Query), failure)),
		Repair: &Repair{
			steps: only("Return an error only if a request has failed. Treat a missing [key], or that of another holder, " +
				"as an answer."),
			Why: "A free lock often has no data on the server.",
		},
	})

	ErrorsNeedlessLossSignal = define(Kind{
		Name:  "errors/needless/loss-signal",
		About: "a loss is signalled, and no fault excuses it",
		needs: when(has(LossSignal)),
		Repair: &Repair{
			steps: only("Signal a loss only after a refused renewal or at the deadline. Move the deadline with each " +
				"successful renewal, and stop the timers of earlier holds."),
			Why: "A holder that is told of a loss gives up its work.",
		},
	})

	TokenCountedReset = define(Kind{
		Name:  "token/counted/reset",
		About: "the counter of the fencing token expires, or is deleted or lost",
		needs: when(has(CounterFell)),
		Repair: &Repair{
			steps: []step{
				on(onRedis|failedOver, "Issue the larger of the next count and the server's time, since a promoted replica can "+
					"have an older count."),
				given(lostCounter, "Issue the larger of the next count and the server's time, since the server can lose the "+
					"counter."),
				on(onRedis, "Keep the counter in a key of its own that has no TTL and is never deleted."),
			},
			Why: "A counter that starts again issues tokens that the resource has already seen.",
		},
	})

	TokenCountedSeparately = define(Kind{
		Name:   "token/counted/separately",
		About:  "the fencing token is counted in another request than the one that wins",
		needs:  when(has(FenceApart)),
		Repair: countInGrant,
	})
	countInGrant = &Repair{
		id: "token/counted/separately",
		steps: []step{
			on(onZooKeeper, "Use the zxid of the node's creation as the fencing token."),
			otherwise("Take the fencing token from the server, with INCR in the script that grants the lock."),
		},
		Why: "Otherwise the order of the tokens can differ from that of the holds.",
	}

	TokenCountedOnClient = define(Kind{
		Name:   "token/counted/on-client",
		About:  "the fencing token is in no reply to its acquire",
		needs:  when(has(FenceAbsent)),
		Repair: countInGrant,
	})
)
