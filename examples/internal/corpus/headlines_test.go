package corpus

const misleadingLocks = "python/misleading.py"

// headlineRows are bugs that once got the headline or the fix of another bug.
var headlineRows = []row{
	{
		design: localGuest("python-stale-deadline", misleadingLocks, "FreshDeadline"), bug: "StaleDeadline",
		defect: "overlap/expired/old-timestamp", blames: "attempt", was: "overlap/overwritten/getset",
		says:     "Compute the stored time anew",
		scenario: clients(holds("0s", "700ms"), holds("20ms", "800ms"), holds("900ms", "5ms")),
	},
}
