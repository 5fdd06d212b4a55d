package mechanism

import "slices"

// all are the mechanisms in the order in which they stand below.
var all []Mechanism

// All lists the mechanisms in order of their numbers.
func All() []Mechanism { return slices.Clone(all) }

func known(number, name, about, fix string) Mechanism {
	all = append(all, Mechanism{name, number, about, fix})
	return all[len(all)-1]
}

// The mechanisms of locks in the manner of SETNX and GETSET.
var (
	LoserEnters = known("R1", "loser-enters",
		"the loser of a GETSET race overwrites the winner's key and then acquires as its owner",
		"Replace GET and GETSET by one script that takes over only an expired key, or by SET key token NX PX ttl, so "+
			"that the loser of the race writes nothing.")
	NilGetSet = known("R2", "nil-getset", "a GETSET that returns nil counts as a lost race, and its key stays",
		"Count a nil reply to GETSET as a win, since it has created the key.")
	LateGetSet = known("R3", "late-getset", "a delayed GETSET, meant for an expired lock, overwrites a new holder's key",
		"Test the expiry and take over in one script, so that a delayed request meets the key as it is then.")
	DeadOnArrival = known("R4", "dead-on-arrival",
		"an acquire returns success after the deadline that it wrote has passed",
		"Check the deadline after the reply, and start again if it has passed.")
	ForeignDelete = known("R5", "foreign-delete", "a client deletes the next holder's key",
		"Compare the owner and delete the key in one script.")
	ReentryOverwrites = known("R6", "reentry-overwrites",
		"a re-acquire reads its own key and then overwrites the next holder's",
		"Check the owner and raise the hold count in one script.")
	DecrementResurrects = known("R7", "decrement-resurrects",
		"an inner release writes its expired lock back over the next holder's",
		"Check the owner and lower the hold count in one script.")
	CountReset = known("R8", "count-reset", "a holder re-acquires its own expired lock, which resets the hold count",
		"Refuse a re-acquire once the hold has expired, and do not start a new count.")
	LostDecrement = known("R9", "lost-decrement", "a retried inner release frees the outer hold",
		"Send the count that is to remain, so that a repeated release changes nothing.")
	SharedIdentity = known("R10", "shared-identity",
		"two clients share an identity, so the second acquire counts as reentrant",
		"Put a random token into each owner's identity.")
	StaleCheck = known("R11", "stale-check", "the value that GETSET returned is checked so late that it has expired",
		"Let the takeover succeed only if GETSET returns the very value that GET had read.")
	ClockForward = known("R12", "clock-forward", "the clock that decides expiry is ahead, so a lease expires early",
		"Let the clock that decides expiry only slew, and have the resource check a fencing token.")
	NoHolderCheck = known("R13", "no-holder-check", "a holder continues after its lease has expired",
		"Stop at the hold's deadline, and have the resource check a fencing token.")
	// ReplicaBehind is one of any lock on a single primary.
	ReplicaBehind = known("R14", "replica-behind", "a replica is promoted before it has the holder's key",
		"Confirm the acquire with WAIT, and fail it unless every replica that can be promoted has the key.")
	LeftoverLevel = known("R16", "leftover-level",
		"an acquire takes effect but its reply is lost, so it is never released",
		"Count the holds in the client and send that count, so that a repeated acquire adds none.")
	ClockBack = known("R17", "clock-back",
		"the clock steps back between GETSET and its check, so the winner gives up and its key stays",
		"Read the time once for each attempt, and decide the takeover by that reading.")
	NoTimeNoRelease = known("R18", "no-time-no-release", "a release cannot reach the time server and deletes nothing",
		"Release by comparing the owner alone, without reading the time.")
	LoserBlocks = known("R19", "loser-blocks", "the loser of a GETSET race leaves its key behind",
		"Take over with a script that writes only if it wins, so that a refused caller leaves no key.")
	// DeadRecordStays needs no race: nobody removes what a dead holder left.
	DeadRecordStays = known("R20", "dead-record-stays",
		"the key has no TTL, so a crashed holder's key stays until the next acquire",
		"Give the key a TTL in the request that writes it.")
	TwoPrimaries = known("R35", "two-primaries", "the old primary still grants the lock after a replica was promoted",
		"Confirm each write with WAIT, which a primary without its replicas cannot do.")
	ClientClockAhead = known("R36", "client-clock-ahead",
		"a client whose clock is ahead of the writer's treats a valid lock as expired",
		"Let the server decide when a lease has ended, by the key's TTL.")
	ExpiryAhead = known("R37", "expiry-ahead",
		"a client whose clock is ahead writes an expiry time that blocks the others beyond the lease",
		"Send the lease as a relative TTL, and not as a time on the client's clock.")
)

