package cause

import "slices"

// Flaw is the same for all runs with one bug: two runs have one flaw if one repair removes both.
//
// The name of a defect says what became of the data, and that is not always one flaw. An acquire can succeed without a
// key because its time was up, or because its request failed. And a holder without a deadline can lose its key to a TTL
// or to a rival's GETSET. Users accept defects by their names, so those stay. Each row of names.go is a flaw, and the
// flaws below split or join them.
type Flaw struct {
	Headline string
	Culprit  Culprit
	// Name is the defect that is about this flaw; "" if it shows under several. A run gets this name in place of one that
	// would blame the rival.
	Name string
	// Fix is the advice, in the notation of package repair. If it is "", that for Name applies.
	Fix string
}

// Culprit is what a flaw blames.
type Culprit int

// The culprits.
const (
	LineOfLock   Culprit = iota
	DesignOfLock         // the lock lacks something, so that no line is wrong
	Server               // it lost a hold or ended it early, which it can do to any lock
)

// The flaws of an acquire that succeeds out of turn.
var (
	TimeoutEnters = &Flaw{
		Headline: "an acquire whose time is up reports success",
		Fix:      "When the time is up, remove what the call has written and report that the lock was not acquired.",
	}
	CancelEnters = &Flaw{
		Headline: "an acquire that is cancelled or interrupted reports success",
		Fix:      "When the call is cancelled, remove what it has written and return that error.",
	}
	ErrorEnters = &Flaw{
		Headline: "an acquire whose request fails reports success",
		Fix:      "Return the error of a request that has failed or timed out, and not success.",
	}
	ThreadEnters = &Flaw{
		Headline: "a second thread of the holder's process is taken for the holder",
		Fix:      "Record which thread holds the lock, and let only that one acquire again without a request.",
	}
	PredecessorEnters = &Flaw{
		Headline: "a waiter whose predecessor has left enters without listing the queue again",
		Fix: "List the queue again when the predecessor is gone, and succeed only if no conflicting node is ahead of " +
			"yours.",
	}
	DisconnectEnters = &Flaw{
		Headline: "a waiter whose connection breaks reports success",
		Fix:      "Treat any event, also a lost connection, only as a reason to look at the lock again or to fail.",
	}
	OwnNodeUnchecked = named("overlap/unchecked/own-node")
	MismatchedReply  = &Flaw{
		Headline: "an acquire takes the late reply to an earlier call for its own", Fix: replaceConnection,
	}
	ReentryUnchecked = &Flaw{
		Headline: "a re-acquire succeeds although the lock has passed to another client",
		Fix:      "Let a re-acquire ask the server whether the [key] is still its own, and fail if it is not.",
	}
)

// The flaws of a hold that loses its key or node.
var (
	OutlivesLease = &Flaw{
		Headline: "a holder outlives its lease, with neither a deadline nor a loss signal",
		Culprit:  DesignOfLock, Name: "overlap/expired/deadline", Fix: stopAtDeadline,
	}
	LateLeaseSignal = &Flaw{
		Headline: lateSignal, Culprit: DesignOfLock, Name: "overlap/expired/deadline", Fix: stopAtDeadline,
	}
	DeadlineOutlastsLease = &Flaw{
		Headline: "a holder's deadline is later than the end of its lease", Name: "overlap/expired/deadline",
	}
	OutlivesSession = &Flaw{
		Headline: "a holder outlives its session, with neither a deadline nor a loss signal",
		Culprit:  DesignOfLock, Name: "overlap/expired/session",
	}
	LateSessionSignal = &Flaw{Headline: lateSignal, Culprit: DesignOfLock, Name: "overlap/expired/session"}
	LateDeadline      = &Flaw{
		Headline: "a holder's deadline is later than the expiry of its session", Name: "overlap/expired/session",
	}
	GetSetRace     = named("overlap/overwritten/getset")
	ForeignRelease = named("overlap/deleted/release")
	SkewedClock    = named("overlap/expired/clock")
	StaleTimestamp = named("overlap/expired/old-timestamp")
	AdoptsOldNode  = &Flaw{
		Headline: "an acquire succeeds through a node of an earlier session, which then expires", Culprit: DesignOfLock,
		Fix: "Take a node for your own only if its owner is the current session, and otherwise create a new one.",
	}
	ReentryRestarts = &Flaw{
		Headline: "a re-acquire after the lease resets the hold count",
		Fix:      "Refuse a re-acquire once the hold has expired, and do not start a new count.",
	}
)

