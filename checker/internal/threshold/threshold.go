// Package threshold has the thresholds of the checker's rules. A part is a divisor of the lease, unless its comment
// names another span. Those that the runner needs too are in package tolerance. Limits on the size of a history stand
// with the code that they bound.
package threshold

import "time"

// Calls of a lock.
const (
	// RoundTrips is a time in which any re-acquire is answered when there is no fault.
	RoundTrips = 100 * time.Millisecond
	// An AmplePart is time enough for a re-acquire, whatever margins the lock keeps.
	AmplePart = 2
	// ErrorsInRow is how many errors one after another, and no success, show that a client cannot acquire any more.
	ErrorsInRow = 3
)

// Leases.
const (
	// A stated deadline may come a MarginPart before the end of the lease, because clocks differ.
	MarginPart = 20
	// A lock may signal a loss ahead of time, but not in the first EarlyLossPart.
	EarlyLossPart = 2
	// After an AssumedHoldPart, a lock that states no deadline may say that its hold is over.
	AssumedHoldPart = 2
	// SlowestPacePart is the pause between renewals that a lock may have without showing it in a run.
	SlowestPacePart = 2
	// A renewal is due a RenewalSlackPart of the usual pause after that pause. A lock may leave out a last attempt that
	// would come just before the end of its lease.
	RenewalSlackPart = 2
	// A session expires at the server's next tick, which is at most a SessionTickPart after its timeout.
	SessionTickPart = 2
)

// The queue of a fair lock.
const (
	// A write within a PromptDoorwayPart is where an acquire joins the queue. After a DoorwayPart it has joined anyway.
	PromptDoorwayPart = 4
	DoorwayPart       = 2
	// LeastDoorwayLease leaves a few round trips for that under any lease.
	LeastDoorwayLease = 400 * time.Millisecond
)

// Jobs.
const (
	// ReleasePart is the time that a release in the background gets after the job has returned.
	ReleasePart = 2
	// HandoverPart is the time in which a skip is put down to a rival that was about to work.
	HandoverPart = 8
	// DeadlockPart is the time for which two calls must wait for each other. An expiry ends such a wait, and calls that
	// give up sooner have resolved it themselves.
	DeadlockPart = 2
	// A marker lasts a MarkerPart of the job's period. It may expire before the end, so that the next call finds it gone.
	MarkerPart = 2
	// ZoneStep divides the offset of every time zone.
	ZoneStep = 15 * time.Minute
)
