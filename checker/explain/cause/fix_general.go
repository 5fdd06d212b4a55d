package cause

import "github.com/picklock-dev/picklock/checker/findings"

// generalRepairs are for names without a cause. They give advice only where the violation itself tells it.
var generalRepairs = []struct {
	names Set
	*Repair
}{
	{Patterns, &Repair{
		Why: "No bug pattern has this name.",
	}},
	{AnyOf(
		OverlapClass.Unnamed(), LeaderClass.UnnamedOf(findings.KindTurns), LeaderClass.UnnamedOf(findings.KindLeaderChanged),
	), &Repair{
		Why: "No other name fits the run. Mutual exclusion needs one name for all callers, one atomic request that takes " +
			"it, and callers that go on only while they hold it.",
	}},
	{AnyOf(DataClass.Unnamed(), PeriodClass.Unnamed()), &Repair{
		Why: "No other name fits the run. No outdated read was found. Writes can also interleave, or a call can end " +
			"between two of them.",
	}},
	{AnyOf(StuckClass.Unnamed(), LeaderClass.Unnamed()), &Repair{
		Why: "No other name fits the run. Its counterexample shows what was on the server, and where the calls were " +
			"waiting.",
	}},
	{LeaseClass.Unnamed(), &Repair{
		id: "lease/unknown/*",
		steps: only("Check that each hold is renewed in time, that each successful renewal moves the holder's deadline, " +
			"and that a refused one ends the hold."),
		Why: "No other name fits the run. A safe renewal verifies the owner and sets a full lease, and its refusal ends " +
			"the hold.",
	}},
	{OrderClass.Unnamed(), &Repair{
		id: "order/unknown/*",
		steps: []step{
			on(onZooKeeper, "Grant the lock only to the waiter with the lowest sequence number, and let waiters keep their "+
				"nodes."),
			on(fair, "Grant the lock only to the first waiter of a queue on the server."),
			otherwise("Use a lock with a queue, or fewer contenders, since a waiter can otherwise lose every race."),
			also(fair, "If any order will do, do not declare {Fair}."),
		},
		Why: "Without a queue, the client that has just released is the quickest to ask again.",
	}},
	{TokenClass.Unnamed(), &Repair{
		id:    "token/unknown/*",
		steps: only("Issue one rising token for each hold, in the request that grants the lock."),
		Why:   "The resource can refuse a former holder only if the order of the tokens is that of the holds.",
	}},
	{AnyOf(ErrorsClass.Unnamed(), QueryClass.Unnamed(), CodeClass.Unnamed()), &Repair{
		Why: "No other name fits the run. Its counterexample shows the call's result and the server's last reply.",
	}},
}
