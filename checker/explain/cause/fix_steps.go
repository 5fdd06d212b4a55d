package cause

// Several repairs share these steps.
const (
	matchTheToken = "Send exactly the token that the acquire of this very call has stored, in that encoding and from " +
		"a place that no other call writes."
	correctTheRelease  = "Check how the release compares the owner, and repeat it after an error."
	releaseOnEveryPath = "Release after the work on every path, with the object that has acquired, and check the " +
		"release's error."
	undoTheAcquire = "Undo all that the call has acquired, on every path, and check the result of each request that " +
		"does so."
	undoOnEveryServer = "Undo what the call has acquired on every server, and on every path. Check the result of each " +
		"request that does so."
	checkAfterRead = "If the release reads the [key] first, look for an error, an early return or a wrong comparison " +
		"after that read."
	repeatTransaction = "Repeat a transaction of the release if it is aborted."
	heedOwnKey        = "Stop at the first success, or treat a key with your own token as acquired."
	sendTheLease      = "Send the declared lease as the TTL. Check its unit, its rounding and a library's default."
	inRenewalsToo     = "Let a renewal set that TTL too, and not add to it."
	stopTheRenewer    = "Stop the renewer on every path, in a [finally], and then release."
	keepRenewing      = "Keep renewing after a renewal has failed: catch its error, and try again while the lease lasts."
	resetTheFlags     = "Find what stops the call in its process, such as a flag or a mutex, and reset it in a [finally]."
	retryAfterRival   = "Refuse only while another client holds the lock, and try again when a rival's request gets in " +
		"between."
	returnTheError = "Return the error of a request that has failed or timed out, and not success."
	keepAcquiring  = "Keep trying to acquire after a request has failed."
	// A timeout that leaves the connection open is not on record, so this cannot claim that there is none.
	limitTheWait      = "If nothing ends the wait for a lost reply well within the lease, set a timeout that does."
	dropTheConnection = "Close a connection at a timeout or an error, and open a new one, so that no late reply is " +
		"read for the next request."
	stopWithoutRenewal = "When a renewal is refused, or none has succeeded for a lease, [stop]."
	stopWithTheSession = "At a disconnect, and before the session can have expired, [stop]."
)

const lostWithoutReply = "Do the same once no renewal has succeeded for nearly a lease, from a timer of its own."

const (
	oneLeaseLater = "one lease after the last successful acquire or renewal was sent, less a margin for drift, such " +
		"as 1 % of the lease."
	// These mistakes all end a hold too late, and a run cannot tell them apart.
	checkTheDeadline = "Check how the end of the hold is computed: count from when the last successful request was " +
		"sent, and not from its reply; leave a margin for drift, such as 1 % of the lease; and use the monotonic " +
		"clock, and not the wall clock."
	orFence = "Or have the store check a fencing token, and declare {Fenced} with an invariant."

	orKeepContext = "Or, if the lock is meant to end with its context, give it this one in the test: " +
		"`hold, end := context.WithCancel(context.WithoutCancel(ctx)); defer context.AfterFunc(ctx, end)()`. " +
		"Call end after Unlock, and pass it to m.Cleanup."
)

const (
	acquireAfterRefusal = "Keep trying to acquire after an acquire or a renewal was refused."
	acquireAfterExpiry  = "Acquire again after the lock has expired."
	returnOnStop        = "Return only when the loop is stopped."
)

// unlessReleased gives the advice for a missing release only if nothing shows that the call has one.
func unlessReleased(missing ...step) []step {
	return append([]step{
		on(stillRenewed, stopTheRenewer).fixes(StillRenewed),
		on(otherToken, matchTheToken).fixes(WrongToken),
		on(sentInVain|noRelease, checkAfterRead).fixes(FailedRelease),
		on(sentInVain, correctTheRelease).fixes(FailedRelease),
		on(releasedLate, "Send the release as soon as the work has ended.").fixes(FailedRelease),
		on(partlyReleased|severalServers, undoOnEveryServer).fixes(FailedRelease),
		on(partlyReleased, undoTheAcquire).fixes(FailedRelease),
	}, missing...)
}
