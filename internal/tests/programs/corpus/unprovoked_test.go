package corpus

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

const pythonUnprovoked = "python/unprovoked.py"

var (
	shareJob    = jobDesign("job-share", (*billing).share, nil)
	receiptJob  = jobDesign("job-receipt", (*billing).awaitReceipt, nil)
	restJob     = jobDesign("job-rest", (*billing).rest, nil)
	hurryJob    = jobDesign("job-hurry", (*billing).hurry, nil)
	shieldedJob = jobDesign("job-shielded", (*billing).shielded, nil)

	unprovokedJob  = localGuest("python-unprovoked-job", pythonUnprovoked, "Job")
	unprovokedLock = localGuest("python-unprovoked-lock", pythonUnprovoked, "Lock")
	unprovokedJava = localGuest("java-unprovoked", "java/Unprovoked.java", "Unprovoked")

	afterFailedWork = clients("run 200ms and fail", "wait 50ms, run 50ms") + "heal: 0s\nuntil: 3s\n"
)

func openCall(class string) *design {
	return localGuest("python-open-"+class, "python/open_calls.py", class)
}

// unprovokedRows are about calls that go wrong although nothing else does.
var unprovokedRows = []row{
	// A call never returns.
	{
		design: shareJob, bug: "polls for ever", scenario: afterFailedWork,
		defect: "stuck/open/polling", blames: "billing.awaitAnnouncement",
	},
	{
		design: shareJob, bug: "blocks for ever", scenario: afterFailedWork,
		defect: "stuck/open/silent", blames: "billing.awaitAnnouncement",
	},
	{
		design: unprovokedLock, bug: "AwaitsNobody", defect: "stuck/open/silent", blames: "unlock",
		scenario: clients(holds("100ms", "5ms"), "wait 1s") + "heal: 0s\nuntil: 3s\n",
	},
	{design: restJob, label: "a call that sleeps beyond the run", scenario: afterFailedWork},
	{ // no machine is left that could be called again
		design: receiptJob, bug: "polls for a day", missed: notSought, warning: scenarios.HungCall,
		scenario: clients("run 200ms and fail", "wait 500ms, run 200ms and fail") + "heal: 0s\nuntil: 8s\n",
	},
	{
		design: receiptJob, bug: "waits for its lock again", scenario: afterFailedWork,
		defect: "stuck/open/polling", blames: "billing.awaitReceipt",
	},
	{
		design: receiptJob, bug: "waits for a second lock", scenario: afterFailedWork,
		defect: "stuck/open/polling", blames: "billing.awaitReceipt",
	},
	{
		design: receiptJob, bug: "waits for a lock in the store", scenario: afterFailedWork,
		defect: "stuck/open/silent", blames: "billing.awaitReceipt",
	},
	{
		design: receiptJob, bug: "waits for its own process", scenario: afterFailedWork,
		defect: "stuck/open/silent", blames: "billing.awaitReceipt",
	},
	{
		design: receiptBesideRoutine, bug: "waits beside a routine", scenario: afterFailedWork,
		defect: "stuck/open/silent", blames: "billing.awaitReceipt",
	},
	{design: openCall("Job"), scenario: afterFailedWork, warning: scenarios.HungCall},
	{design: openCall("SleepsBesideHeartbeat"), scenario: afterFailedWork, warning: scenarios.HungCall},
	{design: openCall("PollsForFiveMinutes"), scenario: afterFailedWork, warning: scenarios.HungCall},
	{
		design: openCall("Job"), bug: "HangsBesideSleeper", defect: "stuck/open/silent", blames: "rest",
		scenario: clients("run 200ms and fail", "wait 1s, run 200ms and fail", "wait 2s, run 50ms") +
			"heal: 0s\nuntil: 3s\n",
	},
	{design: openCall("BlocksForAnHour"), scenario: afterFailedWork, warning: scenarios.HungCall},

	// It ends in a programming error that its own code has not raised.
	{
		design: shieldedJob, bug: "writes to a nil map", scenario: duringWork, defect: "code/panic/other",
		violates: checker.LockCode,
	},
	{
		design: unprovokedJob, bug: "MisusesWhenRefused", scenario: duringWork, defect: "code/panic/other", blames: "note",
		says: "Correct the code at the cited line",
	},
	{
		design:   localGuest("python-misuse-after-fault", pythonUnprovoked, "MisusesAfterFault"),
		scenario: duringWork + faults("oom redis for 100ms at 20ms"),
	},
	{
		design: localGuest("node-unprovoked", "node/unprovoked.js", "job"), bug: "jobMisuses", scenario: duringWork,
		defect: "code/panic/other", blames: "prepareSkip",
	},
	{
		design: unprovokedJava, bug: "Misuses", scenario: duringWork, defect: "code/panic/other",
		blames: "Unprovoked.noteRefusal",
	},

	// It stops its own work, or fails in a race for the lock.
	{design: hurryJob, bug: "allows too little time", scenario: duringWork, warning: scenarios.StoppedWork},
	{design: hurryJob, label: "a timeout of the longest time", scenario: clients("run 700ms", "wait 50ms, run 100ms")},
	{design: hurryJob, label: "a timeout that fires as it resumes", step: "winner/SET/pause", limitation: "pause"},
	{
		design: localGuest("python-races", pythonUnprovoked, "ExpectsRaces"), bug: "Races",
		step: "winner/CREATE/rival-works", warning: scenarios.InterleavingError,
	},

	// It fails for ever after one fault.
	{
		design: unprovokedJava, bug: "KeepsClient", step: "winner/CREATE/pause-before", defect: "stuck/idle/no-request",
		blames: "Unprovoked.run", says: "Create a new ZooKeeper client",
	},
	{
		design: unprovokedLock, bug: "KeepsToken", defect: "errors/handle/failed-release", blames: "unlock",
		scenario: clients("lock, work 50ms, unlock, wait 300ms, repeat", "wait 1s") + "heal: 1s\nuntil: 5s\n" +
			faults("lose reply to release of c1"),
	},
}
