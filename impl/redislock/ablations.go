package redislock

import "github.com/picklock-dev/picklock/impl"

// The safeguards that can be switched off. The numbers in their descriptions are those of FAULTS.md.
const (
	loserWrites           = "loser-writes"
	noValidityCheck       = "no-validity-check"
	ownerByNameOnly       = "owner-by-name-only"
	releaseWithoutCompare = "release-without-compare"
	reentryWithoutCompare = "reentry-without-compare"
	relativeCount         = "relative-count"
	reentryAfterLoss      = "reentry-after-loss"
	noLossReport          = "no-loss-report"
	noCleanupAfterUnknown = "no-cleanup-after-unknown"
	noCleanup             = "no-cleanup"
	tokenReused           = "token-reused"
	expiryByClientClock   = "expiry-by-client-clock"
	recordWithoutTTL      = "record-without-ttl"
	renewalNeverStopped   = "renewal-never-stopped"
	renewalNotRetried     = "renewal-not-retried"
	deadlineUntold        = "deadline-untold"

	refusedUnlockKeepsHold = "refused-unlock-keeps-hold"
	failedUnlockKeepsLevel = "failed-unlock-keeps-level"
	resentReleaseLost      = "resent-release-lost"
	contextIgnored         = "context-ignored"
	errorIsTaken           = "error-is-taken"

	subscribeLate             = "subscribe-late"
	noFallbackTimer           = "no-fallback-timer"
	messageIsGrant            = "message-is-grant"
	publishBeforeDelete       = "publish-before-delete"
	brokenSubscriptionIgnored = "broken-subscription-ignored"

	halfIsEnough           = "half-is-enough"
	wallClockValidity      = "wall-clock-validity"
	noDriftAllowance       = "no-drift-allowance"
	cleanupOfGrantedOnly   = "cleanup-of-granted-only"
	answersCounted         = "answers-counted"
	idReused               = "id-reused"
	extensionWithoutQuorum = "extension-without-quorum"
)

var repairedAblations = []impl.Ablation{
	{Name: loserWrites, About: "an expired lock is read and then overwritten in two requests: the loser overwrites " +
		"the winner, and finds its own name at its next attempt; two holders (R1, R3)"},
	{Name: noValidityCheck, About: "the lease is counted from the reply, by when the key may have expired; two " +
		"holders (R4, R11)"},
	{Name: ownerByNameOnly, About: "a hold is identified by machine, process and thread alone: clients with equal " +
		"names share it, and a key left by a lost reply is re-entered (R10, R16)"},
	{Name: releaseWithoutCompare, About: "unlock does not check the owner, so a delayed one deletes the next " +
		"holder's key; two holders (R5)"},
	{Name: reentryWithoutCompare, About: "re-entry and inner release do not check the owner, so delayed ones " +
		"overwrite the next holder's key; two holders, unlocks are refused (R6, R7)"},
	{Name: relativeCount, About: "the hold count is decremented instead of set, so a retried inner release frees the " +
		"lock (R9)"},
	{Name: reentryAfterLoss, About: "a re-entry after the deadline starts a new hold, whose release leaves the outer " +
		"critical sections unprotected (R8)"},
	{Name: noLossReport, About: "a lost hold is not reported: the channel stays open and unlock returns nil (R25)"},
	{Name: noCleanupAfterUnknown, About: "there is no cleanup after a lost reply, so the key blocks all clients for " +
		"a lease (R16)"},
	{Name: tokenReused, About: "a new hold reuses the previous fencing token, so the resource cannot reject a late " +
		"write (R13)"},
	{Name: expiryByClientClock, About: "expiry is decided by each client's clock, so a client whose clock is ahead " +
		"takes a valid lock; two holders (R12, R17)"},
	{Name: recordWithoutTTL, About: "keys have no TTL, so a crashed holder's key stays until another client contends " +
		"(R20)"},
	{Name: failedUnlockKeepsLevel, About: "a failed inner unlock keeps its hold count, so the handle never works again"},
	{Name: resentReleaseLost, About: "a release that the client resends finds no key, and reports a lost hold"},
}

var setNXAblations = []impl.Ablation{
	{Name: releaseWithoutCompare, About: "unlock does not check the owner, so a delayed one deletes the next " +
		"holder's key; two holders (as R5)"},
	{Name: noValidityCheck, About: "the lease is counted from the reply, by when the key may have expired; two " +
		"holders (as R4)"},
	{Name: tokenReused, About: "a new hold reuses the previous fencing token, so the resource cannot reject a late " +
		"write (R13)"},
	{Name: renewalNeverStopped, About: "with renew=on: unlock does not stop the renewal, which recreates the key and " +
		"keeps it forever"},
	{Name: deadlineUntold, About: "with renew=on: the holder gets only a loss signal and no deadline, and a late " +
		"renewal timer delays that signal too; two holders"},
	{Name: refusedUnlockKeepsHold, About: "with renew=on: after an error reply to the unlock, renewal goes on forever"},
	{Name: renewalNotRetried, About: "with renew=on: one unanswered renewal loses the hold"},
	{Name: contextIgnored, About: "with go-redis: a call outlasts its context until the client's timeout"},
}

var pubSubAblations = []impl.Ablation{
	{Name: subscribeLate, About: "a waiter does not retry after subscribing, so it misses a release that comes just " +
		"before (S1)"},
	{Name: noFallbackTimer, About: "a waiter has no timeout, so it sleeps forever after an expiry or a lost message " +
		"(S2)"},
	{Name: messageIsGrant, About: "a waiter treats a message as a grant and overwrites the key, although messages " +
		"wake all waiters and can be stale; two holders (S3)"},
	{Name: publishBeforeDelete, About: "unlock publishes before it deletes, so the woken waiter finds the key and " +
		"sleeps again (S4)"},
	{Name: brokenSubscriptionIgnored, About: "a waiter does not notice that its subscription has ended, so it misses " +
		"all later messages (S5)"},
}

var redlockAblations = []impl.Ablation{
	{Name: halfIsEnough, About: "the quorum is half of the servers, rounded down, so two clients can both reach " +
		"it; two holders (M1)"},
	{Name: answersCounted, About: "votes are counted per reply, so a retried server counts twice; two holders (M1)"},
	{Name: noValidityCheck, About: "the lease is counted from the last reply, by when the first keys may have " +
		"expired; two holders (M3)"},
	{Name: wallClockValidity, About: "validity is measured on the wall clock, so a backward step during the acquire " +
		"prolongs the hold; two holders (M4)"},
	{Name: noDriftAllowance, About: "there is no allowance for clock drift, so a holder with a slow clock outlasts " +
		"its keys; two holders (M5)"},
	{Name: noCleanup, About: "a failed attempt leaves its keys behind, so a split vote blocks all clients for a " +
		"lease (M6)"},
	{Name: cleanupOfGrantedOnly, About: "a failed attempt releases only acknowledged keys, so a key whose reply was " +
		"lost stays for a lease (M7)"},
	{Name: idReused, About: "all attempts of a call share one value, so the delayed cleanup of a failed attempt " +
		"deletes the keys of the successful one; two holders (M8)"},
	{Name: releaseWithoutCompare, About: "unlock does not check the owner, so a delayed one deletes the next " +
		"holder's key; two holders (M9)"},
	{Name: extensionWithoutQuorum, About: "with renew=on: a renewal on one server counts as success, while the other " +
		"keys expire; two holders (M10)"},
	{Name: errorIsTaken, About: "a try reports that the lock is taken when too few servers have replied"},
}
