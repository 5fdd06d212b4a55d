// Package survey lists the steps of a program from its base runs.
//
// A [Surveyor] says which runs it needs and joins their replies. It makes no run itself, so its caller can spread the
// runs over workers, show their progress and stop between two of them. The result does not depend on how that is done.
package survey

import (
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// Stage is a part of a survey.
type Stage int

// The stages, in their order.
const (
	Footprint   Stage = iota // the preliminary runs, which find the lock keys
	Undisturbed              // a base run for each role
	Patience                 // one for each grant or renewal, whose reply is held back until the client gives up
	Disturbed                // one for each case in which the program may take new steps
	Period                   // the runs that find out how a job can wait for its next period
	done
)

// Request asks for one base run, or for all runs of another stage.
type Request struct {
	Stage Stage
	// Known is the survey so far, and Case an index into its cases.
	Known plan.Survey
	Case  int
}

// Reply has the facts of the stage that was asked for.
type Reply struct {
	Footprint FootprintFacts `json:",omitzero"`
	BaseRun   BaseRunFacts   `json:",omitzero"`
	Period    PeriodFacts    `json:",omitzero"`
	// Waited is for how long the client waited for a reply before it gave up; 0 if it did not.
	Waited time.Duration `json:",omitzero"`
}

// FootprintFacts are explained in [plan.Survey].
type FootprintFacts struct {
	NoKey, NoLeaks         bool
	Recovery, LongestLease time.Duration
	// WorksOnce says that the second call of a job has nothing to do.
	WorksOnce bool
}

// BaseRunFacts is what the actor did in a base run.
type BaseRunFacts struct {
	// Steps has the first of each identity.
	Steps []Step
	// Cut says that the run used up its requests, and InCall that it ended by a limit while the actor was in a call.
	Cut, InCall bool
	// Informed says that a holder had a deadline or a loss signal.
	Informed bool
	// NoCancel says that the work went on although the call was cancelled. It is nil if the run did not test that.
	NoCancel *bool
}

// PeriodFacts are explained in [plan.Survey].
type PeriodFacts struct {
	Period, Exits bool
	Periods       plan.Periods
	// Steps are the requests by which a call decides to work as a period begins.
	Steps []plan.Step
}

// Step is one as a base run has seen it.
type Step struct {
	plan.Step

	Identity Identity
}

// Identity is equal for the repetitions of one step, such as the polls of a waiter.
type Identity struct {
	// Nested says that a job has more than one lock after the step.
	Nested bool

	// Action has the commands and their stacks, and Replies the kinds of their replies.
	Action, Replies string
	Phase           plan.Phase
	Behind, Waited  bool
	// Entry tells apart entry points that run the same lines, since they may do so with other data.
	Entry string
}
