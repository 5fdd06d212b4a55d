package faults

// form is everything that is known about one kind of fault, except how it is injected.
type form struct {
	kind Kind
	// syntax is how it is written. The parser and the writer follow it, and docs/reference/faults.md is checked against
	// it.
	syntax string
	// effect says what it does to the one that it is injected into. What stands in braces is filled in, see Describe.
	effect string
	traits Trait
	// needs is what it cannot be injected without.
	needs Topology
	// neverOn is where it can be injected but does not occur in production, so that no lock has to survive it.
	neverOn Topology
	// swarm is how a swarm draws it. A swarm cannot draw a kind that needs the lock's keys or source lines, and does
	// not draw one that no lock survives.
	swarm ranges

	clauses []clause // the parts of the syntax
}

// forms is the table of fault kinds, in their order.
var forms = []form{
	{
		kind: Crash, syntax: "crash NODE [reset|silent] WHEN", effect: "crashes",
		traits: StopsMachine, swarm: inAll(aClient, anyManner),
	},
	{
		kind: Restart, syntax: "restart NODE [empty] [as same|as new] WHEN", effect: "restarts{lost data}{as}",
		swarm: inAll(aClient, anyIdentity),
	},
	{
		kind: Pause, syntax: "pause NODE for DURATION WHEN", effect: "is paused for {for}",
		swarm: inAll(aMachine, forASpan),
	},
	{
		kind: ClockStep, syntax: "clock NODE step +-DURATION WHEN", effect: "its clock jumps {back} by {by}",
		traits: setsClock, swarm: inAll(aMachine, byASignedSpan),
	},
	{
		kind: ClockOffset, syntax: "clock NODE offset +-DURATION [WHEN]", effect: "its clock is set {by} {behind}",
		traits: setsClock, swarm: inAll(aMachine, byASignedSpan),
	},
	{
		kind: ClockDrift, syntax: "clock NODE drift +-Nppm [WHEN]", effect: "its clock runs {drift} % too {fast}",
		traits: setsClock, swarm: inAll(aMachine, aDrift),
	},
	{
		kind: ClockJitter, syntax: "clock NODE jitter DURATION [WHEN]",
		effect: "each reading of its clock is off by up to {by}",
		traits: setsClock, swarm: inAll(aMachine, byASpan),
	},
	{
		kind: LoseRequest, syntax: "lose request [of] CLIENT>SERVER [reset|silent] WHEN",
		effect: "{request} to {to} is lost before it is executed",
		traits: picksRequest, swarm: inAll(aConnection, anyManner),
	},
	{
		kind: LoseReply, syntax: "lose reply [of] CLIENT>SERVER [reset|silent] WHEN",
		effect: "{request} is executed by {to}, but the reply is lost",
		traits: picksReply, swarm: inAll(aConnection, anyManner),
	},
	{
		kind: DelayRequest, syntax: "delay [request] [of] CLIENT>SERVER by DURATION WHEN",
		effect: "{request} to {to} is delayed by {by}",
		traits: picksRequest | DelaysMessages, swarm: inAll(aConnection, byASpan),
	},
	{
		kind: DelayReply, syntax: "delay reply [of] CLIENT>SERVER by DURATION WHEN",
		effect: "{reply} is delayed by {by}",
		traits: picksReply | DelaysMessages, swarm: inAll(aConnection, byASpan),
	},
	{
		kind: Slow, syntax: "slow NODE>NODE|NODE-NODE by DURATION for DURATION WHEN",
		effect: "adds {by} {link} for {for}",
		traits: ofLink | DelaysMessages, swarm: inAll(aLink, forASpan, byASpan, anyDirection),
	},
	{
		kind: Cut, syntax: "cut NODE>NODE|NODE-NODE for DURATION [reset|silent] WHEN",
		effect: "partition {link} for {for}{cuts}",
		traits: ofLink, swarm: inAll(aLink, forASpan, anyManner, anyDirection),
	},
	{
		kind: Down, syntax: "down NODE for DURATION WHEN", effect: "is down for {for}, which resets all its connections",
		traits: StopsMachine, swarm: inAll(aServer, forASpan),
	},
	{
		kind: ExpireSession, syntax: "expire session [of] NODE WHEN", effect: "the server expires its session",
		traits: byProgram | EndsLeases, needs: WithZooKeeper, swarm: inAll(aClient),
	},
	{
		kind: PresetCounter, syntax: "preset counter [of] PATH on NODE to N [WHEN]",
		effect: "the counter of {path} shows {count}",
		traits: byProgram | ofServer, needs: WithSimulatedServer,
	},
	{
		kind: AddPath, syntax: "add PATH [as list] on NODE [WHEN]", effect: "a third party adds {list}{path}",
		traits: byProgram | ofServer,
	},
	{
		kind: RemovePath, syntax: "remove PATH on NODE WHEN", effect: "a third party removes {path}",
		traits: byProgram | ofServer | EndsLeases,
	},
	{
		kind: DelayEvent, syntax: "delay event [of] CLIENT>SERVER by DURATION WHEN",
		effect: "the next event that {to} sends it is delayed by {by}",
		traits: picksEvent | DelaysMessages | mayMiss, swarm: inAll(aConnection, byASpan),
	},
	{
		kind: LoseEvent, syntax: "lose event [of] CLIENT>SERVER WHEN",
		effect: "the next event that {to} sends it gets lost",
		traits: picksEvent | mayMiss, neverOn: WithZooKeeper, swarm: inAll(aConnection), // ZooKeeper drops the connection
	},
	{
		kind: RepeatEvent, syntax: "repeat event [of] CLIENT>SERVER after DURATION WHEN",
		effect: "the next event that {to} sends it is repeated {by} later",
		traits: picksEvent | mayMiss, swarm: inAll(aConnection, byASpan),
	},
	{
		kind: StarveTimers, syntax: "starve timers [of] NODE for DURATION WHEN",
		effect: "the timers of its lock do not fire for {for}",
		needs:  WithSimulatedClients, swarm: inAll(aClient, forASpan),
	},
	{
		kind: ReorderTimers, syntax: "reorder timers [of] NODE for DURATION WHEN",
		effect: "the timers of its lock do not fire for {for}, and then the last one first",
		needs:  WithSimulatedClients, swarm: inAll(aClient, forASpan),
	},
	{
		kind: CancelCall, syntax: "cancel call [of] NODE [as timeout] WHEN", effect: "its call {ends}",
		traits: byProgram, needs: WithSimulatedClients, swarm: inAll(aClient, anyEnding),
	},
	{
		kind: FailScript, syntax: "fail script [of] CLIENT>SERVER at write #N WHEN",
		effect: "its script fails on {to} at one of its writes, and the earlier ones stay",
		traits: picksRequest, needs: WithRedis | WithSimulatedServer, swarm: inAll(aConnection, anEarlyWrite),
	},
	{
		kind: RollBack, syntax: "roll back NODE by DURATION WHEN",
		effect: "restarts without the writes of the last {by}",
		traits: ofServer, needs: WithRedis | WithSimulatedServer,
	},
	{
		kind: ClockUnit, syntax: "clock NODE unit UNIT [WHEN]",
		effect: "its clock counts units of {by} where milliseconds are expected",
		traits: setsClock, swarm: inAll(aMachine, aUnit),
	},
	{
		kind: FailOver, syntax: "fail over NODE [to NODE] [losing nothing] [while the old one goes on for DURATION] WHEN",
		effect: "fails over to {replica}{heard}{goes on}",
		traits: byProgram | ofServer, needs: WithReplicas, swarm: inAll(aFailover),
	},
	{
		kind: Stall, syntax: "stall NODE before FILE:LINE|site #N for DURATION [WHEN]",
		effect: "a thread stalls before {site} for {for}",
		needs:  WithSimulatedClients,
	},
	{
		kind: Evict, syntax: "evict PATH on NODE WHEN", effect: "evicts the keys with a time to live that match {path}",
		traits: byProgram | ofServer | EndsLeases | mayMiss, needs: WithRedis, swarm: byName(aServer, everyKey),
	},
	{
		kind: Loading, syntax: "loading NODE for DURATION WHEN", effect: "answers LOADING for {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithSimulatedServer, swarm: byName(aServer, forASpan),
	},
	{
		kind: OutOfMemory, syntax: "oom NODE for DURATION WHEN", effect: "answers OOM to writes for {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithSimulatedServer, swarm: byName(aServer, forASpan),
	},
	{
		kind: Busy, syntax: "busy NODE for DURATION WHEN", effect: "answers BUSY for {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithSimulatedServer, swarm: byName(aServer, forASpan),
	},
	{
		kind: DelayExpiry, syntax: "delay expiry on NODE by DURATION [WHEN]",
		effect: "announces expired keys {by} late",
		traits: byProgram | ofServer, needs: WithRedis | WithSimulatedServer, swarm: byName(aServer, byASpan),
	},
	{
		kind: MigrateSlots, syntax: "migrate slots [of] NODE for DURATION WHEN",
		effect: "migrates its slots to another shard over {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithCluster | WithSimulatedServer,
		swarm: byName(aServer, forASpan),
	},
	{
		kind: CancelCaller, syntax: "cancel caller [of] NODE [as timeout] WHEN", effect: "its caller {ends}",
		traits: byProgram | mayMiss, needs: WithSimulatedClients, swarm: byName(aClient, anyEnding),
	},
	{
		kind: Gap, syntax: "gap [of] NODE for DURATION WHEN", effect: "its message takes {for} longer",
		traits: Schedules, needs: WithSimulatedClients,
	},
	{
		kind: EndWait, syntax: "end wait [of] NODE WHEN", effect: "goes on with its program",
		traits: Schedules | byProgram, needs: WithSimulatedClients,
	},
	{
		kind: EndWork, syntax: "end work [of] NODE WHEN", effect: "finishes its work",
		traits: Schedules | byProgram, needs: WithSimulatedClients,
	},
	{
		kind: NoReplicas, syntax: "noreplicas NODE for DURATION WHEN", effect: "answers NOREPLICAS to writes for {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithSimulatedServer, swarm: byName(aServer, forASpan),
	},
	{
		kind: Misconf, syntax: "misconf NODE for DURATION WHEN", effect: "answers MISCONF to writes for {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithSimulatedServer, swarm: byName(aServer, forASpan),
	},
	{
		kind: ClusterDown, syntax: "clusterdown NODE for DURATION WHEN", effect: "answers CLUSTERDOWN for {for}",
		traits: byProgram | ofServer, needs: WithRedis | WithCluster | WithSimulatedServer,
		swarm: byName(aServer, forASpan),
	},
}

// The clauses ask the table for traits, so they cannot be part of its initializer.
func init() { withClauses(forms) }