// The mechanisms of locks that queue with nodes on ZooKeeper.
var (
	FailsOpen = known("Z1", "fails-open", "an acquire returns success after an error",
		"Return the error of a failed request, and not success.")
	TimedTrySucceeds = known("Z2", "timed-try-succeeds", "a timed acquire returns success when it times out",
		"On a timeout, delete your node and report that the lock was not acquired.")
	WakeUpIsOwnership = known("Z3", "wake-up-is-ownership",
		"a waiter acquires when its predecessor is deleted, without listing the queue again",
		"List the queue again when the predecessor is deleted, and succeed only if your node is first.")
	AnyEventWakes = known("Z4", "any-event-wakes", "a waiter treats a disconnect or a cancellation as its turn",
		"Treat an event only as a reason to list the queue again, and fail on a cancellation.")
	AbsentPredecessor = known("Z5", "absent-predecessor",
		"a predecessor that is deleted before the watch is set counts as a free lock",
		"List the queue again if the predecessor is gone before its watch is set.")
	StalePath = known("Z7", "stale-path", "a client reuses the path of a deleted node and creates none",
		"Forget the path at each release, and check that each listing has your own node.")
	SessionLost = known("Z8", "session-lost", "a holder continues after its session has expired",
		"End the hold before its session can have expired, counted from the last confirmed write.")
	ThreadBlind = known("Z9", "thread-blind", "another thread's acquire counts as reentrant",
		"Record which thread holds the lock, and let only that one acquire again.")
	PrefixOrder = known("Z11", "prefix-order",
		"nodes are sorted by name, so a later node with another prefix comes first",
		"Sort the nodes by their sequence numbers alone.")
	CounterWrap = known("Z12", "counter-wrap", "the sequence counter overflows, so later nodes sort first",
		"Compare sequence numbers by their difference, or order the nodes by their czxid.")
	NoDirectory = known("Z15", "no-directory", "an acquire returns success although the parent node is missing",
		"Create the parent node when a create finds none, and return any other error.")
	LostWakeUp = known("Z16", "lost-wake-up", "the first waiter is not woken when its predecessor is deleted",
		"Prepare the wait before you set the watch, so that an early event is not lost.")
	LostCreate = known("Z17", "lost-create", "the reply to a create is lost, and the node stays in the queue",
		"Give the node a unique prefix, and look for it after a lost reply, following a sync.")
	FailedTryStays = known("Z18", "failed-try-stays", "a failed acquire leaves its node in the queue",
		"Delete your node whenever an acquire fails or gives up.")
	ForeignChild = known("Z19", "foreign-child", "a node that belongs to no client blocks the queue",
		"Ignore the children that are not nodes of the lock.")
	DeleteFails = known("Z20", "delete-fails", "a release does not delete its node",
		"Repeat the delete until the node is gone.")
)

// StuckHandle is a fault of the lock that comes with go-zookeeper; the number is that of the list for that library.
var StuckHandle = known("G2", "stuck-handle", "a handle whose node is gone can be neither released nor acquired again",
	"Treat a missing node as released, and clear the handle's path.")

// The mechanisms of locks that count a majority of several servers. Their record is what most servers agree on; what
// one of them has is a fact about LOCK@SERVER.
var (
	NoMajority = known("M1", "no-majority", "an acquire returns success without a majority of the servers",
		"Succeed only if more than half of the servers have granted this attempt, and count each once.")
	MajorityForgotten = known("M2", "majority-forgotten",
		"a server of a bare majority loses the key, so another client gets a majority",
		"Keep a server that has lost its data out of service for one lease.")
)

// The mechanisms of any lock, also of one whose records nobody can read. What is on record of that is each request that
// changed the server's data, and the call that it was sent for.
var (
	LateRelease = known("L1", "late-release", "a release frees the lock of a later holder",
		"Release with a script that compares the token of this hold.")
	LateCleanUp = known("L2", "late-clean-up", "the cleanup of an acquire frees a holder's lock",
		"Use a new token for each attempt, and compare it in the cleanup.")
	LateRenewal = known("L3", "late-renewal", "a former holder's renewal changes the next holder's key",
		"Compare the token and extend in one script.")
	InnerRelease = known("L4", "inner-release", "an inner or repeated release frees the lock",
		"Keep a hold count, and make a release safe to repeat.")
	OutlivedLease = known("L5", "outlived-lease", "a holder relies on the lock after its key has expired",
		"Count the lease from before the request, on the monotonic clock and with a margin for drift, and stop when a "+
			"renewal fails.")
	TakenWhileHeld = known("L6", "taken-while-held", "an acquire overwrites or deletes the key of a holder",
		"Check and write the key in one request, with an identity for each thread.")
	LeftLocked = known("L7", "left-locked", "the key stays on the server although no client holds the lock",
		"Remove the key from every server after a release or a failed attempt, also where no reply came.")
	NotWoken = known("L8", "not-woken", "the lock is free, but no waiter acquires it",
		"Subscribe before checking, and try again when the TTL ends.")
	NeverTaken = known("L9", "never-taken", "an acquire returns success without having written anything",
		"Treat errors and timeouts as failures.")
	RecordLost = known("L10", "record-lost", "a holder's key disappears without a client deleting it",
		"Have the resource check a fencing token, since no client can prevent the loss of a key.")
)
