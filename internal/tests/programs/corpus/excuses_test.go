package corpus

import "github.com/picklock-dev/picklock/scenarios"

var (
	persistent   = guarded("persistent", mutexOnly, newPersistent, outageIsError)
	wary         = guarded("wary", mutexOnly, newWary, holderAsked)
	tendedSilent = warned(guarded("tended-silent", renews, newTendedSilent, survivesErrorReply, renewsOwnKey))
	tendedUntil  = guarded("tended-deadline", renews, newTendedDeadline, neverReacquires, neverRecreates)
	tendedSignal = guarded("tended-signal", renews, newTendedSignal, neverRecreates, refusalSignalled, lateTurnSignalled,
		quietAfterRelease, quietInRelease)

	ticking      = warned(guarded("ticking", renews, newTicking, forgetsOldRenewal))
	waitingTicks = warned(guarded("waiting-ticks", renews, alwaysLacking(overlapsRenewals, newTicking)))

	suffixed     = warned(guarded("suffixed", mutexOnly, newSuffixed))
	scored       = warned(guarded("scored", renews, newScored))
	countingDown = warned(guarded("counting-down", mutexOnly, newCountingDown))
	popping      = warned(guarded("popping", mutexOnly, newPopping))
	cohorts      = warned(guarded("cohort", mutexOnly, newCohort))
	deferred     = warned(guarded("deferred", mutexOnly, newDeferred))

	nodeLosses = &design{name: "node-losses", guest: &guestFile{path: "node/losses.js", twin: "lock", libraries: true}}
)

var (
	// visitedInPause has c2 take and free the lock while c1 is paused. Nobody wants it afterwards.
	visitedInPause = clients("lock, write, wait 5s, write, unlock", holds("500ms", "20ms")) + "heal: 6s\nuntil: 7s\n" +
		faults("pause c1 for 2500ms at 400ms")
	// outlastsErrors has c2 wait through errors while c1 holds for four leases.
	outlastsErrors = clients(holds("0s", "4s"), "wait 100ms, lock until answered, work 100ms, unlock") +
		"heal: 5s\nuntil: 6s\n"
	// triesTwice has c2 try a free lock before and after 500ms.
	triesTwice = clients(holds("0s", "10ms"), "wait 300ms, try, unlock, wait 1200ms, try, unlock")
)

