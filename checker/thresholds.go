package checker

import "time"

// The thresholds of the rules. A part is a divisor of the lease, unless its comment names another span. Those that the
// runner needs too are in package tolerance. Limits on the size of a history stand with the code that they bound.

// Calls of a lock.
const (
	// roundTrips is a time in which any re-acquire is answered when there is no fault.
	roundTrips = 100 * time.Millisecond
	// An amplePart is time enough for a re-acquire, whatever margins the lock keeps.
	amplePart = 2
	// errorsInRow is how many errors one after another, and no success, show that a client cannot acquire any more.
	errorsInRow = 3
)

// Leases.
const (
	// A stated deadline may come a marginPart before the end of the lease, because clocks differ.
	marginPart = 20
	// A lock may signal a loss ahead of time, but not in the first earlyLossPart.
	earlyLossPart = 2
	// After an assumedHoldPart, a lock that states no deadline may say that its hold is over.
	assumedHoldPart = 2
	// slowestPacePart is the pause between renewals that a lock may have without showing it in a run.
	slowestPacePart = 2
	// A renewal is due a renewalSlackPart of the usual pause after that pause. A lock may leave out a last attempt that
	// would come just before the end of its lease.
	renewalSlackPart = 2
	// A session expires at the server's next tick, which is at most a sessionTickPart after its timeout.
	sessionTickPart = 2
)

// The queue of a fair lock.
const (
	// A write within a promptDoorwayPart is where an acquire joins the queue. After a doorwayPart it has joined anyway.
	promptDoorwayPart = 4
	doorwayPart       = 2
	// leastDoorwayLease leaves a few round trips for that under any lease.
	leastDoorwayLease = 400 * time.Millisecond
)

// Jobs.
const (
	// releasePart is the time that a release in the background gets after the job has returned.
	releasePart = 2
	// handoverPart is the time in which a skip is put down to a rival that was about to work.
	handoverPart = 8
	// deadlockPart is the time for which two calls must wait for each other. An expiry ends such a wait, and calls that
	// give up sooner have resolved it themselves.
	deadlockPart = 2
	// A marker lasts a markerPart of the job's period. It may expire before the end, so that the next call finds it gone.
	markerPart = 2
	// zoneStep divides the offset of every time zone.
	zoneStep = 15 * time.Minute
)
