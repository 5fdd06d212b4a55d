package corpus

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

func long(j *picklock.Job) { j.Longest = 3 * jobLease }

var (
	skipJob    = jobDesign("job-skip", (*billing).skip, nil)
	guardedJob = jobDesign("job-guarded", (*billing).guarded, nil)
	waitJob    = jobDesign("job-wait", (*billing).wait, nil)
	openJob    = jobDesign("job-open", (*billing).open, func(j *picklock.Job) { j.FailsOpen = true })
	dailyJob   = jobDesign("job-daily", (*billing).daily, func(j *picklock.Job) { j.Every = jobLease })
	markingJob = jobDesign("job-marking", (*billing).marking, func(j *picklock.Job) { j.Every = 6 * jobLease })
	fanOutJob  = jobDesign("job-fan-out", (*billing).fanOut, func(j *picklock.Job) { j.Longest = jobLease / 2 })
	batchJob   = jobDesign("job-batch", (*billing).batch, nil)
	renewJob   = jobDesign("job-renew", (*billing).renew, long)
	stopJob    = jobDesign("job-stop", (*billing).renewAndStop, func(j *picklock.Job) { long(j); j.Stops = true })

	askLoop        = loopDesign("loop-ask", (*reaper).ask, 0)
	trustLoop      = loopDesign("loop-trust", (*reaper).trust, 0)
	supervisedLoop = loopDesign("loop-supervised", (*reaper).exitAtError, jobLease/2)
)

var (
	// duringWork and afterWork have a second machine call the job while the first one works, or long after.
	duringWork = clients("run 600ms", "wait 50ms, run 100ms")
	afterWork  = clients("run 100ms", "wait 800ms, run 100ms")
	// pastLease has it call when the first lease of long work is over.
	pastLease = clients("run 3s", "wait 1600ms, run 100ms")
	// repeatedly goes on for longer than the liveness bound.
	repeatedly = "heal: 1s\nuntil: 8s\n"

	twoLoops = clients("loop", "wait 50ms, loop") + "heal: 3s\nuntil: 10s\n"
)

