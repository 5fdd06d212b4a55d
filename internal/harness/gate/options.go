package gate

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// Options are all that differs between the entry points.
type Options struct {
	// Campaign has the scenarios, the locks, the seeds and the baseline. Its Progress is not told of a budget's seeds.
	Campaign campaign.Campaign
	// Rows are those of Campaign if it has already run, as when shards are merged. Then no seed of it runs.
	Rows []*campaign.Row
	// Locks describe the user-supplied ones.
	Locks []campaign.Description
	// Besides are rows from outside the gate that count for its result, such as tests that failed.
	Besides []ci.Row

	// RegressionCases run first, and Rule says which of them pass.
	RegressionCases []RegressionCase
	Rule            Rule

	// Program is the directory or file of the user's locks. If it is set, their failures are remembered in Out.
	Program string
	// RetryFailures runs the seeds that failed last time before the campaign.
	RetryFailures bool

	// SpendUntil has further seeds run until then, if the default ones pass. The zero value means none.
	SpendUntil time.Time
	// Deadline interrupts the seeds and, unlike the end of the context, leaves time to shrink. It may be zero.
	Deadline time.Time

	// Tolerate lists the kinds of reasons that do not keep a row from passing.
	Tolerate []campaign.Kind
	// FewerSeeds says that the user has reduced the default seeds of the scenarios.
	FewerSeeds bool
	// PlainBuild says that the Go code under test is not instrumented.
	PlainBuild bool
	// Records list the enumerated cases that must pass. Those of a baseline replace them.
	Records passing.Records

	// WriteRecord names the file for the cases that pass now, and WriteBaseline one that accepts the defects. Either may
	// be empty.
	WriteRecord, WriteBaseline string

	// ShrinkBudget is the time for shrinking the counterexamples of all defects.
	ShrinkBudget time.Duration
	// SaveMinor also saves the counterexamples of warnings, and of defects that need no fix of their own.
	SaveMinor bool
	// Out is the output directory, and FirstSeen the one for counterexamples while the campaign runs.
	Out, FirstSeen string
	Store          Store

	// Rerun and Timed are those of the summary.
	Rerun func(*campaign.Row, campaign.Reason) string
	Timed bool
	// Columns is the width at which counterexamples are wrapped; 0 means not at all.
	Columns int
	Console Console
}

// Store writes the directories of runs. Places are relative to Options.Out.
type Store interface {
	// SaveRuns writes the runs that are wanted apart from any defect. It returns those that show a row's violation.
	SaveRuns(ctx context.Context, rows []*campaign.Row) (map[*campaign.Row]*summary.SavedRun, error)
	// SaveCounterexample writes run, which is the result of c.Run. It is called after SaveRuns.
	SaveCounterexample(c *summary.Counterexample, run reports.Run) (place string, err error)
}

// Console shows what happens while a gate runs. No result depends on it.
type Console interface {
	// While shows a stage until work returns.
	While(stage Stage, work func())
	// Progress shows how far the seeds have come.
	Progress(campaign.Progress)
	// Retried shows what has become of a failure of the last run.
	Retried(LastFailure)
	// Warn shows an error that does not affect the result.
	Warn(error)
}

// Stage is a part of a gate that can take long and has no seeds to count.
type Stage string

// The stages, in the words that are shown.
const (
	Replaying Stage = "running the regression cases"
	Holding   Stage = "checking whether the lock renews"
	Shrinking Stage = "shrinking one seed of each defect"
)

// WriteError says why an option could not write its file.
type WriteError struct {
	// Option is the name of its flag, without a prefix.
	Option string
	Err    error
}

func (e *WriteError) Error() string { return e.Option + ": " + e.Err.Error() }

func (e *WriteError) Unwrap() error { return e.Err }

func (g *gate) warn(err error) {
	if err != nil {
		g.Console.Warn(err)
	}
}
