// Package gap names the ways in which a check can be cut short. Package decide says what each means for the result.
package gap

// Kind is one such way. The values are part of the JSON result.
type Kind string

// The kinds that concern a whole campaign.
const (
	Interrupted Kind = "interrupted" // a signal or a timeout ended it
	Budget      Kind = "ended-early" // its time budget did
)

// The kinds that concern some rows of one lock.
const (
	Untested      Kind = "untested"       // a row did not exercise what it is for
	Unsupported   Kind = "unsupported"    // a run used something that is not simulated
	NoFault       Kind = "no-fault"       // none of a row's faults was injected
	MissedFault   Kind = "missed-fault"   // one fault of a user's scenario was never injected
	NotExercised  Kind = "not-exercised"  // no run could have broken a guarantee
	CasesNotRun   Kind = "cases-not-run"  // enumerated cases lie beyond the seeds
	NotReached    Kind = "not-reached"    // the disturbance of a case did not meet its step
	SurveyFailed  Kind = "survey-failed"  // a base run failed
	CallTooLong   Kind = "call-too-long"  // a call without a rival did not end within its base run
	BaseRunCut    Kind = "base-run-cut"   // another base run used up its requests
	TooManySteps  Kind = "too-many-steps" // steps beyond the limit have no cases
	NoLockKey     Kind = "no-lock-key"    // the lock was not found among the application's keys
	CasesLeftOut  Kind = "cases-left-out" // a disturbance cannot be applied to this program
	LeakUnnoticed Kind = "leak-unnoticed" // a leaked lock looks like a call that has nothing to do
)

// The kinds that concern the test of one lock.
const (
	OutdatedRecord   Kind = "outdated-record"   // its record of passing cases is from a release with other cases
	SkippedInvariant Kind = "skipped-invariant" // its member of that name was taken for a helper
	LoopTimedOnce    Kind = "loop-timed-once"   // its work is in a loop, and took time for only one item
)

// Gap is something that was to be checked, and was not.
type Gap struct {
	Kind Kind
	Text string
}
