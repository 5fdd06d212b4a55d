package cause

import "github.com/picklock-dev/picklock/checker/history"

// Facts about jobs and leader loops.
const (
	Unlocked    Fact = "unlocked"     // the work began with Event, and its machine had no lock key, or not the lock Member
	Working     Fact = "working"      // the work that began with Event had not ended before To
	WorkEnded   Fact = "work-ended"   // the work failed or was cancelled with Event
	CallEnded   Fact = "call-ended"   // the job or loop returned with Event
	Skipped     Fact = "skipped"      // the call that ended with Event did no work
	SkippedDue  Fact = "skipped-due"  // the same, in a period that had no work
	Marked      Fact = "marked"       // Request created Value after the work of its call had ended
	LetGo       Fact = "let-go"       // Request deleted Value, which its own machine had written
	OtherKey    Fact = "other-key"    // Request wrote Value, and Other, of another machine, had written another key
	SentNothing Fact = "sent-nothing" // the machine of Event sent no request after From and before To
	OnlyRead    Fact = "only-read"    // the same, but of the requests that can write
	LeftAlone   Fact = "left-alone"   // the same, but of the requests that name Value's key
	Renewed     Fact = "renewed"      // Request gave Value a new TTL, and its key had existed before
	DidDuty     Fact = "did-duty"     // Event is a duty
	LateDuty    Fact = "late-duty"    // Event is the first duty after a time without one
	NotOwner    Fact = "not-owner"    // Event is a duty, and Value, which another machine had written, stood then
	Stopped     Fact = "stopped"      // Event told a loop to stop
	Worked      Fact = "worked"       // the work began with Event
	Outdated    Fact = "outdated"     // Request, the last of its call to name Value's key before the work, preceded Value
	Refreshed   Fact = "refreshed"    // Request set the TTL of Value, whose data Other, of another machine, had written
	// The work began with Event, and its machine had Value from Other, of another call: then, or only at To if set.
	SharedLock Fact = "shared-lock"

	// An access to the key Member is Request, or else Event. Count is its Guard.
	DataRead  Fact = "data-read"
	DataWrite Fact = "data-write"
	Broken    Fact = "broken" // the invariant did not hold at Event
)

func refusal(_ *history.Header, c *Clause) bool {
	return c.Request.Answered(c.To) && !c.Request.Rejected()
}

// afterLoss is true of a reply that cites the end of its machine's key.
func afterLoss(_ *history.Header, c *Clause) bool { return c.Value != nil }

func noAnswer(h *history.Header, c *Clause) bool { return !refusal(h, c) }
func stops(h *history.Header, _ *Clause) bool    { return h.Job != nil && h.Job.Stops }
func ofJob(h *history.Header, _ *Clause) bool    { return h.Job != nil }
func ofLoop(h *history.Header, _ *Clause) bool   { return h.Loop != nil }
