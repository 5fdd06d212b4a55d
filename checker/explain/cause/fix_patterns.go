package cause

import "github.com/picklock-dev/picklock/checker/mechanism"

// patternRepairs has a repair for each bug pattern of the built-in locks.
var patternRepairs = func() map[string]*Repair {
	all := map[string]*Repair{}
	for _, m := range mechanism.All() {
		all[m.Name] = &Repair{pattern + "/" + m.Name, only(patternFixes[m.Name]), "In " + m.Ref + ", " + m.About + "."}
	}
	return all
}()

var patternFixes = map[string]string{
	"loser-enters": "Replace GET and GETSET by one script that takes over only an expired key, or by SET " +
		"key token NX PX ttl, so that the loser of the race writes nothing.",
	"nil-getset": "Count a nil reply to GETSET as a win, since it has created the key.",
	"late-getset": "Test the expiry and take over in one script, so that a delayed request meets the key " +
		"as it is then.",
	"dead-on-arrival":      "Check the deadline after the reply, and start again if it has passed.",
	"foreign-delete":       "Compare the owner and delete the key in one script.",
	"reentry-overwrites":   "Check the owner and raise the hold count in one script.",
	"decrement-resurrects": "Check the owner and lower the hold count in one script.",
	"count-reset":          "Refuse a re-acquire once the hold has expired, and do not start a new count.",
	"lost-decrement":       "Send the count that is to remain, so that a repeated release changes nothing.",
	"shared-identity":      "Put a random token into each owner's identity.",
	"stale-check":          "Let the takeover succeed only if GETSET returns the very value that GET had read.",
	"clock-forward": "Let the clock that decides expiry only slew, and have the resource check a fencing " +
		"token.",
	"no-holder-check": "Stop at the hold's deadline, and have the resource check a fencing token.",
	"replica-behind": "Confirm the acquire with WAIT, and fail it unless every replica that can be promoted " +
		"has the key.",
	"leftover-level": "Count the holds in the client and send that count, so that a repeated acquire adds " +
		"none.",
	"clock-back":         "Read the time once for each attempt, and decide the takeover by that reading.",
	"no-time-no-release": "Release by comparing the owner alone, without reading the time.",
	"loser-blocks": "Take over with a script that writes only if it wins, so that a refused caller leaves " +
		"no key.",
	"dead-record-stays":  "Give the key a TTL in the request that writes it.",
	"two-primaries":      "Confirm each write with WAIT, which a primary without its replicas cannot do.",
	"client-clock-ahead": "Let the server decide when a lease has ended, by the key's TTL.",
	"expiry-ahead":       "Send the lease as a relative TTL, and not as a time on the client's clock.",
	"fails-open":         "Return the error of a failed request, and not success.",
	"timed-try-succeeds": "On a timeout, delete your node and report that the lock was not acquired.",
	"wake-up-is-ownership": "List the queue again when the predecessor is deleted, and succeed only if your node is " +
		"first.",
	"any-event-wakes":    "Treat an event only as a reason to list the queue again, and fail on a cancellation.",
	"absent-predecessor": "List the queue again if the predecessor is gone before its watch is set.",
	"stale-path":         "Forget the path at each release, and check that each listing has your own node.",
	"session-lost": "End the hold before its session can have expired, counted from the last confirmed " +
		"write.",
	"thread-blind":     "Record which thread holds the lock, and let only that one acquire again.",
	"prefix-order":     "Sort the nodes by their sequence numbers alone.",
	"counter-wrap":     "Compare sequence numbers by their difference, or order the nodes by their czxid.",
	"no-directory":     "Create the parent node when a create finds none, and return any other error.",
	"lost-wake-up":     "Prepare the wait before you set the watch, so that an early event is not lost.",
	"lost-create":      "Give the node a unique prefix, and look for it after a lost reply, following a sync.",
	"failed-try-stays": "Delete your node whenever an acquire fails or gives up.",
	"foreign-child":    "Ignore the children that are not nodes of the lock.",
	"delete-fails":     "Repeat the delete until the node is gone.",
	"stuck-handle":     "Treat a missing node as released, and clear the handle's path.",
	"no-majority": "Succeed only if more than half of the servers have granted this attempt, and count " +
		"each once.",
	"majority-forgotten": "Keep a server that has lost its data out of service for one lease.",
	"late-release":       "Release with a script that compares the token of this hold.",
	"late-clean-up":      "Use a new token for each attempt, and compare it in the cleanup.",
	"late-renewal":       "Compare the token and extend in one script.",
	"inner-release":      "Keep a hold count, and make a release safe to repeat.",
	"outlived-lease": "Count the lease from before the request, on the monotonic clock and with a margin for " +
		"drift, and stop when a renewal fails.",
	"taken-while-held": "Check and write the key in one request, with an identity for each thread.",
	"left-locked": "Remove the key from every server after a release or a failed attempt, also where no " +
		"reply came.",
	"not-woken":   "Subscribe before checking, and try again when the TTL ends.",
	"never-taken": "Treat errors and timeouts as failures.",
	"record-lost": "Have the resource check a fencing token, since no client can prevent the loss of a " +
		"key.",
}
