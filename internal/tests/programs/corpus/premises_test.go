package corpus

var (
	retryJob     = jobDesign("job-retry-later", (*billing).retryLater, nil)
	namedJob     = jobDesign("job-own-name", (*billing).underOwnName, nil)
	electionLoop = loopDesign("loop-election", (*reaper).compareRanks, 0)
	stubbornLoop = loopDesign("loop-stubborn", (*reaper).neverStepDown, 0)
)

const seenElsewhere = "the row pins a sentence, and another row has the defect"

// premiseRows get another headline or fix than most runs of their defects, since their code is different.
var premiseRows = []row{
	{
		design: sharedTimer, bug: "dies", defect: "lease/unrenewed/stopped", blames: "timerLock.renewAll",
		scenario: clients("lock, work 300ms, unlock, wait 500ms, lock, work 2s, unlock") +
			faults("cut c1-redis for 210ms silent at 80ms") + "heal: 700ms\n",
		says: "Keep renewing after a renewal has failed", missed: seenElsewhere,
	},
	{
		design: sharedTimer, bug: "asks-twice", defect: "stuck/retrying/own-key", blames: "stringLock.write",
		scenario: clients(holds("0s", "10ms")), says: "Stop at the first success",
	},
	{
		design: sharedTimer, bug: "hangs", defect: "stuck/leaked/renewed", blames: "timerLock.renewAll",
		scenario: clients(holds("0s", "1500ms"), holds("100ms", "10ms")) + faults("lose release of c1 silent"),
		says:     "give the release a timeout", missed: seenElsewhere,
	},
	{
		design: retryJob, bug: "sleeps for long", defect: "stuck/idle/no-request",
		scenario: clients("wait 10ms, run 100ms, wait 1s, run 100ms") + repeatedly + faults("down redis for 900ms at start"),
		says:     "declare that time as `Recovery`", missed: seenElsewhere,
	},
	{
		design: namedJob, bug: "number in the name", scenario: duringWork, defect: "overlap/unlocked/other-key",
		blames: "billing.take", says: "Build the lock's name in one place", missed: seenElsewhere,
	},
	{
		design: namedJob, bug: "time in the name", scenario: duringWork, defect: "overlap/unlocked/other-key",
		blames: "billing.take", says: "Leave the date or time out", missed: seenElsewhere,
	},
	{
		design: electionLoop, bug: "compares ages", scenario: twoLoops, defect: "overlap/unlocked/other-key",
		blames: "reaper.compareRanks", says: "each machine has a key of its own", missed: seenElsewhere,
	},
	{
		design: stubbornLoop, bug: "never steps down", scenario: twoLoops + faults("pause c1 for 2s at 300ms"),
		defect: "leader/two/not-owner", blames: "reaper.claim", says: "and went on until the run ended",
		missed: seenElsewhere,
	},
}
