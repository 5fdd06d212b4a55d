package corpus

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

// kindRows are the bugs of locks that are no plain mutex.
var kindRows = []row{
	{
		design: form("read-write"), bug: "a reader never shortens the lease",
		defect: "overlap/expired/shortened", blames: "scripted.run", suite: "readers-leases",
	},
	{
		design: form("read-write"), bug: "readers share the lock",
		defect: "stuck/unknown/blocked", blames: "scripted.run", suite: "readers-share",
	},
	{
		design: form("semaphore"), bug: "each permit of a handle has a token of its own",
		defect: "overlap/identity/shared", blames: "scripted.run", suite: "permits-shared-handle",
	},
	{
		design: form("semaphore"), bug: "each permit expires by itself",
		defect: "stuck/leaked/crash", blames: "scripted.run", suite: "permits-recovered",
	},
	{
		design: form("keys"), bug: "keys are acquired in sorted order",
		defect: "stuck/deadlock/key-order", blames: "scripted.run", suite: "keys-order",
	},
	{
		design: form("keys"), bug: "a failed acquire releases the keys that it got",
		defect: "stuck/leaked/abandoned", blames: "scripted.run", suite: "keys-partial",
	},
	{
		design: form("keys"), bug: "each key is a lock of its own",
		defect: "stuck/unknown/blocked", blames: "scripted.run", suite: "keys-independent",
	},
	{
		design: form("extend"), bug: "a refused extension is an error",
		defect: "overlap/unchecked/extend", blames: "newExtend.func3", suite: "extend-late",
	},
	{
		design: unfairReadWrite, bug: "claims fairness",
		defect: "order/unknown/starvation", blames: "scripted.run", violates: checker.Starvation,
	},
	{
		design: briefForm("semaphore"), bug: "a release returns the handle's permit that expires first",
		defect: "overlap/deleted/release", blames: "newSemaphore.func2",
		missed: "a reply must come after its lease while the handle holds a newer permit, as in seed 70213 of crossed",
	},
}

// operationRows are locks that get an optional operation wrong.
var operationRows = []row{
	{
		design: briefForm("requests"), bug: "IsLocked asks the server",
		defect: "query/answered/locally", blames: "table.writer.func1.1", onlyPorcupine: true, suite: "queries",
	},
	{
		design: briefForm("requests"), bug: "IsHeld asks the server",
		defect: "query/answered/locally", blames: "table.writer.func1.1", onlyPorcupine: true, suite: "queries",
	},
	{
		design: briefForm("requests"), bug: "IsHeld compares the token",
		defect: "query/answered/misread", blames: "table.writer.func1.1", onlyPorcupine: true, suite: "queries",
	},
	{
		design: briefForm("requests"), bug: "a query overlooks expired holds",
		defect: "query/answered/misread", blames: "table.writer.func1.1", onlyPorcupine: true, suite: "queries",
	},
	{
		design: briefForm("requests"), bug: "a query reports its error",
		defect: "query/answered/after-error", blames: "table.writer.func1.1", onlyPorcupine: true, suite: "query-faults",
	},
	{
		design: briefForm("requests"), bug: "a query about another's hold is no error",
		defect: "errors/needless/query", blames: "table.writer.func1.1", suite: "queries",
	},
	{
		design: briefForm("requests"), bug: "the lease of the call is used",
		defect: "errors/needless/own-lease", blames: "client.run", onlyPorcupine: true, suite: "lease-per-call",
	},
	{
		design: briefForm("requests"), bug: "a re-entry never shortens the lease",
		defect: "overlap/expired/cut-short", blames: "table.enterAgain", suite: "lease-per-reentry",
	},
	{
		design: briefForm("requests"), bug: "each key has a token of its own",
		defect: "stuck/leaked/release", blames: "client.removeMember", onlyPorcupine: true, suite: "key-per-call",
	},
	{
		design: briefForm("requests"), bug: "each key has a local mutex of its own",
		defect: "errors/needless/acquire", blames: "table.side.func1", suite: "key-per-call",
	},
	{
		design: briefForm("weighted"), bug: "all permits of a call must be free",
		defect: "overlap/unchecked/limit", blames: "client.run", suite: "permits-per-call",
	},
	{
		design: briefForm("weighted"), bug: "all permits of a call are returned",
		defect: "stuck/unknown/blocked", blames: "client.run", suite: "permits-per-call",
	},
	{
		design: briefForm("downgrading"), bug: "the release of a read leaves the write",
		defect: "overlap/deleted/inner-release", blames: "table.leave", suite: "downgrade",
	},
	{
		design: briefForm("downgrading"), bug: "the release of a write leaves the read",
		defect: "overlap/deleted/inner-release", blames: "table.leave", suite: "downgrade",
	},
	{
		design: briefForm("callback"), bug: "the release has a context of its own",
		warning: scenarios.CancelledRelease, suite: "uncontended",
	},
	{
		design: briefForm("zk-requests"), bug: "IsLocked asks the server",
		defect: "query/answered/locally", blames: "zkTable.writer.func1", onlyPorcupine: true, suite: "queries",
	},
	{
		design: briefForm("zk-requests"), bug: "IsHeld compares the token",
		defect: "query/answered/misread", blames: "zkQueue.nodes", onlyPorcupine: true, suite: "queries",
	},
	{
		design: briefForm("zk-requests"), bug: "each key has a token of its own",
		defect: "stuck/leaked/release", blames: "zkQueue.nodes", suite: "key-per-call",
	},
	{
		design: briefForm("zk-weighted"), bug: "all permits of a call must be free",
		defect: "overlap/unchecked/limit", blames: "zkTable.enter", suite: "permits-per-call",
	},
	{
		design: briefForm("zk-downgrading"), bug: "a writer that reads keeps its place in the queue",
		defect: "errors/needless/acquire", blames: "zkTable.enter", suite: "downgrade",
	},
	{
		design: form("zk-tidy"), bug: "a parent that is gone is made again",
		warning: scenarios.ContendedError, suite: "crossed",
		scenario: "clients: 2\nprogram:\n  others: [wait 1ms..40ms, lock, work 1ms..5ms, unlock, repeat]",
	},
	{
		design: briefForm("zk-callback"), bug: "the release has a context of its own",
		defect: "stuck/leaked/failed-release", suite: "crossed",
	},
}