var jobRows = []row{
	// Work must not run without the lock.
	{
		design: waitJob, bug: "gives up waiting", scenario: duringWork,
		defect: "overlap/unlocked/refused", blames: "billing.take",
	},
	{
		design: skipJob, bug: "error means go", scenario: duringWork + faults("oom redis for 100ms at 20ms"),
		defect: "overlap/unlocked/error", blames: "billing.take",
	},
	{
		design: skipJob, bug: "error means go", label: "timeout", scenario: duringWork + faults("lose acquire of c2 silent"),
		defect: "overlap/unlocked/error", blames: "billing.take",
	},
	{
		design: skipJob, bug: "error means go", label: "alone",
		scenario: clients("run 50ms, wait 200ms, run 50ms") + faults("oom redis for 200ms at 150ms"),
		defect:   "overlap/unlocked/error", blames: "billing.take", violates: checker.GrantExclusivity,
	},
	{
		design: skipJob, bug: "remembers the lock",
		scenario: clients("run 50ms, wait 100ms, run 50ms", "wait 100ms, run 200ms"),
		defect:   "overlap/unlocked/no-request", blames: "billing.skip",
	},
	{
		design: skipJob, bug: "key of the machine", scenario: duringWork,
		defect: "overlap/unlocked/other-key", blames: "billing.take",
	},
	{
		design: skipJob, bug: "does not wait for its work", scenario: duringWork,
		defect: "overlap/unlocked/released", blames: "billing.release",
	},
	{
		design: skipJob, bug: "deletes after a refusal",
		scenario: clients("run 600ms", "wait 50ms, run 100ms, wait 50ms, run 100ms"),
		defect:   "overlap/deleted/skip", blames: "billing.release",
	},
	{
		design: skipJob, bug: "deletes any key",
		scenario: clients("run 100ms", "wait 1100ms, run 600ms", "wait 1400ms, run 100ms") +
			faults("pause c1 for 1200ms in its section"),
		defect: "overlap/deleted/release", blames: "billing.release",
	},
	{
		design: skipJob, bug: "deletes any key", label: "no third machine",
		scenario: clients("run 100ms", "wait 1100ms, run 600ms") + faults("pause c1 for 1200ms in its section"),
		defect:   "overlap/deleted/release", blames: "billing.release",
	},
	{
		design: renewJob, bug: "renews any key",
		scenario: clients("run 1400ms", "wait 1100ms, run 200ms") + faults("pause c1 for 1200ms in its section"),
		defect:   "overlap/overwritten/background", blames: "billing.extend",
	},

	// A call may work often and in parallel, try again, and release in the background.
	{
		design: fanOutJob, bug: "returns at the first error", scenario: clients("run 500ms and fail"),
		defect: "overlap/unlocked/released", blames: "billing.release",
	},
	{design: fanOutJob, scenario: clients("run 400ms and fail", "wait 100ms, run 100ms, wait 1200ms, run 100ms")},

	// Only work that began on a grant is excused.
	{
		design: batchJob, bug: "ignores a failed extension",
		scenario: clients("run 400ms", "wait 1100ms, run 600ms") + faults("pause c1 for 1200ms in its section"),
		defect:   "overlap/unlocked/lost", blames: "billing.batch",
	},
	{
		design: skipJob, label: "paused after its grant",
		scenario:   clients("run 600ms", "wait 1100ms, run 100ms") + faults("pause c1 for 700ms after acquire of c1"),
		limitation: "pause",
	},

	// The lease is no substitute for the longest work.
	{
		design: renewJob, bug: "never renews", scenario: pastLease,
		defect: "overlap/outlived/not-renewed", blames: "billing.take",
	},
	{
		design: renewJob, bug: "renews once", scenario: pastLease,
		defect: "overlap/outlived/renewal-ended", blames: "billing.extend",
	},
	{ // the renewal fails before it is sent
		design: renewJob, bug: "renews until an error", scenario: pastLease + faults("down redis for 20ms at 100ms"),
		defect: "overlap/outlived/renewal-ended", blames: "billing.take",
	},

	// A job that promises to stop is excused by a pause, and not by a partition.
	{
		design: stopJob, bug: "does not stop",
		scenario: pastLease + faults("cut c1-redis for 1900ms silent in section of c1"),
		defect:   "overlap/outlived/not-stopped", blames: "billing.renewing",
	},
	{design: stopJob, scenario: pastLease + faults("pause c1 for 1800ms in its section"), limitation: "pause"},

	// Failing open is excused after an error, and never after a refusal.
	{design: openJob, scenario: duringWork + faults("oom redis for 100ms at 20ms"), limitation: "fails-open"},
	{ // a request for its data is no second attempt
		design:   jobDesign("job-open-writing", (*billing).openWriting, func(j *picklock.Job) { j.FailsOpen = true }),
		scenario: duringWork + faults("lose reply of c2>redis on c2 before SET"), limitation: "fails-open",
	},
	{
		design: openJob, bug: "refusal means go", scenario: duringWork + faults("oom redis for 10ms at 20ms"),
		defect: "overlap/unlocked/refused", blames: "billing.take",
	},

	// The lock must not be left behind, unless the job is to run only once in a period.
	{
		design: skipJob, bug: "returns at an error", scenario: clients("run 100ms and fail", "wait 800ms, run 100ms"),
		defect: "stuck/left/failed-work", blames: "billing.take",
	},
	{
		design: skipJob, bug: "releases with its context", scenario: afterWork + faults("cancel caller of c1 in its section"),
		defect: "stuck/left/cancelled", blames: "billing.take",
	},
	{design: skipJob, bug: "never releases", scenario: afterWork, defect: "stuck/left/returned", blames: "billing.take"},
	{
		design: skipJob, bug: "returns early", scenario: clients("run 50ms, run 50ms", "wait 800ms, run 100ms"),
		defect: "stuck/left/skipped", blames: "billing.take",
	},
	{design: dailyJob, scenario: afterWork},

	// Somebody works again after the faults. One call that hangs is a warning.
	{
		design: skipJob, bug: "expires later",
		scenario: clients("wait 200ms, run 50ms", "run 50ms, wait 400ms, repeat") + repeatedly +
			faults("crash c1 after acquire of c1"),
		defect: "stuck/leaked/no-ttl", blames: "billing.take",
	},
	{
		design: skipJob, bug: "expires later", label: "server clock set back",
		scenario: clients("wait 200ms, run 50ms", "run 50ms, wait 400ms, repeat") + repeatedly +
			faults("crash c1 after acquire of c1", "clock redis step -40s at 500ms"),
		defect: "stuck/leaked/no-ttl", blames: "billing.take",
	},
	{
		design: guardedJob, bug: "stays busy",
		scenario: clients("run 50ms and fail, wait 400ms, repeat", "wait 200ms, run 50ms and fail, repeat") + repeatedly,
		defect:   "stuck/idle/no-request", blames: "billing.release",
	},
	{
		design: markingJob, bug: "marks for good",
		scenario: clients("run 50ms", "wait 400ms, run 50ms, repeat") + "heal: 0s\nuntil: 13s\n",
		defect:   "stuck/idle/marker", blames: "billing.marking",
	},
	{
		design: skipJob, bug: "no timeout",
		scenario: clients("run 50ms", "wait 1500ms, run 50ms") + faults("lose reply to acquire of c1 silent"),
		warning:  scenarios.HungCall,
	},
	{
		design: jobDesign("job-insist", (*billing).insist, nil), bug: "does not know its own key",
		scenario: clients("run 50ms", "wait 1500ms, run 50ms") + faults("lose reply to acquire of c1"),
		warning:  scenarios.SelfBlocking,
	},
}

