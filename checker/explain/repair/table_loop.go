package repair

import "github.com/picklock-dev/picklock/checker/explain/cause"

const (
	acquireAfterRefusal = "Keep trying to acquire after an acquire or a renewal was refused."
	acquireAfterExpiry  = "Acquire again after the lock has expired."
	returnOnStop        = "Return only when the loop is stopped."
)

// loopRepairs are about leader loops.
var loopRepairs = []Repair{
	{
		"leader/two/not-owner",
		[]step{
			on(steppedDown, "Do no duty after the loop has stepped down. Finish the last one before the release, and "+
				"cancel and wait for any timer or thread that does them.").fixes(cause.AfterRelease),
			on(sentTheirToken, "Two machines send the same token. Make a new random one for each acquire.").
				fixes(cause.SharedToken),
			on(wasDeleted, "Another machine deletes the leader's [key]. Let each machine release only a lock that it "+
				"still owns.").fixes(cause.DeletedByPeer),
			on(onZooKeeper, "Do the duty only after an acquire has succeeded, and check before each one that your node "+
				"still exists. Stop at an error or a disconnect, and then acquire again.").fixes(cause.NotHeld),
			on(renewedForeign, "Renew with one script that sets the TTL only if the key still has your token, as a "+
				"library's own method does, and step down if it is refused.").fixes(cause.NotHeld),
			on(wasRefused, "Check the result of each acquire and renewal. After a refusal, do no duty until a new "+
				"acquire has succeeded.").fixes(cause.NotHeld),
			on(requestFailed, "The last request has failed or has had no reply. Before each duty, check that the last "+
				"successful acquire or renewal was sent less than a lease ago.").fixes(cause.NotHeld),
			otherwise("Renew or check the lock before each duty, and step down when that is refused or none has " +
				"succeeded for a lease.").fixes(cause.NotHeld),
		},
		"A leader can lose its lock at any time, and only its own renewals tell it so.",
	},
	{
		"leader/stopped/duty",
		only("On a stop, end whatever does the duty, such as a timer or a thread, and wait for it; then release the lock " +
			"and return."),
		"The next leader starts as soon as the lock is free.",
	},
	{
		"leader/changed/released",
		only("Keep and renew the lock between the duties. If it is meant to be taken for each duty, test the code " +
			"as a job."),
		"Whenever the lock is free, another machine can take it.",
	},
	{
		"leader/none/kept",
		[]step{
			on(longTTL, sendTheLease),
			otherwise("Stop renewing and remove your own [key] whenever the loop does not lead, also after an acquire that " +
				"failed."),
		},
		"No other machine can take over while the lock is held.",
	},
	{
		"leader/none/ended",
		[]step{
			on(requestFailed, "Catch errors inside the loop, step down, and try again after a pause. "+returnOnStop).
				fixes(cause.AfterError),
			on(keyExpired, acquireAfterExpiry+" "+returnOnStop).fixes(cause.AfterExpiry),
			on(wasRefused, acquireAfterRefusal+" "+returnOnStop).fixes(cause.AfterRefusal),
			otherwise("Catch errors inside the loop, step down, and try again after a refusal or a release. " + returnOnStop).
				fixes(cause.AfterSuccess),
			also(ofLoop|exitsWithError, "If a supervisor restarts the process, declare {Restarts}."),
		},
		"One outage fails a request on every machine, and so ends all the loops.",
	},
	{
		"leader/none/silent",
		[]step{
			on(requestFailed, replaceTheConnection).showing(deadWrites).fixes(cause.AfterError),
			on(requestFailed, reconnectToLead).showing(unconnected).fixes(cause.AfterError),
			on(waitEnded, keepAcquiring).fixes(cause.AfterError),
			on(requestFailed, limitTheWait+" The loop must outlive that error.").fixes(cause.AfterError),
			on(keyExpired, acquireAfterExpiry).fixes(cause.AfterExpiry),
			on(wasRefused, acquireAfterRefusal).fixes(cause.AfterRefusal),
			otherwise("Keep trying to acquire after a refusal, an error or a lost lock.").fixes(cause.AfterSuccess),
		},
		"A follower that has stopped asking cannot replace the leader.",
	},
	{
		"leader/none/late",
		[]step{
			on(ofLoop, "Shorten the lease or the pause between attempts, or raise {Within} above their sum."),
		},
		"After a crash, the next leader has to wait for the TTL and then for its own next attempt.",
	},
}
