package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// rules are the effects of a scenario's keys that say what a run is for. The rest of the runner reads these fields, and
// never the keys. The network and the servers are the same in every run.
type rules struct {
	// The clients.
	assumesDeadlines  bool // a holder whose lock states no deadline stops when its lease ends
	reconnectsEagerly bool // a client redials a standalone ZooKeeper at once, where the library waits for a second
	clientDefaults    bool // go-redis keeps its own timeouts and retries
	ownConnections    bool // a built-in lock opens the connection that its users have
	freeHandshakes    bool // a client's first connection to Redis costs nothing, see handshake.go
	locksOnly         bool // jobs and loops are refused

	// Shortcuts.
	oversleeps       bool // waiters may skip attempts, and the run may be brief
	paces            bool // see pacing.go
	oversleepsTimers bool // a built-in lock may oversleep in a build that is not instrumented
	keepsOverlaps    bool // a run with an overlap is not repeated with punctual waiters
	endsAtFlood      bool // a run may end at a violation that a flood of requests follows

	// The end of the workload.
	grants          int  // it ends after so many grants for each client; 0 = it does not
	limitsSteps     bool // too many messages and timers fail the run
	endsWithClients bool // it lasts while clients make progress, and afterwards only writes still arrive
	waitsUntilStuck bool // it lasts until a client that still waits can be called stuck
	allowsResends   bool // the liveness bound begins when TCP has resent what the faults have held back
	outlastsBound   bool // a client that is kept out goes on calling for as long as allowances have postponed the bound

	// The checks.
	probes          bool // the recovery check and the audit follow the workload
	awaitsOpenCalls bool
	tableResults    bool // a lock's verdicts are the five results of package anomaly
	onlyExclusion   bool // mutual exclusion is the only property, and nothing is warned of
	recordsSessions bool // each request to ZooKeeper is recorded with its session
}

// gateRules apply to a scenario without any of the keys. They are those of a CI check.
var gateRules = rules{
	assumesDeadlines: true, reconnectsEagerly: true, oversleeps: true, paces: true, endsAtFlood: true, limitsSteps: true,
	probes: true, awaitsOpenCalls: true, allowsResends: true, outlastsBound: true,
}

// ruleRow says how a key changes the rules.
type ruleRow struct {
	isSet  func(*scenarios.Scenario) bool
	change func(*rules)
}

// ruleRows are applied in order.
var ruleRows = []ruleRow{
	// "as-deployed": a cell of the table.
	{func(s *scenarios.Scenario) bool { return s.AsDeployed }, func(r *rules) {
		r.withoutHelp()
		r.clientDefaults, r.ownConnections, r.locksOnly = true, true, true
		r.paces, r.oversleepsTimers, r.keepsOverlaps, r.endsWithClients = false, true, true, true
	}},
	// "unexcused": a measurement. rulesOf adds the table's results for a lock.
	{func(s *scenarios.Scenario) bool { return s.Unexcused }, func(r *rules) {
		r.withoutHelp()
		r.freeHandshakes = !r.ownConnections
	}},
	// "grants": a steady load, which is stopped in full flow and takes no shortcut.
	{func(s *scenarios.Scenario) bool { return s.Grants > 0 }, func(r *rules) {
		r.oversleeps, r.paces, r.endsAtFlood, r.limitsSteps = false, false, false, false
		r.probes, r.awaitsOpenCalls = false, false
	}},
	// "production": a gate with the settings that an application has.
	{func(s *scenarios.Scenario) bool { return s.Production }, func(r *rules) { r.clientDefaults = true }},
	// "lock and cancel": a lock may end such a hold and tell its holder, which the other checks would count against it.
	{(*scenarios.Scenario).EndsContexts, func(r *rules) {
		r.onlyExclusion, r.probes, r.awaitsOpenCalls = true, false, false
	}},
}

// withoutHelp takes away what a gate does for its holders, so that the run shows what would have happened.
func (r *rules) withoutHelp() {
	r.assumesDeadlines, r.reconnectsEagerly, r.endsAtFlood, r.recordsSessions = false, false, false, true
	r.allowsResends, r.outlastsBound = false, false
}

func rulesOf(s *scenarios.Scenario, g impl.Guarantees) rules {
	r := gateRules
	for _, row := range ruleRows {
		if row.isSet(s) {
			row.change(&r)
		}
	}
	r.grants, r.tableResults = s.Grants, s.HasTableResults(g)
	// "Stuck" is one of the table's results, and takes the place of the wait for open calls.
	r.waitsUntilStuck = r.tableResults
	r.awaitsOpenCalls = r.awaitsOpenCalls && !r.tableResults
	return r
}

// use gives a case its scenario, and the rules that follow from it.
func (c *testCase) use(s *scenarios.Scenario) {
	c.scenario, c.rules = s, rulesOf(s, c.entry.Guarantees)
}

// recordPurpose stores in a history what its run was for. The methods of history.Header interpret that.
func (c *testCase) recordPurpose(checks *history.Checks) {
	checks.AsDeployed, checks.Unexcused = c.scenario.AsDeployed, c.scenario.Unexcused
	checks.OnlyExclusion = c.rules.onlyExclusion
}

// tableRecoveryBound is the scenario's RecoveryBound with the clients of the table.
func tableRecoveryBound(s *scenarios.Scenario) time.Duration {
	deployed := *s
	deployed.AsDeployed = true
	return deployed.RecoveryBound()
}
