package cause

import "github.com/picklock-dev/picklock/checker/explain/ledger"

// In these defects, data that no holder or waiter owns is in the way.
var (
	StuckLeakedForeign = define(Kind{
		Name:  "stuck/leaked/foreign",
		About: "a persistent node, or data that no client wrote, stays in a waiter's way",
		needs: when(has(AmongEphemeral)).or(has(Stayed, byServer)),
		Repair: &Repair{
			steps: only("Ignore each [key] that does not have the lock's own prefix."),
			Why:   "Data that no client of the lock owns is never released.",
		},
	})

	StuckLeakedRenewed = define(Kind{
		Name:      "stuck/leaked/renewed",
		About:     "renewal keeps or recreates the key while its client has no hold",
		aboutWork: "renewal keeps or recreates the key after the [subject] is done with it",
		needs:     when(has(RenewedUnheld)),
		Repair:    stopRenewerFirst,
	})
	stopRenewerFirst = &Repair{
		id: "stuck/leaked/renewed",
		steps: []step{
			given(ownKeyInTheWay, heedOwnKey),
			otherwise("Stop the renewal and its timers before the release, also if the release then fails, and whenever " +
				"an acquire fails."),
			given(hangs, "Also give the release a timeout.").besides(),
		},
		Why: "A renewer that outlives its hold keeps the key alive, or takes the release for a loss.",
	}

	StuckLeakedRevived = define(Kind{
		Name:  "stuck/leaked/revived",
		About: "an acquire brings back the key that another client has released",
		needs: when(has(Revived)),
		Repair: &Repair{
			steps: only("Do not write back a value that was read: its holder can have released it since. Write nothing " +
				"after a refusal."),
			Why: "Nobody owns the value any more, so nobody releases it, and all callers wait until it expires.",
		},
	})

	StuckLeakedNoTTL = define(Kind{
		Name:         "stuck/leaked/no-ttl",
		About:        "a key without a TTL, or a persistent node, outlives its owner",
		needs:        when(has(NoTTL), lacks(Silent, by(ledger.Release)), lacks(Replied, by(ledger.Release))),
		FixedInPlace: true,
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "Make the node ephemeral."),
				on(ttlRemoved, "Send the TTL with each later write to the key too, or use KEEPTTL."),
				on(inCollection, "Give the key a TTL in the request that adds the holder, and let each member expire too."),
				otherwise("Set the TTL in the request that takes the lock, as in SET key token NX PX ttl. With a library, pass " +
					"its option for the expiry."),
				also(inPython|onRedis, "With the lock of redis-py, pass timeout=, in seconds.").showing(plainKey),
				given(releasedInVain, "Also let a release that has not removed the [key] try again, or fail.").besides(),
			},
			Why: "A client can crash or lose a reply after any request. If the key has no TTL then, nothing ever removes it.",
		},
	})

	StuckLeakedClock = define(Kind{
		Name:   "stuck/leaked/clock",
		About:  "a wrong or stepped clock makes a key outlive its lease",
		needs:  when(has(NeedsClock), has(Stayed)),
		Repair: useServerClock,
	})

	StuckLeakedLongTTL = define(Kind{
		Name:   "stuck/leaked/long-ttl",
		About:  "a key whose TTL is far longer than the lease outlives its owner",
		needs:  when(has(TTLSet, overTwoLeases), has(Stayed)),
		Repair: correctTTL,
	})

	StuckLeakedRestored = define(Kind{
		Name:   "stuck/leaked/restored",
		About:  "a failover or restart brings back a key or member that had been removed",
		needs:  when(has(Stayed), has(Reappeared)),
		Repair: expireEachEntry,
	})

	StuckLeakedCrash = define(Kind{
		Name:   "stuck/leaked/crash",
		About:  "what a crashed client wrote stays too long",
		needs:  when(has(Stayed), has(Crashed)),
		Repair: expireEachEntry,
	})
	expireEachEntry = &Repair{
		id: "stuck/leaked/crash",
		steps: []step{
			on(onZooKeeper, "Keep each holder and waiter in an ephemeral node of its own session."),
			on(inCollection, "Give each holder's and waiter's entry an expiry of its own, and drop the expired ones in every "+
				"acquire."),
			on(prolonged, "Let only its owner renew the key, so that it expires when the owner is gone."),
			otherwise("Let what an acquire writes expire within one lease."),
		},
		Why: "A TTL of the whole key is renewed by the living clients, so an entry without an owner stays.",
	}

	StuckLeakedLostReply = define(Kind{
		Name:   "stuck/leaked/lost-reply",
		About:  "an acquire's write stays when its reply is lost or late",
		needs:  when(has(Stayed), has(Replied, by(ledger.Acquire, ledger.Reentry), unanswered)),
		Repair: undoFailedAcquire,
	})

	StuckLeakedClobbered = define(Kind{
		Name:   "stuck/leaked/clobbered",
		About:  "a failed acquire replaces another client's value, and its own then stays",
		needs:  when(has(Stayed), has(Changed), has(Returned, by(ledger.Acquire), failure)).or(has(Wrote), has(AskedAgain)),
		Repair: takeAtomically,
	})

	StuckLeakedLateRetry = define(Kind{
		Name:  "stuck/leaked/late-retry",
		About: "an acquire goes on after it has given up, and takes the lock for nobody",
		needs: when(has(RetriedLate)),
		Repair: &Repair{
			steps: only("Stop the retries when the acquire times out or is cancelled, and release the lock if an attempt " +
				"that was under way then still wins it."),
			Why: "A timeout that only races against the retry loop does not end that loop, and nobody releases what it takes.",
		},
	})

	StuckLeakedAbandoned = define(Kind{
		Name:   "stuck/leaked/abandoned",
		About:  "an acquire that fails or gives up leaves what it wrote",
		needs:  when(has(Stayed), has(Returned, by(ledger.Acquire), failure)),
		Repair: undoFailedAcquire,
	})

	StuckLeakedPermit = define(Kind{
		Name:   "stuck/leaked/permit",
		About:  "a permit is taken and never returned",
		needs:  when(has(Unbalanced)).or(has(Returned, by(ledger.Release), success), has(Stayed, permit)),
		Repair: completeRelease,
	})

	StuckLeakedRelease = define(Kind{
		Name:   "stuck/leaked/release",
		About:  "a release succeeds and leaves the key or node",
		needs:  when(has(Returned, by(ledger.Release), success), has(Stayed)),
		Repair: completeRelease,
	})
	completeRelease = &Repair{
		id: "stuck/leaked/release",
		steps: []step{
			given(lostPermit, "Keep an entry for each holder, with an expiry of its own, since a count cannot tell that a "+
				"permit was lost."),
			on(otherToken, matchTheToken),
			on(sentNothing, "Send the release on every path, and wait for its reply."),
			on(requestFailed, "Repeat a release whose request fails, or return its error."),
			given(abortedTransaction, repeatTransaction),
			on(severalServers, undoOnEveryServer),
			otherwise(undoTheAcquire + " " + checkAfterRead),
		},
		Why: "Whatever a release leaves still counts as a holder.",
	}

	StuckLeakedFailedRelease = define(Kind{
		Name:   "stuck/leaked/failed-release",
		About:  "a release that fails is not made up for",
		needs:  when(has(Returned, by(ledger.Release), failure), has(Stayed)),
		Repair: repeatRelease,
	})
	repeatRelease = &Repair{
		id: "stuck/leaked/failed-release",
		steps: []step{
			on(otherToken, matchTheToken),
			on(onZooKeeper, "Keep the node's path until the release has succeeded, and repeat a release that fails."),
			otherwise("Keep the token until the release has succeeded, and repeat a release that fails."),
		},
		Why: "The session or the renewal outlives a failed release, and keeps the lock taken.",
	}
)
