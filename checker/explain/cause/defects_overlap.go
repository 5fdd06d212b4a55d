package cause

import "github.com/picklock-dev/picklock/checker/explain/ledger"

// In these defects, a client enters out of turn, or harms the data of a holder.
var (
	OverlapUncheckedOwnNode = define(Kind{
		Name:  "overlap/unchecked/own-node",
		About: "an acquire succeeds although its own node is gone",
		needs: when(has(Unnoticed)),
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Check that your own node is in the listing, and start again if it is not."),
			},
			Why: "A node ends with its session. A waiter without a node has no predecessor either, and looks like the winner.",
		},
	})

	OverlapIdentityShared = define(Kind{
		Name:      "overlap/identity/shared",
		About:     "two clients or threads use one owner token",
		aboutWork: "two calls use one owner token",
		needs:     when(has(SameToken)),
		Repair:    useUniqueTokens,
	})
	useUniqueTokens = &Repair{
		id: "overlap/identity/shared",
		steps: []step{
			on(sharedInProcess, "Give each call or thread its own lock object and token, and keep them in local variables."),
			otherwise("Make a new random token for each acquire, and keep it with that call or hold."),
		},
		Why: "An owner check cannot tell two holds apart if they have the same token. Host names, process IDs and " +
			"counters repeat.",
	}

	OverlapIdentityReused = define(Kind{
		Name:      "overlap/identity/reused",
		About:     "a client reuses its owner token, so a late request matches its next hold",
		aboutWork: "a client reuses its owner token, so a late request matches its next lock",
		needs:     when(has(ReusedToken)),
		Repair:    useUniqueTokens,
	})

	OverlapDeletedRelease = define(Kind{
		Name:         "overlap/deleted/release",
		About:        "a release deletes the key of another hold",
		aboutWork:    "a release deletes another call's lock",
		needs:        when(has(Deleted, by(ledger.Release))),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				on(sentTheirToken, "Give each call its own lock object and token, and keep them in local variables."),
				on(onZooKeeper, "Delete only a node that this call has created, and whose name no later holder can have, such "+
					"as a sequential node with a random prefix."),
				on(inScript, "Let the script delete the key only if it still has the token of this hold, and make a new random "+
					"token for each acquire."),
				given(readOtherValue, "Check how the release compares the value that it reads. Make a new random token for "+
					"each acquire, and compare it and delete the key in one script."),
				on(readFirst|uniqueTokens, "Compare the token and delete the key in one script, and not in two requests."),
				on(uniqueTokens, "Release with one script that deletes the key only if it still has your token, as a library's "+
					"own method does."),
				otherwise("Store a random token in the lock, and release with one script that deletes the key only if it still " +
					"has that token."),
			},
			Why: "The lease can end before the release arrives, also right after a GET. A plain delete then frees the next " +
				"holder's lock.",
		},
	})

	OverlapDeletedInnerRelease = define(Kind{
		Name:         "overlap/deleted/inner-release",
		About:        "an inner or repeated release frees the lock",
		needs:        when(has(Deleted, by(ledger.InnerRelease))),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				on(requestFailed, "Make a release safe to repeat: send the count that is to remain, and not a decrement."),
				otherwise("Count the nested acquires, and free the lock only in the release that brings the count to zero."),
			},
			Why: "The outer critical section still relies on the lock after the inner one has ended.",
		},
	})

	OverlapDeletedCleanUp = define(Kind{
		Name:         "overlap/deleted/clean-up",
		About:        "the cleanup of a failed attempt deletes a holder's key",
		aboutWork:    "the cleanup of a failed attempt deletes another call's lock",
		needs:        when(has(Deleted, by(ledger.CleanUp))),
		FixedInPlace: true,
		Repair:       releaseOnlyOwn,
	})

	OverlapDeletedAcquire = define(Kind{
		Name:         "overlap/deleted/acquire",
		About:        "an acquire deletes a holder's key",
		aboutWork:    "an acquire deletes another call's lock",
		needs:        when(has(Deleted, by(ledger.Acquire)), lacks(Delayed)),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Do not delete another client's node, which ends with its session if it is ephemeral."),
				on(inScript, "Let the script remove a holder only after its whole lease has passed on the server's clock."),
				on(hasTTL, "Do not delete a lock that you have not acquired, and let its TTL free it if its holder has died."),
				otherwise("Do not delete another's lock: give it a TTL and let the server expire it, or test and replace it in " +
					"one script."),
			},
			Why: "Between the test and the delete, a rival can replace the stale key by its own.",
		},
	})

	OverlapDeletedRenewal = define(Kind{
		Name:         "overlap/deleted/renewal",
		About:        "a renewal or Extend deletes a holder's key",
		aboutWork:    "a renewal deletes another call's lock",
		needs:        when(has(Deleted, by(ledger.Renewal))),
		FixedInPlace: true,
		Repair:       checkOwnerInBackground,
	})

	OverlapDeletedBackground = define(Kind{
		Name:         "overlap/deleted/background",
		About:        "a request that no call waits for deletes a holder's key",
		aboutWork:    "a request that no call waits for deletes another call's lock",
		needs:        when(has(Deleted, by(ledger.Background))),
		FixedInPlace: true,
		Repair:       checkOwnerInBackground,
	})
	checkOwnerInBackground = &Repair{
		id: "overlap/deleted/background",
		steps: []step{
			on(onZooKeeper, "Let the cited request delete only a node of its own hold or attempt, or remove it."),
			on(ownLock, "Remove the cited request, or let it check the token of the hold that has started it."),
			otherwise("Remove the cited request, or let it compare its own token and delete in one atomic step. If a hold " +
				"has started it, stop it at the release."),
		},
		Why: "A request from the background can arrive after the lock has passed to another holder.",
	}

	OverlapOverwrittenRenewal = define(Kind{
		Name:         "overlap/overwritten/renewal",
		About:        "a former holder's renewal or Extend writes to the next holder's key",
		aboutWork:    "a renewal writes to another call's lock",
		needs:        when(has(Changed, by(ledger.Renewal))),
		FixedInPlace: true,
		Repair:       checkOwnerInRenewal,
	})
	checkOwnerInRenewal = &Repair{
		id: "overlap/overwritten/renewal",
		steps: []step{
			on(onZooKeeper, "Write only to a node of your own session, and treat a missing one as the loss of the lock."),
			on(wasRefused, "Check the renewal's reply, and treat a refusal as the loss of the lock."),
			on(noRenewalCited, "When no renewal has succeeded for a lease, [stop]."),
			on(recreated, "Do not create the key again in a renewal. Treat a missing key as the loss of the lock."),
			on(inScript, "Let the script change the key only if it still has your token, and treat any other result as the "+
				"loss of the lock. "+lostWithoutReply),
			given(byReentry, "Check the owner and re-acquire in one script, and treat any other result as the loss of the "+
				"lock."),
			given(inBackground, "Let the cited request write only in a script that checks its own token, or remove it. If a "+
				"hold has started it, stop it when that hold ends."),
			otherwise("Renew with one script that sets the TTL only if the key still has your token, as a library's own " +
				"method does. Treat any other result as the loss of the lock. " + lostWithoutReply),
		},
		Why: "After a pause the key can be another's. A plain EXPIRE or SET succeeds on it, and hides the loss.",
	}

	OverlapOverwrittenGetSet = define(Kind{
		Name:         "overlap/overwritten/getset",
		About:        "the GETSET of a race's loser replaces the winner's value",
		needs:        when(has(Changed, by(ledger.Acquire), getSet), has(LostRace)),
		FixedInPlace: true,
		Repair:       takeAtomically,
	})

	OverlapOverwrittenAcquire = define(Kind{
		Name:         "overlap/overwritten/acquire",
		About:        "an acquire writes to a holder's key",
		aboutWork:    "an acquire writes to another call's lock",
		needs:        when(has(Changed, by(ledger.Acquire))),
		FixedInPlace: true,
		Repair:       takeAtomically,
	})
	takeAtomically = &Repair{
		id: "overlap/overwritten/acquire",
		steps: []step{
			given(wonInVain, "Test the expiry and take over in one script, and return success if that has written."),
			on(setOnlyTTL, "Set the TTL only if the lock was taken, in the same request: SET key token NX PX ttl."),
			given(readOtherValue, "If the acquire takes the holder's value for expired, check the time that an attempt "+
				"stores and how it is compared. Or let the server end the lock."),
			on(afterRefusal, "Do not write to the [key] after the acquire was refused. Skip the work or try again, and let a "+
				"dead holder's lock expire."),
			on(onZooKeeper, "Take the lock by creating an ephemeral node, which fails if it exists, and do not write to "+
				"another's node."),
			on(inScript, "Let the script refuse, and write nothing, while the key is another's."),
			otherwise("Test and take the lock in one atomic request that leaves a held key alone, such as SET key token NX " +
				"PX ttl, or one script."),
			also(isLoop|onRedis, "Renew with a script that compares the token first."),
		},
		Why: "A rival can get in between a test and a write. Both then find the lock free, and the later write replaces " +
			"the earlier.",
	}

	OverlapOverwrittenReentry = define(Kind{
		Name:         "overlap/overwritten/reentry",
		About:        "a former holder's re-acquire writes to the next holder's key",
		needs:        when(has(Changed, by(ledger.Reentry))),
		FixedInPlace: true,
		Repair:       checkOwnerInRenewal,
	})

	OverlapOverwrittenRelease = define(Kind{
		Name:         "overlap/overwritten/release",
		About:        "a release or cleanup writes to the key of another hold",
		aboutWork:    "a request after a piece of work writes to another call's lock",
		needs:        when(has(Changed, by(ledger.Release, ledger.CleanUp))),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Write only to a node of your own session, also during the release."),
				on(inScript, "Let the script change the key only if it still has your token."),
				given(workFollows, "Renew between the pieces of work with one script that sets the TTL only if the key still "+
					"has your token, and stop if it has not."),
				otherwise("Write to the key only in a script that first checks your token, whether it renews or releases " +
					"the lock."),
			},
			Why: "The lease can end before the request arrives, and the key is then the next holder's.",
		},
	})

	OverlapOverwrittenBackground = define(Kind{
		Name:         "overlap/overwritten/background",
		About:        "a request that no call waits for writes to a holder's key",
		aboutWork:    "a request that no call waits for writes to another call's lock",
		needs:        when(has(Changed, by(ledger.Background))),
		FixedInPlace: true,
		Repair:       checkOwnerInRenewal,
	})

	OverlapUncheckedNoWrite = define(Kind{
		Name:  "overlap/unchecked/no-write",
		About: "an acquire succeeds without leaving new data on the server",
		needs: when(has(WroteNothing)),
		Repair: &Repair{
			steps: []step{
				on(requestFailed, returnTheError).fixes(IgnoredReply),
				on(sentNothing, "Return success without a request only to the thread that holds the lock, and only while its "+
					"hold is valid.").fixes(NoRequest),
				otherwise("Return success only after a write that keeps rivals out. Check its reply, and make the token or the " +
					"time that it stores anew for each write.").fixes(IgnoredReply),
			},
			Why: "Nothing on the server keeps a rival out of a hold that wrote nothing.",
		},
	})

	OverlapUncheckedMinority = define(Kind{
		Name:  "overlap/unchecked/minority",
		About: "an acquire succeeds without a majority of the servers",
		needs: when(has(WroteToFew)),
		Repair: &Repair{
			steps: only("Return success only if more than half of the servers have granted the lock; an error is no grant."),
			Why:   "Two clients can each have a minority of the servers, but not a majority.",
		},
	})

	OverlapUncheckedWakeUp = define(Kind{
		Name:   "overlap/unchecked/wake-up",
		About:  "a waiter stops waiting and succeeds without listing the queue again",
		needs:  when(has(Acquired), has(Present), has(Watched)),
		Repair: listQueueAgain,
	})

	OverlapUncheckedOrder = define(Kind{
		Name:   "overlap/unchecked/order",
		About:  "an acquire succeeds although an older node is ahead of it",
		needs:  when(has(Acquired), has(Present, ofMutex)),
		Repair: listQueueAgain,
	})
	listQueueAgain = &Repair{
		id: "overlap/unchecked/order",
		steps: []step{
			on(onZooKeeper|isLock, "Succeed only when a new listing, sorted by sequence number alone, shows your node first. "+
				"List again after every watch event, missing predecessor or error, and fail on a timeout."),
			on(onZooKeeper, "Go on only if the acquire has succeeded, and not after an error or a timeout. Let it succeed "+
				"only when a new listing, sorted by sequence number alone, shows your node first."),
		},
		Why: "A predecessor can disappear because it gave up, while an older node still holds the lock.",
	}

	OverlapUncheckedLimit = define(Kind{
		Name:  "overlap/unchecked/limit",
		About: "an acquire succeeds although conflicting holders are on the server",
		needs: when(has(Acquired), has(Present)),
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Count the conflicting nodes with a lower sequence number, and succeed only if there are fewer "+
					"than the limit."),
				on(requestFailed, returnTheError),
				given(inTransaction, "Correct the test of the transaction's reply: it must count every conflicting holder, and "+
					"refuse at the limit."),
				on(inScript, "Correct the test in the script: it must count every conflicting holder, and refuse at the limit."),
				otherwise("Count the holders and add the new one in one atomic step, and succeed only if there were fewer than " +
					"the limit."),
			},
			Why: "An acquire that miscounts, or counts before a rival is added, admits one holder too many.",
		},
	})
)
