package forms

import (
	"time"

	"github.com/picklock-dev/picklock"
)

// Variants are locks whose bugs need one scenario or one condition of the suite. They are rows of the corpus, and are
// not among the published mutants and counts.
var Variants = []Form{
	{Name: "notified", New: newNotifiedMutex, Safeguards: []string{outlivesWinner, outlivesLeaver}},
	{
		Name: "notified-read-write", New: newNotifiedReadWrite, Lock: picklock.Lock{ReadWrite: true, Renews: true},
		Safeguards: []string{wakeAll, renewOwnHold},
	},
	{
		Name: "trying-queue", New: newTryingQueue, Lock: picklock.Lock{Fair: true, CleansUp: true},
		Safeguards: []string{refusedLeaves},
	},
	// Its waiters poll, so a short lease is much cheaper.
	briefVariant("renewing-queue", newRenewingQueue, picklock.Lock{Fair: true, Renews: true}, keepPlace),
	{
		Name: "probing-redlock", New: newProbingRedlock, Lock: picklock.Lock{Servers: 3},
		Safeguards: []string{keepUnreachable},
	},
	// go-zookeeper pauses for 1s before it reconnects: with a lease that short the scenario misses the race.
	{Name: "zk-latch", New: newLatch, Lock: zooKeeper(false), Safeguards: []string{resetOrLead}},

	briefVariant("named", newNamed, picklock.Lock{}, beyondProcess, beyondHost),
	briefVariant("backing-off", newBackingOff, picklock.Lock{}, tokenPerHold),
	briefVariant("dedicated", newDedicated, picklock.Lock{}, closeOnError),
	briefVariant("announcing", newAnnouncing, picklock.Lock{}, randomBackOff),
	briefVariant("waiting-replicated", newWaiting, picklock.Lock{Replicated: true}, countReplicas),
	briefVariant("cautious-redlock", newCautiousRedlock, picklock.Lock{Servers: 3}, spareServer),
	briefVariant("zk-watchful", newWatchful, zooKeeper(false), compareSessions),
	briefVariant("zk-tidy", newZooKeeperTidy, zooKeeper(true), parentAgain),
}

// briefVariant is a form with a lease of one second.
func briefVariant(
	name string, build func(*picklock.Machine, Lacks) picklock.Mutex, lock picklock.Lock, safeguards ...string,
) Form {
	lock.Lease = time.Second
	return Form{Name: name, New: build, Lock: lock, Safeguards: safeguards}
}
