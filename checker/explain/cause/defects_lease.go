package cause

import (
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// In these defects, the key or node of a holder ends before the hold does.
var (
	OverlapOutlivedNoDeadline = define(Kind{
		Name:      "overlap/outlived/no-deadline",
		About:     "a holder goes on after its lease has run out",
		aboutWork: "the work goes on after its lease has run out",
		needs:     when(has(Overdue)),
		Repair: &Repair{
			steps: []step{
				given(lateStart, "Renew the lock, or check your clock, just before the work. Skip the work if the renewal "+
					"fails, or if the rest of the lease is too short for it. "+orFence),
				on(isJob|onZooKeeper, stopWithTheSession+" Then declare {Stops}. "+orFence),
				on(isJob, "Stop the work at a deadline, by a timer that waits for no request: "+oneLeaseLater+
					" Then declare {Stops}. Or renew before each step that is shorter than the lease, and end at an error. "+
					orFence),
				on(onZooKeeper, "Give the holder a loss signal at a disconnect, and before the session can have expired, or "+
					"give it a deadline."),
				otherwise("Give the holder a deadline, or a loss signal at that time: " + oneLeaseLater),
			},
			Why: "A holder that cannot reach the server is not told that its lease has ended, so it has to keep the time " +
				"itself.",
		},
	})

	OverlapEndedContext = define(Kind{
		Name:  "overlap/ended/context",
		About: "a hold ends with the context of its acquire, and the holder is not told",
		needs: when(has(ContextEnded)),
		Repair: &Repair{
			steps: []step{
				on(renews, "Renew on context.WithoutCancel(ctx), and stop that in Unlock. "+orKeepContext),
				otherwise("Keep the hold on context.WithoutCancel(ctx), and end it in Unlock. " + orKeepContext),
			},
			Why: "Callers limit the wait for a lock with a timeout and defer cancel(), and go on working after that context " +
				"has ended.",
		},
	})

	OverlapExpiredClock = define(Kind{
		Name:   "overlap/expired/clock",
		About:  "a wrong or stepped clock ends a lease before its holder expects it",
		needs:  when(has(NeedsClock)),
		Repair: useServerClock,
	})
	useServerClock = &Repair{
		id: "overlap/expired/clock",
		steps: []step{
			on(onZooKeeper, "Measure durations on the monotonic clock, and let the session end a dead holder's lock."),
			on(relativeTTL, "Measure the lease on the monotonic clock, and not on the wall clock. Count it from when the "+
				"request was sent, and leave a margin for drift, such as 1 % of the lease."),
			given(serverClock, "Let the server's clock that decides expiry only slew, and have the resource check a "+
				"fencing token."),
			otherwise("Decide expiry by the server's clock, with a relative TTL or its TIME, and never by a client's."),
		},
		Why: "Wall clocks differ between machines, and can jump.",
	}

	OverlapExpiredOldTimestamp = define(Kind{
		Name:  "overlap/expired/old-timestamp",
		About: "an acquire stores a timestamp that is out of date, and a rival takes over",
		needs: when(has(OldTimestamp)),
		Repair: &Repair{
			steps: only("Compute the stored time anew just before each write. End the hold a lease after that time, and fail " +
				"the attempt if that has passed."),
			Why: "Rivals go by the stored time. If it is older than the write, they take over before the holder's lease has " +
				"ended.",
		},
	})

	OverlapExpiredShortened = define(Kind{
		Name:      "overlap/expired/shortened",
		About:     "another client shortens the TTL of a holder's key",
		aboutWork: "another client shortens the TTL of another call's lock",
		needs:     when(has(Changed, shortens), has(Expired)),
		Repair:    setTTLOnlyOnGrant,
	})

	OverlapUnrenewedRefused = define(Kind{
		Name:   "overlap/unrenewed/refused",
		Also:   LeaseClass,
		About:  "a renewal finds the key gone, and the hold goes on",
		needs:  when(has(Missed)),
		Repair: heedRefusedRenewal,
	})

	OverlapLostFailover = define(Kind{
		Name:  "overlap/lost/failover",
		Also:  ErrorsClass,
		About: "a promoted replica does not have the holder's key",
		needs: when(has(Wrote), has(Fault, ofKind(history.FaultFailOver))),
		Repair: &Repair{
			steps: []step{
				on(replicated|sentWait, "Send WAIT on the connection of each acquire and renewal, and fail unless its reply "+
					"counts every replica that can be promoted."),
				on(replicated, "Confirm the write with WAIT on the same connection, and fail the acquire if too few replicas "+
					"have it. If the lock need not survive a failover, do not declare {Replicated}."),
				on(onRedis|renews, stopWithoutRenewal),
				on(onRedis|isLock, "Have the resource check a fencing token, or fail an acquire unless WAIT has counted every "+
					"replica that can be promoted."),
				on(onRedis, stopWithoutRenewal),
			},
			Why: "Redis replicates asynchronously, so a promoted replica can lack a key that was granted.",
		},
	})

	OverlapLostServer = define(Kind{
		Name:      "overlap/lost/server",
		Also:      ErrorsClass,
		About:     "a holder's key or node is lost on the server, as in a restart",
		aboutWork: "another call's lock is lost on the server, as in a restart",
		needs:     when(has(Wrote), has(Vanished)),
		Repair:    persistData,
	})
	persistData = &Repair{
		id: "lost/server",
		steps: []step{
			on(onRedis, "Sync every write to disk, or keep a restarted server out of service for one lease; and do not let "+
				"it evict lock keys."),
			otherwise("Keep the servers' data on durable disks. After a loss, restart all clients: a server refuses those " +
				"that have seen later transactions than it has."),
		},
		Why: "A server that has lost its data grants the lock again, and notifies no waiter.",
	}

	OverlapExpiredSession = define(Kind{
		Name:  "overlap/expired/session",
		About: "a holder relies on the lock after its session has expired",
		needs: when(has(Held), has(SessionExpired)),
		Repair: &Repair{
			steps: []step{
				on(onZooKeeper, "End the hold before the session can have expired. "+checkTheDeadline+" Use the session "+
					"timeout that the server has granted, which can be shorter than the one you asked for."),
				also(replicas, "In an ensemble, count only writes as answers, and allow half that time."),
			},
			Why: "A partitioned client learns of its session's expiry only when it reconnects, and a partitioned server goes " +
				"on answering reads.",
		},
	})

	OverlapExpiredCutShort = define(Kind{
		Name:  "overlap/expired/cut-short",
		About: "a re-entry with a shorter lease shortens the hold around it",
		needs: when(has(ExpiryAdvanced, by(ledger.Reentry))),
		Repair: &Repair{
			steps: []step{
				on(onRedis, "Let a re-entry only lengthen the TTL, as PEXPIRE with GT does."),
			},
			Why: "The outer hold still counts on its own, longer lease.",
		},
	})

	OverlapExpiredNotRefreshed = define(Kind{
		Name:   "overlap/expired/not-refreshed",
		Also:   LeaseClass,
		About:  "a re-acquire or Extend succeeds without setting the TTL",
		needs:  when(has(TTLKept, by(ledger.Reentry, ledger.Renewal))),
		Repair: setFullLease,
	})

	OverlapExpiredInherited = define(Kind{
		Name:   "overlap/expired/inherited",
		About:  "an acquire succeeds and keeps the TTL that an earlier hold had set",
		needs:  when(has(TTLKept, by(ledger.Acquire))),
		Repair: setFullLease,
	})

	OverlapExpiredShortTTL = define(Kind{
		Name:   "overlap/expired/short-ttl",
		About:  "the key's TTL is shorter than the lease",
		needs:  when(has(TTLSet, short), has(Expired)).or(has(ExpiredAtOnce, relative)),
		Repair: correctTTL,
	})
	correctTTL = &Repair{
		id: "overlap/expired/short-ttl",
		steps: []step{
			on(zeroTTL, "Send a positive TTL, and check the unit in which the client takes the lease."),
			on(onZooKeeper, "Ask for the declared lease as the session timeout."),
			on(wrongUnit, "Check the unit of the TTL: EX and EXPIRE take seconds, and PX and PEXPIRE take milliseconds."),
			otherwise(sendTheLease),
			on(onRedis, inRenewalsToo).showing(hasRenewer).besides(),
			also(onRedis, "If the TTL is right, correct {Lease}."),
		},
		Why: "With a shorter TTL the lock ends under its holder, and with a longer one a crash blocks the others for that " +
			"long.",
	}

	OverlapExpiredLateStart = define(Kind{
		Name:   "overlap/expired/late-start",
		About:  "a delay uses up part of the lease, and the holder outlasts the rest",
		needs:  when(has(Delayed), has(Expired)).or(has(Delayed), has(Deleted)).or(has(Delayed), has(Lapsed)),
		Repair: countFromRequest,
	})
	countFromRequest = &Repair{
		id: "overlap/expired/late-start",
		steps: []step{
			given(failedRenewal, "Move the deadline only when a renewal has succeeded."),
			otherwise(checkTheDeadline + " " + refuseLateGrant),
		},
		Why: "The TTL runs from the execution of the request, and its reply can take any time.",
	}

	OverlapExpiredDeadline = define(Kind{
		Name:  "overlap/expired/deadline",
		About: "the holder relies on the lock for longer than its key lasts",
		needs: when(has(Deadline), has(Expired)).or(has(Replied, by(ledger.Renewal), noAnswer), has(Deadline)).
			or(has(Lapsed), has(Held)),
		Repair: countFromRequest,
	})

	OverlapUnrenewedNeverStarted = define(Kind{
		Name:  "overlap/unrenewed/never-started",
		Also:  LeaseClass,
		About: "no renewal is ever sent",
		needs: when(has(NeverRenewed)),
		Repair: &Repair{
			steps: []step{
				otherwise("Start the renewal with each successful acquire."),
				also(renews, "If the lock has a fixed lease, do not declare {Renews}."),
			},
			Why: "Holders of a lock that renews may work for longer than one lease.",
		},
	})

	OverlapUnrenewedNoEffect = define(Kind{
		Name:   "overlap/unrenewed/no-effect",
		Also:   LeaseClass,
		About:  "a renewal reaches the key in time and does not prolong it",
		needs:  when(has(Ineffective)),
		Repair: setFullLease,
	})
	setFullLease = &Repair{
		id: "unrenewed/no-effect",
		steps: []step{
			on(otherToken, matchTheToken),
			on(onRedis, "Set the key's TTL to a full lease in every successful acquire, re-entry and renewal; check the unit "+
				"and the arguments."),
		},
		Why: "The holder counts on a new lease, while the server still has the old one.",
	}

	OverlapUnrenewedGaveUp = define(Kind{
		Name:  "overlap/unrenewed/gave-up",
		Also:  LeaseClass,
		About: "renewal stops after one that failed or got no reply in time",
		needs: when(has(Replied, by(ledger.Renewal), errored), has(NoRenewal), has(RenewalPeriod), lacks(WaitsAt)).
			or(has(Replied, by(ledger.Renewal)), has(NoRenewal), has(RenewerEnded)),
		Repair: renewUntilRelease,
	})

	OverlapUnrenewedUnanswered = define(Kind{
		Name:   "overlap/unrenewed/unanswered",
		Also:   LeaseClass,
		About:  "the last renewal within the lease fails or gets no reply in time",
		needs:  when(has(Replied, by(ledger.Renewal)), has(NoRenewal)).or(has(Replied, by(ledger.Renewal)), has(NextRenewal)),
		Repair: stopAtDeadline,
	})

	OverlapUnrenewedStopped = define(Kind{
		Name:  "overlap/unrenewed/stopped",
		Also:  LeaseClass,
		About: "renewal stops, or does not start in one hold",
		needs: when(has(NoRenewal), has(RenewerEnded)).
			or(has(NoRenewal), has(RenewalPeriod), lacks(WaitsAt), lacks(Fault)),
		Repair: renewUntilRelease,
	})

	OverlapUnrenewedTooLate = define(Kind{
		Name:   "overlap/unrenewed/too-late",
		Also:   LeaseClass,
		About:  "the next renewal is not sent before the lease ends",
		needs:  when(has(NoRenewal)).or(has(NextRenewal)),
		Repair: renewInTime,
	})
	renewInTime = &Repair{
		id: "unrenewed/too-late",
		steps: []step{
			on(otherToken, matchTheToken),
			on(shortTTL, sendTheLease+" "+inRenewalsToo).showing(hasRenewer),
			on(shortTTL, sendTheLease),
			given(loopBlocked, unblockTheLoop),
			on(sentInVain, "Check that the last request for the key sets its TTL, and repeat it after a failure."),
			given(earlierFailure, keepRenewing),
			given(promptRenewal, "Keep the time in the holder, since no renewal can make up for a long delay or pause: "+
				"[stop] before the lease ends. "+checkTheDeadline),
			otherwise("Renew every third of the lease, from a timer of its own. Check what can hold up or skip a renewal: " +
				"the work, a slow request, or an early return, as after another request was refused."),
		},
		Why: "A renewal that is due near the end of the lease leaves no time for latency or a retry.",
	}

	OverlapUncheckedExtend = define(Kind{
		Name:   "overlap/unchecked/extend",
		Also:   LeaseClass,
		About:  "Extend succeeds although another client has acquired the lock",
		needs:  when(has(Returned, by(ledger.Renewal), success), has(Interrupted)),
		Repair: checkOwnerInRenewal,
	})

	LeaseUncheckedRevived = define(Kind{
		Name:   "lease/unchecked/revived",
		About:  "a renewal takes the lock again after another client has held it",
		needs:  when(has(Wrote, by(ledger.Renewal)), has(Interrupted)),
		Repair: checkOwnerInRenewal,
	})

	LeaseUncheckedInterrupted = define(Kind{
		Name:   "lease/unchecked/interrupted",
		About:  "a hold goes on after another client has held the lock",
		needs:  when(has(Held), has(Interrupted)),
		Repair: checkOwnerInRenewal,
	})
)
