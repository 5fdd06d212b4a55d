package cause

// A warning has a name and a fix. Package scenarios/internal/warning finds and words it.
var (
	WarnIgnoresContext = define(Kind{
		Name: "ignores-context",
		Repair: &Repair{
			steps: only("Select on ctx.Done() wherever the acquire waits."),
			Why:   "A caller that has given up stays blocked, and may still get the lock.",
		},
	})

	WarnBusyWaiting = define(Kind{
		Name:   "busy-waiting",
		Repair: pauseAtRandom,
	})

	WarnMinorityStall = define(Kind{
		Name: "minority-stall",
		Repair: &Repair{
			steps: only("Ask the servers in parallel, each with a timeout well below the lease."),
			Why:   "One silent server otherwise uses up the lease that the others have granted.",
		},
	})

	WarnFragileRenewal = define(Kind{
		Name:   "fragile-renewal",
		Repair: renewUntilRelease,
	})

	WarnSelfBlocking = define(Kind{
		Name: "self-blocking",
		Repair: &Repair{
			steps: only("Keep one token for all attempts, and treat a [key] that has it as a successful acquire."),
			Why:   "A client or a retry repeats a request whose reply was lost, and then meets the key of the first attempt.",
		},
	})

	WarnLongLease = define(Kind{
		Name:   "long-lease",
		Repair: correctTTL,
	})

	WarnFixedLease = define(Kind{
		Name: "fixed-lease",
		Repair: &Repair{
			steps: only("Take the lease from the machine."),
			Why:   "Some scenarios need a long lease to tell a cleanup from an expiry.",
		},
	})

	WarnSlowPolling = define(Kind{
		Name: "slow-polling",
		Repair: &Repair{
			steps: only("Poll at a short, bounded interval, or listen for the release."),
			Why:   "The lock stays unused until a waiter looks again.",
		},
	})

	WarnUnknownDeadline = define(Kind{
		Name:   "unknown-deadline",
		Repair: reportDeadline,
	})
	reportDeadline = &Repair{
		id: "unknown-deadline",
		steps: []step{
			on(isLock, "Report the hold's deadline with {Until}, or its loss with {Lost}."),
		},
		Why: "A holder can stop in time only if it knows when its lease ends.",
	}

	WarnUnretryableRelease = define(Kind{
		Name:   "unretryable-release",
		Repair: repeatRelease,
	})

	WarnEmptyRestart = define(Kind{
		Name:   "empty-restart",
		Repair: persistData,
	})

	WarnWaitingTry = define(Kind{
		Name: "waiting-try",
		Repair: &Repair{
			steps: []step{
				on(isLock, "Make a single attempt in {TryLock}."),
			},
			Why: "Its callers expect an immediate answer.",
		},
	})

	WarnRepeatedToken = define(Kind{
		Name:   "repeated-token",
		Repair: useUniqueTokens,
	})

	WarnCancelledRelease = define(Kind{
		Name:   "cancelled-release",
		Repair: releaseDespiteCancel,
	})

	WarnContendedError = define(Kind{
		Name: "contended-error",
		Repair: &Repair{
			steps: only(retryAfterRival),
			Why:   "An aborted transaction, or a key that has just gone, is normal under contention.",
		},
	})

	WarnHungCall = define(Kind{
		Name: "hung-call",
		Repair: &Repair{
			steps: only("Give the client a timeout for connecting and for each request, and give the wait for the lock a " +
				"limit. If the call sleeps or polls after its work, check that it ends, or accept the warning."),
			Why: "A request or a reply can be lost without any error, and many clients wait for ever by default.",
		},
	})

	WarnInterleavingError = define(Kind{
		Name: "interleaving-error",
		Repair: &Repair{
			steps: only("Expect at the cited request that another call has changed the state since the last one: handle " +
				"its error as a refusal, read the state again, or decide in one atomic request."),
			Why: "The call succeeds before, during and after another one, and fails only if that one moves on between two of " +
				"its steps.",
		},
	})

	WarnErrorAfterWork = define(Kind{
		Name: "error-after-work",
		Repair: &Repair{
			steps: only("If the error says that the lock was lost, let the lease outlast the work. Log any other error that " +
				"comes after the work, and return the work's result."),
			Why: "The caller takes the error for a failure, and repeats work that is complete.",
		},
	})

	WarnAssumedDeadline = define(Kind{
		Name:   "assumed-deadline",
		Repair: reportDeadline,
	})

	WarnLateLossSignal = define(Kind{
		Name:   "late-loss-signal",
		Repair: stopRenewerFirst,
	})

	WarnIgnoredLoss = define(Kind{
		Name:   "ignored-loss",
		Repair: heedRefusedRenewal,
	})

	WarnUnknownLockKeys = define(Kind{
		Name: "unknown-lock-keys",
		Repair: &Repair{
			steps: []step{
				on(inGo, "Declare the lock's keys in the constructor, with m.LockKeys."),
				on(inPython, "Declare the lock's keys in the constructor, with m.lock_keys."),
				otherwise("Declare the lock's keys in the constructor, with m.lockKeys."),
			},
			Why: "Without them picklock cannot tell the lock from the data, and leaves out the checks that need to.",
		},
	})

	WarnLeakedKeys = define(Kind{
		Name:   "leaked-keys",
		Repair: deleteAuxiliaryData,
	})
	deleteAuxiliaryData = &Repair{
		id:    "leaked-keys",
		steps: only("Delete each auxiliary [key] of the lock on every path, or let it expire."),
		Why:   "What each use leaves behind fills the server.",
	}

	WarnLeakedSubscriptions = define(Kind{
		Name:   "leaked-subscriptions",
		Repair: stopListening,
	})
	stopListening = &Repair{
		id: "leaked-subscriptions",
		steps: []step{
			on(onZooKeeper, "Remove the watch on every path out of a wait."),
			otherwise("Unsubscribe on every path out of a wait."),
		},
		Why: "The server keeps each one for as long as the connection or session lasts.",
	}

	WarnLeakedSessions = define(Kind{
		Name:   "leaked-sessions",
		Repair: reuseClient,
	})
	reuseClient = &Repair{
		id:    "leaked-sessions",
		steps: only("Reuse one client, or close each on every path."),
		Why:   "A server accepts only so many connections.",
	}

	WarnLeakedNodes = define(Kind{
		Name:   "leaked-nodes",
		Repair: deleteAuxiliaryData,
	})

	WarnLeakedWatches = define(Kind{
		Name:   "leaked-watches",
		Repair: stopListening,
	})

	WarnLeakedConnections = define(Kind{
		Name:   "leaked-connections",
		Repair: reuseClient,
	})

	WarnLeakedGoroutines = define(Kind{
		Name:   "leaked-goroutines",
		Repair: endGoroutines,
	})

	WarnStaleSession = define(Kind{
		Name: "stale-session",
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Confirm the hold with a write, which needs a quorum, and stop if none has succeeded for half a "+
					"session."),
			},
			Why: "A server without a quorum answers reads and pings for syncLimit ticks, so the client sees a live session.",
		},
	})

	WarnUnsignalledLoss = define(Kind{
		Name: "unsignalled-loss",
		Repair: &Repair{
			steps: only("Stop the work when no renewal has succeeded for a lease, counted from when the last successful one " +
				"was sent."),
			Why: "A holder that cannot reach its server is never told that its lease has ended.",
		},
	})

	WarnUnreplicatedHold = define(Kind{
		Name: "unreplicated-hold",
		Repair: &Repair{
			steps: []step{
				on(onRedis, "Confirm each acquire and renewal with WAIT on the same connection."),
			},
			Why: "Redis replicates asynchronously, and a replaced primary goes on taking writes until it learns of the " +
				"failover.",
		},
	})

	WarnNoLockDelay = define(Kind{
		Name: "no-lock-delay",
		Repair: &Repair{
			steps: only("Keep a new grant renewed for one lease before entering. If that is too slow, accept the warning and " +
				"have the resource check a fencing token."),
			Why: "A holder whose key or session has ended early relies on it until its next renewal or its deadline.",
		},
	})

	WarnLeftover = define(Kind{
		Name: "leftover",
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Delete a node on every path out of a call. Watch a predecessor with getData, which sets no "+
					"watch on a missing node."),
				otherwise("Set a key and its TTL in one request."),
			},
			Why: "The server keeps such a key for ever, and a node or a watch for as long as the client stays connected.",
		},
	})

	WarnEndlessRenewal = define(Kind{
		Name: "endless-renewal",
		Repair: &Repair{
			steps: only("Stop the renewer at the release, even in the middle of a renewal, and when the server says that the " +
				"hold is gone."),
			Why: "Each such hold leaves a renewer that loads the server until its process ends.",
		},
	})

	WarnSkippedRelease = define(Kind{
		Name:   "skipped-release",
		Repair: releaseWithOwnTimeout,
	})
	releaseWithOwnTimeout = &Repair{
		id: "skipped-release",
		steps: only("Send the release on every path, with a timeout of its own that the caller's cancellation does not " +
			"end."),
		Why: "Everybody else waits for the rest of the lease.",
	}

	WarnCancelledUnlock = define(Kind{
		Name:   "cancelled-unlock",
		Repair: releaseWithOwnTimeout,
	})

	WarnMissedTimeout = define(Kind{
		Name: "missed-timeout",
		Repair: &Repair{
			steps: only("Compute one deadline at the start of the acquire, on the monotonic clock, and bound each wait by it."),
			Why:   "A timeout that follows the wall clock, or starts again with each wake-up, can last for any time.",
		},
	})

	WarnExpiredGrant = define(Kind{
		Name: "expired-grant",
		Repair: &Repair{
			steps: only("Count the lease from the start of the attempt that succeeded."),
			Why:   "After a long wait, the caller gets a lock that it may not use and that keeps the others out.",
		},
	})

	WarnNeedlessRefusal = define(Kind{
		Name: "needless-refusal",
		Repair: &Repair{
			steps: only("Decide among simultaneous tries in one atomic request, or by an order on which all agree."),
			Why:   "If each backs off on seeing another, the lock stays free and the work is not done.",
		},
	})

	WarnSequenceOverflow = define(Kind{
		Name: "sequence-overflow",
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Order the nodes by their czxid once a sequence number is negative or 2147483647. Or accept the "+
					"warning, and recreate the directory before it has had that many children."),
			},
			Why: "The counter has 32 bits, which last for 248 days at 100 acquires a second.",
		},
	})

	WarnRemovedNode = define(Kind{
		Name: "removed-node",
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Check that each listing has your own node, and create the directory again if a create finds "+
					"none."),
			},
			Why: "Operators and cleanup jobs delete nodes that look unused.",
		},
	})

	WarnUndeclaredError = define(Kind{
		Name: "undeclared-error",
		Repair: &Repair{
			steps: only("If the error means that the lock is taken, report it as a refusal: with an error that Taken accepts " +
				"in Go, and with false in other languages. Otherwise handle it in the acquire."),
			Why: "A caller cannot tell this error from a failure of the server, and gives up where it should try again.",
		},
	})

	WarnLeakedThreads = define(Kind{
		Name:   "leaked-threads",
		Repair: stopBackgroundWork,
	})
	stopBackgroundWork = &Repair{
		id: "leaked-threads",
		steps: only("Stop each thread, task and timer that an acquire starts: at the release, and also when the acquire " +
			"fails."),
		Why: "Each one keeps its memory for as long as the process lives, and may go on running.",
	}

	WarnLeakedTasks = define(Kind{
		Name:   "leaked-tasks",
		Repair: stopBackgroundWork,
	})

	WarnLeakedTimers = define(Kind{
		Name:   "leaked-timers",
		Repair: stopBackgroundWork,
	})

	WarnBlockedEventLoop = define(Kind{
		Name: "blocked-event-loop",
		Repair: &Repair{
			steps: only("Await the asynchronous form of that call, such as asyncio.sleep, or move it to a thread with " +
				"asyncio.to_thread."),
			Why: "While a coroutine blocks, no other task of its process runs, not even one that renews or releases a lock.",
		},
	})

	WarnStoppedWork = define(Kind{
		Name: "stopped-work",
		Repair: &Repair{
			steps: only("Renew the lock while the work runs, or make the lease and the job's timeout longer than the work. " +
				"If the work never takes that long, declare a shorter longest time."),
			Why: "Each attempt is stopped at the same point, so work of that length is never completed.",
		},
	})
)
