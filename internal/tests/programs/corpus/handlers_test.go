package corpus

import (
	"strings"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
)

func calls(list ...string) func(*picklock.Job) {
	return func(j *picklock.Job) {
		for _, text := range list {
			words := strings.Fields(text)
			j.Calls = append(j.Calls, picklock.Call{Entry: words[0], Inputs: words[1:]})
		}
	}
}

var (
	invoiceHandler  = handlerDesign("job-invoice", (*shop).invoice, nil)
	orderHandler    = handlerDesign("job-order", (*shop).order, calls("pay A-1", "pay A-2", "remind A-1"))
	numberedHandler = handlerDesign("job-numbered", (*shop).numbered, calls("pay A-1", "pay A-2"))
	settleHandler   = handlerDesign("job-settle", (*shop).settle, nil)
	fillHandler     = handlerDesign("job-fill", (*shop).fill, nil)
	fencedHandler   = handlerDesign("job-fenced", (*shop).fenced, func(j *picklock.Job) { j.Fenced = true })
	openHandler     = handlerDesign("job-degrading", (*shop).degrading, func(j *picklock.Job) { j.FailsOpen = true })
	probingHandler  = handlerDesign("job-probing", (*shop).probing, func(j *picklock.Job) { j.Fenced = true })
	drainedHandler  = handlerDesign("job-drained", (*shop).fenced, func(j *picklock.Job) {
		j.Fenced, j.Invariant = true, drainedInvoices
	})
	smallStock      = stockedHandler(1, jobKey)
	largeStock      = stockedHandler(20, "\xac\xed\x00\x05lock") // as Java serializes a key
	transferHandler = handlerDesign("job-transfer", (*shop).transfer, func(j *picklock.Job) {
		calls("send alice bob", "send bob alice")(j)
		j.Invariant, j.Concurrent = balanced, false
	})
)

