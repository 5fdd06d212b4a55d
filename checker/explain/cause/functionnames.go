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

// jobRows and loopRows each need a fact that only such a subject has. What a job or a loop does to the keys of others
// has the names that it has for a lock.
var jobRows = []*Kind{
	row("overlap/unlocked/released", "the job releases the lock before its work has ended", has(LetGo), has(Working)),
	row("overlap/unlocked/lost", "the job begins more work after it has lost the lock",
		has(Unlocked), has(Expired)).or(has(Unlocked), has(Vanished)).or(has(Unlocked), has(SessionExpired)),
	row("overlap/unlocked/refused", "the work runs although the lock was refused",
		has(Replied, refusal), has(Present), has(Unlocked)),
	row("overlap/unlocked/error", "the work runs without the lock after a request has failed or timed out",
		has(Replied, noAnswer), has(Unlocked)),
	row("overlap/unlocked/no-request", "the work runs although no request of the call has left its machine",
		has(Unlocked), has(SentNothing)),
	row("overlap/unlocked/other-key", "machines lock different keys", has(OtherKey)),
	row("overlap/unlocked/same-process", "a call works on the lock of another call of its process", has(SharedLock)),
	row("overlap/deleted/skip", "a call that does no work deletes the holder's key", has(Deleted), has(Skipped)),

	row("overlap/outlived/not-stopped", "the job promises to stop, but its work goes on after the lock is lost",
		has(Working, stops), has(Expired)).
		or(has(Working, stops), has(Vanished)).or(has(Working, stops), has(SessionExpired)),
	row("overlap/outlived/renewal-ended", "renewals stop or fail before the work ends, and the lease runs out",
		has(Replied), has(LeftAlone), has(Expired), has(Working)).
		or(has(Renewed), has(LeftAlone), has(Expired), has(Working)),
	row("overlap/outlived/not-renewed", "the work outlasts the lease, and nothing renews it in time",
		has(TTLSet), has(LeftAlone), has(Expired), has(Working)).
		or(has(TTLSet), has(LeftAlone), has(Fault, ofKind(history.FaultFailOver)), has(Working)),

	row("data/stale/lagging-read", "a call reads before the write of the call before it is visible",
		has(DataRead, lagged)),
	row("data/stale/lost-lock", "a call writes after its lock has ended, and another has changed what it had read",
		has(DataWrite, guarded(AfterLoss))),
	row("data/stale/unlocked-write", "a call writes without the lock, while another uses the same data",
		has(DataWrite, guarded(WithoutLock))),
	row("data/stale/unlocked-read", "a call reads without the lock, and another changes the data before it writes",
		has(DataRead, guarded(WithoutLock))),
	row("data/stale/read", "another call changes the data between the read and the write of a call",
		has(DataRead), lacks(Worked)),

	row("period/repeated/stale-read", "a call reads the period's marker before it has the lock, and not again",
		has(Outdated), has(Worked)).or(has(DataRead), has(Worked)),
	row("period/repeated/not-marked", "nothing keeps a second call from doing the work of the period", has(Worked)),
	row("period/skipped/claimed", "a call takes the lock for a new period, keeps it, and does no work",
		has(Wrote), has(SkippedDue)),
	row("period/skipped/refused", "each call of a new period returns without doing the work", has(SkippedDue)),

	row("stuck/leaked/refreshed", "a call that is refused renews the key of another, which then does not expire",
		has(Refreshed), has(Stayed)).or(has(Refreshed), has(Unbalanced)),
	row("stuck/idle/marker", "a key that the job writes after its work keeps later calls from working; see Every",
		has(Marked), has(Stayed)),
	row("stuck/left/failed-work", "the job keeps the lock when its work fails",
		has(Stayed), has(WorkEnded, as(history.WorkFailed))),
	row("stuck/left/cancelled", "the job keeps the lock when its work is cancelled", has(Stayed), has(WorkEnded)),
	row("stuck/left/skipped", "a call that does no work keeps the lock", has(Stayed), has(Skipped)),
	row("stuck/left/returned", "the job keeps the lock after its work", has(Stayed), has(CallEnded, ofJob)),
	row("stuck/idle/no-request", "the job is called, and no machine asks for the lock any more",
		has(SentNothing, ofJob)),
}

var loopRows = []*Kind{
	row("leader/stopped/duty", "the duty goes on after the loop was stopped", has(DidDuty), has(Stopped)),
	row("leader/two/not-owner", "a machine does the duty while the lock is another's",
		has(Replied, afterLoss), has(NotOwner)).or(has(NotOwner)),
	row("leader/changed/expired", "the leader's key expires, and another machine takes over",
		has(TTLSet), has(Expired), has(DidDuty)).or(has(Renewed), has(Expired), has(DidDuty)),
	row("leader/changed/released", "the leader gives the lock up, and another machine takes over",
		has(LetGo), has(DidDuty)),
	row("leader/changed/taken", "a machine overwrites or deletes the leader's key",
		has(Changed), has(DidDuty)).or(has(Deleted), has(DidDuty)),
	row("leader/none/kept", "a machine keeps the lock and does no duty",
		has(Stayed, ofLoop), lacks(Crashed), lacks(NoTTL)),
	row("leader/none/ended", "the loops have ended, and nothing starts them again",
		has(CallEnded, ofLoop), lacks(SentNothing), lacks(OnlyRead), lacks(Stayed)),
	row("leader/none/silent", "no loop that still runs asks for the lock any more", has(SentNothing, ofLoop)).
		or(has(OnlyRead)),
	row("leader/none/late", "the duty is done again, but later than promised", has(LateDuty)),
}

func refusal(h *history.Header, c *Clause) bool {
	return answered(h, c) || c.Request.Answered(c.To) && c.Request.Error == nodeExists
}

// afterLoss is true of a reply that cites the end of its machine's key.
func afterLoss(_ *history.Header, c *Clause) bool { return c.Value != nil }

func noAnswer(h *history.Header, c *Clause) bool { return !refusal(h, c) }
func stops(h *history.Header, _ *Clause) bool    { return h.Job != nil && h.Job.Stops }
func ofJob(h *history.Header, _ *Clause) bool    { return h.Job != nil }
func ofLoop(h *history.Header, _ *Clause) bool   { return h.Loop != nil }
