package cause

// Flaw is the same for all runs with one bug: two runs have one flaw if one repair removes both.
//
// The name of a defect says what became of the data, and that is not always one flaw. An acquire can succeed without a
// key because its time was up, or because its request failed. And a holder without a deadline can lose its key to a TTL
// or to a rival's GETSET. Users accept defects by their names, so those stay. Each Kind is a flaw, and the
// flaws below split or join them. Their fixes are in fix_flaws.go.
type Flaw struct {
	Headline string
	Culprit  Culprit
	// Kind is the defect that is about this flaw; nil if it shows under several. A run gets its name in place of one
	// that would blame the rival.
	Kind *Kind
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
	TimeoutEnters     = &Flaw{Headline: "an acquire whose time is up reports success"}
	CancelEnters      = &Flaw{Headline: "an acquire that is cancelled or interrupted reports success"}
	ErrorEnters       = &Flaw{Headline: "an acquire whose request fails reports success"}
	ThreadEnters      = &Flaw{Headline: "a second thread of the holder's process enters without a request"}
	PredecessorEnters = &Flaw{
		Headline: "a waiter whose predecessor has left enters without listing the queue again",
	}
	DisconnectEnters = &Flaw{Headline: "a waiter whose connection breaks reports success"}
	OwnNodeUnchecked = &OverlapUncheckedOwnNode.flaw
	MismatchedReply  = &Flaw{Headline: "an acquire takes the late reply to an earlier call for its own"}
	ReentryUnchecked = &Flaw{Headline: "a re-acquire succeeds although the lock has passed to another client"}
)

// The flaws of a hold that loses its key or node.
var (
	OutlivesLease = &Flaw{
		Headline: "a holder outlives its lease, with neither a deadline nor a loss signal",
		Culprit:  DesignOfLock, Kind: OverlapExpiredDeadline,
	}
	LateLeaseSignal       = &Flaw{Headline: lateSignal, Culprit: DesignOfLock, Kind: OverlapExpiredDeadline}
	DeadlineOutlastsLease = &Flaw{
		Headline: "a holder's deadline is later than the end of its lease", Kind: OverlapExpiredDeadline,
	}
	OutlivesSession = &Flaw{
		Headline: "a holder outlives its session, with neither a deadline nor a loss signal",
		Culprit:  DesignOfLock, Kind: OverlapExpiredSession,
	}
	LateSessionSignal = &Flaw{Headline: lateSignal, Culprit: DesignOfLock, Kind: OverlapExpiredSession}
	LateDeadline      = &Flaw{
		Headline: "a holder's deadline is later than the expiry of its session", Kind: OverlapExpiredSession,
	}
	GetSetRace     = &OverlapOverwrittenGetSet.flaw
	ForeignRelease = &OverlapDeletedRelease.flaw
	SkewedClock    = &OverlapExpiredClock.flaw
	StaleTimestamp = &OverlapExpiredOldTimestamp.flaw
	AdoptsOldNode  = &Flaw{
		Headline: "an acquire succeeds through a node of an earlier session, which then expires", Culprit: DesignOfLock,
	}
	ReentryRestarts = &Flaw{Headline: "a re-acquire after the lease resets the hold count"}
)

// The flaws that leave a lock stuck.
var (
	LostWakeUp    = &StuckAsleepNotified.flaw
	AbandonedData = &StuckLeakedAbandoned.flaw
	OrphanedData  = &StuckLeakedLostReply.flaw
	WedgedHandle  = &ErrorsHandleFailedRelease.flaw
	UnmadeRelease = &Flaw{
		Headline: "a release ends after a failed request, and leaves the key or node", Kind: StuckLeakedFailedRelease,
	}
	DeadConnection = &Flaw{
		Headline: "a client keeps using a connection that has failed or timed out", Culprit: DesignOfLock,
	}
	AwaitsReplica = &Flaw{Headline: "an acquire waits for more replicas than answer"}
)

// The flaws of fencing.
var (
	NoTokens = &Flaw{
		Headline: "the lock has no fencing tokens, so nothing stops a former holder's late write", Culprit: DesignOfLock,
	}
	TokenFalls = &Flaw{
		Headline: "a later holder's fencing token is not above an earlier holder's", Culprit: DesignOfLock,
	}
)

// What a server can do to any lock.
var (
	ServerLosesHold = &Flaw{
		Headline: "the server loses a holder's key or node", Culprit: Server, Kind: OverlapLostServer,
	}
	ReplicaLacksHold = &Flaw{
		Headline: "a promoted replica does not have the holder's key or its renewal", Culprit: Server,
		Kind: OverlapLostFailover,
	}
	ServerClockSteps = &Flaw{
		Headline: "the server's clock jumps or runs fast, and ends a lease early", Culprit: Server,
		Kind: OverlapExpiredClock,
	}
	ServerEndsSession  = &Flaw{Headline: "the server expires a session before its timeout", Culprit: Server}
	ServerListsOldNode = &Flaw{
		Headline: "a lagging server still shows an expired session's node", Culprit: Server,
	}
	ServerLosesTokens  = &Flaw{Headline: "fencing tokens do not rise after the server has lost data", Culprit: Server}
	ServerLosesSession = &Flaw{
		Headline: "the server loses its data, and no longer serves its clients' sessions", Culprit: Server,
		Kind: StuckLostServer,
	}
)

const lateSignal = "a holder gets no loss signal before a rival enters"
