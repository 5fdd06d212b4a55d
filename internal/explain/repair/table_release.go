package repair

// releaseRepairs are about how the lock is given up.
var releaseRepairs = []Repair{
	{
		"overlap/overwritten/release",
		"Write to the key only in a script that first checks your token, also during the release.",
		"The lease can end before the request arrives, and the key is then the next holder's.",
	},
	{
		"overlap/deleted/release",
		"Store a random token in the lock, and release with one script that deletes the key only if it still has " +
			"that token. On ZooKeeper, delete only a sequential node of your own.",
		"The lease can end before the release arrives, also right after a GET. A plain delete then frees the next " +
			"holder's lock.",
	},
	{
		"overlap/deleted/skip overlap/deleted/clean-up",
		"Release only if this call has acquired the lock, and with a script that checks its token.",
		"A finally or defer that also covers the refusal deletes the lock of the call that won.",
	},
	{
		"overlap/deleted/inner-release",
		"Count the nested acquires, and free the lock only in the release that brings the count to zero.",
		"The outer critical section still relies on the lock after the inner one has ended.",
	},
	{
		"overlap/deleted/background overlap/deleted/renewal",
		"Let timers and renewals delete the key only in a script that checks the token, and stop them at the " +
			"release.",
		"A request from the background can arrive after the lock has passed to another holder.",
	},
	{
		"overlap/unlocked/released",
		"Release only after all the work has ended: await it, and join its threads first.",
		"Work that was started but not awaited goes on without the lock.",
	},
	{
		"stuck/left/failed-work",
		"Release in a finally block or a defer, so that it also happens when the work fails. If the key is meant " +
			"to delay the next attempt, declare {Every}.",
		"An error skips the lines after the work, so later calls are refused until the lock expires.",
	},
	{
		"stuck/left/cancelled cancelled-release",
		"Release in a finally block or a defer, shielded from the cancellation: with context.WithoutCancel in Go, " +
			"or asyncio.shield in Python.",
		"A client does not send a request whose context has ended, so the lock stays until it expires.",
	},
	{
		"stuck/left/returned",
		"Release the lock after the work, on every server, and repeat a release that fails. If the key is meant " +
			"to stay, as a cooldown or the mark of a period, declare that period as {Every}.",
		"A key that is kept refuses later calls although nobody is working.",
	},
	{
		"stuck/idle/marker",
		"If the job is meant to run once in a period, declare that period as {Every}. Otherwise delete the " +
			"marker, or shorten its TTL.",
		"Without a declared period, every call is expected to work unless another is working.",
	},
	{
		"stuck/left/skipped stuck/leaked/abandoned stuck/leaked/lost-reply",
		"Let a refused acquire write nothing, as with NX, and remove your own key or node on every early return, " +
			"timeout or error. After a lost reply, find the node by a unique prefix, after a sync.",
		"A request that seems to have failed can have been executed, and what it wrote keeps others out.",
	},
	{
		"stuck/leaked/release stuck/leaked/permit",
		"Make the release undo all that the acquire wrote, on every server, and report an error if it could not.",
		"Whatever a release leaves still counts as a holder.",
	},
	{
		"stuck/leaked/failed-release unretryable-release",
		"Keep the token or the node's path until the release has succeeded, and repeat a release that fails.",
		"The session or the renewal outlives a failed release, and keeps the lock taken.",
	},
	{
		"stuck/retrying/release",
		"End the release when the key is gone or is another's, and bound its retries.",
		"A lock that has been lost can never be released with success.",
	},
}
