package cause

import "slices"

// Flaw is the same for all runs with one bug: two runs have one flaw if one repair removes both.
//
// The name of a defect says what became of the data, and that is not always one flaw. An acquire can succeed without a
// key because its time was up, or because its request failed. And a holder without a deadline can lose its key to a TTL
// or to a rival's GETSET. Users accept defects by their names, so those stay. Each row of names.go is a flaw, and the
// flaws below split or join them. Package repair has their fixes.
type Flaw struct {
	Headline string
	Culprit  Culprit
	// Name is the defect that is about this flaw; "" if it shows under several. A run gets this name in place of one that
	// would blame the rival.
	Name string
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
	OwnNodeUnchecked = named("overlap/unchecked/own-node")
	MismatchedReply  = &Flaw{Headline: "an acquire takes the late reply to an earlier call for its own"}
	ReentryUnchecked = &Flaw{Headline: "a re-acquire succeeds although the lock has passed to another client"}
)

// The flaws of a hold that loses its key or node.
var (
	OutlivesLease = &Flaw{
		Headline: "a holder outlives its lease, with neither a deadline nor a loss signal",
		Culprit:  DesignOfLock, Name: "overlap/expired/deadline",
	}
	LateLeaseSignal       = &Flaw{Headline: lateSignal, Culprit: DesignOfLock, Name: "overlap/expired/deadline"}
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
	}
	ReentryRestarts = &Flaw{Headline: "a re-acquire after the lease resets the hold count"}
)

// The flaws that leave a lock stuck.
var (
	LostWakeUp    = named("stuck/asleep/notified")
	AbandonedData = named("stuck/leaked/abandoned")
	OrphanedData  = named("stuck/leaked/lost-reply")
	WedgedHandle  = named("errors/handle/failed-release")
	UnmadeRelease = &Flaw{
		Headline: "a release ends after a failed request, and leaves the key or node", Name: "stuck/leaked/failed-release",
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
		Headline: "the server loses a holder's key or node", Culprit: Server, Name: "overlap/lost/server",
	}
	ReplicaLacksHold = &Flaw{
		Headline: "a promoted replica does not have the holder's key or its renewal", Culprit: Server,
		Name: "overlap/lost/failover",
	}
	ServerClockSteps = &Flaw{
		Headline: "the server's clock jumps or runs fast, and ends a lease early", Culprit: Server,
		Name: "overlap/expired/clock",
	}
	ServerEndsSession  = &Flaw{Headline: "the server expires a session before its timeout", Culprit: Server}
	ServerListsOldNode = &Flaw{
		Headline: "a lagging server still shows an expired session's node", Culprit: Server,
	}
	ServerLosesTokens  = &Flaw{Headline: "fencing tokens do not rise after the server has lost data", Culprit: Server}
	ServerLosesSession = &Flaw{
		Headline: "the server loses its data, and no longer serves its clients' sessions", Culprit: Server,
		Name: "stuck/lost/server",
	}
)

const lateSignal = "a holder gets no loss signal before a rival enters"

func kindNamed(name string) *Kind {
	return table[slices.IndexFunc(table, func(k *Kind) bool { return k.Name == name })]
}

// named is the flaw of a row of names.go.
func named(defect string) *Flaw { return kindNamed(defect).flaw }
