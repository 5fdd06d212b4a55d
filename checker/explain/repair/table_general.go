package repair

// generalRepairs are for names without a cause. They give advice only where the violation itself tells it.
var generalRepairs = []Repair{
	{
		"*/pattern/*",
		nil,
		"No bug pattern has this name.",
	},
	{
		"overlap/unknown/* leader/unknown/turns leader/unknown/leader-changed",
		nil,
		"No other name fits the run. Mutual exclusion needs one name for all callers, one atomic request that " +
			"takes it, and callers that go on only while they hold it.",
	},
	{
		"data/unknown/* period/unknown/*",
		nil,
		"No other name fits the run. No outdated read was found. Writes can also interleave, or a call can end " +
			"between two of them.",
	},
	{
		"stuck/unknown/* leader/unknown/*",
		nil,
		"No other name fits the run. Its counterexample shows what was on the server, and where the calls were " +
			"waiting.",
	},
	{
		"lease/unknown/*",
		nil,
		"No other name fits the run. A safe renewal verifies the owner and sets a full lease, and its refusal ends " +
			"the hold.",
	},
	{
		"order/unknown/*",
		[]step{
			on(onZooKeeper, "Grant the lock only to the waiter with the lowest sequence number, and let waiters keep "+
				"their nodes."),
			on(fair, "Grant the lock only to the first waiter of a queue on the server."),
			otherwise("The lock promises no order, so a waiter can lose every race. Use a lock with a queue, or fewer " +
				"contenders."),
			also(fair|noQueue, "If any order will do, do not declare {Fair}."),
		},
		"Without a queue, the client that has just released is the quickest to ask again.",
	},
	{
		"token/unknown/*",
		only("Issue one rising token for each hold, in the request that grants the lock."),
		"The resource can refuse a former holder only if the order of the tokens is that of the holds.",
	},
	{
		"errors/unknown/* query/unknown/* code/unknown/*",
		nil,
		"No other name fits the run. Its counterexample shows the call's result and the server's last reply.",
	},
}

// Several repairs share these steps.
const (
	matchTheToken = "The request's token is not the stored value, and the [key] stays as it was. Send exactly what the " +
		"acquire has stored: use the same lock object, and the same encoding."
	correctTheRelease = "The release is sent and leaves the [key]. Correct how it compares the owner, or repeat it " +
		"after an error."
	releaseOnEveryPath = "Release after the work on every path, with the object that has acquired, and check the " +
		"release's error."
	undoTheAcquire = "Undo all that the call has acquired, on every path and on every server. Check the result of each " +
		"request that does so, and repeat a transaction that is aborted."
	sendTheLease = "Send the declared lease as the TTL, in the acquire and in each renewal. Check its unit, a " +
		"library's default, and that a renewal does not add to the TTL."
	stopTheRenewer = "The lock is still renewed after the call has returned. Stop the renewer on every path, in a " +
		"[finally], and then release."
	keepRenewing    = "Keep renewing after a renewal has failed: catch its error, and try again while the lease lasts."
	resetTheFlags   = "Find what stops the call in its process, such as a flag or a mutex, and reset it in a [finally]."
	retryAfterRival = "Refuse only while another client holds the lock, and try again when a rival's request gets in " +
		"between."
	returnTheError = "Return the error of a request that has failed or timed out, and not success."
	keepAcquiring  = "Keep trying to acquire after a request has failed."
	// A timeout that leaves the connection open is not on record, so this cannot claim that there is none.
	limitTheWait      = "If nothing ends the wait for a lost reply well within the lease, set a timeout that does."
	dropTheConnection = "The connection is used again after a call has failed without its reply. Close it at a timeout " +
		"or an error, and open a new one."
	stopWithoutRenewal = "When a renewal is refused, or none has succeeded for a lease, [stop]."
	stopWithTheSession = "At a disconnect, and before the session can have expired, [stop]."
)
