package corpus

import (
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func ownGuest(name, path, twin string) *design {
	return &design{name: name, guest: &guestFile{path: path, twin: twin, libraries: true}}
}

var (
	limitedWait = guarded("limited-wait", mutexOnly, newLimitedWait, declaredRefusal, timerIsStopped)
	dueTimeJob  = jobDesign("job-due-time", (*billing).swapDueTime, func(j *picklock.Job) { j.Every = jobLease })

	pythonMinutely = ownGuest("python-minutely", "python/skipped_period.py", "Repaired")
	nodeHourly     = ownGuest("node-hourly", "node/hourly.js", "jobRepaired")
	pythonUntidy   = ownGuest("python-untidy", "python/untidy.py", "Lock")
	nodeUntidy     = ownGuest("node-untidy", "node/untidy.js", "lock")
	javaUntidy     = &design{name: "java-untidy", guest: &guestFile{path: "java/Untidy.java", twin: "Untidy"}}

	// behindLongHold has an acquire without a limit, a timed one and a try.
	behindLongHold = clients(holds("0s", "900ms"), holds("10ms", "1ms"),
		"wait 10ms, lock for 120ms, unlock, try, unlock")
)

// faultlessRows have bugs that need no fault, and lead to neither an overlap nor a stuck lock.
var faultlessRows = []row{
	{
		design: pythonMinutely, bug: "Job", step: "new-period/GET/slow-request",
		defect: "period/skipped/claimed", blames: "run",
	},
	{
		design: dueTimeJob, bug: missingKeyIsLoss, step: "new-period/EVAL/slow-request",
		defect: "period/skipped/claimed", blames: "billing.swapDueTime",
	},
	{
		design: nodeHourly, bug: "job", scenario: "midnight: 10m\nuntil: 11m\n" + clients("run 1s", "wait 10m, run 1s"),
		defect: "period/skipped/refused", blames: "report", suite: "job-steps",
	},
	// Its period begins when its key expires, so it may refuse a call just before that.
	{design: dailyJob, label: "a punctual call", step: "new-period-all-machines/undisturbed"},
	{
		design: nightlyJob, label: "still running",
		scenario: "midnight: 100ms\n" + clients("run 300ms", "wait 110ms, run 10ms"),
	},

	{
		design: limitedWait, bug: declaredRefusal, warning: scenarios.UndeclaredError,
		scenario: behindLongHold,
	},
	{
		design: nodeUntidy, bug: "lockThrows", warning: scenarios.UndeclaredError,
		suite: "contention", scenario: behindLongHold, seed: 2,
	},

	{
		design: limitedWait, bug: timerIsStopped, warning: scenarios.LeakedTimers,
		suite: "contention", scenario: inTurn,
	},
	{
		design: pythonUntidy, bug: "TaskPerHold", warning: scenarios.LeakedTasks,
		suite: "contention", scenario: inTurn,
	},
	{
		design: pythonUntidy, bug: "TimerPerHold", warning: scenarios.LeakedTimers,
		suite: "contention", scenario: inTurn, slow: true,
	},
	{
		design: pythonUntidy, bug: "ThreadPerHold", warning: scenarios.LeakedThreads,
		suite: "contention", scenario: inTurn, slow: true,
	},
	{
		design: nodeUntidy, bug: "lockIntervalPerHold", warning: scenarios.LeakedTimers,
		suite: "contention", scenario: inTurn,
	},
	{
		design: javaUntidy, bug: "ExecutorPerHold", warning: scenarios.LeakedThreads,
		suite: "contention", scenario: inTurn,
	},
	{
		design: javaUntidy, bug: "FuturePerHold", warning: scenarios.LeakedTimers,
		suite: "contention", scenario: inTurn, slow: true,
	},
	{
		design: javaUntidy, bug: "TimerTaskPerHold", warning: scenarios.LeakedTimers,
		suite: "contention", scenario: inTurn, slow: true,
	},
}

func TestEachKindOfErrorIsQuotedOnce(t *testing.T) {
	chosen := func(r row) bool { return r.design == limitedWait && r.bug == declaredRefusal }
	forSomeRows(t, chosen, func(t *testing.T, r row, w *worker) {
		for bug, want := range map[string]int{r.bug: 1, "": 0} {
			l := w.lock(t, r, bug)
			setup, err := r.setup(l)
			if err != nil {
				t.Fatal(err)
			}
			c := campaign.Campaign{
				Scenarios: []*scenarios.Scenario{setup.Scenario}, Implementations: []string{l.entry.Name}, Locks: l.locks,
				Seeds: scenarios.SeedsUpTo(3), Workers: campaign.Workers{Command: workerCommand(w.program, l.entry.Name)},
			}
			rows, err := c.Run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			errors, lines := rows[0].Errors, summary.LockErrors(append(rows, rows...))
			if rows[0].Ran != 3 || len(errors) != want || len(lines) != want || want > 0 && errors[0].Stage != tally.InAcquire {
				t.Errorf("%s has the errors %v and the lines %q, want %d of an acquire", l.entry.Name, errors, lines, want)
			}
		}
	})
}
