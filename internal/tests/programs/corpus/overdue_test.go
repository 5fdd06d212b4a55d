package corpus

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/scenarios"
)

const (
	noDeadline = "overlap/outlived/no-deadline"

	nodeOverdue, javaOverdue = "node/overdue.js", "java/Overdue.java"
	declareStops             = "Then declare `stops`"
	notSought                = "the program is correct"
)

var (
	cutInWork   = pastLease + faults("cut c1-redis for 1900ms silent in section of c1")
	pythonStops = localGuest("python-overdue", "python/overdue.py", "Job")
	nodeStops   = localGuest("node-overdue", nodeOverdue, "jobStops")

	pythonWaits = localGuest("python-routines", "python/routines.py", "Job")
	asyncWaits  = localGuest("python-async-routines", "python/async_routines.py", "Job")
	nodeWaits   = localGuest("node-routines", nodeOverdue, "jobReturns")
	javaWaits   = localGuest("java-routines", javaOverdue, "Returns")
)

// onlySlow is a correct program whose call returns hours after the run.
func onlySlow(d *design, variant string) row {
	return row{design: d, bug: variant, scenario: afterFailedWork, warning: scenarios.HungCall, missed: notSought}
}

// overdueRows are about holders and calls that go on for longer than their own timers allow.
var overdueRows = []row{
	// A holder must stop when its own clock says that the lease is over.
	{design: renewJob, label: "partitioned", scenario: cutInWork, defect: noDeadline, blames: "billing.renewing"},
	{design: stopJob, label: "partitioned", scenario: cutInWork},
	{design: pythonStops, bug: "GoesOn", scenario: cutInWork, defect: noDeadline, blames: "work", says: declareStops},
	{design: pythonStops, bug: "Undeclared", scenario: cutInWork, defect: noDeadline, blames: "work", says: declareStops},
	{design: nodeStops, bug: "jobGoesOn", scenario: cutInWork, defect: noDeadline, blames: "report", says: declareStops},
	{
		design: nodeStops, bug: "jobUndeclared", scenario: cutInWork, defect: noDeadline, blames: "report",
		says: declareStops,
	},
	{
		design: localGuest("java-overdue", javaOverdue, "Overdue"), bug: "GoesOn", scenario: cutInWork,
		defect: noDeadline, blames: "Overdue$GoesOn.work",
	},

	// Its clock does not tell it what a late reply or a pause has cost.
	{
		design: jobDesign("job-whole-lease", (*billing).skip, func(j *picklock.Job) { j.Longest = jobLease * 95 / 100 }),
		label:  "late grant", limitation: "no-loss-signal",
		scenario: clients("run 950ms", "wait 1020ms, run 100ms") +
			faults("delay reply to acquire of c1 by 150ms", "cut c1-redis for 2s silent in section of c1"),
	},
	{
		design: renewJob, label: "partitioned and paused", limitation: "no-loss-signal",
		scenario: pastLease + faults("cut c1-redis for 1900ms silent in section of c1", "pause c1 for 100ms at 500ms"),
	},

	// An open call is judged by the timers that can work for it.
	{
		design: besideRoutines, bug: "hangs", scenario: afterFailedWork, defect: "stuck/open/silent",
		blames: "billing.awaitWorker",
	},
	{design: pythonWaits, bug: "Hangs", scenario: afterFailedWork, defect: "stuck/open/silent", blames: "run"},
	{design: asyncWaits, bug: "Hangs", scenario: afterFailedWork, defect: "stuck/open/silent"},
	{design: nodeWaits, bug: "jobHangs", scenario: afterFailedWork, defect: "stuck/open/silent", blames: "report"},
	{design: javaWaits, bug: "Hangs", scenario: afterFailedWork, defect: "stuck/open/silent", blames: "Overdue.run"},
	onlySlow(besideRoutines, "awaits a worker"),
	onlySlow(pythonWaits, "AwaitsRoutine"),
	onlySlow(pythonWaits, "AwaitsPool"),
	onlySlow(pythonWaits, "AwaitsWorker"),
	onlySlow(asyncWaits, "AwaitsWorker"),
	onlySlow(nodeWaits, "jobAwaitsWorker"),
	onlySlow(javaWaits, "AwaitsPool"),
	onlySlow(javaWaits, "AwaitsWorker"),
}