// The flaws that leave a lock stuck.
var (
	LostWakeUp    = named("stuck/asleep/notified")
	AbandonedData = named("stuck/leaked/abandoned")
	OrphanedData  = named("stuck/leaked/lost-reply")
	WedgedHandle  = named("errors/handle/failed-release")
	UnmadeRelease = &Flaw{
		Headline: "a failed release is not repeated, and leaves the key or node", Name: "stuck/leaked/failed-release",
	}
	DeadConnection = &Flaw{
		Headline: "a client keeps a connection that is broken, so its calls fail for good", Culprit: DesignOfLock,
		Fix: replaceConnection,
	}
	AwaitsReplica = &Flaw{
		Headline: "an acquire needs more replicas than are left",
		Fix:      "Run more replicas than the lock waits for, or accept that it stops until one is back.",
	}
)

// The flaws of fencing.
var (
	NoTokens = &Flaw{
		Headline: "the lock has no fencing tokens, so nothing stops a former holder's late write", Culprit: DesignOfLock,
		Fix: "Issue a rising token with each grant, and have the resource check it.",
	}
	TokenFalls = &Flaw{
		Headline: "a later holder's fencing token is not above an earlier holder's", Culprit: DesignOfLock,
		Fix: "Issue one rising token for each hold, in the request that grants the lock.",
	}
)

// What a server can do to any lock.
var (
	ServerLosesHold = &Flaw{
		Headline: "the server loses a holder's key or node", Culprit: Server, Name: "overlap/lost/server",
	}
	ReplicaLacksHold = &Flaw{
		Headline: "a promoted replica does not have the holder's key or its renewal", Culprit: Server,
		Name: "overlap/lost/failover",
	}
	ServerClockSteps = &Flaw{
		Headline: "the server's clock jumps or runs fast, and ends a lease early", Culprit: Server,
		Name: "overlap/expired/clock",
		Fix: "Let the clock that decides expiry only slew, leave a margin for its drift, and have the resource check a " +
			"fencing token.",
	}
	ServerEndsSession = &Flaw{
		Headline: "the server expires a session before its timeout", Culprit: Server,
		Fix: "Have the resource check a fencing token, since no deadline foresees an early expiry.",
	}
	ServerListsOldNode = &Flaw{
		Headline: "a lagging server still shows an expired session's node", Culprit: Server,
		Fix: "Confirm a grant with a write, which a lagging server cannot answer, and have the resource check a token.",
	}
	ServerLosesTokens = &Flaw{
		Headline: "the server loses the counter of the fencing tokens", Culprit: Server,
		Fix: "Issue the larger of the next count and the server's time, so that tokens also rise after a loss.",
	}
	ServerLosesSession = &Flaw{
		Headline: "the server loses its data, and no longer serves its clients' sessions", Culprit: Server,
		Name: "stuck/lost/server",
	}
)

// Several flaws share these texts.
const (
	lateSignal     = "a holder has no deadline, and no loss signal reaches it before a rival enters"
	stopAtDeadline = "Give the holder a deadline, one lease after its last successful acquire or renewal was sent, and " +
		"let it stop by then. Have the resource check a fencing token."
	replaceConnection = "Close a connection after an error or a timeout, and connect again for the next request."
)

func kindNamed(name string) *Kind {
	return table[slices.IndexFunc(table, func(k *Kind) bool { return k.Name == name })]
}

// named is the flaw of a row of names.go.
func named(defect string) *Flaw { return kindNamed(defect).flaw }
