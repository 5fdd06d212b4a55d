package repair

// generalRepairs are for names without a cause, and for the bug patterns of built-in locks.
var generalRepairs = []Repair{
	{
		"*/pattern/*",
		"Restore the safeguard that this built-in lock lacks; \"picklock list\" shows its repaired designs.",
		"The lock has this bug on purpose, to show the pattern.",
	},
	{
		"overlap/unknown/* leader/unknown/turns leader/unknown/leader-changed",
		"Check that all callers use the same key, that one atomic request takes it, and that they go on only " +
			"while they hold it.",
		"No known cause fits the run. These are the conditions of mutual exclusion.",
	},
	{
		"data/unknown/* period/unknown/*",
		"Put the reads and writes of the counterexample under one lock, and make writes that belong together one " +
			"atomic update.",
		"No outdated read was found, so look for writes that interleave, or for a call that ends between two of " +
			"them.",
	},
	{
		"stuck/unknown/* leader/unknown/*",
		"Check that every key expires, that every path releases, and that every wait has a timeout.",
		"No known cause fits the run. Its counterexample shows what was on the server, and where the calls were " +
			"waiting.",
	},
	{
		"lease/unknown/*",
		"Check that each renewal verifies the owner and sets a full lease, and that a refusal ends the hold.",
		"No known cause fits the run. These are the conditions of a safe renewal.",
	},
	{
		"order/unknown/*",
		"Grant the lock only to the first waiter of a queue on the server. If any order will do, do not declare " +
			"{Fair}.",
		"Without a queue, the client that has just released is the quickest to ask again.",
	},
	{
		"token/unknown/*",
		"Issue one rising token for each hold, in the request that grants the lock.",
		"The resource can refuse a former holder only if the order of the tokens is that of the holds.",
	},
	{
		"errors/unknown/* query/unknown/* code/unknown/*",
		"Compare the result of the cited call with the server's last reply, and handle that reply.",
		"No known cause fits the run, and no fault explains the result.",
	},
}
