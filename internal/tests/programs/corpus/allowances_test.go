package corpus

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

// acquiresAtHeal has c1 begin an acquire just before the heal.
var acquiresAtHeal = clients(holds("1900ms", "10ms"), holds("0s", "10ms"))

// keepsAsking has c1 meet an error, and ask again each second. Its rounds are limited, so that it gets only errors.
var keepsAsking = clients("wait 1s, lock, work 10ms, unlock, repeat 8", holds("0s", "10ms")) + "until: 8s\n" +
	faults("lose acquire of c1")

// untimed has no timeout, so only a retransmission ends its wait. That is correct while no connection breaks.
var untimed = &design{name: "untimed", lock: func(string) picklock.Lock { return stringKey.lock("no-timeout") }}

// allowanceRows have correct locks that stay without a holder for longer than the grace.
var allowanceRows = []row{
	{
		design: form("patient"), label: "delay that outlasts the heal", allowance: history.AllowTimeout,
		scenario: acquiresAtHeal + "grace: 5s\n" + faults("delay acquire of c1 by 8s"),
	},
	{design: bareBackingOff, allowance: history.AllowBackOff, scenario: acquiresAtHeal + faults("lose acquire of c1")},
	{design: bareSleeping, allowance: history.AllowRecovery, scenario: acquiresAtHeal + faults("lose acquire of c1")},
	{design: bareBreaker, allowance: history.AllowRecovery, scenario: keepsAsking},
	{
		design: bareBreaker, bug: recoveryDeclared, defect: "errors/handle/failed-acquire", blames: "bareLock.try",
		suite: "server-away", scenario: keepsAsking,
	},
	{
		design: bare, bug: promptPolling, allowance: history.AllowPolling, warning: scenarios.SlowPolling, suite: "handoff",
		scenario: waitsForHolder + longLease,
	},
	{
		design: bare, label: "server clock set back", allowance: history.AllowSetBack,
		scenario: waitsForHolder + faults("crash c1 at 200ms", "clock redis step -8s at 300ms"),
	},
	{
		design: bare, label: "slow under packet loss", allowance: history.AllowPacketLoss,
		scenario: clients(holds("2s", "10ms"), holds("0s", "10ms")) + "grace: 150ms\nuntil: 8s\n" +
			faults("drop 60% of c1>redis at 1900ms"),
	},
	{
		design: untimed, label: "resend after the heal", allowance: history.AllowRetransmission,
		scenario: clients("lock, unlock, wait 920ms, lock, unlock", holds("50ms", "10ms")) + "grace: 150ms\nuntil: 6s\n" +
			faults("cut c1-redis for 1500ms silent at 500ms"),
	},
	{
		design: untimed, label: "resend under packet loss", allowance: history.AllowRetransmission,
		scenario: clients("lock, unlock, wait 920ms, lock, unlock", holds("50ms", "10ms")) + "grace: 150ms\nuntil: 6s\n" +
			faults("cut c1-redis for 1500ms silent at 500ms", "drop 1% of c2-redis"),
	},
	{
		design: builtInQueue, label: "overdue", allowance: history.AllowOverdue,
		scenario: acquiresAtHeal + "grace: 1500ms\nuntil: 6s\n" + faults("delay reply to acquire of c1 by 1900ms"),
	},
	{
		design: builtInQueue, label: "lost handshake", allowance: history.AllowHandshake,
		scenario: acquiresAtHeal + "grace: 1s\nuntil: 40s\n" + faults("lose acquire of c1 silent"),
	},
	{
		design: subject("queue"), label: "election that outlasts the heal", allowance: history.AllowElection,
		scenario: "replicas: 2\nlock: {name: /job, lease: 1m}\nclients: 2\nnetwork: 1ms\nheal: 9s\nuntil: 13s\nprogram:\n" +
			"  c1: [lock, unlock]\n  c2: [wait 10s, lock, unlock, lock, unlock, lock, unlock]\n" +
			faults("cut replica1-zookeeper for 500ms silent at 1ms", "down zookeeper for 1ms at 6525ms"),
	},
}

var builtInQueue = &design{name: "zk-fair-repaired", builtin: "zk/fair-repaired"}
