package forms

import (
	"time"

	"github.com/picklock-dev/picklock"
)

// Form is one way to make a lock.
type Form struct {
	Name string
	// Lock is what the form guarantees; its New is empty.
	Lock picklock.Lock
	// New makes the lock for a thread of machine m.
	New func(m *picklock.Machine, lacks Lacks) picklock.Mutex
	// Safeguards are those that it can be made without.
	Safeguards []string
}

// Lacks reports whether a lock has to do without a safeguard.
type Lacks func(safeguard string) bool

// Without returns the lock without one of its safeguards; "" is none.
func (f Form) Without(safeguard string) picklock.Lock {
	lock := f.Lock
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		return f.New(m, func(s string) bool { return s == safeguard }), nil
	}
	return lock
}

// Forms are all of them.
var Forms = []Form{
	{Name: "string", New: newString, Lock: picklock.Lock{CleansUp: true}, Safeguards: []string{
		ownerOnRelease, aLease, tokenForEachTry, cleanUp, startBeforeRequest, errorsAreNoSuccess,
	}},
	{Name: "prefix", New: newPrefix, Safeguards: []string{leaseAtOnce}},
	{Name: "wrapped", New: newWrapped, Lock: picklock.Lock{CleansUp: true}, Safeguards: []string{
		contextOfRelease, fullWait, timeForTry, expiredIsReleased, startOfTry, sentOnce,
	}},
	{Name: "brief", New: newBrief, Lock: picklock.Lock{Lease: 500 * time.Millisecond}, Safeguards: []string{
		someLease, wholeLease,
	}},
	{Name: "registry", New: newRegistry, Safeguards: []string{localRelease}},
	{Name: "shared", New: newShared, Safeguards: []string{tokenForEachThread}},
	{Name: "list", New: newList},
	{Name: "flag", New: newFlag},
	{Name: "patient", New: newPatient},
	{Name: "json", New: newJSON, Safeguards: []string{makeAtOnce, releaseAtOnce}},
	{Name: "hash", New: newHash, Lock: picklock.Lock{Reentrant: true}, Safeguards: []string{
		levelCount, ownerOnEntry, threadInName,
	}},
	{Name: "hash-channel", New: newHashChannel, Lock: picklock.Lock{Reentrant: true}, Safeguards: []string{
		fallback, lastLevelFrees, ownerOnRelease, tokenForEachTry, threadInName,
	}},
	{Name: "hash-renewing", New: newHashRenewing, Lock: picklock.Lock{Reentrant: true, Renews: true}, Safeguards: []string{
		levelInRequest,
	}},
	{Name: "deadline", New: newDeadline, Safeguards: []string{serversClock, takeOverAtOnce, winnersRecord}},
	{Name: "transaction", New: newTransaction, Safeguards: []string{watchOnAcquire, watchOnRelease}},
	{Name: "fenced", New: newFenced, Safeguards: []string{countAtOnce, countOnServer}},
	{Name: "observed", New: newObserved, Lock: picklock.Lock{Renews: true}, Safeguards: []string{
		versions, compareAndSwap, margin,
	}},
	{Name: "watchdog", New: newWatchdog, Lock: picklock.Lock{Renews: true, Known: []picklock.Defect{{
		Name: "overlap/outlived/no-deadline", Seeds: 50, Signatures: "unattributed", Needs: "a fault",
		Reason: "this design tells its holder nothing",
	}}}},
	{Name: "renewing", New: newRenewing, Lock: picklock.Lock{Renews: true}, Safeguards: []string{
		renewal, stopOnUnlock, ownerOnRenewal, refusedRenewal, failedRenewal, startBeforeRequest,
	}},
	{Name: "alarm", New: newAlarm, Lock: picklock.Lock{Renews: true}, Safeguards: []string{
		failedRenewal, noRevival, earlyRenewal, stopOnUnlock, ownerOnRenewal, renewalForEachHold,
	}},
	{Name: "signal", New: newSignal, Safeguards: []string{fallback, secondLook}},
	{Name: "queue", New: newQueue, Lock: picklock.Lock{Fair: true, CleansUp: true}, Safeguards: []string{
		deadEntries, leaveQueue, headOfQueue,
	}},
	{Name: "channel", New: newChannel, Safeguards: []string{fallback, secondLook, subscribeFirst}},
	{Name: "redlock3", New: newRedlock, Lock: picklock.Lock{Servers: 3}, Safeguards: []string{
		majorityOfServers, releaseEverywhere,
	}},
	{Name: "redlock5", New: newRedlock, Lock: picklock.Lock{Servers: 5}, Safeguards: []string{
		moreThanHalf, startBeforeRequest,
	}},
	{Name: "replicated", New: newReplicated, Lock: picklock.Lock{Replicated: true}, Safeguards: []string{replicaHeard}},
	{
		Name: "redlock-replicated", New: newReplicatedRedlock, Lock: picklock.Lock{Replicated: true, Servers: 3},
		Safeguards: []string{replicaHeard},
	},
	{Name: "session", New: newSession, Lock: picklock.Lock{Renews: true}, Safeguards: []string{newSessions}},
	{Name: "zk-queue", New: newZooKeeperQueue, Lock: zooKeeper(true), Safeguards: []string{
		secondLook, ownNode, rightNode, watchedNodeExists, leaveQueue, orderByNumber, sessionLoss, fallback,
		cleanUpAgain, lostNode, sessionWakes, syncFirst,
	}},
	{Name: "zk-beside", New: newZooKeeperBeside, Lock: zooKeeper(true), Safeguards: []string{lockNodesOnly}},
	{Name: "zk-node", New: newZooKeeperNode, Lock: zooKeeper(false), Safeguards: []string{
		secondLook, ephemeral, ownerOnRelease, cleanUp, tokenUntilReleased,
	}},
	{Name: "zk-nested", New: newZooKeeperNested, Lock: picklock.Lock{
		ZooKeeper: true, Renews: true, CleansUp: true, Reentrant: true,
	}, Safeguards: []string{failedRenewal, lastLevelFrees}},
}

func zooKeeper(fair bool) picklock.Lock {
	return picklock.Lock{ZooKeeper: true, Renews: true, CleansUp: true, Fair: fair}
}