var loopRows = []row{
	// Somebody does the duty again. A loop that ends stays dead, unless it declares a supervisor.
	{
		design: askLoop, bug: "ends at an error", scenario: twoLoops + faults("down redis for 500ms at 1s"),
		defect: "leader/none/ended", blames: "reaper.claim",
	},
	{design: supervisedLoop, scenario: twoLoops + faults("down redis for 500ms at 1s")},
	{design: supervisedLoop, label: "crash", scenario: twoLoops + faults("crash c1 at 1s", "crash c2 at 1s")},
	{
		design: askLoop, bug: "asks only once", scenario: twoLoops + faults("crash leader silent at 1s"),
		defect: "leader/none/silent", blames: "reaper.claim",
	},
	{
		design: askLoop, bug: "only watches after a refusal", scenario: twoLoops + faults("crash leader silent at 1s"),
		defect: "leader/none/silent", blames: "reaper.ask",
	},
	{
		design: askLoop, bug: "asks rarely", scenario: twoLoops + faults("crash leader silent at 1s"),
		defect: "leader/none/late", blames: "reaper.ask",
	},
	{
		design: trustLoop, bug: "renews after its stop", scenario: twoLoops + faults("cancel caller of leader at 1s"),
		defect: "leader/none/kept", blames: "reaper.claim",
	},

	// Without a fault the leader does not change.
	{
		design: askLoop, bug: "sleeps through its lease", scenario: twoLoops,
		defect: "leader/changed/expired", blames: "reaper.claim",
	},
	{
		design: askLoop, bug: "sleeps through its lease", label: "long after a fault",
		scenario: twoLoops + faults("pause c2 for 10ms at 10ms"),
		defect:   "leader/changed/expired", blames: "reaper.claim", violates: checker.OneLeader,
	},
	{
		design: askLoop, bug: "releases after each duty", scenario: twoLoops,
		defect: "leader/changed/released", blames: "reaper.ask",
	},
	{
		design: askLoop, bug: "overwrites the key", scenario: twoLoops,
		defect: "leader/changed/taken", blames: "reaper.claim",
	},

	// Two machines never take turns, unless the server has ended a lease early. One late duty is no turn.
	{
		design: trustLoop, bug: "leads until it is refused",
		scenario: twoLoops + faults("cut leader-redis for 2400ms silent at 550ms"),
		defect:   "leader/two/not-owner", blames: "reaper.trust.func2",
	},
	{design: askLoop, label: "one late duty", scenario: twoLoops + faults("pause c1 for 1500ms on c1 after EVAL #3")},
	{design: trustLoop, scenario: twoLoops + faults("evict * on redis at 530ms"), limitation: "eviction"},

	// Nothing runs after a stop.
	{
		design: trustLoop, bug: "works after its stop", scenario: twoLoops + faults("cancel caller of leader at 550ms"),
		defect: "leader/stopped/duty", blames: "reaper.trust.func2",
	},
}
