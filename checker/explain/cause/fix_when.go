package cause

import (
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// traitWords has a key for each trait, which is part of a Variant's ID, and words that complete "if ...".
var traitWords = []struct {
	traits
	key, words string
}{
	{isLock, "lock", "the program is a lock"},
	{isJob, "job", "the program is a job"},
	{isLoop, "loop", "the program is a leader loop"},
	{inGo, "go", "the language is Go"},
	{inPython, "python", "the language is Python"},
	{onRedis, "redis", "the server is Redis"},
	{onZooKeeper, "zookeeper", "the server is ZooKeeper"},
	{severalServers, "servers", "the lock uses several servers"},
	{replicas, "replicas", "the data is on several servers"},
	{fair, "fair", "{Fair} is declared"},
	{replicated, "replicated", "{Replicated} is declared"},
	{renews, "renews", "{Renews} is declared"},
	{notPeriodic, "no-period", "no period is declared"},
	{unfenced, "unfenced", "{Fenced} is not declared"},
	{inScript, "script", "the request is a script"},
	{readFirst, "read-first", "the call had read the key first"},
	{afterRefusal, "after-refusal", "the call had been refused before"},
	{setOnlyTTL, "only-ttl", "the request changed only the TTL"},
	{ownLock, "own-lock", "the request came from the holder's machine"},
	{hasTTL, "has-ttl", "the key had a TTL"},
	{uniqueTokens, "unique-tokens", "the key's value differs between holds"},
	{sharedInProcess, "one-process", "both belong to one process"},
	{recreated, "recreated", "a renewal wrote the key after another client had held it"},
	{sentTheirToken, "their-token", "the request had the token of the other hold"},
	{earlierAttempt, "earlier-attempt", "the release was sent no later than the request that won"},
	{beforeTheWork, "before-work", "the release was sent before the work began"},
	{wasDeleted, "deleted", "another machine deleted the [key]"},
	{sentNothing, "no-request", "the call sent no request"},
	{requestFailed, "request-failed", "a request failed or got no reply"},
	{waitEnded, "wait-ended", "the client has stopped waiting for a failed request"},
	{keptConnection, "kept-connection", "a connection was used again after a timeout"},
	{errorReply, "error-reply", "the server replied with an error"},
	{wasRefused, "refused", "a request was answered and changed nothing"},
	{noRenewalCited, "no-renewal", "no renewal is among the facts"},
	{renewedForeign, "foreign-renewal", "the machine wrote to the key after it had lost it"},
	{sentInVain, "in-vain", "a release or renewal was sent and had no effect"},
	{otherToken, "other-token", "the request's token was not the stored value"},
	{zeroTTL, "zero-ttl", "the TTL left no key"},
	{shortTTL, "short-ttl", "the TTL is shorter than the lease"},
	{longTTL, "long-ttl", "the TTL is longer than two leases"},
	{wrongUnit, "wrong-unit", "the TTL is off by a factor of about 1,000 or more"},
	{relativeTTL, "relative-ttl", "the TTL is relative"},
	{renewsTooLate, "late-renewal", "the call's next request for the key came after the TTL"},
	{keyExpired, "expired", "the lock had expired"},
	{steppedDown, "stepped-down", "the loop had stepped down"},
	{failedOver, "failover", "a replica was promoted"},
	{sentWait, "wait", "the lock sends WAIT"},
	{inCollection, "collection", "the key is a set, a list or a hash"},
	{ttlRemoved, "ttl-removed", "the key had a TTL earlier"},
	{prolonged, "prolonged", "the key was renewed meanwhile"},
	{stillRenewed, "still-renewed", "the key was renewed after the call had returned"},
	{partlyReleased, "partly-released", "a request after the work changed the [key] and left it"},
	{releasedLate, "late-release", "the call's release removed the [key] only later"},
	{noRelease, "no-release", "no request after the work could have removed the [key]"},
	{nameHasHost, "host-in-name", "the names differ in the host"},
	{nameHasTime, "time-in-name", "the names differ in the date or the time"},
	{knewItHadNoLock, "skips-release", "the call returned no error and tried no release"},
	{neverReleases, "never-releases", "no call tries to release"},
	{delaysRetry, "delays-retry", "the call set a new TTL after its work"},
	{exitsWithError, "exits", "the loop ended with an error"},
}

// sign is a condition on the facts of a run, with a key and words like those of a trait.
type sign struct {
	key, words string
	holds      func(Facts) bool
}

func cites(fact Fact, words string) *sign {
	return &sign{string(fact), words, func(f Facts) bool { return f.Has(fact) }}
}

var (
	loopBlocked    = cites(Starved, "the event loop was blocked")
	sessionGone    = cites(NoSession, "the client's ZooKeeper session had expired")
	deadWrites     = cites(WroteInVain, "the client kept writing to a broken connection")
	hangs          = cites(Hung, "a request had no reply, and its connection was still open")
	unconnected    = cites(Disconnected, "the client had no working connection")
	wonInVain      = cites(AskedAgain, "the acquire went on waiting after its own takeover")
	missedLoss     = cites(Missed, "the hold went on after a renewal had found its key gone")
	unbalanced     = cites(Unbalanced, "a permit was not returned")
	leftAlone      = cites(LeftAlone, "the client sent no further request before the key expired")
	lateStart      = cites(HeldUp, "a request held up work that would have fitted into the lease")
	oldVote        = &sign{"old-vote", "a server's vote was too old for the work when that began", beganOnOldVote}
	lateTimeout    = &sign{"late-timeout", "the client gave up a lost request, but late", hungUntilTimeout}
	renewerEnded   = &sign{"renewer-ended", "no renewer was left after a failed renewal", endedAfterError}
	renewerHangs   = &sign{"renewer-hangs", "a renewal had no reply", mayHaveTimedOut}
	endedEarly     = &sign{"ended-early", "the hold ended before its release", holdEndedEarly}
	connectionLost = &sign{"connection-lost", "the waiter's connection had ended", Facts.LostItsConnection}
	serverClock    = &sign{"server-clock", "the wrong clock is a server's", Facts.BlamesServerClock}
	readOtherValue = &sign{"read-value", "the call had read the holder's value", sawOtherValue}
	byReentry      = &sign{"reentry", "a re-acquire sent the request", writtenBy(ledger.Reentry)}
	inBackground   = &sign{"background", "no call waited for the request", writtenBy(ledger.Background)}
	releasedInVain = &sign{"release-succeeded", "the release returned success", releaseSucceeded}
	afterFault     = &sign{"after-fault", "a fault came before the release", releasedAfterFault}
	existingParent = &sign{"parent-exists", "the create of a parent node got NodeExists", parentExists}
	inTransaction  = &sign{"transaction", "one transaction read and wrote the key", countsInTransaction}
	lostPermit     = &sign{"lost-permit", "a crash or a failed request has lost a permit", permitLostToFault}
	polling        = &sign{"polls", "no waiter subscribes or blocks", polls}
	slowPolling    = &sign{"polls-slowly", "the waiter polls, and did try again later", pollsSlowly}
	failedRenewal  = &sign{"failed-renewal", "a renewal had failed or got no reply", renewalFailed}
	lastFailed     = &sign{"last-failed", "the last request to a server failed or got no reply", endedInFailure}
	lostCounter    = &sign{"lost-counter", "the server lost the counter", counterLost}
)
