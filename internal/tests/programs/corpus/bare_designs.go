package corpus

import (
	"strings"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// maker is the New of a forms.Form.
type maker = func(*picklock.Machine, forms.Lacks) picklock.Mutex

// recoveryDeclared is a safeguard of any design whose Lock has a Recovery.
const recoveryDeclared = "the recovery time is declared"

// guarded is a design whose bugs are the safeguards that it can lack. Its lease is 1s unless it declares one.
func guarded(name string, declares picklock.Lock, newMutex maker, safeguards ...string) *design {
	if declares.Lease == 0 {
		declares.Lease = time.Second
	}
	return &design{name: name, bugs: safeguards, quiet: true, lock: func(bug string) picklock.Lock {
		lock := forms.Form{Lock: declares, New: newMutex}.Without(bug)
		if bug == recoveryDeclared {
			lock.Recovery = 0
		}
		return lock
	}}
}

// warned marks a design whose correct lock gets a warning.
func warned(d *design) *design {
	d.quiet = false
	return d
}

// alwaysLacking makes a variant of a design that never has one of its safeguards.
func alwaysLacking(safeguard string, newMutex maker) maker {
	return func(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
		return newMutex(m, func(s string) bool { return s == safeguard || lacks(s) })
	}
}

var (
	mutexOnly  = picklock.Lock{}
	renews     = picklock.Lock{Renews: true}
	inSessions = picklock.Lock{ZooKeeper: true, Lease: 2 * time.Second}
)

// The designs that are built on bareLock and bareNode.
var (
	bare = guarded("bare", mutexOnly, newBare, declaredLease, leaseIsRead, leaseIsUsed, promptPolling, pollingPause,
		backOffReset, heedsContext, randomPrefix, noRefreshByRival, noCapByRival, scriptReloaded, releasesOwnToken,
		releaseSucceeds, tokenKept, repeatedUnlock)
	bareFixed      = warned(guarded("bare-fixed", mutexOnly, alwaysLacking(leaseIsRead, newBare), releasesOwnToken))
	bareFractional = guarded("bare-fractional", picklock.Lock{Lease: 1200 * time.Millisecond}, newBare, exactLease)

	bareTrying = guarded("bare-trying", mutexOnly, newBareTrying,
		tryCanWin, refusalForgotten, tryWritesNothing, tryReturnsAtOnce)
	bareHandover  = guarded("bare-handover", mutexOnly, newBareHandover, tryLeavesLine)
	bareExtending = guarded("bare-extending", picklock.Lock{Extends: true}, newBareExtending,
		extendWrites, keepsTTL, setsTTL)
	bareDrowsy    = guarded("bare-drowsy", picklock.Lock{Extends: true}, newBareDrowsy)
	bareDeadline  = guarded("bare-deadline", mutexOnly, newBareDeadline, monotonicClock)
	bareReentrant = guarded("bare-reentrant", picklock.Lock{Reentrant: true}, newBareReentrant,
		keepsTTL, countsLocally)
	bareReentrantOnce = guarded("bare-reentrant-once", picklock.Lock{Reentrant: true}, newBareReentrantOnce)
	bareQuerying      = guarded("bare-querying", picklock.Lock{Queries: true}, newBareQuerying, releaseEndsHeld)
	bareFenced        = guarded("bare-fenced", mutexOnly, newBareFenced, tokenRises, counterStays)

	bareGuarded = guarded("bare-guarded", picklock.Lock{SharedHandle: true}, newBareGuarded, guardFreed, tokenTakenFirst)
	bareBreaker = guarded("bare-breaker", picklock.Lock{Recovery: breakerOpen}, newBareBreaker,
		recoveryDeclared, breakerCloses, failsClosed)
	bareSleeping   = guarded("bare-sleeping", picklock.Lock{Recovery: retryPause}, newBareSleeping)
	bareBackingOff = guarded("bare-backing-off", mutexOnly, newBareBackingOff)
	bareAsync      = guarded("bare-async", mutexOnly, newBareAsync, attemptCancelled)
	bareIdempotent = guarded("bare-idempotent", mutexOnly, newBareIdempotent, idempotentSet)
	bareRelayed    = guarded("bare-relayed", mutexOnly, newBareRelayed)
	bareCallback   = warned(guarded("bare-callback", mutexOnly, newBareCallback))
	bareCounting   = guarded("bare-counting", mutexOnly, newBareChatty("INCR", "statistics"))
	bareHeartbeat  = guarded("bare-heartbeat", mutexOnly, newBareChatty("SET", "alive", 1, "PX", 1000))
	bareTiming     = guarded("bare-timing", mutexOnly, newBareChatty("TIME"))
	bareResources  = guarded("bare-resources", mutexOnly, newBareWithResources,
		waiterKeyExpires, timerEnds, unsubscribes, connectionReturned)

	renewedSilent   = warned(guarded("renewed-silent", renews, newRenewedSilent, renewalRetried, watchdogSurvives))
	renewedDeadline = guarded("renewed-deadline", renews, newRenewedDeadline,
		statesDeadline, keepsTTL, setsTTL, renewsForEver, renewsEveryHold, renewalRetried, stopsAtRelease)
	renewedSignal = guarded("renewed-signal", renews, newRenewedSignal,
		signalIsMade, signalIsOpen, monotonicClock, refusalIsLoss)
	renewedTied = guarded("renewed-tied", renews, newRenewedTied)

	bareKeyspace   = guarded("bare-keyspace", mutexOnly, newBareKeyspace, eventTimeout)
	bareEventsOnly = guarded("bare-events-only", mutexOnly, alwaysLacking(eventTimeout, newBareKeyspace))
	bareTagged     = guarded("bare-tagged", picklock.Lock{Cluster: true}, newBareTagged, followsRedirects)
	bareUntagged   = guarded("bare-untagged", mutexOnly, newBareUntagged)
	bareSentinel   = guarded("bare-sentinel", picklock.Lock{Replicated: true}, newBareSentinel)
	bareQuorum     = guarded("bare-quorum", picklock.Lock{Servers: 3}, newBareQuorum, majorityIsEnough)

	writerFirst   = guarded("writer-first", picklock.Lock{ReadWrite: true}, newWriterFirst, writerFlagExpires)
	bareSemaphore = guarded("bare-semaphore", picklock.Lock{Permits: 2}, newBareSemaphore,
		ownPermitOnly, failureNotCounted)

	bareZooKeeper = guarded("bare-node", inSessions, newBareNode,
		signalCanCome, deletesNode, anySession, oneWatch, oneMarker)
	checkingNode = guarded("checking-node", inSessions, newCheckingNode, sessionIsClosed)
	diallingNode = guarded("dialling-node", inSessions, newDiallingNode)
)

// nativeOn is newBareNative on a server version, such as "redis 8.4".
func nativeOn(version string, newMutex maker) *design {
	return guarded("bare-native-"+strings.ReplaceAll(version, " ", "-"), picklock.Lock{ServerVersion: version}, newMutex)
}
