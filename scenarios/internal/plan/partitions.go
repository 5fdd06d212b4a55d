package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
)

// ReplicaPartition is the condition whose seeds enumerate the partitions of a replicated server.
const ReplicaPartition = "replica-partition"

const (
	// partitionSyncLimit is two sessions, as ZooKeeper's usual settings give for a session of 5 s. A partitioned server
	// then still answers a client whose session has expired.
	partitionSyncLimit = 8
	// partitionLength covers that limit, an election, and a session under the new leader.
	partitionLength = "4 leases"
	// placementTime is when the holder has connected to the server that is about to be partitioned.
	placementTime = "0.6 leases"
)

var replicaPartition = condition{
	name: ReplicaPartition, dimension: "replica", apart: splitBrain,
	applies: func(l tested) bool { return l.servers < 2 }, needs: "a lock on one primary or one ensemble",
	holds: func(s *scenarios.Scenario) bool {
		return hasReplicas(s) && (s.Server != scenarios.ZooKeeperMachine || s.SyncLimit > 0)
	},
	set: func(d *draft) {
		if !hasReplicas(d.Scenario) {
			addReplicas(d)
		}
		if !d.lock.onRedis() {
			d.SyncLimit = cmp.Or(d.SyncLimit, partitionSyncLimit)
		}
	},
	faults: func(d *draft) []string { return partitionOf(d).faults() },
	is: func(_ *scenarios.Scenario, f faults.Fault) bool {
		return f.Kind == faults.FailOver || f.Kind == faults.Cut && !isClient(f.Link.From) && !isClient(f.Link.To)
	},
}

// split says which servers are in the minority.
type split int

const (
	replicasAlone split = iota
	primaryAlone
	// primaryLate is primaryAlone with a head start for the majority. Redis has stopped replicating before the acquire.
	// ZooKeeper's followers restart, so they elect a leader while the old one still waits for them.
	primaryLate
	splits
)

// side says which servers the holder reaches.
type side int

const (
	withMinority side = iota
	withAll           // it is connected to the minority when the partition begins
	withMajority
	sides
)

// partition is one case. The holder is c1, and all other clients are with the majority.
type partition struct {
	*draft

	split              split
	side               side
	minority, majority []string
	manner, trigger    string
}

// partitionOf gives consecutive seeds each split with each side. Later passes reset the connections, take other
// replicas, and begin at a random time.
func partitionOf(d *draft) partition {
	pass := d.turn / (int(splits) * int(sides))
	p := partition{
		draft: d, split: split(d.turn) % splits, side: side(d.turn/int(splits)) % sides,
		manner: []string{"silent", "reset"}[pass%2], trigger: "in section of " + Actor,
	}
	if pass%4 >= 2 {
		p.trigger = "at " + quantity.Literal(d.stream.Duration(d.leases(50, 150)))
	}
	replicas := d.ReplicasOf(d.Server)
	first := (pass + pass/2) % len(replicas)
	servers := slices.Concat(replicas[first:], replicas[:first])
	if p.split == replicasAlone {
		servers = append(servers, d.Server)
	} else {
		servers = append([]string{d.Server}, servers...)
	}
	size := 1 // on Redis, the votes are those of the Sentinels or of the other shards
	if !d.lock.onRedis() {
		size = len(servers) / 2
	}
	p.minority, p.majority = servers[:size], servers[size:]
	return p
}

func (p partition) faults() []string {
	var rivals []string
	for i := 2; i <= p.Clients; i++ {
		rivals = append(rivals, scenarios.Client(i))
	}
	if p.lock.onRedis() {
		return p.onRedis([]string{Actor}, rivals)
	}
	return p.onZooKeeper([]string{Actor}, rivals)
}

// onRedis has the majority replace a partitioned primary, which goes on taking writes.
func (p partition) onRedis(holder, rivals []string) []string {
	during := partitionLength + " " + p.manner + " " + p.trigger
	lines := cuts(p.minority, p.majority, during)
	if p.split == primaryLate {
		lines = cuts(p.minority, p.majority, partitionLength+" "+p.manner+" at start")
	}
	if p.split != replicasAlone {
		lines = append(lines, fmt.Sprintf("fail over %s while the old one goes on for %s %s", p.Server, partitionLength,
			p.trigger))
	}
	// A reset sends a client to the new primary at once, so that it contends during the partition.
	moves := partitionLength + " reset " + p.trigger
	switch p.side {
	case withMinority:
		lines = append(lines, cuts(holder, p.majority, during)...)
	case withMajority:
		lines = append(lines, cuts(holder, p.minority, moves)...)
	}
	return append(lines, cuts(rivals, p.minority, moves)...)
}

// onZooKeeper places the clients from the start, since each chooses its server at random.
func (p partition) onZooKeeper(holder, rivals []string) []string {
	throughout := quantity.Literal(p.Heal) + " reset at start"
	lines := slices.Concat(cuts(rivals, p.minority, throughout), [sides][]string{
		withMinority: cuts(holder, p.majority, throughout),
		withAll:      cuts(holder, p.majority, placementTime+" reset at start"),
		withMajority: cuts(holder, p.minority, throughout),
	}[p.side], cuts(p.minority, p.majority, partitionLength+" "+p.manner+" "+p.trigger))
	if p.split == primaryLate {
		for _, follower := range p.majority {
			lines = append(lines, "restart "+follower+" "+p.trigger)
		}
	}
	return lines
}

// cuts partitions two groups of machines. how has the length, the manner and the trigger.
func cuts(these, those []string, how string) (lines []string) {
	for _, a := range these {
		for _, b := range those {
			lines = append(lines, fmt.Sprintf("cut %s-%s for %s", a, b, how))
		}
	}
	return lines
}
