package cause

// Each of these defects needs a fact that only a leader loop has.
var (
	LeaderStoppedDuty = define(Kind{
		Name:  "leader/stopped/duty",
		About: "the duty goes on after the loop was stopped",
		needs: when(has(DidDuty), has(Stopped)),
		Repair: &Repair{
			steps: only("On a stop, end whatever does the duty, such as a timer or a thread, and wait for it; then release " +
				"the lock and return."),
			Why: "The next leader starts as soon as the lock is free.",
		},
	})

	LeaderTwoNotOwner = define(Kind{
		Name:  "leader/two/not-owner",
		About: "a machine does the duty while the lock is another's",
		needs: when(has(Replied, afterLoss), has(NotOwner)).or(has(NotOwner)),
		Repair: &Repair{
			steps: []step{
				on(steppedDown, "Do no duty after the loop has stepped down. Finish the last one before the release, and cancel "+
					"and wait for any timer or thread that does them.").fixes(AfterRelease),
				on(sentTheirToken, "Make a new random token for each acquire.").fixes(SharedToken),
				on(wasDeleted, "Let each machine release only a lock that it still owns.").fixes(DeletedByPeer),
				on(onZooKeeper, "Do the duty only after an acquire has succeeded, and check before each one that your node "+
					"still exists. Stop at an error or a disconnect, and then acquire again.").fixes(NotHeld),
				on(renewedForeign, "Renew with one script that sets the TTL only if the key still has your token, as a "+
					"library's own method does. Step down when it is refused.").fixes(NotHeld),
				on(wasRefused, "Check the result of each acquire and renewal. After a refusal, do no duty until a new acquire "+
					"has succeeded.").fixes(NotHeld),
				on(requestFailed, "Check before each duty that the last successful acquire or renewal was sent less than a "+
					"lease ago, on the monotonic clock.").fixes(NotHeld),
				otherwise("Renew or check the lock before each duty, and step down when that is refused or none has succeeded " +
					"for a lease.").fixes(NotHeld),
			},
			Why: "A leader can lose its lock at any time, and only its own renewals tell it so.",
		},
	})

	LeaderChangedExpired = define(Kind{
		Name:   "leader/changed/expired",
		About:  "the leader's key expires, and another machine takes over",
		needs:  when(has(TTLSet), has(Expired), has(DidDuty)).or(has(Renewed), has(Expired), has(DidDuty)),
		Repair: renewInTime,
	})

	LeaderChangedReleased = define(Kind{
		Name:  "leader/changed/released",
		About: "the leader gives the lock up, and another machine takes over",
		needs: when(has(LetGo), has(DidDuty)),
		Repair: &Repair{
			steps: only("Keep and renew the lock between the duties. If it is meant to be taken for each duty, test the code " +
				"as a job."),
			Why: "Whenever the lock is free, another machine can take it.",
		},
	})

	LeaderChangedTaken = define(Kind{
		Name:   "leader/changed/taken",
		About:  "a machine overwrites or deletes the leader's key",
		needs:  when(has(Changed), has(DidDuty)).or(has(Deleted), has(DidDuty)),
		Repair: takeAtomically,
	})

	LeaderNoneKept = define(Kind{
		Name:  "leader/none/kept",
		About: "a machine keeps the lock and does no duty",
		needs: when(has(Stayed, ofLoop), lacks(Crashed), lacks(NoTTL)),
		Repair: &Repair{
			steps: []step{
				on(longTTL, sendTheLease),
				otherwise("Remove your own [key] whenever the loop does not lead, also after an acquire that failed."),
				given(hasRenewer, "Stop renewing it then, too.").besides(),
			},
			Why: "No other machine can take over while the lock is held.",
		},
	})

	LeaderNoneEnded = define(Kind{
		Name:  "leader/none/ended",
		About: "the loops have ended, and nothing starts them again",
		needs: when(has(CallEnded, ofLoop), lacks(SentNothing), lacks(OnlyRead), lacks(Stayed)),
		Repair: &Repair{
			steps: []step{
				on(requestFailed, "Catch errors inside the loop, step down, and try again after a pause. "+returnOnStop).
					fixes(AfterError),
				on(keyExpired, acquireAfterExpiry+" "+returnOnStop).fixes(AfterExpiry),
				on(wasRefused, acquireAfterRefusal+" "+returnOnStop).fixes(AfterRefusal),
				otherwise("Catch errors inside the loop, step down, and try again after a refusal or a release. " +
					returnOnStop).fixes(AfterSuccess),
				also(isLoop|exitsWithError, "If a supervisor restarts the process, declare {Restarts}."),
			},
			Why: "One outage fails a request on every machine, and so ends all the loops.",
		},
	})

	LeaderNoneSilent = define(Kind{
		Name:  "leader/none/silent",
		About: "no loop that still runs asks for the lock any more",
		needs: when(has(SentNothing, ofLoop)).or(has(OnlyRead)),
		Repair: &Repair{
			steps: []step{
				on(requestFailed, replaceTheConnection).showing(deadWrites).fixes(AfterError),
				on(requestFailed, reconnectToLead).showing(unconnected).fixes(AfterError),
				on(waitEnded, keepAcquiring).fixes(AfterError),
				on(requestFailed, limitTheWait+" Let the loop outlive that error.").fixes(AfterError),
				on(keyExpired, acquireAfterExpiry).fixes(AfterExpiry),
				on(wasRefused, acquireAfterRefusal).fixes(AfterRefusal),
				otherwise("Keep trying to acquire after a refusal, an error or a lost lock.").fixes(AfterSuccess),
			},
			Why: "A follower that has stopped asking cannot replace the leader.",
		},
	})

	LeaderNoneLate = define(Kind{
		Name:  "leader/none/late",
		About: "the duty is done again, but later than promised",
		needs: when(has(LateDuty)),
		Repair: &Repair{
			steps: []step{
				on(isLoop, "Shorten the lease or the pause between attempts, or raise {Within} above their sum."),
			},
			Why: "After a crash, the next leader has to wait for the TTL and then for its own next attempt.",
		},
	})
)
