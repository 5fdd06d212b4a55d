package forms

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
)

// symptom is what users of a lock see when it lacks one of these safeguards. An entry that begins with the name of a
// form overrides the safeguard's for that form.
type symptom struct {
	text       string
	property   checker.Property
	safeguards []string
}

var symptoms = []symptom{
	{"two holders", checker.MutualExclusion, []string{
		ownerOnRelease, ownerOnRenewal, ownerOnEntry, threadInName, levelCount, lastLevelFrees, makeAtOnce, releaseAtOnce,
		takeOverAtOnce, tokenForEachTry, startBeforeRequest, errorsAreNoSuccess, serversClock, watchOnAcquire,
		watchOnRelease, versions, compareAndSwap, margin, refusedRenewal, failedRenewal, secondLook, majorityOfServers,
		moreThanHalf, ownNode, orderByNumber, wholeLease, winnersRecord, renewalForEachHold, tokenForEachThread,
		replicaHeard,
	}},
	{"clients are stuck", checker.Liveness, []string{
		aLease, leaseAtOnce, cleanUp, noRevival, stopOnUnlock, fallback, subscribeFirst, deadEntries, leaveQueue,
		releaseEverywhere, rightNode, watchedNodeExists, ephemeral, sentOnce, tokenUntilReleased, fullWait,
		expiredIsReleased, startOfTry, someLease, levelInRequest, localRelease, cleanUpAgain, lostNode, sessionWakes,
		syncFirst, newSessions, lockNodesOnly, "hash-channel" + ownerOnRelease,
	}},
	{"a hold ends early", checker.Renewal, []string{renewal, earlyRenewal}},
	{"a call fails needlessly", checker.Errors, []string{contextOfRelease, timeForTry}},
	{"tokens go backwards", checker.TokenOrder, []string{countAtOnce, countOnServer}},
	{"waiters are overtaken", checker.Order, []string{headOfQueue}},
}

func symptomOf(t testing.TB, form, safeguard string) symptom {
	for _, name := range []string{form + safeguard, safeguard} {
		for _, s := range symptoms {
			if slices.Contains(s.safeguards, name) {
				return s
			}
		}
	}
	t.Fatalf("no symptom is listed for %q", safeguard)
	return symptom{}
}

// missed has the mutants that the suite does not detect, with the reason.
var missed = map[string]string{
	"zk-queue" + sessionLoss: "a lock with neither `Until` nor `Lost` is relied on only while its session is certain",
	"zk-queue" + fallback:    "only a lost event needs it, and ZooKeeper loses none",
}
