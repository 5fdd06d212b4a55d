package cause

import "github.com/picklock-dev/picklock/checker/history"

// Each of these defects needs a fact that only a job has. What a job does to the keys of others has the names that it
// has for a lock.
var (
	OverlapUnlockedReleased = define(Kind{
		Name:         "overlap/unlocked/released",
		About:        "the job releases the lock before its work has ended",
		needs:        when(has(LetGo), has(Working)),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				on(earlierAttempt, "Use a new token for each attempt, so that the cleanup of a failed one cannot remove the "+
					"next. With a library, turn off its retries and call it again yourself.").fixes(LateCleanup),
				on(sentInVain, "Check whether a failed request leads to the release, as a failed renewal does in some "+
					"libraries. Renew with a request that leaves the [key] alone when it fails, or stop the work before the "+
					"release.").
					fixes(FailedRenewal),
				on(beforeTheWork, "Move the release behind the work. Check for a block, a helper or an async function that "+
					"returns before the work begins.").fixes(EarlyRelease),
				given(afterFault, "Release only after all the work has ended. Wait for the work, and do not let a failed "+
					"renewal or another error release the lock while it runs.").fixes(EarlyRelease),
				otherwise("Release only after all the work has ended: await it, and join its threads first.").fixes(EarlyRelease),
			},
			Why: "Work that was started but not awaited goes on without the lock.",
		},
	})

	OverlapUnlockedLost = define(Kind{
		Name:   "overlap/unlocked/lost",
		About:  "the job begins more work after it has lost the lock",
		needs:  when(has(Unlocked), has(Expired)).or(has(Unlocked), has(Vanished)).or(has(Unlocked), has(SessionExpired)),
		Repair: heedRefusedRenewal,
	})
	heedRefusedRenewal = &Repair{
		id: "overlap/unlocked/lost",
		steps: []step{
			on(onZooKeeper, "Check that your own node still exists before you go on. Once it is gone, [stop]."),
			otherwise("Check the result of each renewal or other request for the lock. Once one shows that the lock is no " +
				"longer yours, or none has succeeded for a lease, [stop]."),
		},
		Why: "A refused renewal means that another client can hold the lock already.",
	}

	OverlapUnlockedRefused = define(Kind{
		Name:         "overlap/unlocked/refused",
		About:        "the work runs although the lock was refused",
		presumes:     refusedWrite,
		plain:        "the work runs without the lock, after a read that found another's",
		needs:        when(has(Replied, refusal), has(Present), has(Unlocked)),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				otherwise("Check the result of the acquire, and return without the work unless it was granted."),
				also(severalServers, "Count a majority of the servers for that."),
			},
			Why: "Many clients report a refusal or a timeout as a false result, and not as an error.",
		},
	})

	OverlapUnlockedError = define(Kind{
		Name:         "overlap/unlocked/error",
		About:        "the work runs without the lock after a request has failed or timed out",
		needs:        when(has(Replied, noAnswer), has(Unlocked)),
		FixedInPlace: true,
		Repair:       workOnlyAfterGrant,
	})
	workOnlyAfterGrant = &Repair{
		id: "overlap/unlocked/error",
		steps: []step{
			otherwise("Begin the work only after an acquire has succeeded, on every path, and wait for its reply. Treat " +
				"an error or a timeout as a refusal."),
			also(isJob|knewItHadNoLock, "If it is meant to run without the lock then, declare {FailsOpen}."),
		},
		Why: "A request that fails says nothing about the lock, which another machine may hold.",
	}

	OverlapUnlockedNoRequest = define(Kind{
		Name:   "overlap/unlocked/no-request",
		About:  "the work runs although no request of the call has left its machine",
		needs:  when(has(Unlocked), has(SentNothing)),
		Repair: workOnlyAfterGrant,
	})

	OverlapUnlockedOtherKey = define(Kind{
		Name:     "overlap/unlocked/other-key",
		About:    "machines lock different keys",
		presumes: separateKeys,
		plain:    "each machine has a key of its own and reads the others, and two go on at once",
		needs:    when(has(OtherKey)),
		Repair: &Repair{
			steps: []step{
				given(membership, "Elect the winner only by values that all machines read alike, or decide by one atomic "+
					"request on a common key."),
				on(nameHasHost, "Leave the host out of the lock's name: all machines must ask for the same one."),
				on(nameHasTime, "Leave the date or time out of the lock's name, or round it to the period."),
				otherwise("Build the lock's name in one place, and only from what the work is about, so that all callers ask " +
					"for the same one."),
				also(isJob|nameHasTime|notPeriodic, "If each period is meant to have its own lock, declare {Every}."),
			},
			Why: "Calls exclude each other only if they ask for the same key.",
		},
	})

	OverlapUnlockedSameProcess = define(Kind{
		Name:  "overlap/unlocked/same-process",
		About: "a call works on the lock of another call of its process",
		needs: when(has(SharedLock)),
		Repair: &Repair{
			steps: only("Give each call its own lock object and token, and keep them in local variables."),
			Why:   "To a re-entrant or shared lock object, two calls of one process look like one owner.",
		},
	})

	OverlapDeletedSkip = define(Kind{
		Name:         "overlap/deleted/skip",
		About:        "a call that does no work deletes the holder's key",
		needs:        when(has(Deleted), has(Skipped)),
		FixedInPlace: true,
		Repair:       releaseOnlyOwn,
	})
	releaseOnlyOwn = &Repair{
		id: "overlap/deleted/skip",
		steps: []step{
			on(onZooKeeper, "Delete only a node that this call has created."),
			on(inScript, "Release only what this call has acquired: make a new random token for each attempt, and compare it "+
				"in the script."),
			otherwise("Do not delete the key in a call that has not acquired it, and release with a script that checks the " +
				"token."),
		},
		Why: "A finally or defer that also covers the refusal deletes the lock of the call that won.",
	}

	OverlapOutlivedNotStopped = define(Kind{
		Name:  "overlap/outlived/not-stopped",
		About: "the job promises to stop, but its work goes on after the lock is lost",
		needs: when(has(Working, stops), has(Expired)).or(has(Working, stops), has(Vanished)).
			or(has(Working, stops), has(SessionExpired)),
		Repair: stopAtDeadline,
	})
	stopAtDeadline = &Repair{
		id: "overlap/outlived/not-stopped",
		steps: []step{
			given(loopBlocked, unblockTheLoop),
			on(onZooKeeper, stopWithTheSession+" "+checkTheDeadline),
			on(errorReply, "Correct the renewal, or handle the error that it gets. If none succeeds for a lease, [stop]."),
			given(endedEarly, "Give a renewal time for its reply, but well below the lease, and send the next one while "+
				"the lease lasts."),
			on(isJob, "Check that a renewer starts, and repeats every third of the lease until the release. Also set a "+
				"timer that does not wait for it, and [stop] before the lease ends.").showing(leftAlone),
			otherwise("Set a timer that does not wait for the renewals, and [stop] before the lease " +
				"ends. " + checkTheDeadline),
		},
		Why: "A holder that cannot reach the server is not told that its lease has ended, so it has to keep the time " +
			"itself.",
	}

	OverlapOutlivedRenewalEnded = define(Kind{
		Name:  "overlap/outlived/renewal-ended",
		About: "the lease runs out during the work, and no renewal reaches the server in time",
		needs: when(has(Replied), has(LeftAlone), has(Expired), has(Working)).
			or(has(Renewed), has(LeftAlone), has(Expired), has(Working)),
		Repair: renewUntilRelease,
	})
	renewUntilRelease = &Repair{
		id: "overlap/outlived/renewal-ended",
		steps: append([]step{
			on(shortTTL, sendTheLease+" "+inRenewalsToo).showing(hasRenewer),
			on(shortTTL, sendTheLease),
			given(renewerEnded, keepRenewing),
			given(earlierFailure, keepRenewing),
			given(renewsInline, "Renew before each piece of the work, or make the TTL longer than the work between two "+
				"renewals."),
		}, byActivity(reconnectToRenew,
			on(requestFailed, keepRenewing),
			otherwise("Keep renewing until the release, also after an error. Start a new renewer for each hold, and do "+
				"not let it end with the acquire."),
			given(renewerHangs, "Let the renewer outlive that error.").besides(),
			also(onRedis|isJob, "If the job has no renewer, add one, or make the TTL and the declared {Lease} much longer "+
				"than all the work of a call."),
		)...),
		Why: "One lost reply is normal. A renewer that ends on it lets the lease run out under a holder that is well.",
	}

	OverlapOutlivedNotRenewed = define(Kind{
		Name:     "overlap/outlived/not-renewed",
		About:    "the work outlasts the lease, and nothing renews it in time",
		presumes: longWork,
		plain:    "the work begins late in the lease, and nothing renews that in time",
		needs: when(has(TTLSet), has(LeftAlone), has(Expired), has(Working)).
			or(has(TTLSet), has(LeftAlone), has(Fault, ofKind(history.FaultFailOver)), has(Working)),
		Repair: &Repair{
			steps: []step{
				on(shortTTL, sendTheLease),
				given(oldVote, "Count the lease from the oldest vote of the majority, and work only if enough of it is left. "+
					"Give back the votes of an attempt that has failed."),
				given(loopBlocked, unblockTheLoop),
				on(renewsTooLate, "Renew every third of the TTL, also while a piece of work runs."),
				on(onRedis|isJob, "If the job has a renewer, check that it starts, that the work does not block it, and "+
					"that it gets as far as its request. Otherwise add one, or make the TTL and the declared {Lease} much "+
					"longer than all the work of a call."),
			},
			Why: "The server frees the lock when its TTL ends, whether or not the work has. Each piece of work takes up to " +
				"the declared longest time.",
		},
	})

	DataStaleLaggingRead = define(Kind{
		Name:  "data/stale/lagging-read",
		About: "a call reads before the write of the call before it is visible",
		needs: when(has(DataRead, lagged)),
		Repair: &Repair{
			steps: only("Read from the primary under the lock, or keep the lock until the write is visible."),
			Why:   "A replica or a search index can still have the old value when the next call gets the lock.",
		},
	})

	DataStaleLostLock = define(Kind{
		Name:  "data/stale/lost-lock",
		About: "a call writes after its lock has ended, and another has changed what it had read",
		needs: when(has(DataWrite, guarded(AfterLoss))),
		Repair: &Repair{
			steps: []step{
				otherwise("Make the write conditional, with a compare-and-swap, a fencing token or an idempotency key."),
				also(onRedis|unfenced, "Or let the lock outlast the whole call, by a longer TTL or by renewals."),
			},
			Why: "A pause can outlast any lease, so only the store can refuse a write that comes too late.",
		},
	})

	DataStaleUnlockedWrite = define(Kind{
		Name:         "data/stale/unlocked-write",
		About:        "a call writes without the lock, while another uses the same data",
		needs:        when(has(DataWrite, guarded(WithoutLock))),
		FixedInPlace: true,
		Repair: &Repair{
			steps: only("Take the lock on every path that writes this data, and finish the write or commit before the " +
				"release."),
			Why: "The next holder reads the old value if the write is still to come.",
		},
	})

	DataStaleUnlockedRead = define(Kind{
		Name:         "data/stale/unlocked-read",
		About:        "a call reads without the lock, and another changes the data before it writes",
		needs:        when(has(DataRead, guarded(WithoutLock))),
		FixedInPlace: true,
		Repair:       readUnderLock,
	})
	readUnderLock = &Repair{
		id:    "data/stale/unlocked-read",
		steps: only("Read the data, or repeat the check, after the lock is acquired, and use only that value."),
		Why: "Another call can run from start to end between a read and the acquire. The lock is then free, and the value " +
			"is out of date.",
	}

	DataStaleRead = define(Kind{
		Name:  "data/stale/read",
		About: "another call changes the data between the read and the write of a call",
		needs: when(has(DataRead), lacks(Worked)),
		Repair: &Repair{
			steps: only("Hold one and the same lock from before the read until after the write, or make them one atomic " +
				"update."),
			Why: "A write that is computed from an outdated read undoes or repeats the other call's.",
		},
	})

	PeriodRepeatedStaleRead = define(Kind{
		Name:   "period/repeated/stale-read",
		About:  "a call reads the period's marker before it has the lock, and not again",
		needs:  when(has(Outdated), has(Worked)).or(has(DataRead), has(Worked)),
		Repair: readUnderLock,
	})

	PeriodRepeatedNotMarked = define(Kind{
		Name:  "period/repeated/not-marked",
		About: "nothing keeps a second call from doing the work of the period",
		needs: when(has(Worked)),
		Repair: &Repair{
			steps: []step{
				on(keyExpired, "Let the [key] that marks the period last until the period ends."),
				otherwise("Mark the period as done before the release, and check the mark under the lock; or keep the lock " +
					"until the period ends."),
			},
			Why: "A lock keeps calls apart, but a machine that starts a moment later finds it free again.",
		},
	})

	PeriodSkippedClaimed = define(Kind{
		Name:  "period/skipped/claimed",
		About: "a call takes the lock for a new period, keeps it, and does no work",
		needs: when(has(Wrote), has(SkippedDue)),
		Repair: &Repair{
			steps: only("Decide and claim in one atomic request, and do the work whenever that request has written the [key]."),
			Why: "The claim of the previous period can end between two requests. The new claim then keeps every other call " +
				"out.",
		},
	})

	PeriodSkippedRefused = define(Kind{
		Name:  "period/skipped/refused",
		About: "each call of a new period returns without doing the work",
		needs: when(has(SkippedDue)),
		Repair: &Repair{
			steps: only("Skip only if the work of the current period is done or under way. If a [key] marks that, put the " +
				"period's number into its name or its value."),
			Why: "A scheduler calls just as the period begins, when what the previous period has left can still be there.",
		},
	})

	StuckLeakedRefreshed = define(Kind{
		Name:   "stuck/leaked/refreshed",
		About:  "a call that is refused renews the key of another, which then does not expire",
		needs:  when(has(Refreshed), has(Stayed)).or(has(Refreshed), has(Unbalanced)),
		Repair: setTTLOnlyOnGrant,
	})
	setTTLOnlyOnGrant = &Repair{
		id: "stuck/leaked/refreshed",
		steps: []step{
			on(inScript, "Let the script set the TTL only if it grants the lock, and never lower another holder's."),
			given(unbalanced, "Set the TTL only if a permit was taken, in one script with the count."),
			on(onRedis, "Set the TTL only if the lock was taken, in the same request: SET key token NX PX ttl."),
		},
		Why: "A refused caller that sets the TTL changes the holder's lease, and callers that keep coming keep a dead " +
			"holder's key alive.",
	}

	StuckIdleMarker = define(Kind{
		Name:  "stuck/idle/marker",
		About: "a key that the job writes after its work keeps later calls from working; see Every",
		needs: when(has(Marked), has(Stayed)),
		Repair: &Repair{
			steps: []step{
				on(isJob|notPeriodic, "If the job is meant to run once in a period, declare that period as {Every}. Otherwise "+
					"delete the marker, or let it expire sooner."),
				otherwise("Let the marker end with its period, or put the period into its name."),
			},
			Why: "Without a declared period, every call is expected to work unless another is working.",
		},
	})

	StuckLeftFailedWork = define(Kind{
		Name:         "stuck/left/failed-work",
		About:        "the job keeps the lock when its work fails",
		needs:        when(has(Stayed), has(WorkEnded, as(history.WorkFailed))),
		FixedInPlace: true,
		Repair: &Repair{
			steps: unlessReleased(
				otherwise("Release in a [finally], so that it also happens when the work fails.").fixes(NoRelease),
				also(isJob|notPeriodic|delaysRetry, "If the [key] is meant to delay the next attempt, declare {Every}."),
			),
			Why: "An error skips the lines after the work, so later calls are refused until the lock expires.",
		},
	})

	StuckLeftCancelled = define(Kind{
		Name:         "stuck/left/cancelled",
		About:        "the job keeps the lock when its work is cancelled",
		needs:        when(has(Stayed), has(WorkEnded)),
		FixedInPlace: true,
		Repair:       releaseDespiteCancel,
	})
	releaseDespiteCancel = &Repair{
		id: "stuck/left/cancelled",
		steps: unlessReleased(
			on(inGo, "Release in a defer, with a context that the cancellation does not end, such as one from "+
				"context.WithoutCancel.").fixes(NoRelease),
			on(inPython, "Release in a finally block, and protect it from the cancellation with asyncio.shield.").
				fixes(NoRelease),
			otherwise("Release in a finally block, in a way that the cancellation does not prevent.").fixes(NoRelease),
		),
		Why: "A client does not send a request whose context has ended, so the lock stays until it expires.",
	}

	StuckLeftSkipped = define(Kind{
		Name:         "stuck/left/skipped",
		About:        "a call that does no work keeps the lock",
		needs:        when(has(Stayed), has(Skipped)),
		FixedInPlace: true,
		Repair:       undoFailedAcquire,
	})
	undoFailedAcquire = &Repair{
		id: "stuck/left/skipped",
		steps: []step{
			on(stillRenewed, stopTheRenewer),
			on(onZooKeeper|requestFailed, "Give the node a unique prefix. After a create has failed, sync, list the "+
				"children, and delete or use the node with that prefix. Repeat these requests until they succeed or the session "+
				"ends."),
			on(onZooKeeper, "Delete your own node on every early return, timeout or error, and repeat a delete that fails."),
			on(requestFailed, "After an acquire has failed or timed out, remove what it can have written, with a request "+
				"that checks your token."),
			otherwise("Remove what the call has written on every early return, timeout or error, also after it has acquired " +
				"the lock."),
		},
		Why: "A request that seems to have failed can have been executed, and what it wrote keeps others out.",
	}

	StuckLeftReturned = define(Kind{
		Name:         "stuck/left/returned",
		About:        "the job keeps the lock after its work",
		needs:        when(has(Stayed), has(CallEnded, ofJob)),
		FixedInPlace: true,
		Repair: &Repair{
			steps: unlessReleased(
				on(inGo|noRelease, releaseOnEveryPath+" Give it a context that has not ended.").fixes(NoRelease),
				otherwise(releaseOnEveryPath).fixes(NoRelease),
				also(isJob|notPeriodic|neverReleases, "If it is meant to stay, as a cooldown or the mark of a period, declare "+
					"that period as {Every}."),
			),
			Why: "A key that is kept refuses later calls although nobody is working.",
		},
	})

	StuckIdleNoRequest = define(Kind{
		Name:   "stuck/idle/no-request",
		About:  "the job is called, and no machine sends a request in time",
		needs:  when(has(SentNothing, ofJob)),
		Repair: resetLocalState,
	})
)