// excuseRows pin the rule for excuses, one group for each of its parts.
var excuseRows = []row{
	// The holder had a grant.
	{
		design: persistent, bug: outageIsError, defect: "overlap/unchecked/no-write", blames: "poller.lock",
		scenario: clients(holds("0s", "10ms"), holds("200ms", "900ms")) + "heal: 17s\nuntil: 20s\n" +
			faults("down redis for 15s at 100ms"),
	},
	{design: countingDown, scenario: clients("lock, unlock, wait 200ms, lock, unlock", holds("100ms", "10ms"))},
	{design: popping, scenario: clients(holds("0s", "10ms"), holds("100ms", "400ms"), "wait 300ms, try, unlock")},
	{
		design: cohorts,
		scenario: "clients: 2\nprogram:\n  c1: [lock, work 100ms, unlock]\n" +
			"  c1/2: [wait 10ms, lock, work 100ms, unlock]\n  c2: [wait 50ms, lock, unlock]\n",
	},
	{design: suffixed, scenario: clients(holds("0s", "2s"), holds("100ms", "100ms")) + faults(
		"delay reply to acquire of c1 by 400ms")},

	// A fault, while it lasted, cost it the lease.
	{
		design: bareFractional, bug: exactLease, label: "evicted before its write",
		defect: "overlap/expired/short-ttl", blames: "bareLock.try",
		scenario: clients("lock, unlock", holds("100ms", "1150ms"), holds("200ms", "100ms")) +
			faults("lose release of c1", "evict * on redis at 99ms"),
	},
	{
		design: tendedSilent, bug: survivesErrorReply, defect: "overlap/unrenewed/gave-up", blames: "tendedLock.renew",
		scenario: outlastsErrors + faults("loading redis for 100ms at 450ms"),
	},
	{
		design: tendedSilent, label: "error replies until the lease ends", defect: noDeadline,
		blames: "bareLock.try", scenario: outlastsErrors + faults("loading redis for 1200ms at 450ms"),
	},
	{
		design: ticking, bug: forgetsOldRenewal, defect: "overlap/unrenewed/too-late", blames: "tickingLock.renew",
		scenario: outlastsErrors + faults("lose reply to renewal of c1 silent"),
	},
	{
		design: waitingTicks, label: "renewal that never returns", defect: noDeadline,
		blames: "bareLock.try", scenario: outlastsErrors + faults("lose reply to renewal of c1 silent"),
	},
	{
		design: scored, label: "outage that ends too late for the next renewal", defect: noDeadline,
		blames: "newScored.func2", scenario: waitsForRenewer + faults("cut c1-redis for 600ms reset at 600ms"),
	},
	{
		design: scored, label: "pause", limitation: "pause",
		scenario: waitsForRenewer + faults("pause c1 for 2s at 500ms"),
	},

	// Once it can know, it stops.
	{
		design: tendedUntil, bug: neverReacquires, defect: "lease/unchecked/revived", blames: "tendedLock.renew",
		scenario: visitedInPause,
	},
	{
		design: tendedUntil, bug: neverRecreates, defect: "lease/unchecked/revived", blames: "tendedLock.renew",
		scenario: visitedInPause,
	},
	{
		design: tendedSignal, bug: neverRecreates, defect: "lease/unchecked/revived", blames: "tendedLock.renew",
		scenario: visitedInPause,
	},
	{
		design: tendedSignal, bug: refusalSignalled, defect: "lease/unrenewed/refused", blames: "tendedLock.renew",
		scenario: visitedInPause,
	},
	{
		design: tendedSignal, bug: lateTurnSignalled, defect: "lease/unchecked/interrupted", blames: "tendedLock.renew",
		scenario: visitedInPause,
	},

	// No excuse covers a write to another holder's key.
	{
		design: tendedSilent, bug: renewsOwnKey, defect: "overlap/overwritten/renewal", blames: "tendedLock.renew",
		violates: "renewal", scenario: waitsForRenewer + faults("pause c1 for 2s at 500ms"),
	},

	// A request of the acquire is no renewal, however late it arrives.
	{
		design: stringKey, bug: "second-ttl", missed: "it only makes the key of a rival last longer",
		scenario: clients(holds("0s", "10ms"), holds("200ms", "800ms")) + faults("delay request #2 of acquire of c1 by 500ms"),
	},
	// An acquire has had its grant, although another thread's release deleted the key before it returned.
	{
		design: stringKey, bug: "fixed-token", label: "grant deleted", missed: "nobody else wants the lock meanwhile",
		scenario: "clients: 2\nprogram:\n  c1: [" + holds("0s", "5ms") + "]\n  c1/2: [" + holds("1100ms", "500ms") +
			"]\n  c2: [" + holds("2500ms", "5ms") + "]\n" +
			faults("delay release of c1 by 1200ms", "delay reply to acquire #2 of c1 by 300ms"),
	},

	// What a holder cannot know gets a warning.
	{design: bare, label: "no deadline", warning: scenarios.AssumedDeadline, scenario: inTurn},
	{
		design: tendedSignal, bug: quietAfterRelease, warning: scenarios.LateLossSignal, suite: "contention",
		scenario: inTurn,
	},
	{
		design: tendedSignal, bug: quietInRelease, warning: scenarios.LateLossSignal, suite: "contention",
		scenario: inTurn,
	},
	{
		design: nodeLosses, bug: "lockReportingRelease", warning: scenarios.LateLossSignal, suite: "contention",
		scenario: inTurn,
	},

	// A refusal needs a key, or a fault that hit that very call.
	{
		design: wary, bug: holderAsked, defect: "errors/needless/acquire", blames: "waryLock.tryOnce",
		violates: "linearizability", scenario: triesTwice + faults("cut c2-redis for 200ms reset at 200ms"),
	},
	{
		design: deferred, label: "refusal before a delayed release",
		scenario: triesTwice + faults("delay request of c1>redis by 600ms on c1 before EVAL"),
	},
}
