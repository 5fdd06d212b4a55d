package repair

import "github.com/picklock-dev/picklock/checker/explain/cause"

// releaseRepairs are about how the lock is given up.
var releaseRepairs = []Repair{
	{
		"overlap/overwritten/release",
		[]step{
			on(onZooKeeper, "Write only to a node of your own session, also during the release."),
			on(inScript, "Let the script change the key only if it still has your token."),
			otherwise("Write to the key only in a script that first checks your token, also during the release."),
		},
		"The lease can end before the request arrives, and the key is then the next holder's.",
	},
	{
		"overlap/deleted/release",
		[]step{
			on(sentTheirToken, "The release sends the token of the other hold. Give each call its own lock object and "+
				"token, and keep them in local variables."),
			on(onZooKeeper, "Delete only a node that this call has created, and whose name no later holder can have, "+
				"such as a sequential node with a random prefix."),
			on(inScript, "Let the script delete the key only if it still has the token of this hold, and make a new "+
				"random token for each acquire."),
			given(readOtherValue, "The release has read the other hold's value, and deletes the key all the same. Make a "+
				"new random token for each acquire, and compare it and delete the key in one script."),
			on(readFirst|uniqueTokens, "Compare the token and delete the key in one script, and not in two requests."),
			on(uniqueTokens, "Release with one script that deletes the key only if it still has your token, as a "+
				"library's own method does."),
			otherwise("Store a random token in the lock, and release with one script that deletes the key only if it " +
				"still has that token."),
		},
		"The lease can end before the release arrives, also right after a GET. A plain delete then frees the next " +
			"holder's lock.",
	},
	{
		"overlap/deleted/skip overlap/deleted/clean-up",
		[]step{
			on(onZooKeeper, "Delete only a node that this call has created."),
			on(inScript, "Release only what this call has acquired: make a new random token for each attempt, and "+
				"compare it in the script."),
			otherwise("Do not delete the key in a call that has not acquired it, and release with a script that checks " +
				"the token."),
		},
		"A finally or defer that also covers the refusal deletes the lock of the call that won.",
	},
	{
		"overlap/deleted/inner-release",
		[]step{
			on(requestFailed, "Make a release safe to repeat: send the count that is to remain, and not a decrement."),
			otherwise("Count the nested acquires, and free the lock only in the release that brings the count to zero."),
		},
		"The outer critical section still relies on the lock after the inner one has ended.",
	},
	{
		"overlap/deleted/background overlap/deleted/renewal",
		[]step{
			on(onZooKeeper, "Let the cited request delete only a node of its own hold or attempt, or remove it."),
			on(ownLock, "The cited request deletes a key that its own machine still holds. Remove it, or let it check the "+
				"token of the hold that has started it."),
			otherwise("Remove the cited request, or let it compare its own token and delete in one atomic step. If a hold " +
				"has started it, stop it at the release."),
		},
		"A request from the background can arrive after the lock has passed to another holder.",
	},
	{
		"overlap/unlocked/released",
		[]step{
			on(earlierAttempt, "The cleanup of a failed attempt arrives after the next one has won. Use a new token for "+
				"each attempt; with a library, turn off its retries and call it again yourself.").fixes(cause.LateCleanup),
			on(sentInVain, "The lock is released after a request for it has failed; some libraries do that after a "+
				"renewal. Renew with a request that leaves the [key] alone when it fails, or stop the work before the "+
				"release.").
				fixes(cause.FailedRenewal),
			on(beforeTheWork, "Move the release behind the work. It is sent before the work begins, as by a block, a "+
				"helper or an async function that has already returned.").fixes(cause.EarlyRelease),
			given(afterFault, "Release only after all the work has ended. Wait for the work, and do not let a "+
				"failed renewal or another error release the lock while it runs.").fixes(cause.EarlyRelease),
			otherwise("Release only after all the work has ended: await it, and join its threads first.").
				fixes(cause.EarlyRelease),
		},
		"Work that was started but not awaited goes on without the lock.",
	},
	{
		"stuck/left/failed-work",
		unlessReleased(
			otherwise("Release in a [finally], so that it also happens when the work fails.").fixes(cause.NoRelease),
			also(ofJob|notPeriodic|delaysRetry, "If the [key] is meant to delay the next attempt, declare {Every}."),
		),
		"An error skips the lines after the work, so later calls are refused until the lock expires.",
	},
	{
		"stuck/left/cancelled cancelled-release",
		unlessReleased(
			on(inGo, "Release in a defer, with a context that the cancellation does not end, such as one from "+
				"context.WithoutCancel.").fixes(cause.NoRelease),
			on(inPython, "Release in a finally block, and protect it from the cancellation with asyncio.shield.").
				fixes(cause.NoRelease),
			otherwise("Release in a finally block, in a way that the cancellation does not prevent.").
				fixes(cause.NoRelease),
		),
		"A client does not send a request whose context has ended, so the lock stays until it expires.",
	},
	{
		"stuck/left/returned",
		unlessReleased(
			on(inGo|noRelease, releaseOnEveryPath+" Give it a context that has not ended.").fixes(cause.NoRelease),
			otherwise(releaseOnEveryPath).fixes(cause.NoRelease),
			also(ofJob|notPeriodic|neverReleases, "If it is meant to stay, as a cooldown or the mark of a period, "+
				"declare that period as {Every}."),
		),
		"A key that is kept refuses later calls although nobody is working.",
	},
	{
		"stuck/idle/marker",
		[]step{
			on(ofJob|notPeriodic, "If the job is meant to run once in a period, declare that period as {Every}. "+
				"Otherwise delete the marker, or let it expire sooner."),
			otherwise("Let the marker end with its period, or put the period into its name."),
		},
		"Without a declared period, every call is expected to work unless another is working.",
	},
	{
		"stuck/left/skipped stuck/leaked/abandoned stuck/leaked/lost-reply",
		[]step{
			on(stillRenewed, stopTheRenewer),
			on(onZooKeeper|requestFailed, "Give the node a unique prefix. After a create has failed, sync, list the "+
				"children, and delete or use the node with that prefix. Repeat these requests until they succeed or the "+
				"session ends."),
			on(onZooKeeper, "Delete your own node on every early return, timeout or error, and repeat a delete that "+
				"fails."),
			on(requestFailed, "After an acquire has failed or timed out, remove what it can have written, with a "+
				"request that checks your token."),
			otherwise("Remove what the call has written on every early return, timeout or error, also after it has " +
				"acquired the lock."),
		},
		"A request that seems to have failed can have been executed, and what it wrote keeps others out.",
	},
	{
		"stuck/leaked/release stuck/leaked/permit",
		[]step{
			given(lostPermit, "A count cannot tell that a fault has lost a permit. Keep an entry for each holder, "+
				"with an expiry of its own."),
			on(otherToken, matchTheToken),
			on(sentNothing, "The release returns success without having sent a request. Send it on every path, and wait "+
				"for its reply."),
			given(onlyRead, "The release only reads the [key]. Look for an error, an early return or a wrong "+
				"comparison after that read."),
			on(requestFailed, "Repeat a release whose request fails, or return its error."),
			otherwise(undoTheAcquire),
		},
		"Whatever a release leaves still counts as a holder.",
	},
	{
		"stuck/leaked/failed-release unretryable-release",
		[]step{
			on(otherToken, matchTheToken),
			on(onZooKeeper, "Keep the node's path until the release has succeeded, and repeat a release that fails."),
			otherwise("Keep the token until the release has succeeded, and repeat a release that fails."),
		},
		"The session or the renewal outlives a failed release, and keeps the lock taken.",
	},
	{
		"stuck/retrying/release",
		only("End the release when the [key] is gone or is another's, and bound its retries."),
		"A lock that has been lost can never be released with success.",
	},
}

// unlessReleased gives the advice for a missing release only if nothing shows that the call has one.
func unlessReleased(missing ...step) []step {
	return append([]step{
		on(stillRenewed, stopTheRenewer).fixes(cause.StillRenewed),
		on(otherToken, matchTheToken).fixes(cause.WrongToken),
		on(sentInVain|noRelease, "No release is sent: after the work, the call only reads the [key]. Look for an "+
			"error, an early return or a wrong comparison between that read and the release.").fixes(cause.FailedRelease),
		on(sentInVain, correctTheRelease).fixes(cause.FailedRelease),
		on(releasedLate, "The release comes too late. Send it as soon as the work has ended.").fixes(cause.FailedRelease),
		on(partlyReleased, undoTheAcquire).fixes(cause.FailedRelease),
	}, missing...)
}