var handlerRows = []row{
	{
		design: invoiceHandler, bug: "reads a replica", scenario: clients("run 50ms", "wait 150ms, run 50ms"),
		defect: "data/stale/lagging-read", blames: "shop.next",
	},

	// Calls of one process.
	{
		design: invoiceHandler, bug: "flag of the process", step: "winner/work/thread-works",
		defect: "overlap/unlocked/same-process", blames: "shop.invoice",
	},
	{
		design: invoiceHandler, bug: "flag of the process", label: "overtakes", step: "winner/store-get/thread-works",
		defect: "overlap/unlocked/same-process", blames: "shop.invoice",
	},
	{
		design: invoiceHandler, bug: "token of the process", step: "winner/EVAL/thread-overtakes",
		defect: "overlap/identity/shared", blames: "shop.locked", violates: checker.Invariant,
	},
	{
		design: timerJob, bug: "token of the process",
		scenario: clients("wait 2s"),
		defect:   "overlap/unlocked/same-process", blames: "timerJob.func1.1.1",
	},
	{
		// The two writes are at different simulated times.
		design: sharedMap, bug: "unguarded", step: "pay/winner/SET/thread-works as pay A-2",
		defect: "code/failed/data-race", race: true,
	},

	// Inputs and entry points.
	{design: orderHandler, step: "pay/winner/work/rival-works as pay A-2"},
	{
		design: orderHandler, bug: "lock of the entry point", step: "pay/winner/work/rival-works as remind A-1",
		defect: "overlap/unlocked/other-key", blames: "shop.locked",
	},
	{
		design: orderHandler, bug: "keeps the key for ever", step: "pay/winner/work/crash",
		defect: "stuck/leaked/no-ttl", blames: "shop.order.func2",
	},
	{
		design: transferHandler, bug: "locks in the order of its inputs",
		step:   "send/winner/SET#2/rival-works as send bob alice",
		defect: "stuck/deadlock/key-order", blames: "shop.locked",
	},

	// A key that stays is a defect only if a later call asks for it.
	{design: settleHandler, label: "paid", scenario: clients("run 10ms", "wait 800ms, run 10ms")},
	{
		design: settleHandler, bug: "keeps the key of an unpaid order",
		scenario: afterWork + faults("cancel caller of c1 in its section"),
		defect:   "stuck/left/cancelled", blames: "shop.settle",
	},

	// The lock is found in another database, and among data that the job needs.
	{
		design: smallStock, bug: "expires later", step: "winner/SET/crash",
		defect: "stuck/leaked/no-ttl", blames: "billing.take", lockKeys: []string{jobKey},
	},
	{
		design: largeStock, bug: "refusal means go", step: "winner/work/rival-works",
		defect: "overlap/unlocked/refused", blames: "billing.take",
	},

	// The invariant.
	{
		design: invoiceHandler, bug: "reads before the lock", step: "winner/SET/rival-call",
		defect: "data/stale/unlocked-read", blames: "shop.next",
	},
	{
		design: invoiceHandler, bug: "writes after the release", step: "winner/store-swap/rival-call",
		defect: "data/stale/unlocked-write", blames: "shop.issue",
	},
	{
		design: orderHandler, bug: "does not look again", step: "pay/winner/SET/rival-call",
		defect: "data/stale/unlocked-read", blames: "shop.order.func1",
	},
	{
		design: fillHandler, bug: "does not look again", step: "winner/SET/rival-call",
		defect: "data/stale/unlocked-read", blames: "shop.fill.func1",
	},
	{
		design: numberedHandler, bug: "locks only its order", step: "pay/winner/work/rival-works as pay A-2",
		defect: "data/stale/read", blames: "shop.next",
	},

	// A lost lease excuses it unless the job is fenced.
	// So does a crash between two writes, and a fault that hits the data.
	{
		design: fencedHandler, bug: "has no token", step: "winner/work/pause",
		defect: "data/stale/lost-lock", blames: "shop.issue",
	},
	{
		design: fencedHandler, bug: "has no token", label: "failover", defect: "data/stale/lost-lock", blames: "shop.issue",
		scenario: clients("run 100ms", "wait 20ms, run 10ms") + "replicas: 1\n" + faults("fail over server on c1 after SET"),
	},
	{
		design: invoiceHandler, bug: "writes after the release", label: "failover",
		defect: "data/stale/unlocked-write", blames: "shop.issue",
		scenario: clients("run 100ms", "wait 200ms, run 10ms") + "replicas: 1\nretries: 1\n" +
			faults("fail over server losing nothing at 50ms", "slow c1>store by 300ms for 90ms at 100ms"),
	},
	{design: invoiceHandler, step: "winner/store-swap/overtaken", excused: true},
	{
		design: fillHandler, bug: "starts late", label: "overtaken", step: "winner/GET#2/thread-overtakes", excused: true,
		limitation: "no-loss-signal",
	},
	{design: fillHandler, label: "reset", step: "winner/work/server-restart", excused: true},
	{design: timerJob, label: "paused", step: "winner/SET#2/pause", limitation: "pause"},
	{design: transferHandler, step: "send/winner/store-put/crash", excused: true},
	{design: fillHandler, step: "winner/SET#2/error-reply", excused: true},

	// No excuse: a routine error, a second evaluation, and a lease that the call never had.
	{
		design: probingHandler, bug: "has no token", step: "winner/work/pause",
		defect: "data/stale/lost-lock", blames: "shop.issue",
	},
	{
		design: drainedHandler, bug: "has no token", step: "winner/work/pause",
		defect: "data/stale/lost-lock", blames: "shop.issue",
	},
	{
		design: openHandler, bug: "writes after a refusal", defect: "data/stale/unlocked-write", blames: "shop.issue",
		scenario: clients("run 100ms", "wait 20ms, run 10ms") + faults("pause c2 for 1ms at 5ms"),
	},
	{design: openHandler, step: "refused/SET/error-reply", excused: true},
	{design: openHandler, label: "crash", step: "refused/store-swap/crash", excused: true},
	{design: openHandler, label: "another call is answered", step: "refused/store-get/thread-works", excused: true},
}
