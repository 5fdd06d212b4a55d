package corpus

import "slices"

// rules are the rows for limitations, allowances, probes, warnings and past false alarms.
var rules = slices.Concat(limitationRows, auditRows, allowanceRows, probeRows, warningRows, falseAlarmRows,
	excusedAnswerRows, excuseRows, bareRows, serverRows, ownAlarmRows, marginRows, unwrittenRows, boundaryRows,
	subjectRows)

// Workloads that several of them share.
var (
	// inTurn has no contention, and is over after a fraction of a lease.
	inTurn = clients(holds("0s", "10ms"), holds("100ms", "10ms"))
	// waitsForHolder has c2 wait while c1 holds for most of a lease.
	waitsForHolder = clients(holds("0s", "900ms"), holds("100ms", "100ms"))
	// waitsForRenewer has c2 wait while c1 holds for four leases.
	waitsForRenewer = clients("lock for 200ms, write, work 4s, write, unlock",
		"wait 100ms, lock, write, work 5s, unlock") + "heal: 6s\nuntil: 7s\ngrace: 9s\n"
)

// longLease is a lease that the grace does not cover.
const longLease = "lock: {lease: 60s}\ngrace: 5s\n"
