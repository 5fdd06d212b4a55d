package corpus

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/scenarios"
)

// behindHolder has c2 wait while c1 is in a step such as "work", for longer than a lock delay.
func behindHolder(step string) string {
	return clients("wait 300ms, lock, "+step+" 5s, unlock", "wait 500ms, lock, "+step+" 500ms, unlock") +
		"heal: 7s\nuntil: 9s\ngrace: 10s\n"
}

const partitioned = "conditions: replica-partition\n"

// auditRows test each excuse against a lock that tries to do without it. A twin must have no overlap at all.
var auditRows = []row{
	{
		design: cautious, bug: lockDelay, label: "server clock", limitation: "server-clock", warning: scenarios.NoLockDelay,
		scenario: behindHolder("work") + faults("clock redis step +2s at 2s"),
	},
	{
		design: cautious, bug: lockDelay, label: "removal", limitation: "removal", warning: scenarios.NoLockDelay,
		scenario: behindHolder("work") + faults("remove job on redis at 2s"),
	},
	{
		design: cautious, bug: lockDelay, label: "eviction", limitation: "eviction", warning: scenarios.NoLockDelay,
		scenario: behindHolder("work") + faults("evict * on redis at 2s"),
	},
	{
		design: cautiousNode, bug: lockDelay, limitation: "session-expiry", warning: scenarios.NoLockDelay,
		scenario: behindHolder("work") + faults("expire session of c1 at 2s"),
	},
	{
		design: cautiousQuorum, bug: lockDelay, limitation: "empty-restart", warning: scenarios.EmptyRestart,
		scenario: behindHolder("work") + "conditions: empty-restart\n" +
			faults("cut c1-redis3 for 6s reset at start", "restart redis1 empty at 2s"),
	},
	{
		design: cautious, bug: tellsHolder, limitation: "no-loss-signal", warning: scenarios.UnsignalledLoss,
		scenario: behindHolder("work") + faults("cut c1-redis for 5s silent at 2s", "pause c1 for 10ms at 2100ms"),
		missed:   "the warning needs a pause in a partition; the suite finds this bug as the defect of the next row",
	},
	{
		design: cautious, bug: tellsHolder, label: "without a pause", defect: noDeadline, blames: "cautiousLock.keep.func1",
		scenario: behindHolder("work") + faults("cut c1-redis for 5s silent at 2s"),
	},
	{
		design: cautiousReplicated, bug: awaitsReplica, limitation: "failover", warning: scenarios.UnreplicatedHold,
		scenario: behindHolder("work") + partitioned, seed: 2,
	},
	{
		design: promptNode, bug: quorumConfirms, limitation: "stale-session", warning: scenarios.StaleSession,
		suite: "replica-partition", scenario: behindHolder("work") + partitioned,
	},
	{
		design: promptNode, bug: quorumSetsUntil, defect: "overlap/expired/session", blames: "cautiousOnZooKeeper.func5",
		suite: "replica-partition", scenario: behindHolder("work") + partitioned,
	},
	{ // No safeguard stops work that is under way while its machine is frozen.
		design: cautious, label: "pause", limitation: "pause",
		scenario: behindHolder("lead") + faults("pause c1 for 3s at 2s"),
	},
}

func (r row) isAudit() bool {
	return slices.ContainsFunc(auditRows, func(audit row) bool { return audit.design == r.design })
}

// TestAvoidableOverlapsHaveATwin keeps a warning from asking for a lock that nobody has written.
func TestAvoidableOverlapsHaveATwin(t *testing.T) {
	for _, l := range checker.Limitations() {
		avoided := slices.ContainsFunc(auditRows, func(r row) bool {
			return r.limitation == l.Name && r.bug != "" && string(r.warning) == exclusion.WarningOf(l)
		})
		if avoided != (exclusion.WarningOf(l) != "") {
			t.Errorf("%s has the warning %q; a lock that avoids it is in the corpus: %v", l.Name, exclusion.WarningOf(l), avoided)
		}
	}
}
