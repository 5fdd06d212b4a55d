// Package judge gives the recording of one execution its verdicts and its warnings. It only reads what was recorded,
// and cannot start a run.
//
// [Case.Check] in check.go is the whole sequence. The other files have what it does about a failure of the user's code
// (abort.go), the recovery check (recovery.go), errors without a fault (lockerror.go), a run that was ended early
// (partial.go) and a measurement (measurement.go).
package judge

import (
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/outcome"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/scenarios/internal/warning"
	"github.com/picklock-dev/picklock/sim"
)

// Case is what the check must know beyond the recording.
type Case struct {
	Scenario *scenarios.Scenario
	// Properties, if not nil, replace those that the history asks for.
	Properties []checker.Property

	// Opaque says that the lock is checked as a black box, and Guest that it is not written in Go.
	Opaque, Guest bool
	// TableResults puts the five results of a measurement in place of the gate's verdicts on the same questions.
	TableResults bool
	// OnlyExclusion leaves out all warnings and leaks.
	OnlyExclusion bool
	// UnderLoad says that the run was stopped after a number of grants, while its clients still contended.
	UnderLoad bool
	// FindsPatterns says that the history can show by which bug pattern the lock broke.
	FindsPatterns bool

	// These are as in [warning.Recording].
	Observed             warning.Observed
	Candidates           []string
	Inspected, Overslept bool
}

// Recording is all that an execution leaves for its check.
type Recording struct {
	History *history.History
	// Outcome has what is reported as it was recorded. The check completes it.
	Outcome *outcome.Outcome

	Blocked    []lockcode.Blocked
	LockErrors []LockError
	Recovery   Recovery
	// Unsupported names what a simulated server lacked, if that ended the run.
	Unsupported string
	// IgnoredSignal is that of the run's job; nil if no signal was ignored.
	IgnoredSignal *time.Duration

	// These are as in [warning.Recording].
	Requests       []requests.Request
	Growth         warning.Growth
	Leftovers      []warning.Leftover
	LateSignal     *history.Event
	Hindered       []string
	Overdue        []warning.OverdueCall
	RepeatedInVain []int64
	BlockedLoop    *sim.BlockedLoop

	// Warnings are those that the check has found so far.
	Warnings []warning.Finding
}
