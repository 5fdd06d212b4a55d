package runner

import (
	"time"

	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/judge"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
)

// recording is what a run leaves for its check, and for the driver's choice of further runs.
type recording struct {
	judge.Recording

	// failure is that of the recovery check. It is put into words when the world has ended.
	failure *failure
	gap     gap
	// oversleptAt is when a waiter of the workload last began to oversleep.
	oversleptAt time.Duration
	// doubtsLockKeys says that a call has worked under a key that may be a lock, and is not known as one.
	doubtsLockKeys bool
	// trail is nil unless the case has a route.
	trail *trail.Trail
}

// check gives a recording its verdicts. It runs nothing.
func (c *testCase) check(rec *recording) *Outcome {
	judged := judge.Case{
		Scenario: c.scenario, Properties: c.exploredProperties(), Opaque: c.policy.opaque, Guest: c.entry.Guest,
		TableResults: c.rules.tableResults, OnlyExclusion: c.rules.onlyExclusion, UnderLoad: c.rules.grants != 0,
		FindsPatterns: c.policy.explains(c.scenario), Observed: c.footprint.Observed,
		Candidates: c.footprint.locks.Candidates, Inspected: c.inspected(),
		Overslept: rec.oversleptAt >= 0 && !timesLock(c.scenario),
	}
	o := judged.Check(&rec.Recording)
	room.Store(int64(len(rec.History.Events)) * 5 / 4)
	return o
}

// reportWarnings puts the warnings into the outcome.
func (c *testCase) reportWarnings(rec *recording) {
	o := rec.Outcome
	for _, w := range rec.Warnings {
		switch {
		case w.Name == c.scenario.Warning:
			o.Warned = w.Text
		case o.Warnings == nil:
			o.Warnings = map[scenarios.Warning]string{w.Name: w.Text}
		default:
			o.Warnings[w.Name] = w.Text
		}
	}
}
