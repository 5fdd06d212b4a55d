package corpus

import (
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

var (
	registeringLock = guarded("registering", picklock.Lock{}, newRegistering)
	signallingLock  = guarded("signalling", picklock.Lock{Renews: true}, newSignalling)
	agingLock       = guarded("aging", picklock.Lock{ZooKeeper: true, Lease: 4 * time.Second}, newAging)

	afterOverflow = "warning: sequence-overflow\nconditions: counter-end\n" +
		clients(holds("0s", "1ms"), holds("2100ms", "500ms"), holds("2200ms", "10ms"))
)

// usedRows are about a lock that has been in use: its handle, its server, and what it leaves there.
var usedRows = []row{
	{
		design: loopDesign("loop-terms", (*reaper).standAgain, 0), bug: "has only one term",
		step: "leader/duty/pause+left-alone", defect: "leader/none/silent", blames: "reaper.claim",
	},
	{
		design: signallingLock, bug: signalsEachLoss, step: "renewer/work/lease-lost+after-loss",
		defect: "overlap/unrenewed/refused", blames: "signalling.renew",
	},
	{
		design: signallingLock, bug: renewsEachHold, step: "renewer/work/rival-works+after-failure",
		defect: "overlap/unrenewed/never-started", blames: "bareLock.try",
	},
	{
		design: port("lateCallback"), bug: "reported", probe: history.ProbeQuery, step: "winner/SETDATA/stop",
		defect: "query/answered/locally", blames: "lateCallback.func1.3",
	},

	{
		design: agingLock, bug: ordersByCreation, warning: scenarios.SequenceOverflow, suite: "sequence-overflow",
		scenario: afterOverflow,
	},
	{
		design: agingLock, bug: recreatesDirectory, warning: scenarios.RemovedNode, suite: "removed-node",
		scenario: "warning: removed-node\n" + inTurn + faults("remove newest on zookeeper at 1900ms"),
	},
	{
		design: port("candidateWithoutNode"), bug: "reported", warning: scenarios.RemovedNode, suite: "removed-node",
		scenario: "warning: removed-node\n" + clients(holds("0s", "1s"), holds("100ms", "1ms")) +
			faults("remove newest on zookeeper at 500ms"),
	},
	{ // A new server shows this bug too, so it is no mere warning.
		design: tickets, bug: "sorts-by-name", label: "old state", defect: "overlap/unchecked/order",
		blames: "ticketQueue.confirm",
		scenario: "warning: removed-node\n" + clients(holds("100ms", "5ms"), holds("0s", "500ms")) +
			faults("remove newest on zookeeper at 1900ms"),
	},

	{design: agingLock, bug: watchesByRead, warning: scenarios.Leftover, step: "waiter/EXISTS/holder-releases"},
	{
		design: registeringLock, bug: registersWithTTL, warning: scenarios.Leftover,
		scenario: clients(holds("0s", "1ms")+", "+holds("1500ms", "1ms"), holds("100ms", "1ms")) +
			faults("crash c1 after request #1 of acquire #2"),
	},
	{
		design: nightlyNodeJob, bug: "returns at an error", warning: scenarios.Leftover,
		scenario: clients("run 10ms and fail"),
	},
	{
		design: port("endlessRenewal"), bug: "reported", warning: scenarios.EndlessRenewal,
		scenario: clients(holds("0s", "900ms"), holds("1s", "1ms")) + faults("evict * on redis at 100ms"),
		says:     "a background task goes on sending requests",
	},
	{
		design: backgroundJob, bug: "never stops its renewer",
		warning: scenarios.EndlessRenewal, scenario: afterWork, says: "more requests for",
	},
	{
		design: backgroundJob, bug: "never stops its renewer", label: "renewal beside the release",
		warning: scenarios.EndlessRenewal, says: "was under way when it released",
		scenario: clients("run 350ms", "wait 1500ms, run 100ms") + faults("delay renewal #1 of c1 by 50ms"),
	},
	{
		design: port("sharedBucket"), bug: "reported", warning: scenarios.SkippedRelease,
		scenario: clients("lock on an, lock on c0, unlock, unlock"),
	},
	{
		design: registeringLock, bug: releaseOutlivesCaller, warning: scenarios.CancelledUnlock,
		scenario: inTurn + faults("cancel caller of c1 in its section"),
	},

	{
		design: registeringLock, bug: monotonicTimeout, warning: scenarios.MissedTimeout, suite: "missed-timeout",
		scenario: clients(holds("0s", "900ms"), "wait 50ms, lock for 100ms, unlock", "wait 50ms, lock for 100ms, unlock") +
			faults("clock c3 step -2s at 100ms"),
	},
	{
		design: port("deadlineBeforeRetries"), bug: "reported", warning: scenarios.ExpiredGrant,
		scenario: clients(holds("0s", "900ms"), holds("10ms", "1ms")) + faults("crash c1 at 100ms"),
	},
	{
		design: port("refusedWinner"), bug: "reported", warning: scenarios.NeedlessRefusal,
		step: "winner/work/same-instant-try",
	},
}

var backgroundJob = jobDesign("job-background", (*billing).renewInBackground, nil)
