package corpus

// trialRows are the ports of the blind trial that the suite finds.
var trialRows = []row{
	{
		design: port("noExpiry"), bug: "reported",
		defect: "stuck/leaked/no-ttl", blames: "noExpiry.func1.1", suite: "cleanup-faults",
	},
	{
		design: port("popThenRecord"), bug: "reported",
		defect: "stuck/leaked/permit", blames: "leased.scriptOn.func1", suite: "cleanup-faults",
	},
	{
		design: port("shortLivedSet"), bug: "reported",
		defect: "overlap/expired/short-ttl", blames: "leased.scriptOn.func1", suite: "acquire-faults",
	},
	{
		design: port("resetByConstructor"), bug: "reported",
		defect: "overlap/deleted/background", blames: "resetByConstructor.func1", suite: "swarm",
	},
	{
		design: port("missingArgument"), bug: "reported",
		defect: "errors/needless/acquire", blames: "leased.undo", suite: "acquire-faults",
	},
	{
		design: port("firstReadersGate"), bug: "reported",
		defect: "stuck/leaked/release", blames: "leased.scriptOn.func1", suite: "stampede-read",
	},
	{
		design: port("leaderAfterLoss"), bug: "reported",
		defect: "overlap/unrenewed/gave-up", blames: "leased.renew.func1", suite: "cut-renewing",
	},
	{
		design: port("fixedDeadline"), bug: "reported",
		defect: "errors/needless/loss-signal", blames: "leased.renew.func1", suite: "acquire-faults",
	},
	{
		design: port("swapAfterRelease"), bug: "reported",
		defect: "overlap/overwritten/acquire", blames: "swapAfterRelease.func1.1", suite: "threads",
	},
	{
		design: port("lateSubscription"), bug: "reported",
		defect: "stuck/asleep/missed-release", blames: "lateSubscription.func1.1", suite: "stampede",
	},
	{
		design: port("countThenJoin"), bug: "reported",
		defect: "overlap/unchecked/limit", blames: "both.func1", suite: "acquire-faults",
	},
	{
		design: port("releaseOnNewObject"), bug: "reported",
		defect: "stuck/leaked/release", blames: "releaseOnNewObject.func1.1", suite: "acquire-faults",
	},
	{
		design: port("watchOnDeletedNode"), bug: "reported",
		defect: "stuck/asleep/missed-release", blames: "watchOnDeletedNode.func1.1", suite: "ensemble-behind",
	},
}
