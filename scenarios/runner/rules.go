package runner

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
)

// rules are the effects of a scenario's keys that say what a run is for, and which release's timing it has. The rest of
// the runner reads these fields, and never the keys.
type rules struct {
	// The clients.
	assumesDeadlines  bool // a holder whose lock states no deadline stops when its lease ends
	reconnectsEagerly bool // a client redials a standalone ZooKeeper at once, where the library waits for a second
	clientDefaults    bool // go-redis keeps its own timeouts and retries
	ownConnections    bool // a built-in lock opens the connection that its users have
	limitsDials       bool // a dial to a standalone ZooKeeper times out too
	locksOnly         bool // jobs and loops are refused

	// The network; see sim.Config.
	linuxTCP, tcpBacksOff, drawsResends, strictResends bool

	// ZooKeeper.
	renewsByPingOnly bool // a write that a follower forwards does not renew its session
	expiresFirst     bool // a standalone server that resumes expires sessions before it reads their pings
	racesOnResume    bool // the seed draws which of the two comes first
	usualSyncTimeout bool // an ensemble has ZooKeeper's usual sync limit unless the scenario states one
	drawsTickPhase   bool
	defaultTick      bool // the tick is ZooKeeper's default, unless the session or a stated sync limit needs another
	drawsSessionAges bool // each client connects at a time of its own, so the seed draws the phase of its pings

	// Shortcuts.
	oversleeps       bool // waiters may skip attempts, and the run may be brief
	paces            bool // see pacing.go
	oversleepsTimers bool // a built-in lock may oversleep in a build that is not instrumented
	keepsOverlaps    bool // a run with an overlap is not repeated with punctual waiters
	endsAtFlood      bool // a run may end at a violation that a flood of requests follows

	// The end of the workload.
	grants            int  // it ends after so many grants for each client; 0 = it does not
	limitsSteps       bool // too many messages and timers fail the run
	endsWithClients   bool // it lasts while clients make progress, and afterwards only writes still arrive
	waitsUntilStuck   bool // it lasts until a client that still waits can be called stuck
	lossExtendsBounds bool // the time in which dropped packets await their retransmission does not count

	// The checks.
	probes          bool // the recovery check and the audit follow the workload
	awaitsOpenCalls bool
	tableResults    bool // a lock's verdicts are the five results of package anomaly
	recordsSessions bool // each request to ZooKeeper is recorded with its session
}

// gateRules apply to a scenario without any of the keys. They are those of a CI check, with the first timing.
var gateRules = rules{
	assumesDeadlines: true, reconnectsEagerly: true, oversleeps: true, paces: true, endsAtFlood: true, limitsSteps: true,
	probes: true, awaitsOpenCalls: true,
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
		r.clientDefaults, r.ownConnections, r.limitsDials, r.locksOnly = true, true, true, true
		r.linuxTCP, r.renewsByPingOnly, r.expiresFirst = true, true, true
		r.paces, r.oversleepsTimers, r.keepsOverlaps, r.endsWithClients = false, true, true, true
	}},
	// "unexcused": a measurement. rulesOf adds the table's results for a lock.
	{func(s *scenarios.Scenario) bool { return s.Unexcused }, (*rules).withoutHelp},
	// "grants": a steady load, which is stopped in full flow and takes no shortcut.
	{func(s *scenarios.Scenario) bool { return s.Grants > 0 }, func(r *rules) {
		r.oversleeps, r.paces, r.endsAtFlood, r.limitsSteps = false, false, false, false
		r.probes, r.awaitsOpenCalls = false, false
	}},
	// "production": a gate with the settings that an application has.
	{func(s *scenarios.Scenario) bool { return s.Production }, func(r *rules) { r.clientDefaults = true }},

	// "real-timing".
	{func(s *scenarios.Scenario) bool { return s.RealTiming }, (*rules).withRealTiming},
	// "resend-jitter".
	{func(s *scenarios.Scenario) bool { return s.ResendJitter }, func(r *rules) { r.drawsResends = true }},
	// "timing: 1": a new run of a user's file with packet loss.
	{fromTiming(scenarios.LossTiming), func(r *rules) { r.strictResends = true }},
	// "timing: 2": a sweep, an envelope, or a user's file in the table.
	{fromTiming(scenarios.MeasuredTiming), func(r *rules) {
		r.withRealTiming()
		r.linuxTCP, r.usualSyncTimeout, r.drawsTickPhase = true, true, true
		r.waitsUntilStuck, r.lossExtendsBounds = true, true
	}},
	// "timing: 3": the same commands, with ZooKeeper's default tick.
	{fromTiming(scenarios.DefaultZooKeeperTiming), func(r *rules) { r.defaultTick, r.drawsSessionAges = true, true }},
}

func fromTiming(first int) func(*scenarios.Scenario) bool {
	return func(s *scenarios.Scenario) bool { return s.Timing >= first }
}

// withoutHelp takes away what a gate does for its holders, so that the run shows what would have happened.
func (r *rules) withoutHelp() {
	r.assumesDeadlines, r.reconnectsEagerly, r.endsAtFlood, r.recordsSessions = false, false, false, true
}

func (r *rules) withRealTiming() { r.tcpBacksOff, r.racesOnResume, r.expiresFirst = true, true, false }

func rulesOf(s *scenarios.Scenario, g impl.Guarantees) rules {
	r := gateRules
	for _, row := range ruleRows {
		if row.isSet(s) {
			row.change(&r)
		}
	}
	r.grants, r.tableResults = s.Grants, s.HasTableResults(g)
	// "Stuck" is one of the table's results, and takes the place of the wait for open calls.
	r.waitsUntilStuck = r.waitsUntilStuck && r.tableResults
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
}

// tableRecoveryBound is the scenario's RecoveryBound with the clients of the table.
func tableRecoveryBound(s *scenarios.Scenario) time.Duration {
	deployed := *s
	deployed.AsDeployed = true
	return deployed.RecoveryBound()
}
