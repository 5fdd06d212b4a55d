package corpus

const misleadingLocks = "python/misleading.py"

var (
	misleadingLock = localGuest("python-misleading", misleadingLocks, "Lock")
	misleadingNode = localGuest("node-misleading", "node/misleading.js", "lock")

	lateWinner = clients(holds("0s", "700ms"), holds("20ms", "800ms"), holds("900ms", "5ms"))
)

// headlineRows are bugs that once got the headline or the fix of another bug.
var headlineRows = []row{
	{
		design: localGuest("python-stale-deadline", misleadingLocks, "FreshDeadline"), bug: "StaleDeadline",
		defect: "overlap/expired/old-timestamp", blames: "attempt",
		says: "Compute the stored time anew", scenario: lateWinner,
	},
	{
		design: localGuest("python-silent-release", misleadingLocks, "WithoutTTL"), bug: "SilentRelease",
		defect: "stuck/leaked/release",
		says:   "Send the release on every path", scenario: twoHolds + "until: 20s\n",
	},
	{
		design: misleadingLock, bug: "LateStart", defect: "errors/handle/failed-acquire",
		says:  "does not connect again",
		suite: "late-start",
		scenario: clients("lock, unlock, wait 500ms, repeat") + "heal: 16s\nuntil: 40s\n" +
			faults("down redis for 15s at 100ms", "restart c1 at 200ms"),
	},
	{
		design: misleadingLock, bug: "LateStartWithoutRetries", defect: "errors/handle/failed-acquire",
		says: "does not connect again",
		scenario: clients("lock, unlock, wait 500ms, repeat") + "until: 20s\n" +
			faults("down redis for 1500ms at 100ms", "restart c1 at 200ms"),
	},
	{
		design: misleadingLock, bug: "WrongComparison", defect: "overlap/deleted/release", blames: "unlock",
		says:     "compares the value that it reads",
		scenario: clients("lock, wait 1300ms, unlock", holds("20ms", "900ms"), holds("1400ms", "5ms")),
	},
	{
		design: misleadingLock, bug: "RepairsTTL", defect: "stuck/leaked/revived", blames: "attempt",
		scenario: clients(holds("0s", "100ms"), holds("103ms", "5ms")),
	},

	{
		design: localGuest("node-old-timestamp", "node/misleading.js", "lockStampsAttempt"), bug: "lockStampsCall",
		defect: "overlap/expired/old-timestamp", blames: "<anonymous>",
		scenario: lateWinner,
	},
	{
		design: misleadingNode, bug: "lockMixesUnits", defect: "overlap/overwritten/acquire", blames: "attempt",
		says: "value for expired", scenario: aWaiter,
	},
	{
		design: misleadingNode, bug: "lockComparesBuffer", defect: "stuck/leaked/release", blames: "release",
		says: "a wrong comparison after that read", scenario: twoHolds + "until: 20s\n",
	},
	{
		design: misleadingNode, bug: "lockNeverReconnects", defect: "errors/handle/failed-acquire",
		says:     "does not connect again",
		scenario: clients("lock, unlock, wait 500ms, repeat") + "until: 20s\n" + faults("down redis for 20ms at 100ms"),
	},
	{
		design: misleadingNode, bug: "lockSleepsAnHour", defect: "stuck/asleep/no-retry", blames: "setIfFree",
		says: "with pauses of at most the lease", scenario: aWaiter + "until: 20s\n",
	},
	{
		design: misleadingNode, bug: "lockTouches", defect: "stuck/leaked/revived", blames: "attempt",
		scenario: clients(holds("10ms", "100ms"), holds("113ms", "5ms")),
	},
}
