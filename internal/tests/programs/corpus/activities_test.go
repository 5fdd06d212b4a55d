package corpus

import "github.com/picklock-dev/picklock/scenarios"

const pythonActivities = "python/activities.py"

var (
	activityLock      = localGuest("python-activities", pythonActivities, "Lock")
	activitySemaphore = localGuest("python-activities-semaphore", pythonActivities, "Semaphore")
	activityNode      = localGuest("node-activities", "node/activities.js", "lock")
	activityJava      = &design{name: "java-activities", guest: &guestFile{path: "java/Activities.java", twin: "Activities"}}

	longWait     = clients(holds("0s", "500ms"), holds("20ms", "5ms")) + "until: 60s\n"
	thirdOfTwo   = clients(holds("0s", "800ms"), holds("20ms", "800ms"), holds("100ms", "50ms"))
	workAndRival = clients("run 2500ms", "wait 1500ms, run 10ms")
)

// activityRows have each thing that a client can be doing while it gets nowhere.
var activityRows = []row{
	// It hangs in a request.
	{
		design: activityNode, bug: "lockWithoutTimeout", defect: "stuck/asleep/no-reply", blames: "Object.lock",
		says:     "Give the client a timeout",
		scenario: longWait + "replicas: 1\n" + faults("crash redis silent at 200ms", "fail over redis at 300ms"),
	},

	// Its calls fail without a request.
	{
		design: activityJava, bug: "KeepsClosedSocket", defect: "stuck/asleep/no-connection", blames: "Activities.lock",
		says:     "Do not retry on the old one",
		scenario: longWait + faults("lose reply of c2>redis on c2 before SET"),
	},
	{
		design: activityLock, bug: "OneShot", defect: "errors/needless/acquire",
		scenario: clients(holds("100ms", "5ms"), "wait 1s") + faults("crash c2 at 10ms"),
	},

	// It is refused.
	{
		design: activityLock, bug: "OwnTimeout", warning: scenarios.UndeclaredError,
		scenario: clients(holds("5s", "900ms"), "wait 5100ms, lock, unlock, lock, unlock, lock, unlock") + "until: 7s\n" +
			faults("pause c1 for 1ms at 10ms"),
	},
	{
		design: activityNode, bug: "lockRenewsWhenRefused", defect: "stuck/leaked/refreshed", blames: "Object.lock",
		scenario: aWaiter + "until: 10s\n" + faults("crash c1 before release"),
	},
	{
		design: localGuest("python-counter", pythonActivities, "Counter"), bug: "RefusalRenews",
		defect: "stuck/leaked/refreshed", blames: "attempt", says: "only if it grants",
		suite: "crash", scenario: thirdOfTwo + "until: 10s\n" + faults("crash c1 at 200ms", "crash c2 at 200ms"),
	},
	{
		design: localGuest("python-nested", pythonActivities, "Nested"), bug: "ParentExists",
		defect: "errors/needless/acquire", blames: "make_parent",
		says: "a parent node exists", scenario: clients(holds("0s", "5ms"), holds("0s", "5ms")),
	},

	// It waits in silence.
	{
		design: activityJava, bug: "AwaitsLocalRelease", defect: "stuck/asleep/no-retry", blames: "Activities.lock",
		says: "Keep trying in a loop", scenario: longWait,
	},

	// It never runs.
	{
		design: localGuest("python-starved", pythonActivities, "Job"), bug: "BlocksLoop",
		defect: "overlap/outlived/not-renewed", blames: "export", says: "event loop is blocked", scenario: workAndRival,
	},
	{
		design: localGuest("node-starved", "node/starved.js", "job"), bug: "jobSpins",
		defect: "overlap/outlived/not-renewed", blames: "spin", says: "event loop is blocked", scenario: workAndRival,
	},

	// A semaphore has the causes of a mutex.
	{
		design: activitySemaphore, bug: "FailsOpen", defect: "overlap/unchecked/no-write", blames: "attempt",
		says: "Return the error", step: "waiter/TIME/lost-reply",
	},
	{
		design: activitySemaphore, bug: "FailsOpen", label: "after its write", defect: "overlap/unchecked/limit",
		blames: "attempt", says: "Return the error", step: "waiter/MULTI+EXEC/lost-reply",
	},
	{
		design: activitySemaphore, bug: "FailsOpen", label: "after its withdrawal", defect: "overlap/unchecked/no-write",
		blames: "unlock", says: "Return the error", step: "waiter/ZREM/lost-reply",
	},
	{
		design: activitySemaphore, bug: "Miscounts", defect: "overlap/unchecked/limit", blames: "attempt",
		says: "the transaction's reply", scenario: thirdOfTwo,
	},

	{
		design: localGuest("node-library-line", "node/library_line.js", "job"), bug: "jobKeepsLock",
		defect: "stuck/left/failed-work", blames: "invoice", step: "failing/undisturbed",
	},
}
