package history

// Probe is the F of a result of the recovery check (ProcessFault), which follows the workload of a user-supplied lock.
// Command names the probe. Type is OK, or Fail if it failed in every attempt: then Call is the call that failed last,
// Error says how, and Count is the number of attempts. The calls of the check are in the history only after a failure.
// One event of Type Info says that the check was left out, and its Error why.
const Probe = "probe"

// The probes.
const (
	ProbeAcquire   = "acquire"   // an uncontended acquire succeeds
	ProbeReturn    = "return"    // a call returns
	ProbeRelease   = "release"   // a valid hold can be released
	ProbeLeftover  = "leftover"  // a successful release leaves nothing in a rival's way
	ProbeQuery     = "query"     // queries give the right answers during a hold and after it
	ProbeTry       = "try"       // a try of a free lock succeeds
	ProbeRefusal   = "refusal"   // a refused try leaves nothing in a rival's way
	ProbeClobber   = "clobber"   // nor does it replace the holder's data
	ProbeExclusion = "exclusion" // a rival waits for a holder
	ProbePermits   = "permits"   // all permits can be held at once
	ProbeRenewal   = "renewal"   // a hold outlasts its lease
	ProbeExtend    = "extend"    // Extend moves the deadline
	ProbeToken     = "token"     // tokens still rise after the lock has been unused
)
