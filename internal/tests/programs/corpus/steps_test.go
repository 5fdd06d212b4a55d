package corpus

import (
	"fmt"
	"path"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var (
	checkFirstJob = jobDesign("job-check-first", (*billing).checkFirst, nil)
	reportingJob  = jobDesign("job-reporting", (*billing).reporting, nil)
	recordingJob  = jobDesign("job-recording", (*billing).recording, nil)
	gatedJob      = jobDesign("job-gated", (*billing).gated, nil)
	datedJob      = jobDesign("job-dated", (*billing).dated, nil)
	nightlyJob    = jobDesign("job-nightly", (*billing).nightly, func(j *picklock.Job) { j.Every = 24 * time.Hour })
	watchedJob    = jobDesign("job-watched", (*billing).watched, long)
	electLoop     = loopDesign("loop-elect", (*reaper).elect, 0)
)

// stepRows have no written scenario. Each names one of its program's enumerated cases.
var stepRows = []row{
	{
		design: checkFirstJob, bug: "sets without NX", step: "winner/SET/rival-works",
		defect: "overlap/overwritten/acquire", blames: "billing.checkFirst",
	},
	{ // the second SET leaves the key as it was
		design: checkFirstJob, bug: "sets a constant without NX", scenario: clients("run 100ms", "run 100ms"),
		defect: "overlap/overwritten/acquire", blames: "billing.checkFirst",
	},
	{
		design: reportingJob, bug: "expects a holder", step: "refused/GET/holder-releases",
		defect: "code/panic/other", blames: "billing.reporting",
	},
	{
		design: reportingJob, bug: "refreshes when refused", step: "winner/work/crash",
		defect: "stuck/leaked/refreshed", blames: "billing.reporting",
	},
	{
		design: startingJob, bug: "clears the lock", step: "starting/undisturbed",
		defect: "overlap/deleted/background", blames: "startingJob.func1.1",
	},
	{
		design: watchedJob, bug: "asserts its hold", step: "renewer/steps.go:112/work-ends",
		defect: "code/panic/other", blames: "billing.watched.func1",
	},
	{design: watchedJob, bug: "works on", step: "renewer/work/pause", warning: scenarios.IgnoredLoss, limitation: "pause"},
	{
		design: weeklyJob, bug: "deletes any key", step: "winner/DEL/pause-before",
		defect: "overlap/deleted/release", blames: "billing.release",
	},
	{
		design: electLoop, bug: "resigns for another", step: "follower/EVAL/stop",
		defect: "leader/two/not-owner", blames: "reaper.elect",
	},

	// The renewal fails on a connection that was reset while it was idle, so no request shows it.
	{
		design: subject("renewing"), bug: "giveup", label: "idle", step: "renewer/work/partition",
		defect: "overlap/unrenewed/gave-up", blames: "renewing.extend",
	},

	// The DEL is a step only after a lost reply.
	{
		design: reportingJob, bug: "cleans up in two steps", step: "winner/DEL/pause-before",
		defect: "overlap/deleted/skip", blames: "billing.reporting",
	},

	// Nobody ever leads in this case.
	{
		design: electLoop, bug: "expires later", step: "leader/SET/crash",
		defect: "stuck/leaked/no-ttl", blames: "reaper.elect",
	},

	// Of two keys that stay, the one at which the calls wait is blamed.
	{
		design: gatedJob, bug: "gate has no TTL", step: "winner/INCR/crash",
		defect: "stuck/leaked/no-ttl", blames: "billing.gated",
	},

	// Other keys are no grant.
	{
		design: recordingJob, bug: "ignores a failed extension", step: "winner/EVAL/pause-before",
		defect: "overlap/unlocked/lost", blames: "billing.batch",
	},
	{
		design: recordingJob, bug: "gives up waiting", step: "refused/undisturbed",
		defect: "overlap/unlocked/refused", blames: "billing.take",
	},

	{
		design: memberLoop, bug: "asks once", step: "leader/duty/lease-lost",
		defect: "leader/two/not-owner", blames: "groupMember.run", lockKeys: []string{"/leader"},
	},

	// A key for each period is correct only with Every.
	{
		design: datedJob, bug: "key of the day", step: "winner/work/midnight",
		defect: "overlap/unlocked/other-key", blames: "billing.take",
	},
	{design: nightlyJob, step: "winner/work/midnight"},
	{
		design: nightlyJob, bug: "does not look again", step: "winner/SET/rival-call",
		defect: "period/repeated/stale-read", blames: "billing.nightly.func1",
	},
	{
		design: nightlyJob, bug: "does not mark", step: "later/undisturbed",
		defect: "period/repeated/not-marked", blames: "billing.nightly",
	},
	{
		design: nightlyJob, bug: "marks briefly", step: "later/undisturbed",
		defect: "period/repeated/not-marked", blames: "billing.nightly",
	},
	{
		design: nightlyJob, bug: "has no TTL", step: "winner/work/crash",
		defect: "stuck/leaked/no-ttl", blames: "billing.nightly",
	},
}

// stepsOf is the scenario with the enumerated cases of a lock.
func stepsOf(l *testedLock) *campaign.Row {
	description := l.description()
	row := &campaign.Row{Scenario: description.Suite()[0], Implementation: l.entry.Name, Locks: l.locks, Oversleep: true}
	row.Scenario = runner.Enumerate(new(testing.T), row.Setup(1))
	return row
}

// enumerated finds the row's case by its name.
func (r row) enumerated(l *testedLock) (runner.Setup, error) {
	row := stepsOf(l)
	var steps []string
	for seed := range scenarios.SeedsUpTo(row.Scenario.Seeds).All() {
		name := row.CaseOf(seed)
		if name == r.step {
			return row.Setup(seed), nil
		} else if !slices.Contains(steps, path.Dir(name)) {
			steps = append(steps, path.Dir(name))
		}
	}
	return runner.Setup{}, fmt.Errorf("there is no case %s; the steps are %v", r.step, steps)
}
