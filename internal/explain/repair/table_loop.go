package repair

// loopRepairs are about leader loops.
var loopRepairs = []Repair{
	{
		"leader/two/not-owner",
		"Lead only after a successful acquire, renew with an owner check, and step down when a renewal is refused " +
			"or none has succeeded for a lease.",
		"A leader can lose its lock at any time, and only its own renewals tell it so.",
	},
	{
		"leader/stopped/duty",
		"On a stop, cancel the duty's timer or thread and wait for it; then release the lock and return.",
		"The next leader starts as soon as the lock is free.",
	},
	{
		"leader/changed/released",
		"Keep and renew the lock between the duties. If it is meant to be taken for each duty, test the code as a " +
			"job.",
		"Whenever the lock is free, another machine can take it.",
	},
	{
		"leader/none/kept",
		"Stop renewing and remove your own key or node whenever the loop does not lead, also after an acquire " +
			"that failed.",
		"No other machine can take over while the lock is held.",
	},
	{
		"leader/none/ended",
		"Catch errors inside the loop, step down, and try again after a pause. If a supervisor restarts the " +
			"process, declare {Restarts}.",
		"One outage fails a request on every machine, and so ends all the loops.",
	},
	{
		"leader/none/silent",
		"Keep trying to acquire after a refusal, an error or a lost lock, and give each request a timeout.",
		"A follower that has stopped asking cannot replace the leader.",
	},
	{
		"leader/none/late",
		"Shorten the TTL or the pause between attempts, or raise {Within} above their sum.",
		"After a crash, the next leader has to wait for the TTL and then for its own next attempt.",
	},
}
