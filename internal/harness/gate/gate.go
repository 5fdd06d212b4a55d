// Package gate runs a CI check from its regression cases to its summary. picklock.Test, "picklock run" and "picklock
// merge" all call Run. They supply the Options, and print the Result.
package gate

import (
	"context"
	"slices"

	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Result is what a gate has found.
type Result struct {
	summary.Summary
	// Replays are the regression cases that ran. The summary has a row for each.
	Replays []Replay
	// Mistakes are those in the set-up that have kept all seeds from running. The summary has them as rows too.
	Mistakes []ci.Row
	// Baseline is the one that applied, which is the new one after Options.WriteBaseline. It may be nil.
	Baseline *campaign.Baseline
	// BaselineUnwritten says that Options.WriteBaseline has not been written, since the campaign is incomplete.
	BaselineUnwritten bool
	// Recorded says what Options.WriteRecord has done.
	Recorded string
	// Gone are the failures of the last run that no longer occur.
	Gone []LastFailure
}

// gate is one call of Run.
type gate struct {
	Options

	firstSeen    firstSeen
	lastFailures []*failureFile
	longHolds    longHolds
}

// Run runs a gate. An error says that there is no result; a defect is no error. The end of ctx is an interrupt: Run
// then starts no further seed, and reports what it has.
func Run(ctx context.Context, o Options) (r Result, err error) {
	g := &gate{Options: o, longHolds: longHolds{}}
	r.Summary = summary.Summary{Locks: o.Locks, Rerun: o.Rerun, Timed: o.Timed, PlainBuild: o.PlainBuild}

	if r.Replays, err = g.replayRegressionCases(); err != nil {
		return r, err
	}
	if !g.endsAfter(r.Replays) {
		r.Mistakes = g.checkSetUp(ctx)
	}
	r.Besides = slices.Concat(o.Besides, rowsOf(r.Replays), r.Mistakes)
	if g.endsAfter(r.Replays) || len(r.Mistakes) > 0 {
		r.Conclusion, r.Complete = summary.ConcludeBesides(r.Besides), true
		return r, nil
	}

	rows, err := g.runCampaign(ctx)
	if err != nil {
		return r, err
	}
	r.Baseline, r.BaselineUnwritten = g.Campaign.Baseline, g.WriteBaseline != "" && !isComplete(rows)
	if g.WriteBaseline != "" && !r.BaselineUnwritten {
		r.Baseline, err = g.writeBaseline(rows)
	}
	if err != nil {
		return r, err
	}
	if r.Result, err = g.decideAndSpendBudget(ctx, rows, r.Besides); err != nil {
		return r, err
	}

	if r.Recorded, err = g.writeRecord(r.Result); err != nil {
		return r, err
	}
	r.Gone = g.rememberFailures(r.Result)

	if r.Violations, err = g.Store.SaveRuns(ctx, r.Rows); err != nil {
		return r, err
	}
	r.Counterexamples = g.shrink(ctx, r.Result)
	rerank(r.Defects, r.Counterexamples)
	g.save(r.Counterexamples)
	return r, nil
}
