package mechanism

import "slices"

// all are the mechanisms in the order in which they stand below.
var all []Mechanism

// All lists the mechanisms in order of their numbers.
func All() []Mechanism { return slices.Clone(all) }

func known(number, name, about string) Mechanism {
	all = append(all, Mechanism{name, number, about})
	return all[len(all)-1]
}

// The mechanisms of locks in the manner of SETNX and GETSET.
var (
	LoserEnters = known("R1", "loser-enters",
		"the loser of a GETSET race overwrites the winner's key and then acquires as its owner")
	NilGetSet = known("R2", "nil-getset",
		"a GETSET that returns nil counts as a lost race, and its key stays")
	LateGetSet = known("R3", "late-getset",
		"a delayed GETSET, meant for an expired lock, overwrites a new holder's key")
	DeadOnArrival = known("R4", "dead-on-arrival",
		"an acquire returns success after the deadline that it wrote has passed")
	ForeignDelete     = known("R5", "foreign-delete", "a client deletes the next holder's key")
	ReentryOverwrites = known("R6", "reentry-overwrites",
		"a re-acquire reads its own key and then overwrites the next holder's")
	DecrementResurrects = known("R7", "decrement-resurrects",
		"an inner release writes its expired lock back over the next holder's")
	CountReset = known("R8", "count-reset",
		"a holder re-acquires its own expired lock, which resets the hold count")
	LostDecrement  = known("R9", "lost-decrement", "a retried inner release frees the outer hold")
	SharedIdentity = known("R10", "shared-identity",
		"two clients share an identity, so the second acquire counts as reentrant")
	StaleCheck = known("R11", "stale-check",
		"the value that GETSET returned is checked so late that it has expired")
	ClockForward = known("R12", "clock-forward",
		"the clock that decides expiry is ahead, so a lease expires early")
	NoHolderCheck = known("R13", "no-holder-check", "a holder continues after its lease has expired")
	// ReplicaBehind is one of any lock on a single primary.
	ReplicaBehind = known("R14", "replica-behind", "a replica is promoted before it has the holder's key")
	LeftoverLevel = known("R16", "leftover-level",
		"an acquire takes effect but its reply is lost, so it is never released")
	ClockBack = known("R17", "clock-back",
		"the clock steps back between GETSET and its check, so the winner gives up and its key stays")
	NoTimeNoRelease = known("R18", "no-time-no-release",
		"a release cannot reach the time server and deletes nothing")
	LoserBlocks = known("R19", "loser-blocks", "the loser of a GETSET race leaves its key behind")
	// DeadRecordStays needs no race: nobody removes what a dead holder left.
	DeadRecordStays = known("R20", "dead-record-stays",
		"the key has no TTL, so a crashed holder's key stays until the next acquire")
	TwoPrimaries = known("R35", "two-primaries",
		"the old primary still grants the lock after a replica was promoted")
	ClientClockAhead = known("R36", "client-clock-ahead",
		"a client whose clock is ahead of the writer's treats a valid lock as expired")
	ExpiryAhead = known("R37", "expiry-ahead",
		"a client whose clock is ahead writes an expiry time that blocks the others beyond the lease")
)

// The mechanisms of locks that queue with nodes on ZooKeeper.
var (
	FailsOpen         = known("Z1", "fails-open", "an acquire returns success after an error")
	TimedTrySucceeds  = known("Z2", "timed-try-succeeds", "a timed acquire returns success when it times out")
	WakeUpIsOwnership = known("Z3", "wake-up-is-ownership",
		"a waiter acquires when its predecessor is deleted, without listing the queue again")
	AnyEventWakes = known("Z4", "any-event-wakes",
		"a waiter treats a disconnect or a cancellation as its turn")
	AbsentPredecessor = known("Z5", "absent-predecessor",
		"a predecessor that is deleted before the watch is set counts as a free lock")
	StalePath = known("Z7", "stale-path",
		"a client reuses the path of a deleted node and creates none")
	SessionLost = known("Z8", "session-lost", "a holder continues after its session has expired")
	ThreadBlind = known("Z9", "thread-blind", "another thread's acquire counts as reentrant")
	PrefixOrder = known("Z11", "prefix-order",
		"nodes are sorted by name, so a later node with another prefix comes first")
	CounterWrap = known("Z12", "counter-wrap", "the sequence counter overflows, so later nodes sort first")
	NoDirectory = known("Z15", "no-directory",
		"an acquire returns success although the parent node is missing")
	LostWakeUp = known("Z16", "lost-wake-up",
		"the first waiter is not woken when its predecessor is deleted")
	LostCreate = known("Z17", "lost-create",
		"the reply to a create is lost, and the node stays in the queue")
	FailedTryStays = known("Z18", "failed-try-stays", "a failed acquire leaves its node in the queue")
	ForeignChild   = known("Z19", "foreign-child", "a node that belongs to no client blocks the queue")
	DeleteFails    = known("Z20", "delete-fails", "a release does not delete its node")
)

// StuckHandle is a fault of the lock that comes with go-zookeeper; the number is that of the list for that library.
var StuckHandle = known("G2", "stuck-handle",
	"a handle whose node is gone can be neither released nor acquired again")

// The mechanisms of locks that count a majority of several servers. Their record is what most servers agree on; what
// one of them has is a fact about LOCK@SERVER.
var (
	NoMajority = known("M1", "no-majority",
		"an acquire returns success without a majority of the servers")
	MajorityForgotten = known("M2", "majority-forgotten",
		"a server of a bare majority loses the key, so another client gets a majority")
)

// The mechanisms of any lock, also of one whose records nobody can read. What is on record of that is each request that
// changed the server's data, and the call that it was sent for.
var (
	LateRelease = known("L1", "late-release", "a release frees the lock of a later holder")
	LateCleanUp = known("L2", "late-clean-up",
		"the cleanup of an acquire frees a holder's lock")
	LateRenewal    = known("L3", "late-renewal", "a former holder's renewal changes the next holder's key")
	InnerRelease   = known("L4", "inner-release", "an inner or repeated release frees the lock")
	OutlivedLease  = known("L5", "outlived-lease", "a holder relies on the lock after its key has expired")
	TakenWhileHeld = known("L6", "taken-while-held", "an acquire overwrites or deletes the key of a holder")
	LeftLocked     = known("L7", "left-locked",
		"the key stays on the server although no client holds the lock")
	NotWoken   = known("L8", "not-woken", "the lock is free, but no waiter acquires it")
	NeverTaken = known("L9", "never-taken",
		"an acquire returns success without having written anything")
	RecordLost = known("L10", "record-lost", "a holder's key disappears without a client deleting it")
)
