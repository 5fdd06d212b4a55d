package corpus

import (
	"testing"

	tier "github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// localGuest is a design in a file below this directory.
func localGuest(name, path, twin string) *design {
	return &design{name: name, guest: &guestFile{path: path, twin: twin, libraries: true}}
}

var (
	abandonedPoller = localGuest("node-abandoned-poller", "node/ghost_poller.cjs", "lockRepaired")
	misstated       = localGuest("python-sentences", "python/sentences.py", "Lock")
	tightPoller     = localGuest("python-tight-poller", "python/tight_poll_job.py", "Repaired")
	numericResult   = localGuest("python-numeric-result", "python/numeric_result.py", "Numbers")
	textResult      = localGuest("python-text-result", "python/numeric_result.py", "Job")
)

// statementRows are programs of which a report easily says something false.
var statementRows = []row{
	{
		design: misstated, bug: "RemovesTTL", defect: "stuck/leaked/no-ttl", blames: "confirm", says: "removed its TTL",
		scenario: twoHolds + faults("crash c1 after request #2 of acquire of c1"),
	},
	{
		design: misstated, bug: "WritesSameValue", defect: "overlap/overwritten/acquire", blames: "take",
		scenario: "clients: 1\nnetwork: 100µs\nprogram:\n  c1, c1/2: [wait 1ms, lock, work 10ms, unlock]\n",
	},
	{
		design: misstated, bug: "MissesItsTakeover", defect: "stuck/leaked/clobbered", blames: "take",
		says: "return success if that has written", scenario: twoHolds + faults("crash c1 in its section"),
	},
	{
		design: abandonedPoller, bug: "lockBroken", defect: "stuck/leaked/late-retry", blames: "poll",
		scenario: clients(holds("0s", "520ms"), "wait 30ms, lock for 5ms, unlock, repeat 12", holds("480ms", "5ms")),
		says:     "Stop the retries", suite: "impatient",
	},
	{
		design: localGuest("python-check-before-release", "python/check_before_release.py", "Repaired"),
		bug:    "Job", step: "winner/undisturbed", defect: "stuck/left/returned", blames: "run",
		says: "a wrong comparison after that read",
	},
	{
		design: localGuest("python-breaker", "python/line_in_breaker.py", "Repaired"),
		bug:    "Lock", defect: "overlap/deleted/release", blames: "unlock",
		scenario: clients(holds("0s", "100ms"), holds("1100ms", "600ms"), holds("1400ms", "100ms")) +
			faults("delay release of c1 by 1200ms"),
	},
	{
		design: localGuest("python-probe", "python/answered_probe.py", "Repaired"),
		bug:    "Lock", defect: "stuck/leaked/release", scenario: twoHolds, says: "SRVR -> Zookeeper version",
	},
	{design: numericResult, step: "pay/winner/undisturbed"},
	{design: textResult, step: "pay/winner/undisturbed"},
	{design: numericResult, label: "stored twice", step: "pay/winner/SET/lease-lost", limitation: "eviction"},
	{
		design: numericResult, bug: "Heartbeat", step: "pay/winner/undisturbed", defect: "stuck/left/returned",
		blames: "pay",
	},
	{design: tightPoller, bug: "Job", scenario: keptWhenIdle, defect: "stuck/left/skipped", blames: "enrol"},
	{
		design: localGuest("python-remembered-hold", "python/remembered_hold.py", "Repaired"),
		bug:    "Job", step: "winner/SET#2/thread-works", defect: "overlap/unlocked/same-process", blames: "run",
	},
	{
		design: localGuest("python-dead-socket", "python/dead_socket.py", "Repaired"),
		bug:    "Lock", defect: "errors/handle/failed-acquire", says: "connect again",
		scenario: clients("lock, unlock, wait 100ms, repeat") + "heal: 1s\nuntil: 8s\n" +
			faults("down redis for 20ms at 150ms"),
	},
	{
		design: punctualJava, bug: "KeepsSocket", defect: "stuck/idle/no-request", blames: "Punctual.run",
		scenario: clients("run 100ms, wait 5s, repeat") + "heal: 3s\nuntil: 60s\n" + faults("down redis for 20ms at 2s"),
		says:     "connect again",
	},
	{
		design: localGuest("python-generated-key", "python/generated_key.py", "Repaired"),
		bug:    "Job", scenario: clients("run 4s", "wait 2500ms, run 500ms") + "until: 6s",
		defect: "overlap/outlived/not-renewed", blames: "checkout",
	},
}

var keptWhenIdle = clients("run 100ms, wait 100ms, run 100ms", "wait 6s, run 100ms, run 100ms, run 100ms") +
	"until: 10s"

// TestPollersAreAffordable compares the events of a run with those that it has if nobody oversleeps.
func TestPollersAreAffordable(t *testing.T) {
	tier.ForRelease(t)
	polls := func(r row) bool { return r.design == abandonedPoller || r.design == tightPoller }
	forSomeRows(t, polls, func(t *testing.T, r row, w *worker) {
		if r.design == abandonedPoller {
			r.bug = "lockBusy"
			r.scenario = clients(holds("0s", "25s"), "wait 10ms, lock for 5ms, unlock, repeat 6") +
				"lock: {lease: 30s}\nuntil: 26s"
		}
		l := w.lock(t, r, r.bug)
		setup, err := r.setup(l)
		if err != nil {
			t.Fatal(err)
		}
		punctual, err := play(l, setup, sim.HashOnly)
		if err != nil {
			t.Fatal(err)
		}
		setup.Oversleep = runner.Oversleep{After: 2}
		late, err := play(l, setup, sim.HashOnly)
		if err != nil {
			t.Fatal(err)
		}
		if late.violated != punctual.violated {
			t.Errorf("violated: %t, want %t", late.violated, punctual.violated)
		}
		if r.design != tightPoller && 2*late.Events > punctual.Events { // its violation needs the sparing rerun
			t.Errorf("%d events, and %d without oversleeping", late.Events, punctual.Events)
		}
	})
}
