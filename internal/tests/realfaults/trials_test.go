package realfaults

// trial is one fault on one deployment: a row of the manual's table.
type trial struct {
	on    *deployment
	name  string
	fault fault
	// simulated is the same fault in a scenario. It begins at $0, and $1 is one lease later. The holder is c1.
	simulated string
	hazard    hazard
	// control is a lock that must show all its anomalies for the hazard, which proves that the trial can find them.
	control *lock
	// available says that the rivals must get the lock while the fault lasts, unless the holder keeps it.
	available bool
	forChange bool // the other trials run only for a release
}

const silently = "for 4 leases silent at $0"

var (
	primaryKilled = "cut redis-replica1 for 2 leases silent at $0\n" +
		"down redis for 3 leases at $1\nfail over redis at $1.5"
	primaryPartitioned = cuts("c1 redis", "c2 c3 replica1", silently)
	leaderPartitioned  = cuts("c1 zookeeper", "c2 c3 replica1 replica2", silently)
)

var trials = []trial{
	{
		on: oneRedis, name: "holder partitioned", fault: partitionHolder{}, available: true, forChange: true,
		simulated: cuts("c1", "redis", silently),
	},
	{on: oneRedis, name: "paused", fault: pauseServer{}, simulated: "pause redis for 3 leases at $0"},
	{on: oneRedis, name: "writes refused", fault: refuseWrites{}, simulated: "noreplicas redis for 0.33 leases at $0"},
	{on: oneRedis, name: "restarted with its data", fault: restartServers{}, simulated: "restart redis at $0"},
	{
		on: oneRedis, name: "restarted empty, holder partitioned", fault: restartServers{empty: true}, forChange: true,
		simulated: cuts("c1", "redis", silently) + "restart redis empty at $0", hazard: dataLoss, control: counted,
	},

	{
		on: threeRedises, name: "one killed", fault: killServer{}, available: true,
		simulated: "down redis1 for 3 leases at $0",
	},
	{
		on: threeRedises, name: "one partitioned with the holder", fault: partitionServer{}, available: true,
		simulated: cuts("c1", "redis2 redis3", silently) + cuts("c2 c3", "redis1", silently),
	},
	{
		on: threeRedises, name: "all restarted empty, holder partitioned", fault: restartServers{empty: true},
		hazard: dataLoss, control: redlock,
		simulated: cuts("c1", "redis1 redis2 redis3", silently) +
			"restart redis1 empty at $0\nrestart redis2 empty at $0\nrestart redis3 empty at $0",
	},

	{
		on: sentinel, name: "primary killed ahead of its replica", fault: killAheadOfReplica{}, available: true,
		simulated: primaryKilled, hazard: failover,
	},
	{
		on: sentinel, name: "primary partitioned with the holder", fault: partitionServer{}, available: true,
		simulated: primaryPartitioned + "fail over redis while the old one goes on for 3.5 leases at $0.5",
		hazard:    twoPrimaries, control: counted,
	},
	{
		on: sentinel, name: "planned failover", fault: planFailover{}, available: true, hazard: twoPrimaries,
		// go-redis closes its connections when a sentinel announces the new primary.
		simulated: "fail over redis losing nothing while the old one goes on for 3.5 leases at $0\n" +
			cuts("c1 c2 c3", "redis", "for 1ms reset at $0.3..$0.7"),
	},

	{
		on: cluster, name: "primary killed ahead of its replica", fault: killAheadOfReplica{}, available: true,
		simulated: primaryKilled, hazard: failover,
	},
	{
		on: cluster, name: "primary partitioned with the holder", fault: partitionServer{}, available: true,
		simulated: primaryPartitioned + "clusterdown redis for 3 leases at $0.7\nfail over redis at $1",
		hazard:    twoPrimaries,
	},
	{
		on: cluster, name: "another shard paused", fault: pauseOtherShard{},
		simulated: "clusterdown redis for 3 leases at $0",
	},
	{
		on: cluster, name: "slots migrated", fault: migrateSlots{}, available: true,
		simulated: "migrate slots of redis for 0.5 leases at $0",
	},

	{
		on: atFollower, name: "holder partitioned", fault: partitionHolder{}, available: true,
		simulated: cuts("c1", "zookeeper replica1 replica2", silently),
	},
	{
		on: atFollower, name: "follower partitioned with the holder", fault: partitionServer{}, available: true,
		forChange: true,
		simulated: cuts("c1 replica1", "c2 c3 zookeeper replica2", silently), hazard: staleServer, control: readProof,
	},
	{
		on: atFollower, name: "follower partitioned from its peers", fault: partitionPeers{}, available: true,
		simulated: cuts("replica1", "zookeeper replica2", silently), hazard: staleServer,
	},
	{
		on: atLeader, name: "leader partitioned with the holder", fault: partitionServer{}, available: true,
		simulated: leaderPartitioned, hazard: staleServer,
	},
	{
		on: atLeader, name: "leader partitioned, and replaced at once", fault: partitionServer{rejected: true},
		available: true, hazard: staleServer, control: readProof,
		simulated: leaderPartitioned + "restart replica1 at $0.01\nrestart replica2 at $0.01",
	},
	{
		on: atLeader, name: "leader killed", fault: killServer{}, available: true,
		simulated: "down zookeeper for 3 leases at $0",
	},
	{
		on: atLeader, name: "leader paused", fault: pauseServer{}, available: true,
		simulated: "pause zookeeper for 4 leases at $0",
	},
	{
		on: atLeader, name: "all restarted", fault: restartServers{},
		simulated: "down zookeeper for 1s at $0\ndown replica1 for 1s at $0\ndown replica2 for 1s at $0",
	},
}
