package corpus

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

// scenarioRows are the bugs that a scenario of the suite is written for.
var scenarioRows = []row{
	{
		design: form("notified-read-write"), bug: "a release wakes every waiting thread of a process",
		defect: "stuck/unknown/blocked", blames: "newNotifiedReadWrite.func1.1", violates: checker.Liveness,
		suite: "readers-threads",
	},
	{
		design: form("notified-read-write"), bug: "a reader renews only its own hold",
		defect: "stuck/leaked/crash", blames: "newNotifiedReadWrite.func1.1", violates: checker.Liveness,
		suite: "readers-crash",
	},
	{
		design: form("notified"), bug: "a shared subscription outlives a thread that acquires",
		defect: "stuck/asleep/no-retry", blames: "client.setString", violates: checker.LostWakeUp, suite: "waiting-threads",
	},
	{
		design: form("notified"), bug: "a shared subscription outlives a thread that gives up",
		defect: "stuck/asleep/no-retry", blames: "client.setString", violates: checker.LostWakeUp, suite: "leaving-thread",
	},
	{
		design: form("trying-queue"), bug: "a refused try leaves the queue",
		defect: "stuck/leaked/abandoned", blames: "queueLock.ask", violates: checker.Liveness, suite: "refused",
	},
	{
		design: form("renewing-queue"), bug: "a live waiter keeps its place for more than ten leases",
		defect: "order/unknown/overtaken", blames: "queueLock.ask", violates: checker.Order, suite: "fair-long-wait",
	},
	{
		design: form("probing-redlock"), bug: "servers that are unreachable at construction count toward the quorum",
		defect: "overlap/unchecked/minority", blames: "client.setString", violates: checker.MutualExclusion,
		suite: "split-servers",
	},
	{
		design: form("zk-latch"), bug: "a reset and the leadership check exclude each other",
		defect: "overlap/deleted/background", blames: "zkQueue.remove", violates: checker.MutualExclusion,
		suite: "preempted-reconnect",
	},
}

// conditionRows are the bugs that need a condition of the crossed cases.
var conditionRows = []row{
	{
		design: form("named"), bug: "a token tells apart more than processes",
		defect: "overlap/identity/shared", blames: "client.run", suite: "extremes", conditions: []string{"same-pid"},
	},
	{
		design: form("named"), bug: "a token tells apart more than hosts",
		defect: "overlap/identity/shared", blames: "client.run", suite: "extremes", conditions: []string{"same-hostname"},
	},
	{
		design: form("backing-off"), bug: "each hold has a token of its own",
		defect: "overlap/identity/reused", blames: "client.run", suite: "crossed", conditions: []string{"long-delay"},
	},
	{
		design: form("dedicated"), bug: "a connection goes back to the pool on every path",
		defect: "errors/needless/acquire", blames: "newDedicated.func1",
		suite:      "crossed",
		conditions: []string{"small-pool"},
	},
	{
		design: form("announcing"), bug: "clients that have collided pause for random times",
		defect: "stuck/retrying/livelock", blames: "newAnnouncing.func1", suite: "crossed",
		conditions: []string{"constant-latency"},
	},
	{
		design: form("waiting-replicated"), bug: "the result of WAIT is checked",
		defect: "overlap/lost/failover", blames: "newWaiting.func1", suite: "crossed",
		conditions: []string{"lagging-replica", "cut-off-replica", "split-brain"},
	},
	{
		design: form("zk-watchful"), bug: "a holder checks that its session is the same one",
		defect: "overlap/expired/session", blames: "nodeExists.func1", suite: "crossed",
		conditions: []string{"replaced-session"},
	},
	{
		design: form("cautious-redlock"), bug: "a holder has one server more than a majority",
		limitation: "empty-restart", warning: scenarios.EmptyRestart, suite: "crossed",
	},
}
