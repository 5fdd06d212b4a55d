package zklock

import "github.com/picklock-dev/picklock/impl"

// The safeguards that can be switched off. The numbers in their descriptions are those of FAULTS.md.
const (
	errorEnters        = "error-enters"
	waitIgnored        = "wait-ignored"
	noRecheck          = "no-recheck"
	absentEnters       = "absent-predecessor-enters"
	ownNodeUnverified  = "own-node-unverified"
	noDeadline         = "no-deadline"
	noLossReport       = "no-loss-report"
	ownerBlind         = "owner-blind"
	stringOrder        = "string-order"
	eventBeforeWait    = "event-before-wait-lost"
	createUntracked    = "create-untracked"
	triedNodeStays     = "tried-node-stays"
	foreignCounted     = "foreign-nodes-counted"
	releaseOnce        = "release-once"
	tokenReused        = "token-reused"
	deadlineFromAnswer = "deadline-from-answer"
	staleSearch        = "stale-search"
	requestedTimeout   = "requested-timeout"
	readProof          = "read-proof"
	syncProof          = "sync-proof"
	wholeTimeout       = "whole-timeout"
	deleteByName       = "delete-by-name"
	counterTrusted     = "counter-trusted"
	stallIgnored       = "stall-ignored"
)

var repairedAblations = []impl.Ablation{
	{Name: errorEnters, About: "Lock reports success after an error or a cancelled context; two " +
		"holders (Z1, Z13, Z15)"},
	{Name: waitIgnored, About: "a timed try reports success when it times out; two holders (Z2)"},
	{Name: noRecheck, About: "any wake-up counts as the release, although the predecessor may have left the queue or " +
		"the client may have reconnected; two holders (Z3, Z4)"},
	{Name: absentEnters, About: "a predecessor that is gone before it is watched is assumed to have been the last " +
		"one; two holders (Z5)"},
	{Name: ownNodeUnverified, About: "after an unlock of unknown outcome the client assumes that its node is still " +
		"first in the queue; two holders (Z7)"},
	{Name: noDeadline, About: "a hold has no deadline, so a partitioned holder continues after its session has " +
		"expired; two holders (Z8)"},
	{Name: noLossReport, About: "a lost hold is not reported: the channel stays open and unlock returns nil (Z8)"},
	{Name: ownerBlind, About: "all threads of one lock object share its hold, release each other's, and wait for " +
		"each other's calls; two holders (Z9, Z10, Z21)"},
	{Name: stringOrder, About: "nodes are sorted as strings, so another prefix or an overflowed sequence number " +
		"sorts before the holder; two holders (Z11, Z12)"},
	{Name: eventBeforeWait, About: "an event between setting a watch and waiting for it is lost, which blocks the " +
		"waiter and the queue behind it (Z16)"},
	{Name: createUntracked, About: "a node whose create reply was lost is not searched for, so its client waits " +
		"behind it (Z17, Z23)"},
	{Name: triedNodeStays, About: "a refused try leaves its node, which blocks the queue once it is first (Z18)"},
	{Name: foreignCounted, About: "a persistent node counts as a contender, and blocks all clients forever (Z19)"},
	{Name: releaseOnce, About: "a delete without a reply is not retried, so the waiters are blocked until the " +
		"session ends (Z20)"},
	{Name: tokenReused, About: "a new hold reuses the previous fencing token, so the resource cannot reject a late " +
		"write"},
	{Name: deadlineFromAnswer, About: "the deadline is counted from the reply, by when the session may have expired; " +
		"two holders (Z8)"},
	{Name: staleSearch, About: "a node whose create reply was lost is searched for on a lagging server, so it is " +
		"created twice and one is leaked (Z25)"},
	{Name: requestedTimeout, About: "the deadline uses the requested session timeout although the server granted a " +
		"shorter one; two holders"},
	{Name: readProof, About: "a read extends the hold by a session timeout, although a partitioned server still " +
		"serves reads; two holders (Z26)"},
	{Name: syncProof, About: "a sync extends the hold, although a partitioned leader serves it without a quorum; " +
		"two holders (Z27)"},
	{Name: wholeTimeout, About: "a write extends the hold by a whole session timeout, although the follower may " +
		"never report it to the leader; two holders (Z28)"},
	{Name: deleteByName, About: "a late release deletes whichever node has its node's name by then; two holders (Z29)"},
	{Name: counterTrusted, About: "sequence numbers are trusted at the end of the counter, where they repeat; " +
		"failed calls and two holders (Z30)"},
	{Name: stallIgnored, About: "a write right after a long stall starts a hold, although the session is about to " +
		"expire; two holders (Z31)"},
}
