package corpus

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
)

var (
	piecesJob = jobDesign("job-pieces", (*billing).inPieces, nil)
	valueJob  = jobDesign("job-period-in-value", (*billing).claimInValue, func(j *picklock.Job) { j.Every = jobLease })
	inputsJob = jobDesign("job-inputs", (*billing).eachInput, func(j *picklock.Job) {
		j.Longest, j.Calls = jobLease/10, []picklock.Call{{Inputs: []string{"a", "b"}}, {Inputs: []string{"b", "a"}}}
	})
	batonJob  = jobDesign("job-baton", (*billing).passBaton, nil)
	batonOnce = jobDesign("job-baton-once", (*billing).passBatonOnce, calls("pay A-1"))
	untended  = warned(guarded("untended", renews, newUntended))
)

// idiomRows have causes and fixes that a similar, more common bug would suggest wrongly.
var idiomRows = []row{
	{
		design: piecesJob, bug: storesEncoded, scenario: clients("run 10ms", "wait 800ms, run 10ms"),
		defect: "stuck/left/returned", blames: "billing.take",
	},
	{
		design: piecesJob, bug: comparesEncoded, scenario: clients("run 10ms", "wait 800ms, run 10ms"),
		defect: "stuck/left/returned", blames: "billing.take",
	},
	{
		design: piecesJob, bug: dropsAfterError, defect: "overlap/unlocked/released", blames: "billing.release",
		scenario: clients("run 300ms", "wait 2s, run 10ms") + faults("lose request of c1>redis reset on c1 before EVAL #1"),
	},
	{
		design: piecesJob, bug: skipsRenewals, defect: "overlap/outlived/not-renewed", blames: "billing.take",
		scenario: clients("run 650ms", "wait 1200ms, run 10ms") + "replicas: 1\n" +
			faults("fail over server after winning request of acquire of c1"),
	},
	{
		design: piecesJob, bug: skipsRenewals, label: "no fault", step: "renewer/work/lease-ends",
		defect: "overlap/outlived/not-renewed", blames: "billing.take",
	},
	{
		design: piecesJob, bug: sendsNoToken, scenario: clients("run 10ms", "wait 800ms, run 10ms"),
		defect: "stuck/left/returned", blames: "billing.take",
	},
	{
		design: piecesJob, bug: renewsForZero, scenario: clients("run 100ms", "wait 150ms, run 10ms"),
		defect: "overlap/expired/short-ttl", blames: "billing.inPieces",
	},
	{
		design: inputsJob, bug: "does not sort its inputs", step: "run/winner/SET#2/rival-works as run b a",
		defect: "stuck/deadlock/key-order", blames: "billing.take",
	},
	{design: valueJob, label: "two periods", scenario: clients("wait 700ms, run 600ms", "wait 1100ms, run 100ms")},
	{
		design: valueJob, bug: advancesInTwo, scenario: clients("wait 100ms, run 100ms", "wait 100ms, run 100ms"),
		defect: "overlap/overwritten/acquire", blames: "billing.claimInValue",
	},
	{ // c2 takes the key over within a millisecond of c1's release, so both set the same expiry
		design: batonJob, label: "paused after the handover", limitation: "pause",
		scenario: clients("run 100ms", "wait 50ms, run 600ms", "wait 1300ms, run 100ms") + "network: 10us\n" +
			faults("pause c2 for 1500ms in its section"),
	},
	{
		design: batonJob, bug: "releases with its context", defect: "stuck/left/cancelled", blames: "billing.withBaton",
		scenario: afterWork + faults("cancel caller of c1 in its section"),
	},
	{ // the key never ends, but each call gets it
		design: batonOnce, label: "nothing to do",
		scenario: clients("run 10ms"+strings.Repeat(", wait 700ms, run 10ms", 20), "wait 800ms, run 10ms") +
			"until: 16s\n",
	},
	{
		design: batonOnce, bug: "releases with its context", defect: "stuck/left/cancelled", blames: "billing.withBaton",
		scenario: afterWork + faults("cancel caller of c1 in its section"),
	},
	{design: untended, label: "crash", scenario: lateRival + faults("crash c1 at 600ms")},
}

// checkLeaks expects a crash to end the renewer. Other rows may leak, as in picklock.Test.
func (r row) checkLeaks(t *testing.T, res *result) {
	t.Helper()
	if r.design == untended && len(res.Leaks) > 0 {
		t.Errorf("the run leaks %v", res.Leaks)
	}
}
