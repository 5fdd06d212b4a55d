package corpus

var (
	// worksToDeadline has c2 wait while c1, whose first reply is late, holds for as long as it may.
	worksToDeadline = clients(holds("0s", "2s"), holds("700ms", "100ms")) +
		faults("delay reply to request #1 of acquire of c1 by 300ms")
	// visitsAtOnce is a client that has come and gone before a holder first renews.
	visitsAtOnce = holds("100ms", "20ms")
	evictedEarly = faults("evict * on redis at 50ms")
)

// boundaryRows are the locks of package limitations for which a rule or a cause was wrong.
var boundaryRows = []row{
	// The lease dates from the request that fixed the expiry, unless the lock has waited since.
	{design: boundary("renamed"), scenario: worksToDeadline},
	{design: boundary("stale-time"), scenario: worksToDeadline},
	{ // the expiry has passed when the request arrives
		design: boundary("stale-time"), label: "step", limitation: "server-clock",
		scenario: clients(holds("0s", "500ms"), holds("100ms", "100ms")) +
			faults("clock redis step +2s on c1 before SET"),
	},
	{
		design: boundary("stale-time"), bug: "broken", defect: "overlap/expired/short-ttl", blames: "byServerTime.func1",
		scenario: clients(holds("0s", "500ms"), holds("50ms", "900ms"), holds("700ms", "100ms")),
	},

	// The fault was over with most of the lease left.
	{
		design: boundary("long-backoff"), bug: "broken", defect: "overlap/unrenewed/unanswered", blames: "base.watchdog",
		suite: "production-renewal", scenario: outlastsErrors + faults("loading redis for 100ms at 450ms"),
	},
	{
		design: boundary("no-script"), bug: "broken", defect: "overlap/unrenewed/unanswered", blames: "noScript.func1",
		suite: "production-renewal", scenario: outlastsErrors + faults("down redis for 10ms at 400ms"),
	},
	{
		design: boundary("long-backoff"), bug: "broken", label: "less than half a lease left", defect: noDeadline,
		blames: "base.try", scenario: outlastsErrors + faults("loading redis for 350ms at 450ms"),
	},
	{
		design: boundary("long-backoff"), bug: "broken", label: "pause before a new connection", defect: noDeadline,
		blames: "base.try", scenario: outlastsErrors + faults("lose renewal #2 of c1"),
	},

	// An early end excuses the overlap, but not that the hold goes on.
	{
		design: boundary("restoring-extend"), bug: "broken", defect: "lease/unchecked/extend", blames: "base.restoring.func1",
		suite: "extremes", scenario: clients("lock, work 300ms, extend, write, unlock", visitsAtOnce) + evictedEarly,
	},
	{
		design: boundary("restoring-watchdog"), bug: "broken", defect: "lease/unchecked/revived", blames: "base.restoring.func1",
		suite: "extremes", scenario: clients("lock, work 1500ms, write, unlock", visitsAtOnce) + evictedEarly,
	},

	// The persistent node is part of the lock, and is to blame for neither.
	{
		design: boundary("recreated-node"), bug: "broken", defect: "overlap/expired/session", blames: "pointer.heartbeat",
		scenario: clients(holds("0s", "8s"), holds("500ms", "8s")) + "lock: {lease: 4s}\nheal: 9s\nuntil: 10s\n" +
			faults("expire session of c1 at 100ms"),
	},
	{design: boundary("recreated-node"), bug: "broken", label: "leak", defect: "stuck/unknown/stuck", blames: "pointer.heartbeat"},
}
