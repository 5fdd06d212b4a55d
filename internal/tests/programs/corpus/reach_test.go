package corpus

import (
	"slices"
	"sync/atomic"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	tier "github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/threshold"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var (
	watchedNode    = &design{name: "zk-watched", lock: watchedQueueLock}
	nightlyNodeJob = sessionJob("job-nightly-node", 24*60*60*jobLease) // a day, which has to scale with the keep-alives
	oftenNodeJob   = sessionJob("job-often-node", 1000*jobLease)
	pythonOnce     = guestJob("python-once", "python/jobs/once_per_key.py", "Repaired")
)

// reachRows pin that a fault meets a call that works, and that the case lasts until its harm shows.
var reachRows = []row{
	// The overlap is excused for a lease, so both have to hold for longer.
	{
		design: watchedNode, bug: ignoresMissingNode, step: "winner/EXISTS/lease-lost",
		defect: "overlap/unchecked/own-node", blames: "watchedQueue.watch",
	},
	// The watch event of the expiry must not hide the request from the rival's cue.
	{design: watchedNode, label: "cue", step: "waiter/CREATE/holder-expires"},
	// The next call must not begin before the cleanup, and take its requests for its own.
	{design: watchedNode, label: "cleanup", step: "refused/DELETE/pause"},
	// A holder does no work that could end while it re-enters.
	{design: form("hash"), label: "next call", step: "reentrant/EVAL/next-call"},

	// Idle processes exit, so that a case can wait for the next period.
	{
		design: nightlyNodeJob, bug: persistentNode, step: "winner/work/crash",
		defect: "stuck/leaked/no-ttl", blames: "watchedQueue.attempt",
	},
	{
		design: heartbeatJob, bug: "expires later", step: "winner/SET/crash",
		defect: "stuck/leaked/no-ttl", blames: "billing.take",
	},
	// One that keeps the lock stays.
	{
		design: oftenNodeJob, bug: "returns at an error", step: "failing/undisturbed",
		defect: "stuck/left/failed-work", blames: "watchedQueue.attempt",
	},
	{
		design: heartbeatJob, bug: "returns at an error", step: "failing/undisturbed",
		defect: "stuck/left/failed-work", blames: "billing.take",
	},

	// As written, the crash waits for a third call of c1, and only the first call of c2 asks for the lock.
	{
		design: pythonOnce, bug: "Job", suite: "job-acquire-faults", defect: "stuck/leaked/no-ttl", blames: "submit",
		scenario: clients("wait 1s, run 1s, repeat", "run 1s, wait 5s, repeat") + "aim: true\nuntil: 90s\n" +
			faults("crash c1 after request #2 of acquire #3"),
	},
	{
		design: pythonOnce, bug: "Job", label: "finished", step: "submit/refused/EXPIRE/lost-request",
		warning: scenarios.Leftover, // every later call finds the receipt and has nothing to do
	},
}

// reachSample has a correct design of each kind whose cases are hard to reach, and how many it must keep.
var reachSample = map[*design]int{
	watchedNode: 342, form("hash-renewing"): 159, form("redlock-replicated"): 140,
	orderHandler: 418, stopJob: 92, electLoop: 138,
}

// TestCasesAreReached runs the enumerated cases of the sample. With -find it runs those of every form, job and loop, of
// which 99 in 100 must be reached.
func TestCasesAreReached(t *testing.T) {
	var planned, reached atomic.Int64
	t.Cleanup(func() {
		t.Logf("%d of %d cases were reached", reached.Load(), planned.Load())
		threshold.AtLeast(t, 99, int(reached.Load()), int(planned.Load()), "cases were reached")
	})
	least, seen := map[string]int{}, map[string]bool{}
	for d, cases := range reachSample {
		least[d.name] = cases
	}
	isFirst := func(r row) bool {
		first := !seen[r.design.name]
		seen[r.design.name] = true
		isExample := r.design.function != nil || slices.ContainsFunc(slices.Concat(forms.Forms, forms.Kinds),
			func(f forms.Form) bool { return f.Name == r.design.name })
		return first && ((*findFlag || tier.IsRelease()) && isExample || least[r.design.name] > 0)
	}
	forSomeRows(t, isFirst, func(t *testing.T, r row, w *worker) {
		cases := runSteps(t, w.lock(t, r, "")).Cases
		var missed []string
		for _, c := range cases {
			if c.Reached == 0 {
				missed = append(missed, c.Name)
			}
		}
		planned.Add(int64(len(cases)))
		reached.Add(int64(len(cases) - len(missed)))
		t.Logf("of %d cases, these were not reached: %v", len(cases), missed)
		if want := least[r.design.name]; want > 0 && (len(missed) > 0 || len(cases) < want) {
			t.Errorf("want %d cases, and all reached", want)
		}
	})
}

// TestFaultsMeetTheCallThatWorks runs the aimed scenarios on a handler that pays an order once. Each must inject a fault
// before the order is paid, and end soon after that.
func TestFaultsMeetTheCallThatWorks(t *testing.T) {
	chosen := func(r row) bool { return r.design == orderHandler && r.bug == "" }
	forSomeRows(t, chosen, func(t *testing.T, r row, w *worker) {
		l := w.lock(t, r, "")
		description, aimed := l.description(), 0
		for _, s := range description.Suite() {
			if !s.Aim {
				continue
			}
			aimed++
			res, err := play(l, runner.Setup{Scenario: s, Seed: 1}, sim.HashOnly)
			if err != nil {
				t.Fatal(err)
			}
			events, until := res.Timeline.Events, res.setup.Concrete().Until
			fault := slices.IndexFunc(events, func(e history.Event) bool { return e.F == history.FaultApplied })
			paid := slices.IndexFunc(events, func(e history.Event) bool { return e.F == history.Release && e.Type == history.OK })
			if fault < 0 || fault > paid || !res.passes() || res.End >= until {
				t.Errorf("%s: the first fault is event %d, the order is paid with %d, and the run ends at %v of %v:\n%s",
					s.Name, fault, paid, res.End, until, res.details())
			}
		}
		if aimed == 0 {
			t.Error("no scenario is aimed")
		}
	})
}
